internal import BackupArchive
internal import Primitives

/// Keeps the segments of a continuous backup within their disk space. The oldest go first, and always up to a snapshot,
/// so that each segment that stays can be replayed.
struct ArchiveTrim {
    private static let blockBytes: Int = 4_096

    let removed: [SegmentName]
    /// A snapshot after each quarter of the space lets the archive shrink in steps, not all at once.
    let needsSnapshot: Bool
    /// How much may be written after the added segment before the next trim; negative if that segment has no room.
    let allowanceBytes: Int

    init(
        segments: [(name: SegmentName, bytes: Int)], snapshots: [Revision], addedBytes: Int,
        bytesMax: Int
    ) {
        func bytes(after revision: Revision) -> Int {
            segments.reduce(Self.diskBytes(addedBytes)) {
                $0 + ($1.name.last > revision ? Self.diskBytes($1.bytes) : 0)
            }
        }
        let step: Int = bytesMax / 8
        let newest: Revision = snapshots.max() ?? .zero
        let base: Revision =
            ([Revision.zero] + snapshots.sorted()).first { bytes(after: $0) <= bytesMax - step }
            ?? newest
        let old: [SegmentName] = segments.map(\.name).filter { $0.last <= base }
        let free: Int = min(step, bytesMax - bytes(after: base))
        removed = old
        needsSnapshot = bytes(after: newest) > 2 * step
        // A single segment that is larger than the limit must not stop the archive for ever.
        allowanceBytes = old.count == segments.count ? max(0, free) : free
    }

    /// Most segments are far smaller than the block that they occupy.
    static func diskBytes(_ fileBytes: Int) -> Int {
        (fileBytes + blockBytes - 1) / blockBytes * blockBytes
    }
}
