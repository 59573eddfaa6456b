internal import JSONModel

/// Reads `usage` from a response as it passes, in bounded memory.
package struct TokenMeter: Sendable {
    package struct Tokens: Equatable, Sendable {
        package var prompt: Int
        package var completion: Int
        package var total: Int { prompt + completion }

        package init(prompt: Int, completion: Int) {
            (self.prompt, self.completion) = (prompt, completion)
        }
    }

    /// Generated text cannot forge it: there the closing quote would be escaped.
    private static let marker: [UInt8] = Array("\"usage\"".utf8)
    private static let usageBytesMax: Int = 4_096
    private static let lineBytesMax: Int = 1 << 20

    package private(set) var usage: Tokens?
    /// The `data:` lines of a stream, without `[DONE]`.
    package private(set) var events: Int = 0
    package private(set) var bytes: Int = 0
    private let isStream: Bool
    private let hidesUsage: Bool
    /// Of a stream, the line that has not ended; otherwise the bytes in which `usage` may begin.
    private var rest: [UInt8] = []

    /// - Parameter hidesUsage: the gateway has asked for the stream's `usage` event, not the client.
    package init(isStream: Bool, hidesUsage: Bool) {
        (self.isStream, self.hidesUsage) = (isStream, isStream && hidesUsage)
    }

    /// - Returns: what the client is to get instead of the piece; nil for the piece itself.
    package mutating func take(_ piece: [UInt8]) -> [UInt8]? {
        bytes += piece.count
        let held: Int = rest.count
        var all: [UInt8] = held == 0 ? piece : []
        if held > 0 {
            swap(&all, &rest)
            all += piece
        }
        guard isStream else {
            let open: Int? = readUsage(in: all[...])
            rest = Array(open.map { all[$0...] } ?? all.suffix(Self.marker.count))
            return nil
        }
        var (start, hidden): (Int, [Range<Int>]) = (0, [])
        for end in held..<all.count where all[end] == 0x0A {
            if end - start > 5, isUsageEvent(all[start..<end]) { hidden.append(start..<end + 1) }
            start = end + 1
        }
        if all.count - start > Self.lineBytesMax { start = all.count }
        guard start == all.count else {
            guard start > 0 else {
                rest = all
                return hidesUsage ? [] : nil
            }
            rest = Array(all[start...])
            return hidesUsage ? Self.without(hidden + [start..<all.count], all) : nil
        }
        return hidesUsage && (held > 0 || !hidden.isEmpty) ? Self.without(hidden, all) : nil
    }

    /// What was held back of a last line without an end.
    package mutating func finish() -> [UInt8] {
        let line: [UInt8] = rest
        rest = []
        return isStream && !isUsageEvent(line[...]) && hidesUsage ? line : []
    }

    private static func without(_ ranges: [Range<Int>], _ bytes: [UInt8]) -> [UInt8] {
        ranges.reversed().reduce(into: bytes) { $0.removeSubrange($1) }
    }

    /// Takes a line of a stream.
    /// - Returns: whether it is to be hidden.
    private mutating func isUsageEvent(_ line: ArraySlice<UInt8>) -> Bool {
        guard line.starts(with: "data:".utf8), let open = line.prefix(8).firstIndex(of: 0x7B)
        else { return false }
        let before: Tokens? = usage
        usage = nil
        _ = readUsage(in: line)
        guard let new = usage else {
            (usage, events) = (before, events + 1)
            return false
        }
        // Some protocols tell the prompt's tokens at the start, and the rest at the end.
        usage?.prompt = max(new.prompt, before?.prompt ?? 0)
        let choices: ArraySlice<UInt8>? = JSONMembers.value(of: "choices", in: Array(line[open...]))
        guard choices?.contains(0x7B) != true else {
            events += 1
            return false
        }
        return hidesUsage
    }

    /// - Returns: where a `usage` begins that has not ended yet.
    private mutating func readUsage(in bytes: ArraySlice<UInt8>) -> Int? {
        var from: Int = bytes.startIndex
        while let found = bytes[from...].search(Self.marker) {
            from = found.upperBound
            let value: ArraySlice<UInt8> = bytes[from...].prefix(Self.usageBytesMax)
                .drop { $0 <= 0x20 || $0 == 0x3A }
            guard value.first ?? 0x7B == 0x7B else { continue }
            var depth: Int = 0
            let end: Int? = value.firstIndex {
                depth += $0 == 0x7B ? 1 : $0 == 0x7D ? -1 : 0
                return depth == 0
            }
            guard let end else {
                if bytes.endIndex - from < Self.usageBytesMax { return found.lowerBound }
                continue
            }
            // What is no JSON is no usage.
            let json: JSON? = try? JSON(parsing: Array(value[...end]))
            let prompt: JSON? = json["prompt_tokens"] ?? json["input_tokens"]
            let completion: JSON? = json["completion_tokens"] ?? json["output_tokens"]
            guard prompt ?? completion ?? json["total_tokens"] != nil else { continue }
            usage = Tokens(
                prompt: min(
                    (prompt ?? (completion == nil ? json["total_tokens"] : nil)).count, 1 << 32),
                completion: min(completion.count, 1 << 32))
        }
        return nil
    }
}
