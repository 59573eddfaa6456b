package import BackupArchive
internal import Primitives

/// What retention removes of one cluster's backups. Records and segments go first, so that an interrupted pass
/// leaves none without its snapshot.
package struct RetentionPlan {
    package let snapshots: [BackupFolder.Entry]
    package let segments: [SegmentName]
    package let expiredNames: [NamedBackup]

    /// Segments are kept back to the oldest snapshot that count and age keep. What only the
    /// calendar or a name keeps is a snapshot without segments.
    /// - Parameters:
    ///   - entries: newest first.
    ///   - segments: ordered by their last revision.
    package init(
        _ entries: [BackupFolder.Entry], segments: [SegmentName],
        _ retention: BackupFolder.Retention, names: [NamedBackup] = [], nowSeconds: Int64
    ) {
        let surplus: [BackupFolder.Entry] = BackupFolder.surplus(
            entries, retention, nowSeconds: nowSeconds)
        let old: Set<String> = Set(surplus.map(\.name))
        let dated: Set<String> = Self.keptByCalendar(
            entries.filter { $0.isGood && $0.writtenSeconds <= nowSeconds }, retention)
        let named = Set(names.filter { $0.expirySeconds > nowSeconds }.map(\.snapshot.text))
        snapshots = surplus.filter { !dated.contains($0.name) && !named.contains($0.name) }
        expiredNames = names.filter { name in
            name.expirySeconds <= nowSeconds && entries.contains { $0.name == name.snapshot.text }
        }
        let base: Revision =
            entries.filter { $0.isGood && !old.contains($0.name) }
            .compactMap { SnapshotName($0.name)?.revision }.min() ?? .zero
        self.segments = segments.filter { $0.last <= base }
    }

    /// - Parameter orphans: snapshots that are gone, and still have a record.
    func perform(in store: any BackupStore, orphans: [SnapshotName] = []) throws {
        let gone: [SnapshotName] = orphans + snapshots.compactMap { SnapshotName($0.name) }
        for (snapshot, files) in gone.isEmpty ? [] : try store.recordFiles()
        where gone.contains(snapshot) {
            try store.remove(files.map { $0.path(of: snapshot) }.sorted())
        }
        try store.remove(segments.map(\.text))
        let tombstones: [String] = try gone.map(NamedBackup.tombstone).filter {
            try store.size(of: $0) != nil
        }
        try store.remove(expiredNames.map(\.path) + snapshots.map(\.name) + tombstones)
    }

    /// The newest of each of the last days, weeks and months that have any, in UTC.
    private static func keptByCalendar(
        _ entries: [BackupFolder.Entry], _ retention: BackupFolder.Retention
    ) -> Set<String> {
        func month(_ day: Int64) -> Int64 {
            let (year, month, _): (Int64, Int64, Int64) = GregorianCalendar.date(daysSince1970: day)
            return year * 12 + month
        }
        // Day 0 was a Thursday, and weeks start on Monday.
        let rules: [(count: Int, period: (Int64) -> Int64)] = [
            (retention.daily, { $0 }), (retention.weekly, { ($0 + 3) / 7 }),
            (retention.monthly, month),
        ]
        var kept: Set<String> = []
        for rule in rules {
            var periods: Set<Int64> = []
            for entry in entries where periods.count < rule.count {
                let period: Int64 = rule.period(entry.writtenSeconds / 86_400)
                if periods.insert(period).inserted { kept.insert(entry.name) }
            }
        }
        return kept
    }
}
