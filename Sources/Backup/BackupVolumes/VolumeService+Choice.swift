internal import BackupPlan
internal import VolumeProtocol

extension VolumeService {
    /// The backup that `ClaimHistory` chooses for an existing claim, once the key is known to open it.
    func backup(of state: VolumeBackupState, _ goal: DataGoal) async throws -> ClaimHistory.Backup {
        let (locations, claim): (VolumeLocations, ClaimIdentity) = (
            try await locations(), state.identity
        )
        var (history, places): (ClaimHistory, [String: VolumeLocation]) =
            try await locations.history(
                of: claim, at: goal.seconds)
        // Finding the earlier claims reads the whole location, so it is done only where they can matter.
        if goal.acceptsEarlierClaim, history.backup(of: claim, at: goal.seconds) == nil {
            let earlier: [ClaimHistory.Backup] = try await locations.earlierBackups(
                of: claim, namespaceUID: state.namespaceUID)
            for other in Set(earlier.map(\.claim)) {
                let more: (history: ClaimHistory, places: [String: VolumeLocation]) =
                    try await locations.history(of: other, at: goal.seconds)
                history.backups += more.history.backups
                history.branches += more.history.branches
                places.merge(more.places) { $1 }
            }
        }
        guard let chosen = try history.chooseBackup(for: claim, goal) else {
            let oldest: VolumeBackup? = try await locations.backups(of: claim).first
            throw VolumeError(
                "claim \(claim.name) has no backup"
                    + (oldest.map { " at or before that time: the oldest is of \($0.time)" } ?? ""))
        }
        _ = try await VolumeArchive.with(places[chosen.backup.name] ?? locations.own) {
            try $0.access(to: chosen.claim)
        }
        return chosen
    }
}
