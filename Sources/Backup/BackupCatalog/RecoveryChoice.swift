package import BackupArchive
package import Messages
internal import ResourceModel

/// Which of a location's clusters a recovery file stands for: the one that wrote it, and those that were restored from
/// that one. Pure.
package struct RecoveryChoice {
    /// Oldest first; not empty.
    package private(set) var own: [Timeline] = []
    /// Later clusters that are known to be others, such as an empty one that was started after the loss.
    package private(set) var strangers: [Timeline] = []

    /// - Parameter all: each cluster, with the newest of its records that can be read. Not empty.
    /// - Throws: if the location lacks the file's cluster, or has a later one that cannot be told from it.
    package init(
        _ file: KeelsonV1.RecoveryFile, among all: [(timeline: Timeline, record: BackupRecord?)],
        location: String
    ) throws(ArchiveError) {
        let sorted: [(timeline: Timeline, record: BackupRecord?)] = all.sorted {
            $0.timeline.oldestMilliseconds < $1.timeline.oldestMilliseconds
        }
        let summary: String = sorted.map { "\n  \($0.timeline.summary)" }.joined()
        let author: String = file.cluster ?? Self.author(of: file, among: sorted.map(\.timeline))
        let uid: String? =
            file.clusterUID ?? sorted.first { $0.timeline.cluster == author }?.record?.clusterUID
        var names: Set<String> = [author]
        for (timeline, record) in sorted {
            let isOwn: Bool =
                names.contains(timeline.cluster) || record?.parent.map(names.contains) == true
                || (uid != nil && record?.clusterUID == uid)
            if isOwn {
                names.insert(timeline.cluster)
                own.append(timeline)
            } else if own.isEmpty {
                continue
            } else if uid != nil, record?.clusterUID != nil {
                strangers.append(timeline)
            } else {
                throw .failed(
                    "the recovery file is of cluster \(author), and \(location) also has the later cluster \(timeline.cluster). "
                        + "That may be its successor, or an empty cluster that was started after the loss. "
                        + "Choose one with --from-cluster\(summary)")
            }
        }
        guard !own.isEmpty else {
            throw .failed(
                "\(location) has no backups of cluster \(author), which wrote the recovery file. "
                    + "To recover another one, choose it with --from-cluster\(summary)")
        }
    }

    /// For a file that does not name its cluster: the last one that had begun when it was written. If retention has
    /// removed all backups of that time, it is the first.
    private static func author(of file: KeelsonV1.RecoveryFile, among sorted: [Timeline]) -> String
    {
        let written: Int64 = Timestamp.seconds(file.time) ?? 0
        return (sorted.last { $0.oldestMilliseconds / 1_000 <= written } ?? sorted[0]).cluster
    }

    /// The cluster that has a moment. Of two restores of one backup, the later may have the lower revision.
    package func timeline(for target: RestoreTarget, location: String) throws(ArchiveError)
        -> Timeline
    {
        if target == .newest, let last = own.last,
            own.dropLast().allSatisfy({ $0.newestMilliseconds < last.oldestMilliseconds })
        {
            return last
        }
        return try Timeline.choose(from: own, cluster: nil, target: target, location: location)
    }
}
