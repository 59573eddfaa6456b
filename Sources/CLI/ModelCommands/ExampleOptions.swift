internal import ArgumentParser
internal import ClusterAccess
internal import CommandSupport
internal import HostSystem
internal import ModelKinds
internal import ModelSources
internal import ObjectStorage
internal import Primitives
internal import ResourceModel

/// What `model serve` asks of a version before it gets traffic.
struct ExampleOptions: ParsableArguments {
    /// Windows-1252 from 0x80 to 0x9F. The rest of it is Latin-1.
    private static let windows: [Unicode.Scalar] = Array(
        "€?‚ƒ„…†‡ˆ‰Š‹Œ?Ž??‘’“”•–—˜™š›œ?žŸ".unicodeScalars)

    @Option(
        help: ArgumentHelp(
            "CSV or JSON file with rows that the model must answer.", valueName: "file"),
        completion: .file())
    var example: String?
    @Option(
        help: ArgumentHelp(
            "Column with the answers to reproduce (default: expected or prediction), or none.",
            valueName: "column"))
    var expected: String?
    @Option(
        help: ArgumentHelp(
            "Roll back if a larger share of answers differs from the serving version's.",
            valueName: "percent"))
    var maxChanged: String?
    @Flag(
        help:
            "Do not test a new version against the serving version's answers or example request."
    )
    var noCheck: Bool = false

    private var limit: Int64? {
        maxChanged.flatMap { Int64($0.hasSuffix("%") ? $0.dropLast() : $0[...]) }
    }

    func validate() throws {
        guard maxChanged == nil || (0...100).contains(limit ?? -1) else {
            throw ValidationError("--max-changed must be a whole percentage from 0 to 100")
        }
        guard maxChanged == nil || !noCheck else {
            throw ValidationError("--max-changed cannot be combined with --no-check")
        }
        guard expected == nil || example != nil else {
            throw ValidationError("--expected needs --example")
        }
    }

    /// The file's text; of a large one, the first rows.
    func read() throws -> String? {
        guard let path = example else { return nil }
        let bytes: Bytes = try Standard.read(path)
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
            throw CommandFailure("\(path) is not text: save the example as CSV or JSON")
        }
        guard text.contains(where: { !$0.isWhitespace }) else {
            throw CommandFailure("\(path) is empty")
        }
        func fits(_ text: String) -> Bool {
            JSON.string(text).encoded.count <= PythonServer.exampleBytesMax
        }
        guard !fits(text) else { return text }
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
                    Standard.complain(
                        "Warning: \(path) is large; only its first \(count) \(json == nil ? "lines" : "rows") are checked"
                    )
                }
                return whole
            }
            count = count * 9 / 10
        }
        throw CommandFailure(
            "\(path) has more than \(PythonServer.exampleBytesMax) bytes: give fewer rows")
    }

    /// For a server other than the Python one, the file has a request's body, alone or with its response.
    /// - Returns: an entry of `spec.rollout.checks`.
    func check(from text: String?, format: String, model: String) throws -> JSON? {
        guard maxChanged == nil, expected == nil else {
            throw CommandFailure(
                "--max-changed and --expected need a built-in Python runtime; use spec.rollout.shadow with maxDisagreementPercent"
            )
        }
        guard let text else { return nil }
        // The message covers what is no JSON.
        guard let json = try? JSON(parsing: text), json.objectValue != nil, json["expected"] == nil,
            json.encoded.count <= ExampleRequest.bodyBytesMax
        else {
            throw CommandFailure(
                "this runtime takes no rows: --example must be the JSON body of a request, or "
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

    /// `spec.example`. Expected answers belong to one version; its rows reach the next in the baseline.
    /// - Parameter served: nil if the serving version is not to be asked.
    func spec(
        from text: String?, over present: ModelsV1alpha1.ModelDeployment, isSameModel: Bool,
        _ served: ServedModel?
    ) throws -> ModelsV1alpha1.ModelExample {
        var spec: ModelsV1alpha1.ModelExample = isSameModel ? present.spec.example : .absent
        var given: ModelsV1alpha1.ModelExample = .absent
        given[optional: \.data] = text
        given[optional: \.expectedColumn] = expected
        let hasFailed: Bool = present.status.modelStatus.transitionStatus != "UpToDate"
        let isKept: Bool =
            isSameModel && !hasFailed
            && (text == nil
                || spec[optional: \.data]?.exact == text?.exact
                    && spec[optional: \.expectedColumn] == expected)
        guard !isKept else { return spec.json == .emptyObject ? .absent : spec }
        spec = given
        if limit != nil, present.status.latestReadyRevision.isEmpty {
            Standard.complain("Warning: --max-changed has no effect, because no version serves yet")
        }
        if !noCheck, let served, !present.status.latestReadyRevision.isEmpty {
            do {
                let baseline: String = try served.baseline(for: given, of: present)
                guard try limit == nil || JSON(parsing: baseline)["generated"] == nil else {
                    throw CommandFailure(
                        "it has only generated rows, which do not show how real answers change. "
                            + "Give real rows with --example FILE")
                }
                spec.baseline = baseline
                spec.maxChangedPercent = limit.map { Int($0) }
            } catch let failure as CommandFailure {
                let problem: String = "cannot compare it with the serving version: \(failure)"
                guard limit == nil else {
                    throw CommandFailure(
                        problem + ". Leave out --max-changed to roll it out unchecked")
                }
                Standard.complain("Warning: " + problem)
            }
        }
        return spec
    }
}
