/// What the judgement of a host needs of a request. It holds digests, and no path.
package struct VisitorRequest: Sendable {
    private static let segmentsMax: Int = 3
    private static let segmentBytesMax: Int = 24

    /// The same for requests with one method and path.
    let page: Int
    /// The same for requests whose paths differ only in identifiers, or after their third segment.
    let route: Int
    let isRead: Bool
    let hasQuery: Bool
    let hasCredentials: Bool

    package init(method: String, target: String, hasCredentials: Bool) {
        let path: Substring.UTF8View = target[...].utf8.prefix { $0 != UInt8(ascii: "?") }
        isRead = method == "GET" || method == "HEAD"
        hasQuery = path.count < target.utf8.count
        self.hasCredentials = hasCredentials
        let form: [UInt8] = [hasQuery ? 1 : 0, hasCredentials ? 1 : 0]
        let start: UInt64 = Self.digest(
            form, after: Self.digest(method.utf8, after: 0xCBF2_9CE4_8422_2325))
        page = Int(truncatingIfNeeded: Self.digest(path, after: start))
        route = Int(truncatingIfNeeded: Self.digest(Self.pattern(of: target).utf8, after: ~start))
    }

    /// FNV-1a. A collision only makes one more request count.
    private static func digest(_ bytes: some Sequence<UInt8>, after start: UInt64) -> UInt64 {
        bytes.reduce(start) { ($0 ^ UInt64($1)) &* 0x100_0000_01B3 }
    }

    /// As in `/orders/*`. A segment that is long, or has other bytes than letters and `-._`, is an identifier.
    package static func pattern(of target: String) -> String {
        let segments: [Substring.UTF8View] = target[...].utf8.prefix { $0 != UInt8(ascii: "?") }
            .split(separator: UInt8(ascii: "/"), maxSplits: segmentsMax)
        var pattern: String = ""
        for segment in segments.prefix(segmentsMax) {
            let isWord: Bool =
                segment.count <= segmentBytesMax
                && segment.allSatisfy {
                    (0x61...0x7A).contains($0 | 0x20) || "-._".utf8.contains($0)
                }
            pattern += "/" + (isWord ? Substring(segment) : "*")
        }
        return pattern.isEmpty ? "/" : pattern
    }
}
