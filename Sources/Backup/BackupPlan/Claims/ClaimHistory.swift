package import Messages
internal import ResourceModel
package import VolumeProtocol

/// What a restore asks of a claim's data.
package struct DataGoal: Sendable {
    /// Since 1970; nil for the latest.
    package var seconds: Int64?
    /// The backup that the user has named.
    package var named: KeelsonV1.Snapshot?

    /// Whether only a backup of that very second will do, as for an undo.
    package var isExact: Bool = false
    /// Whether an earlier claim of the same name stands in for one that has no backup.
    package var acceptsEarlierClaim: Bool = false
    fileprivate let overwrites: Bool

    package init(seconds: Int64?, named: KeelsonV1.Snapshot? = nil, overwrites: Bool = false) {
        (self.seconds, self.named, self.overwrites) = (seconds, named, overwrites)
    }

    /// Whether the data as of a claim's deletion is better than an earlier backup. It is, unless the user has asked
    /// for a backup, by its name or with `--overwrite-volumes`.
    package var prefersKept: Bool { !overwrites && named == nil }

    fileprivate func entry(of claim: ClaimIdentity) -> KeelsonV1.RecordedClaim? {
        named?.record?.claims.first { $0.namespace == claim.namespace && $0.name == claim.name }
    }

    /// The moment at which a claim's backups are looked up.
    package func seconds(of claim: ClaimIdentity) -> Int64? {
        entry(of: claim).flatMap { $0.uid == claim.uid ? $0.backup : nil }.flatMap(
            VolumeBackup.init(name:))?.seconds ?? seconds
    }
}

