internal import BackupPlan
internal import BackupScheduling
internal import Messages
internal import Objects
internal import ResourceModel
internal import VolumeProtocol

/// What follows from the end of a node's work on a volume.
extension NodeRoutes {
    func report(_ situation: VolumeBackupState, _ report: KeelsonV1.VolumeReport) async throws {
        let (error, isRestore): (String?, Bool) = (
            report.error, report.action == VolumeTask.Action.restore.rawValue
        )
        let result: VolumeResult? = Self.result(of: report, isRestore: isRestore)
        var changes: [String: String?] = [
            VolumeKeys.activity: nil, VolumeKeys.error: error,
            VolumeKeys.failure: error == nil ? nil : result?.rawValue,
        ]
        // A run that has asked since this backup began needs another.
        if situation.runMark != .asked || (error != nil && !isRestore) {
            changes[RunMark.key] = .some(nil)
        }
        var outcome = KeelsonV1.VolumeOutcome(
            message: report.message, error: error, result: result?.rawValue)
        if error == nil, isRestore {
            if situation.request?.path == nil {
                changes[VolumeBackupState.restoredFrom] = await noteRestore(situation, report)?.name
            }
            try await service.removeImport(for: situation.identity)
            changes.merge(situation.settlement) { $1 }
            changes[VolumeBackupState.restoredAt] = Timestamp.text(seconds: situation.nowSeconds)
            if situation.isMounted { changes[VolumeKeys.hold] = .some(nil) }
        } else if error != nil, !isRestore {
            // The backup's own error is the one to report.
            try? await service.discardUnfinishedBackup(of: situation.identity)
        }
        guard let request = situation.request, request.id == report.request,
            request.action.rawValue == report.action
        else {
            // A failure that nobody waits for must not hide the outcome of a request.
            if isRestore, situation.request == nil, error == nil || situation.claimMark != nil {
                outcome.id = situation.claimMark
                changes[VolumeKeys.outcome] = outcome.json.encodedText
            }
            return try await service.annotate(situation, changes)
        }
        if error == nil, request.action == .handOver {
            return try await service.reassign(situation, request, isForced: false)
        }
        // Without its data the volume is of no use, so the node keeps trying.
        if error != nil, isRestore, request.path == nil, !report.hasData || request.target != nil {
            outcome.id = request.id
            changes[VolumeKeys.outcome] = outcome.json.encodedText
            return try await service.annotate(situation, changes)
        }
        if error == nil, request.target != nil {
            // The scheduler may have bound one to the old node before it saw the move.
            try? await service.deleteStrayPods(
                of: situation.identity, node: situation.node, isForced: true)
        }
        // The user has been told, and the volume is as it was.
        if isRestore { changes[VolumeKeys.error] = .some(nil) }
        changes[VolumeKeys.hold] = .some(nil)
        try await end(request.id, situation, outcome, changes)
    }

    /// A node of an earlier release names no result.
    private static func result(of report: KeelsonV1.VolumeReport, isRestore: Bool) -> VolumeResult?
    {
        if let named = report.result.flatMap(VolumeResult.init) { return named }
        guard report.error == nil else { return isRestore ? .restoreFailed : .backupFailed }
        return isRestore && report.backup != nil ? .fromBackup : nil
    }

    /// The server works out the source itself: a branch gives access to another claim's backups.
    /// - Returns: the last backup of the data that the claim has now.
    private func noteRestore(_ situation: VolumeBackupState, _ report: KeelsonV1.VolumeReport) async
        -> VolumeBackup?
    {
        guard situation.policy?.backsUpVolumes == true,
            let locations = try? await service.locations()
        else { return nil }
        let claim: ClaimIdentity = situation.identity
        if let kept = situation.request?.kept {
            // It is `pvc-UID`, or `pvc-UID_SECONDS_replaced`.
            let parts: [Substring] = kept.split(separator: "_")
            let owner: ClaimIdentity? =
                parts.first == situation.name[...]
                ? claim : claim.with(uid: String(parts[0].trimmingPrefix("pvc-")))
            let seconds: Int64 =
                parts.dropFirst().first.flatMap { Int64($0) } ?? situation.nowSeconds
            await locations.noteRestore(of: claim, from: owner.map { ($0, seconds) })
            return nil
        }
        guard let backup = report.backup.flatMap(VolumeBackup.init(name:)) else {
            return await locations.lastBackupIfQuick(of: claim)
        }
        guard let source = try? situation.source() else { return nil }
        let owner: ClaimIdentity? =
            try? await service.pendingImport(situation) == nil ? source.claim : nil
        await locations.noteRestore(
            of: claim, from: owner.map { ($0, source.seconds ?? backup.seconds) })
        return owner?.key == claim.key ? backup : nil
    }
}
