internal import CRE2

// SAFETY: the handle is made in `init`, freed in `deinit` and never leaves this class. RE2 objects
// may be used from several threads at once. Text pointers are valid during each call, with the
// length of the same string.

/// A regular expression in the syntax of RE2 and Go. Matching takes time linear in the text.
@safe package final class RegularExpression: @unchecked Sendable {
    /// A syntax error, worded as Go's `regexp` package words it.
    package struct Failure: Error, Sendable, Equatable, CustomStringConvertible {
        package var description: String
    }

    package let pattern: String
    private let handle: OpaquePointer

    package convenience init(_ pattern: String) throws(Failure) {
        try self.init(pattern, matchesBytes: false)
    }

    /// - Parameter matchesBytes: Treats each byte as a character, so the text need not be UTF-8.
    package init(_ pattern: String, matchesBytes: Bool) throws(Failure) {
        let source: String = Self.withPythonGroupNames(pattern)
        let compiled: OpaquePointer =
            unsafe matchesBytes
            ? keelson_re2_compile_bytes(source, source.utf8.count)
            : keelson_re2_compile(source, source.utf8.count)
        if let problem = unsafe keelson_re2_error(compiled) {
            let message: String = unsafe String(cString: problem)
            unsafe keelson_re2_free(compiled)
            throw Failure(description: Self.goWording(message, pattern: pattern))
        }
        self.pattern = pattern
        unsafe handle = compiled
    }

    deinit { unsafe keelson_re2_free(handle) }

    /// The instructions of the compiled program: a bound on the work for each byte of text.
    package var size: Int { Int(unsafe keelson_re2_size(handle)) }

    /// Whether it matches anywhere in the text.
    package func matches(_ text: String) -> Bool {
        unsafe keelson_re2_matches(handle, text, text.utf8.count)
    }

    /// The byte offsets of the leftmost match at or after `offset`.
    package func firstMatch(in text: String, from offset: Int = 0) -> Range<Int>? {
        var start: Int = 0
        var end: Int = 0
        guard unsafe keelson_re2_find(handle, text, text.utf8.count, offset, &start, &end) else {
            return nil
        }
        return start..<end
    }

    /// The leftmost match and its first groups, `count` in all and at most ten; nil without a match.
    package func groups(in bytes: [UInt8], count: Int) -> [ArraySlice<UInt8>]? {
        var offsets = [Int](repeating: 0, count: 2 * count)
        guard unsafe keelson_re2_groups(handle, bytes, bytes.count, &offsets, Int32(count)) else {
            return nil
        }
        return (0..<count).map { bytes[offsets[2 * $0]..<offsets[2 * $0 + 1]] }
    }

    /// Go accepts `(?<name>...)`; RE2 before 2023 knows only `(?P<name>...)`.
    private static func withPythonGroupNames(_ pattern: String) -> String {
        let bytes: [UInt8] = Array(pattern.utf8)
        var result: [UInt8] = []
        var index: Int = 0
        var classStart: Int?
        while index < bytes.count {
            let rest: ArraySlice<UInt8> = bytes[index...]
            var length: Int = 1
            if rest.starts(with: "\\Q".utf8) {
                length = (rest.firstRange(of: Array("\\E".utf8))?.upperBound ?? bytes.count) - index
            } else if rest.starts(with: "\\".utf8) {
                length = 2
            } else if let start = classStart {
                if rest.starts(with: ":]".utf8), bytes[start..<index].contains(UInt8(ascii: "[")) {
                    length = 2
                } else if rest.starts(with: "]".utf8), index > start {
                    classStart = nil
                }
            } else if rest.starts(with: "[".utf8) {
                length = rest.starts(with: "[^".utf8) ? 2 : 1
                classStart = index + length
            } else if rest.starts(with: "(?<".utf8), !rest.starts(with: "(?<=".utf8),
                !rest.starts(with: "(?<!".utf8)
            {
                result += "(?P".utf8
                index += 2
                continue
            }
            result += rest.prefix(length)
            index += length
        }
        return String(decoding: result, as: UTF8.self)
    }

    private static func goWording(_ message: String, pattern: String) -> String {
        let parts: [Substring] = message.split(separator: ": ", maxSplits: 1)
        let problem: String = String(parts.first ?? "")
        var fragment: String = parts.count > 1 ? String(parts[1]) : ""
        if problem.hasPrefix("pattern too large") { fragment = pattern }
        return "error parsing regexp: \(goProblems[problem] ?? problem): `\(fragment)`"
    }

    private static let goProblems: [String: String] = [
        "missing )": "missing closing )",
        "missing ]": "missing closing ]",
        "trailing \\": "trailing backslash at end of expression",
        "no argument for repetition operator": "missing argument to repetition operator",
        "invalid repetition size": "invalid repeat count",
        "bad repetition operator": "invalid nested repetition operator",
        "invalid perl operator": "invalid or unsupported Perl syntax",
        "invalid named capture group": "invalid named capture",
        "pattern too large - compile failed": "expression too large",
    ]
}
