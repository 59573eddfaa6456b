package import ModelKinds
internal import ModelSources
internal import ObjectStorage
package import Primitives
package import ResourceModel

/// The text of the file of `--example`; of a large one, the first rows.
package struct ExampleFile {
    /// Windows-1252 from 0x80 to 0x9F. The rest of it is Latin-1.
    private static let windows: [Unicode.Scalar] = Array(
        "€?‚ƒ„…†‡ˆ‰Š‹Œ?Ž??‘’“”•–—˜™š›œ?žŸ".unicodeScalars)

    package private(set) var text: String
    package private(set) var warning: String?
    /// Of the columns of a Parquet file.
    package private(set) var types: [ModelsV1alpha1.ModelInput] = []

    package init(_ bytes: Bytes, path: String) throws {
        if bytes.starts(with: ParquetReader.magic) {
            let reader = try ParquetReader(path)
            let found: Bytes = try reader.example(bytes: PythonServer.exampleBytesMax)
            guard !found.isEmpty else { throw ModelFailure.invalid("\(path) has no rows") }
            let rows = try ModelsV1alpha1.ModelRows(JSON(parsing: found))
            self.text = rows.data
            types = rows.types
            if reader.percent < 100 {
                warning = "\(path) is large; only its first rows are checked"
            }
            return
        }
        var text: String = SettingsText.decode(bytes)
        if bytes.first ?? 0 < 0xFE, String(validating: bytes, as: UTF8.self) == nil {
            text = String(
                String.UnicodeScalarView(
                    bytes.map {
                        (0x80...0x9F).contains($0)
                            ? Self.windows[Int($0) - 0x80] : Unicode.Scalar($0)
                    }))
        }
        guard !text.utf8.prefix(4_096).contains(0) else {
            throw ModelFailure.invalid(
                "\(path) is not text: save the example as CSV, JSON or Parquet")
        }
        guard text.contains(where: { !$0.isWhitespace }) else {
            throw ModelFailure.invalid("\(path) is empty")
        }
        func fits(_ text: String) -> Bool {
            JSON.string(text).encoded.count <= PythonServer.exampleBytesMax
        }
        self.text = text
        guard !fits(text) else { return }
        // What is no single JSON value has a row on each line.
        let json: JSON? = try? JSON(parsing: text)
        let lines: [String] =
            json == nil
            ? text.prefix(PythonServer.exampleBytesMax).split(whereSeparator: \.isNewline)
                .dropLast().map(String.init)
            : json.arrayValue?.map(\.encodedText) ?? json.map { [$0.encodedText] } ?? []
        var count: Int = lines.count
        while count > 0 {
            let part: String = lines.prefix(count).joined(separator: json == nil ? "\n" : ",")
            let whole: String = json.arrayValue == nil ? part : "[\(part)]"
            if fits(whole) {
                if json == nil || count < lines.count {
                    warning =
                        "\(path) is large; only its first \(count) \(json == nil ? "lines" : "rows") are checked"
                }
                self.text = whole
                return
            }
            count = count * 9 / 10
        }
        throw ModelFailure.invalid(
            "\(path) has more than \(PythonServer.exampleBytesMax) bytes: give fewer rows")
    }

    /// For a server other than the Python one, the file has a request's body, alone or with its response.
    /// - Returns: an entry of `spec.rollout.checks`.
    package func check(format: String, model: String) throws -> JSON {
        // The message covers what is no JSON.
        guard let json = try? JSON(parsing: text), json.objectValue != nil, json["expected"] == nil,
            json.encoded.count <= ExampleRequest.bodyBytesMax
        else {
            throw ModelFailure.invalid(
                "this runtime does not accept tabular rows: --example must be the JSON body of a request, or "
                    + #"{"request": BODY, "response": BODY, "path": PATH}"#
                    + ", of at most \(ExampleRequest.bodyBytesMax >> 10) KiB")
        }
        let pair: JSON = json["request"] == nil ? ["request": json] : json
        var check: JSON = ExampleRequest(
            path: pair["path"].stringValue ?? ExampleRequest.path(format: format, model: model),
            body: pair["request"]?.encodedText ?? ""
        ).json
        check["response"] = pair["response"].map { .string($0.encodedText) }
        return check
    }

}
