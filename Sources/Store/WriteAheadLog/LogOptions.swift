package import Primitives

/// What a log is told once.
package struct LogOptions: Sendable {
    /// Size of a segment file in bytes; rounded up to whole sectors, at least 4 KiB. A segment
    /// for a single batch that would not fit is as large as it must be.
    package var segmentBytes: Int
    /// Size of a segment file for which no spare one is there: somebody waits while it is filled.
    package var promptSegmentBytes: Int
    /// The cluster whose log it is; a log of another one is refused.
    package var clusterID: UInt64
    /// The member whose log it is; a log of another one is refused.
    package var memberID: UInt64
    /// A deliberate bug; only simulator builds honour it.
    package var mutation: Mutation?

    /// Describes a log.
    package init(
        segmentBytes: Int, promptSegmentBytes: Int = .max, clusterID: UInt64, memberID: UInt64,
        mutation: Mutation? = nil
    ) {
        self.segmentBytes = segmentBytes
        self.promptSegmentBytes = promptSegmentBytes
        self.clusterID = clusterID
        self.memberID = memberID
        self.mutation = mutation
    }

    /// What a segment file normally takes.
    var standardSizeBytes: Int { Self.wholeSectors(segmentBytes) }

    /// What one takes that is made while somebody waits.
    var promptSizeBytes: Int { Self.wholeSectors(min(promptSegmentBytes, segmentBytes)) }

    private static func wholeSectors(_ bytes: Int) -> Int {
        (max(bytes, 4_096) + Sector.sizeBytes - 1) / Sector.sizeBytes * Sector.sizeBytes
    }

    /// Goes into every checksum, so that no sector of another log is taken for one of this.
    var identity: UInt32 {
        var writer = ByteWriter(capacity: 16)
        writer.write(clusterID)
        writer.write(memberID)
        return CRC32C.checksum(of: writer.bytes)
    }
}
