package import Primitives

/// The snapshots and segments of one cluster, and which revisions they can restore.
package struct Timeline: Sendable {
    /// Consecutive revisions that can be restored.
    package struct Window: Sendable, Equatable {
        package var first: Revision
        package var last: Revision
        package var firstMilliseconds: Int64
        package var lastMilliseconds: Int64
    }

    package let cluster: String
    /// By revision; not empty.
    package let snapshots: [SnapshotName]
    /// By first revision. They overlap only where a deposed leader finished an upload.
    package let segments: [SegmentName]

    package init(snapshots: [SnapshotName], segments: [SegmentName]) {
        cluster = snapshots[0].cluster
        self.snapshots = snapshots.sorted {
            ($0.revision, $0.milliseconds) < ($1.revision, $1.milliseconds)
        }
        self.segments = segments.sorted { ($0.first, $1.last) < ($1.first, $0.last) }
    }

    /// All clusters of a location, the most recently written last.
    package static func all(in store: any BackupStore) throws -> [Timeline] {
        try Dictionary(grouping: try store.scheduledSnapshots(), by: \.cluster)
            .map { Timeline(snapshots: $0.value, segments: try store.segments(of: $0.key)) }
            .sorted { ($0.newestMilliseconds, $0.cluster) < ($1.newestMilliseconds, $1.cluster) }
    }

    package var newestRevision: Revision {
        max(snapshots[snapshots.count - 1].revision, segments.lazy.map(\.last).max() ?? .zero)
    }

    package var newestMilliseconds: Int64 {
        (snapshots.map(\.milliseconds) + segments.map(\.milliseconds)).max() ?? 0
    }

    package var oldestMilliseconds: Int64 { snapshots.lazy.map(\.milliseconds).min() ?? 0 }

    /// The segments that lead from `base` to `target`, or as far as they go without a gap.
    package func chain(after base: Revision, through target: Revision) -> [SegmentName] {
        var chain: [SegmentName] = []
        var reached: Revision = base
        for segment in segments where segment.last > reached {
            guard reached < target, segment.first <= reached.next else { break }
            chain.append(segment)
            reached = segment.last
        }
        return chain
    }

    /// Ascending. A snapshot without segments is a window of one revision.
    package var windows: [Window] {
        var windows: [Window] = []
        for snapshot in snapshots {
            if let previous = windows.last, snapshot.revision <= previous.last {
                windows[windows.count - 1].lastMilliseconds =
                    max(previous.lastMilliseconds, snapshot.milliseconds)
                continue
            }
            let end: SegmentName? = chain(after: snapshot.revision, through: Revision(.max)).last
            windows.append(
                Window(
                    first: snapshot.revision, last: end?.last ?? snapshot.revision,
                    firstMilliseconds: snapshot.milliseconds,
                    lastMilliseconds: max(snapshot.milliseconds, end?.milliseconds ?? 0)))
        }
        return windows
    }

    /// The last revision of the hole that follows `reached`.
    package func endOfGap(after reached: Revision) -> Revision {
        let segment: Revision? = segments.first { $0.first > reached }?.first.previous
        return segment ?? newestRevision
    }
}
