internal import JSONModel

/// The body of an OpenAI-style request, as JSON or as a multipart form. Only the few members that the
/// gateway needs are parsed, and what it does not edit stays as it was written.
package struct OpenAIBody: Sendable {
    package let bytes: [UInt8]
    package private(set) var model: String?
    package let isForm: Bool
    private var members: [JSONMembers.Member] = []
    private var modelRange: Range<Int>?
    private var edits: [(range: Range<Int>, text: String)] = []

    package init(_ bytes: [UInt8], contentType: String?) {
        self.bytes = bytes
        let type: String = contentType ?? ""
        isForm = type.utf8.lazy.map { $0 | 0x20 }.starts(with: "multipart/form-data".utf8)
        if isForm {
            modelRange = Self.field("model", in: bytes, contentType: type)
            model = modelRange.map { String(decoding: bytes[$0], as: UTF8.self) }
        } else {
            members = JSONMembers.all(in: bytes) ?? []
            modelRange = range(of: "model")
            model = value(of: "model").stringValue
        }
    }

    package var isStream: Bool {
        range(of: "stream").map { bytes[$0].elementsEqual("true".utf8) } ?? false
    }

    /// The text that the model server's cache is keyed by.
    package var prompt: ArraySlice<UInt8>? {
        // `input` is also the text of an embedding, which no server caches.
        if let range = range(of: "messages") ?? range(of: "prompt") { return bytes[range] }
        return range(of: "input").flatMap {
            JSONMembers.firstObject(in: bytes[$0]) == nil ? nil : bytes[$0]
        }
    }

    /// The most tokens that it asks for, over all choices; nil if it names no limit.
    package var completionTokensMax: Int? {
        let names: [String] = [
            "max_completion_tokens", "max_tokens", "max_output_tokens", "n_predict",
        ]
        guard let most = names.compactMap({ value(of: $0).integerValue }).filter({ $0 > 0 }).max()
        else { return nil }
        return Int(min(most, 1 << 30) * min(max(value(of: "n").integerValue ?? 1, 1), 128))
    }

    package var previousResponse: String? { value(of: "previous_response_id").stringValue }

    /// The client's own name for requests that share a prefix.
    package var cacheKey: ArraySlice<UInt8>? {
        range(of: "prompt_cache_key").map { bytes[$0] }.flatMap { $0.first == 0x22 ? $0 : nil }
    }

    package mutating func setModel(_ name: String) {
        guard let modelRange else { return }
        edits.append((modelRange, isForm ? name : JSON.string(name).encodedText))
    }

    /// For llama.cpp, which applies no adapter that the list leaves out.
    /// - Parameter index: nil selects the base model.
    package mutating func selectAdapter(_ index: Int?, among all: [Int]) {
        let scales: [JSON] = all.map { ["id": JSON(count: $0), "scale": $0 == index ? 1 : 0] }
        set("lora", to: .array(scales))
    }

    package var selectsAdapters: Bool { range(of: "lora") != nil }

    /// A stream has `usage` only on request.
    /// - Returns: false if the client has asked for it too.
    package mutating func askForUsage() -> Bool {
        var options: JSON = value(of: "stream_options") ?? .emptyObject
        if options.objectValue == nil { options = .emptyObject }
        guard options["include_usage"] != true else { return false }
        options["include_usage"] = true
        set("stream_options", to: options)
        return true
    }

    /// Nil if nothing was changed.
    package var edited: [UInt8]? {
        guard !edits.isEmpty else { return nil }
        var result: [UInt8] = bytes
        for edit in edits.sorted(by: { $0.range.upperBound > $1.range.upperBound }) {
            result.replaceSubrange(edit.range, with: edit.text.utf8)
        }
        return result
    }

    private mutating func set(_ name: String, to value: JSON) {
        if let range = range(of: name) { return edits.append((range, value.encodedText)) }
        // Before the first member, where no other edit can be.
        guard let start = members.first.map({ $0.name.lowerBound - 1 }) else { return }
        edits.append((start..<start, "\"\(name)\":\(value.encodedText),"))
    }

    private func range(of name: String) -> Range<Int>? {
        members.last {
            $0.name.count == name.utf8.count && bytes[$0.name].elementsEqual(name.utf8)
        }?
        .value
    }

    private func value(of name: String) -> JSON? {
        // What is no JSON is the model server's to refuse.
        range(of: name).flatMap { $0.count > 4_096 ? nil : try? JSON(parsing: Array(bytes[$0])) }
    }

    /// The content of a field of a form (RFC 7578).
    private static func field(_ name: String, in bytes: [UInt8], contentType: String) -> Range<Int>?
    {
        guard let boundary = parameter("boundary", in: contentType), !boundary.isEmpty else {
            return nil
        }
        let delimiter: [UInt8] = Array(("\r\n--" + boundary).utf8)
        var start: Int? =
            bytes.starts(with: delimiter[2...])
            ? delimiter.count - 2 : bytes[...].search(delimiter)?.upperBound
        while let begin = start, let next = bytes[begin...].search(delimiter) {
            start = next.upperBound
            let part: ArraySlice<UInt8> = bytes[begin..<next.lowerBound]
            guard let blank = part.prefix(8_192).search([13, 10, 13, 10]) else { continue }
            let isWanted: Bool = part[..<blank.lowerBound].split { $0 == 10 || $0 == 13 }.contains {
                let line: String = String(decoding: $0, as: UTF8.self)
                return line.lowercased().hasPrefix("content-disposition:")
                    && parameter("name", in: line) == name
            }
            if isWanted, part.endIndex - blank.upperBound <= 4_096 {
                return blank.upperBound..<part.endIndex
            }
        }
        return nil
    }

    private static func parameter(_ name: String, in header: String) -> String? {
        for item in header.utf8.split(separator: 0x3B).dropFirst() {
            let text: [UInt8] = Array(item.drop { $0 <= 0x20 })
            guard text.lazy.map({ $0 | 0x20 }).starts(with: (name + "=").utf8) else { continue }
            let value: ArraySlice<UInt8> = text.dropFirst(name.utf8.count + 1)
            return String(
                decoding: value.first == 0x22
                    ? value.dropFirst().prefix { $0 != 0x22 } : value.prefix { $0 > 0x20 },
                as: UTF8.self)
        }
        return nil
    }
}
