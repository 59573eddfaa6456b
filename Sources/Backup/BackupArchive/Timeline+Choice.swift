package import Primitives

/// The moment to restore.
package enum RestoreTarget: Sendable, Equatable {
    case newest
    case revision(Revision)
    /// Since 1970.
    case time(milliseconds: Int64)
    /// Whoever opens a location turns it into the revision of that backup.
    case named(String)
}

extension Timeline {
    /// The cluster that a command means. A cluster that succeeded the others with higher revisions,
    /// as a restored one does, is implied; one that started over or runs beside another is not.
    /// - Parameter all: not empty.
    package static func choose(
        from all: [Timeline], cluster: String?, target: RestoreTarget, location: String
    ) throws(ArchiveError) -> Timeline {
        let summary: String = all.map { "\n  \($0.summary)" }.joined()
        if let cluster {
            guard let named = all.first(where: { $0.cluster == cluster }) else {
                throw .failed("\(location) has no backups of cluster \(cluster). It has:\(summary)")
            }
            return named
        }
        let able: [Timeline] = all.filter { timeline in
            switch target {
            case .newest: true
            case .named: false
            case .revision(let revision):
                (timeline.snapshots[0].revision...timeline.newestRevision).contains(revision)
            case .time(let milliseconds): timeline.oldestMilliseconds <= milliseconds
            }
        }
        guard let latest = able.max(by: { $0.oldestMilliseconds < $1.oldestMilliseconds }) else {
            return all[all.count - 1]
        }
        let isAmbiguous: Bool = able.contains { other in
            guard other.cluster != latest.cluster else { return false }
            if case .revision = target { return true }
            if SnapshotName.origin(of: other.cluster) == SnapshotName.origin(of: latest.cluster) {
                return false
            }
            return other.newestRevision > latest.newestRevision
                || other.newestMilliseconds > latest.oldestMilliseconds
        }
        guard !isAmbiguous else {
            throw .failed(
                "\(location) has backups of several clusters: choose one with --from-cluster\(summary)"
            )
        }
        return latest
    }

    package var summary: String {
        "\(cluster): revisions \(snapshots[0].revision) to \(newestRevision), "
            + "\(ArchiveTime.text(oldestMilliseconds)) to \(ArchiveTime.text(newestMilliseconds))"
    }
}