/// All the data that the claims of one namespace and name have had, and the choice among it. Every restore on every
/// kind of cluster asks here. It has no I/O and no clock.
package struct ClaimHistory: Sendable {
    package struct Backup: Sendable, Equatable {
        package let claim: ClaimIdentity
        package let backup: VolumeBackup

        package init(_ backup: VolumeBackup, of claim: ClaimIdentity) {
            self.claim = claim
            self.backup = backup
        }
    }

    /// A restore has replaced a claim's data. Its earlier backups have what the user has rejected.
    package struct Branch: Sendable, Equatable {
        package let claim: ClaimIdentity
        package let milliseconds: Int64
        /// The claim of the same name, and the moment, whose data it has had since. Nil for data from elsewhere.
        package var source: ClaimIdentity?
        package var sourceSeconds: Int64 = 0

        package init(
            claim: ClaimIdentity, milliseconds: Int64, source: ClaimIdentity? = nil,
            sourceSeconds: Int64 = 0
        ) {
            (self.claim, self.milliseconds) = (claim, milliseconds)
            (self.source, self.sourceSeconds) = (source, sourceSeconds)
        }
    }

    package enum Choice: Equatable {
        case backup(Backup)
        case kept(KeptDirectory)
        case nothing
    }

    /// A named backup cannot give the claim its data.
    package struct Refusal: Error, Equatable, CustomStringConvertible {
        package let description: String
    }

    package var backups: [Backup] = []
    package var branches: [Branch] = []
    /// The directory that a node has kept since the claim was deleted.
    package var kept: KeptDirectory?

    package init(_ backups: [Backup] = []) { self.backups = backups }

    package func choose(for claim: ClaimIdentity, _ goal: DataGoal) throws(Refusal) -> Choice {
        let entry: KeelsonV1.RecordedClaim? = goal.entry(of: claim)
        let seconds: Int64? = goal.seconds(of: claim)
        var found: Backup? = backup(of: claim, at: seconds)
        if found == nil, goal.acceptsEarlierClaim, let other = owner(at: seconds, besides: claim) {
            found = backup(of: other, at: goal.seconds(of: other))
        }
        guard !goal.isExact || found?.backup.seconds == seconds else {
            throw Refusal(
                description:
                    "the restore point's backup of claim \(claim.namespace)/\(claim.name) has expired: see keelson volume list \(claim.name), and keelson restore --to"
            )
        }
        guard let named = goal.named, entry?.isExempt != true else {
            // A name says nothing of a claim that has opted out.
            if let kept, !goal.overwrites || found == nil { return .kept(kept) }
            return found.map(Choice.backup) ?? .nothing
        }
        // A backup of an earlier release has no record, and stands for the last volume backups before it.
        if let found,
            named.record == nil || (entry?.missing == nil && entry?.backup == found.backup.name)
        {
            return .backup(found)
        }
        let reason: String =
            entry?.missing
            ?? (entry?.backup == nil ? "it was not backed up" : "it is no longer in the location")
        throw Refusal(
            description:
                "the backup \(named.name ?? "") has no data of claim \(claim.namespace)/\(claim.name): \(reason). "
                + "For the same objects, with the nearest data that there is, give --to r\(named.revision)"
        )
    }

    /// The same where no node keeps directories.
    package func chooseBackup(for claim: ClaimIdentity, _ goal: DataGoal) throws(Refusal) -> Backup?
    {
        guard case .backup(let backup) = try choose(for: claim, goal) else {
            return nil
        }
        return backup
    }

    /// The same where a location has been asked for the claim's last backup at `goal.seconds(of:)`. After a restore,
    /// that may be another claim's.
    package static func chooseBackup(for claim: ClaimIdentity, _ given: DataGoal, found: Backup?)
        throws(Refusal) -> Backup?
    {
        var goal: DataGoal = given
        goal.acceptsEarlierClaim = true
        return try ClaimHistory(found.map { [$0] } ?? []).chooseBackup(for: claim, goal)
    }

    /// The last backup of the data that a claim had at a moment; nil seconds mean now.
    package func backup(of claim: ClaimIdentity, at seconds: Int64?) -> Backup? {
        guard let branch = branch(of: claim, at: seconds) else {
            return last(of: claim, at: seconds)
        }
        return branch.source.flatMap { backup(of: $0, at: branch.sourceSeconds) }
    }

    /// The restore before a moment, if no backup has followed it. One in the very second does not count, so
    /// that a backup is always found by its own time.
    package func branch(of claim: ClaimIdentity, at seconds: Int64?) -> Branch? {
        let saved: Int64 = last(of: claim, at: seconds)?.backup.milliseconds ?? .min
        return branches.filter {
            $0.claim == claim && $0.milliseconds / 1_000 < seconds ?? .max
                && $0.milliseconds > saved
        }
        .max { $0.milliseconds < $1.milliseconds }
    }

    private func last(of claim: ClaimIdentity, at seconds: Int64?) -> Backup? {
        backups.filter { $0.claim == claim && $0.backup.seconds <= seconds ?? .max }
            .max { $0.backup.milliseconds < $1.backup.milliseconds }
    }

    /// Of the other claims of one name, the one that had been backed up last at a moment.
    private func owner(at seconds: Int64?, besides claim: ClaimIdentity) -> ClaimIdentity? {
        backups.filter { $0.claim != claim && $0.backup.seconds <= seconds ?? .max }.max {
            $0.backup.milliseconds < $1.backup.milliseconds
        }?.claim
    }
}

extension ClaimHistory.Branch {
    /// `MILLISECONDS`, or `MILLISECONDS_SECONDS_UID` with a source.
    package var name: String {
        "\(milliseconds)" + (source.map { "_\(sourceSeconds)_\($0.uid)" } ?? "")
    }

    /// A source is never later than its branch, so a chain of branches ends.
    package init?(name: String, of claim: ClaimIdentity) {
        let parts: [Substring] = name.split(separator: "_", maxSplits: 2)
        guard let milliseconds = parts.first.flatMap({ Int64($0) }) else { return nil }
        self.init(claim: claim, milliseconds: milliseconds)
        guard parts.count == 3, let seconds = Int64(parts[1]) else { return }
        source = claim.with(uid: String(parts[2]))
        sourceSeconds = min(seconds, milliseconds / 1_000)
    }
}
