package import Primitives
internal import ResourceModel

/// The name of a scheduled snapshot, which says all that choosing and retention need:
/// `MEMBER-2026-01-31T12-00-00.000Z-CLUSTER-rREVISION.snapshot`.
package struct SnapshotName: Sendable, Equatable {
    package var member: String
    package var milliseconds: Int64
    package var cluster: String
    package var revision: Revision

    package init(member: String, milliseconds: Int64, cluster: String, revision: Revision) {
        self.member = Self.plain(member)
        self.milliseconds = milliseconds
        self.cluster = cluster
        self.revision = revision
    }

    package init?(_ text: String) {
        let parts: [Substring] = text.split(separator: "-", omittingEmptySubsequences: false)
        guard parts.count == 8, parts[7].hasSuffix(".snapshot"), Self.isCluster(parts[6]),
            let revision = Int64(parts[7].dropFirst().dropLast(".snapshot".count)),
            (1..<Int64.max / 2).contains(revision),
            let time = ArchiveTime.milliseconds(
                "\(parts[1])-\(parts[2])-\(parts[3]):\(parts[4]):\(parts[5])")
        else { return nil }
        self.init(
            member: String(parts[0]), milliseconds: time, cluster: String(parts[6]),
            revision: Revision(revision))
        guard self.text == text else { return nil }
    }

    package var text: String {
        let time: String = String(ArchiveTime.text(milliseconds).map { $0 == ":" ? "-" : $0 })
        return "\(member)-\(time)-\(cluster)-r\(revision).snapshot"
    }

    /// A member's name as it appears in file names.
    package static func plain(_ member: String) -> String {
        String(member.map { $0.isASCII && ($0.isLetter || $0.isNumber) ? $0 : "_" })
    }

    package static func newCluster() -> String {
        String(UInt64.random(in: 1 << 44..<1 << 48), radix: 16)
    }

    /// A recorder names each later timeline of a source by adding digits to the name of its first.
    package static func origin(of cluster: String) -> String { String(cluster.prefix(12)) }

    private static func isCluster(_ text: Substring) -> Bool {
        !text.isEmpty && text.allSatisfy { $0.isASCII && $0.isHexDigit }
    }
}

/// The name of a segment: `segments/CLUSTER/LAST-from-FIRST-MILLISECONDS.segment`. The last revision
/// leads, padded, so that a listing can start at the segment that holds a given revision.
package struct SegmentName: Sendable, Equatable {
    package var cluster: String
    package var first: Revision
    package var last: Revision
    /// When `last` was applied.
    package var milliseconds: Int64

    package init(cluster: String, first: Revision, last: Revision, milliseconds: Int64) {
        self.cluster = cluster
        self.first = first
        self.last = last
        self.milliseconds = milliseconds
    }

    package init?(_ file: String, cluster: String) {
        let parts: [Substring] = file.dropLast(".segment".count).split(separator: "-")
        guard parts.count == 4, let last = Int64(parts[0]), let first = Int64(parts[2]),
            let time = Int64(parts[3]), first >= 1, first <= last, last < .max / 2, time < 1 << 47
        else { return nil }
        self.init(
            cluster: cluster, first: Revision(first), last: Revision(last), milliseconds: time)
        guard text == Self.directory(cluster) + "/" + file else { return nil }
    }

    package var text: String {
        "\(Self.directory(cluster))/\(Self.padded(last))-from-\(first)-\(milliseconds).segment"
    }

    package static func directory(_ cluster: String) -> String { "segments/\(cluster)" }

    static func padded(_ revision: Revision) -> String {
        String(repeating: "0", count: max(0, 19 - "\(revision)".count)) + "\(revision)"
    }
}

/// RFC 3339 with milliseconds.
package enum ArchiveTime {
    package static func text(_ milliseconds: Int64) -> String {
        Timestamp.text(microseconds: milliseconds * 1_000).dropLast(4) + "Z"
    }

    package static func milliseconds(_ text: String) -> Int64? {
        guard let seconds = Timestamp.seconds(text) else { return nil }
        let fraction: Substring = text.drop { $0 != "." && $0 != "," }.dropFirst()
            .prefix(while: \.isNumber)
        return seconds * 1_000 + (Int64((fraction + "000").prefix(3)) ?? 0)
    }
}
