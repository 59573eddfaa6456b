package import BackupArchive

/// Notices what makes earlier snapshots useless while new ones succeed.
package struct LocationAudit {
    private static let intervalMilliseconds: Int64 = 30_000
    private static let lossMilliseconds: Int64 = 86_400_000

    package private(set) var dueMilliseconds: Int64 = 0
    /// Retention never removes it.
    private var newest: SnapshotName?
    private var loss: (last: Int64, noticed: Int64)?
    /// Whether the keys open a snapshot. Other keys come with another audit.
    private var opens: [String: Bool] = [:]

    package init() {}

    /// - Parameter own: the snapshots that are listed now, the oldest first.
    /// - Returns: problems, each with its remedy.
    package mutating func findings(
        _ own: [SnapshotName], of cluster: String, in store: any BackupStore, keys: BackupKeys,
        now: Int64
    ) -> [String] {
        dueMilliseconds = now + Self.intervalMilliseconds
        if let newest, newest.cluster == cluster,
            !own.contains(where: { $0.revision >= newest.revision })
        {
            loss = (newest.milliseconds, now)
        }
        newest = own.last
        var found: [String] = []
        if let loss, now - loss.noticed < Self.lossMilliseconds {
            found.append(
                "the snapshot of \(ArchiveTime.text(loss.last)) was deleted from \(store.path(of: "")), "
                    + "and not by retention. Check the location's lifecycle rules and who may delete there. "
                    + "This is reported for a day, or until the server restarts")
        }
        let known: [String: Bool] = opens
        opens = [:]
        for name in own.map(\.text) { opens[name] = known[name] ?? Self.check(name, store, keys) }
        let locked: [SnapshotName] = own.filter { opens[$0.text] == false }
        guard let last = locked.last else { return found }
        return found + [
            "\(locked.count) of the snapshots in \(store.path(of: "")), up to \(last.text), need an "
                + "encryption key that the cluster no longer has. Add it as a further line of the key, "
                + "or delete them"
        ]
    }

    /// Nil if it cannot be read now. Damage is for the drill and `verify` to find.
    private static func check(_ name: String, _ store: any BackupStore, _ keys: BackupKeys) -> Bool?
    {
        do {
            try store.checkKeys(keys, for: name)
            return true
        } catch ArchiveError.wrongKey, ArchiveError.missingKey {
            return false
        } catch {
            return nil
        }
    }
}
