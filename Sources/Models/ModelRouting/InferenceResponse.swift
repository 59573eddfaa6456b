internal import JSONModel

/// A response of status 200 in one of the protocols that the gateway knows: OpenAI, Anthropic, Open
/// Inference, KServe v1 and MLflow. A server that has sent its status can fail only in the body.
package struct InferenceResponse: Sendable {
    private static let calls: [String] = [
        "/completions", "/responses", "/messages", "/embeddings", "/infer", ":predict", ":explain",
        "/invocations", "/generate", "/generate_stream",
    ]
    private static let resultNames: [String] = [
        "outputs", "predictions", "choices", "data", "output", "content",
    ]
    /// The members that hold generated text, or a call of a tool.
    private static let textNames: Set<String> = [
        "content", "text", "delta", "text_output", "reasoning", "reasoning_content", "thinking",
        "refusal",
        "arguments", "partial_json", "name", "transcript",
    ]
    private static let ends: [[UInt8]] = [
        "[DONE]", "message_stop", "response.completed", "response.incomplete", "finish_reason\":\"",
        "finish_reason\": \"",
    ].map { Array($0.utf8) }
    private static let errorMark: [UInt8] = Array("error".utf8)
    /// Numbers that differ by less, relative to the larger, are the same prediction.
    private static let tolerance: Double = 1e-4

    private let bytes: [UInt8]
    /// Otherwise `bytes` are its end.
    private let isWhole: Bool
    private let isStream: Bool
    /// Open Inference's binary tensors, which follow the JSON in `bytes`.
    private let tensors: ArraySlice<UInt8>

    package init(_ bytes: [UInt8], isWhole: Bool = true) {
        let end: Int? = isWhole ? Self.startOfTensors(in: bytes) : nil
        self.bytes = end.map { Array(bytes[..<$0]) } ?? bytes
        self.isWhole = isWhole
        tensors = end.map { bytes[$0...] } ?? []
        let start: ArraySlice<UInt8> = bytes.drop { $0 <= 0x20 }
        isStream =
            isWhole
            ? ["data:", "event:", "error:", ":"].contains { start.starts(with: $0.utf8) }
            : bytes[...].search(Array("\ndata:".utf8)) != nil
    }

    private static func startOfTensors(in bytes: [UInt8]) -> Int? {
        guard bytes.first == UInt8(ascii: "{"),
            bytes.prefix(4_096).search(Array("\"binary_data_size\"".utf8)) != nil,
            let last = JSONMembers.all(in: bytes, endsWithObject: true)?.last
        else { return nil }
        return bytes[last.value.upperBound...].firstIndex(of: UInt8(ascii: "}")).map { $0 + 1 }
    }

    /// Each binary tensor's floating-point numbers, or else its bytes.
    private var tensorValues: [Double] {
        guard !tensors.isEmpty else { return [] }
        var rest: ArraySlice<UInt8> = tensors
        var values: [Double] = []
        // What is no JSON describes no tensors.
        for output in (try? JSON(parsing: Array(result.value))).arrayValue ?? [] {
            let size: Int64 = max(0, output["parameters"]["binary_data_size"].integerValue ?? 0)
            let width: Int = output["datatype"] == "FP64" ? 8 : output["datatype"] == "FP32" ? 4 : 1
            for _ in 0..<min(Int(size), rest.count) / width {
                let bits: UInt64 = rest.prefix(width).reversed().reduce(0) { $0 << 8 | UInt64($1) }
                rest = rest.dropFirst(width)
                switch width {
                case 8: values.append(Double(bitPattern: bits))
                case 4: values.append(Double(Float(bitPattern: UInt32(bits))))
                default: values.append(Double(bits))
                }
            }
        }
        return values
    }

    /// Whether responses to a request can be read.
    package static func isKnown(method: String, path: Substring) -> Bool {
        method == "POST" && calls.contains { path.utf8.reversed().starts(with: $0.utf8.reversed()) }
    }

    /// Why it is a failure; nil if it is none, or is not understood.
    package func defect(at path: Substring) -> String? {
        guard !isStream else { return streamDefect(needsEnd: !path.hasSuffix("/generate_stream")) }
        guard isWhole else { return nil }
        guard let first = bytes.first(where: { $0 > 0x20 }) else { return "an empty body" }
        guard first == UInt8(ascii: "{") || first == UInt8(ascii: "[") else { return nil }
        if bytes[...].search(Self.errorMark) != nil,
            let error = JSONMembers.value(of: "error", in: bytes),
            !["null", "\"\"", "false"].contains(String(decoding: error.prefix(6), as: UTF8.self))
        {
            return "an error: " + Self.excerpt(error)
        }
        let (name, result): (String, ArraySlice<UInt8>) = result
        if ["choices", "output", "content"].contains(name) {
            return Self.text(of: result)?.isEmpty == true ? "no content" : nil
        }
        if tensorValues.contains(where: \.isNaN) { return "a result that is not a number" }
        return Self.defect(ofResult: result)
    }

    /// Streams and chats are compared by their text, other results value by value. IDs, times and the
    /// version itself are left out.
    package func agrees(with other: InferenceResponse) -> Bool {
        guard !isStream, !other.isStream else { return streamText == other.streamText }
        guard
            tensors == other.tensors
                || tensorValues.elementsEqual(other.tensorValues, by: Self.areNear)
        else { return false }
        let (own, others) = (result, other.result)
        if own.value == others.value { return true }
        if ["choices", "output", "content"].contains(own.name), let text = Self.text(of: own.value)
        {
            return text == Self.text(of: others.value)
        }
        // What is no JSON has been compared as bytes.
        guard let left = try? JSON(parsing: Array(own.value)),
            let right = try? JSON(parsing: Array(others.value))
        else {
            return false
        }
        return Self.areClose(left, right)
    }

    /// The ID in the start of a response of OpenAI's Responses API, or of its first event.
    package static func responseID(in bytes: [UInt8]) -> String? {
        guard let found = bytes[...].search(Array("\"resp_".utf8)),
            let end = bytes[found.upperBound...].prefix(128).firstIndex(of: 0x22)
        else { return nil }
        return String(decoding: bytes[(found.lowerBound + 1)..<end], as: UTF8.self)
    }

    /// The start of a failure's body, on one line.
    package static func excerpt(_ bytes: ArraySlice<UInt8>) -> String {
        String(decoding: bytes.prefix(160).map { max($0, 0x20) }, as: UTF8.self)
            + (bytes.count > 160 ? "…" : "")
    }

    private var result: (name: String, value: ArraySlice<UInt8>) {
        let members: [JSONMembers.Member] =
            bytes.first == UInt8(ascii: "[") ? [] : JSONMembers.all(in: bytes) ?? []
        for name in Self.resultNames {
            if let member = members.last(where: { bytes[$0.name].elementsEqual(name.utf8) }) {
                return (name, bytes[member.value])
            }
        }
        return ("", bytes[...])
    }

    /// Serializers write a NaN as `NaN`, `"NaN"` or `null`.
    private static func defect(ofResult result: ArraySlice<UInt8>) -> String? {
        let start: String = String(
            decoding: result.lazy.filter { $0 > 0x20 }.prefix(5), as: UTF8.self)
        if ["[]", "[[]]", "null"].contains(start) { return "an empty result" }
        for mark in ["NaN", "null", "\"data\""] {
            var rest: ArraySlice<UInt8> = result
            while let found = rest.search(Array(mark.utf8)) {
                rest = rest[found.upperBound...]
                guard mark != "\"data\"" else {
                    if rest.lazy.filter({ $0 > 0x20 }).starts(with: ":[]".utf8) {
                        return "an empty result"
                    }
                    continue
                }
                func isSkipped(_ byte: UInt8) -> Bool {
                    byte <= 0x20 || mark == "NaN" && byte == 0x22
                }
                let before: UInt8? = result[..<found.lowerBound].last { !isSkipped($0) }
                let after: UInt8? = rest.first { !isSkipped($0) }
                if (mark == "NaN" ? "[,:" : "[,").utf8.contains(before ?? 0),
                    ",]}".utf8.contains(after ?? 0)
                {
                    return "a result that is not a number"
                }
            }
        }
        return nil
    }

    private var lines: some Sequence<ArraySlice<UInt8>> {
        sequence(state: bytes[...]) { rest in
            guard !rest.isEmpty else { return nil }
            let end: Int = rest.search([0x0A])?.lowerBound ?? rest.endIndex
            defer { rest = rest[end...].dropFirst() }
            return rest[..<end]
        }
    }

    private static func event(_ line: ArraySlice<UInt8>) -> JSON? {
        // `[DONE]` is no JSON.
        line.starts(with: "data:".utf8) ? try? JSON(parsing: Array(line.dropFirst(5))) : nil
    }

    /// Parses only the first events, and those that may be errors.
    private func streamDefect(needsEnd: Bool) -> String? {
        let suspects: [[UInt8]] = [Self.errorMark, Array("failed".utf8)]
        if suspects.contains(where: { bytes[...].search($0) != nil }) {
            for line in lines where suspects.contains(where: { line.search($0) != nil }) {
                let event: JSON? = Self.event(line)
                if line.starts(with: "error:".utf8) || event["error"]?.isNull == false
                    || ["error", "response.failed"].contains(event["type"].stringValue)
                    || event["object"] == "error"
                {
                    return "an error in the stream: "
                        + Self.excerpt(line.drop { $0 != UInt8(ascii: "{") })
                }
            }
        }
        if isWhole, !lines.contains(where: { Self.event($0).map(Self.text)?.isEmpty == false }) {
            return "a stream without content"
        }
        guard needsEnd, !Self.ends.contains(where: { bytes.suffix(65_536).search($0) != nil })
        else {
            return nil
        }
        return "a stream without its end"
    }

    private var streamText: [UInt8] { lines.compactMap(Self.event).flatMap(Self.text) }

    private static func text(of result: ArraySlice<UInt8>) -> [UInt8]? {
        // What is no JSON says nothing.
        (try? JSON(parsing: Array(result))).map { text(["content": $0]) }
    }

    private static func text(_ value: JSON) -> [UInt8] {
        (value.arrayValue ?? []).flatMap(text)
            + (value.objectValue?.members ?? []).flatMap { member -> [UInt8] in
                guard let string = member.value.stringValue else { return text(member.value) }
                return textNames.contains(member.name) ? Array(string.utf8) : []
            }
    }

    private static func areNear(_ first: Double, _ second: Double) -> Bool {
        abs(first - second) <= tolerance * max(abs(first), abs(second), 0.01)
    }

    private static func areClose(_ left: JSON, _ right: JSON) -> Bool {
        switch (left, right) {
        case (.array(let first), .array(let second)):
            return first.elementsEqual(second, by: areClose)
        case (.object(let first), .object(let second)):
            return first.count == second.count
                && first.members.allSatisfy { member in
                    second[member.name].map { areClose(member.value, $0) } ?? false
                }
        case (.number, _), (_, .number):
            guard let first = left.numberValue, let second = right.numberValue else { return false }
            return areNear(first, second)
        default: return left == right
        }
    }
}
