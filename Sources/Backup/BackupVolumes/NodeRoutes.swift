internal import BackupPlan
internal import Messages
internal import Objects
internal import Primitives
internal import ResourceModel
internal import StoreModel
internal import VolumeProtocol

/// `node/VOLUME/...`: what the node of a volume may ask. It reaches that volume's repository, and
/// while a restore is pending it may read the one that the restore names. Nothing else.
struct NodeRoutes {
    /// Pruning rewrites the index, so it waits for more to expire.
    private static let pruneSeconds: Int64 = 6 * 3_600
    private static let lastPrune: String = "backup.keelson.dev/last-prune"
    /// The directory in which `open-source` found the backup, in a restored cluster.
    private static let sourceDirectory: String = "backup.keelson.dev/source-directory"

    /// The UID of the claim that has that backup. A node can write it, but gets no password by it.
    private static let sourceClaim: String = "backup.keelson.dev/source-claim"
    let service: VolumeService

    init(_ service: VolumeService) { self.service = service }

    func respond(to call: VolumeCall) async throws -> Bytes {
        let refusal: APIFailure = .forbidden(
            GroupName("persistentvolumes", group: ""), call.path[1],
            "only its node may reach its backups")
        guard call.node != nil || call.isAdministrator,
            let situation = try await service.situation(ofVolume: call.path[1])
        else { throw refusal }
        if situation.isMounted, call.method == "POST", call.path[2] == "order" {
            return try await order(mounted: situation, call).json.encoded
        }
        guard call.isAdministrator || call.node == situation.node else { throw refusal }
        let file: [String] = Array(call.path.dropFirst(3))
        var result: (any JSONView)?
        switch (call.method, call.path[2]) {
        case (_, "own"):
            if call.method != "GET" { try checkEnabled(situation) }
            return try await service.locations().own.serve(file, of: situation.identity, call)
        case ("GET", "source"):
            if let saved = try await service.pendingImport(situation) {
                return try await saved.repository.location.serve(
                    file, of: saved.repository.claim, call)
            }
            guard let source = try situation.source() else {
                throw VolumeError("the restore was cancelled or replaced")
            }
            let locations: VolumeLocations = try await service.locations()
            let ancestor: VolumeLocation? = locations.ancestors.first {
                $0.directory == situation.annotation(Self.sourceDirectory)
            }
            return try await (ancestor ?? locations.own).serve(
                file,
                of: situation.annotation(Self.sourceClaim).flatMap(source.claim.with(uid:))
                    ?? source.claim, call)
        case ("POST", "order"):
            let state: KeelsonV1.VolumeState = try call.message()
            result = try await order(situation, state, hasData: state.hasData)
        case ("POST", "open"):
            result = try await open(
                situation, dataBytes: try call.message(KeelsonV1.VolumeState.self).dataBytes)
        case ("POST", "open-source"): result = try await openSource(situation)
        case ("POST", "commit"): result = try await commit(situation, try call.message())
        case ("POST", "activity"):
            try await service.annotate(
                situation,
                [VolumeKeys.activity: try call.message(KeelsonV1.VolumeActivity.self).text])
        case ("POST", "release") where situation.isMounted:
            if try !call.message(KeelsonV1.VolumeState.self).asksAgain {
                try await begin(situation)
            }
            result = KeelsonV1.VolumeRelease(pods: try await service.vacate(situation).map(\.uid))
        case ("POST", "release"):
            try await begin(situation)
            result = try await release(situation)
        case ("POST", "pruned"):
            try await VolumeArchive.with(try await service.locations().own) {
                [root = situation.identity.repository] in
                try $0.take(
                    try $0.inventory(of: root) ?? VolumeInventory(), of: root, isPruning: false)
            }
            let now: String = Timestamp.text(seconds: situation.nowSeconds)
            try await service.annotate(situation, [Self.lastPrune: now])
        case ("POST", "report"):
            try await report(situation, try call.message())
        default: throw APIFailure.pageNotFound
        }
        return (result?.json ?? .emptyObject).encoded
    }

    /// From here on the request cannot be cancelled.
    private func begin(_ situation: VolumeBackupState) async throws {
        guard let request = situation.request, request.action == .restore, !request.isBegun else {
            return
        }
        let updated: VolumeRequest? = try await VolumeRequest.update(
            request.id, of: situation.identity, in: service.store
        ) { $0.isBegun = !$0.isCancelled }
        guard updated?.isBegun == true else { throw VolumeError(VolumeKeys.cancelled) }
    }

    private func checkEnabled(_ situation: VolumeBackupState) throws {
        guard situation.policy?.backsUpVolumes != true, situation.request?.action != .handOver
        else { return }
        throw VolumeError(ClaimRoutes.disabled)
    }

    /// Every node that has the volume mounted asks, and one gets the work.
    private func order(mounted given: VolumeBackupState, _ call: VolumeCall) async throws
        -> KeelsonV1.VolumeTask
    {
        var situation: VolumeBackupState = given
        let body: KeelsonV1.VolumeState = try call.message()
        let pods: [Pod] = try await service.pods(of: situation.identity)
        // A server's own node is an administrator.
        guard let node = call.node ?? body.node,
            try await service.elect(node, for: &situation, pods: pods)
        else {
            var idle: VolumeTask = VolumeTask()
            if situation.request != nil || situation.isRestorePending { idle.checkSeconds = 2 }
            return idle.message
        }
        // An empty volume that is in use is not waiting for its data.
        let awaitsData: Bool =
            situation.isRestorePending && !body.hasData
            && !pods.contains(where: VolumeService.hasStarted)
        return try await order(situation, body, hasData: !awaitsData)
    }

    private func order(_ given: VolumeBackupState, _ state: KeelsonV1.VolumeState, hasData: Bool)
        async throws
        -> KeelsonV1.VolumeTask
    {
        var situation: VolumeBackupState = given
        if let request = given.request, request.isCancelled, !hasData {
            // There is nothing to spare, and the volume is of no use without its data.
            situation.request = try await VolumeRequest.update(
                request.id, of: given.identity, in: service.store
            ) { $0.isCancelled = false }
        }
        let pods: [Pod] =
            given.order(hasData: hasData).action == .backup
            ? try await service.pods(in: given.identity.namespace) : []
        situation.isExcludedByPod =
            given.request == nil && pods.flatMap(\.excludedClaims).contains(given.identity.name)
        let isEmpty: Bool = state.isEmpty
        var order: VolumeTask = situation.order(hasData: hasData)
        // A restore point would expire the backups that its partners are about to get.
        if order.action == .backup, situation.request?.isRestorePoint != true {
            order.partners = try await service.partners(of: situation, among: pods)
        }
        order.takesKept =
            order.action == .restore && order.path == nil && state.keepsDeleted != false
            && DataGoal(seconds: nil, overwrites: !order.prefersKept).prefersKept
        // A node that does not say what it keeps is of a release that would replace the whole volume.
        if order.path != nil, state.keepsDeleted == nil {
            let text: String =
                "node \(situation.node) is too old to restore single files: upgrade it"
            try await end(order.request, situation, .init(error: text), [:])
            return VolumeTask().message
        }
        if situation.runMark != nil, order.action == .idle {
            try await service.annotate(situation, [RunMark.key: nil])
        }
        if order.kept != nil, let request = situation.request {
            do {
                if try await service.moveToKeptData(situation, request) {
                    return VolumeTask().message
                }
            } catch let error as VolumeError {
                try await end(
                    request.id, situation, .init(error: "\(error)"), [VolumeKeys.hold: nil])
                return VolumeTask().message
            }
        }
        if let request = situation.request, request.id != order.request, situation.claim != nil {
            let text: String =
                hasData
                ? "the volume \(isEmpty ? "is empty" : "has data") on node \(situation.node), and was not changed. "
                    + VolumeKeys.overwriteAdvice
                : "\(VolumeKeys.noDirectory) on node \(situation.node)"
            var outcome: KeelsonV1.VolumeOutcome =
                request.isCheck && !isEmpty
                ? .init(message: "has files, and keeps them")
                : .init(error: request.isCancelled ? VolumeKeys.cancelled : text)
            if !hasData { outcome.result = VolumeResult.noDirectory.rawValue }
            try await end(request.id, situation, outcome, [VolumeKeys.hold: nil])
        }
        if hasData, order.action != .restore {
            var changes: [String: String?] = situation.settlement
            // The volume has kept its data, so an outcome is that of an earlier restore.
            if !changes.isEmpty, situation.request == nil, !situation.isRestorePending {
                changes[VolumeKeys.outcome] = .some(nil)
            }
            // What is not attempted does not fail, and a hold does not outlive its request.
            if situation.exemption != nil, order.action == .idle,
                situation.annotation(VolumeKeys.error) != nil
            {
                changes[VolumeKeys.error] = .some(nil)
            }
            if order.action != .handOver, situation.annotation(VolumeKeys.hold) != nil {
                changes[VolumeKeys.hold] = .some(nil)
            }
            if !changes.isEmpty { try await service.annotate(situation, changes) }
        }
        return order.message
    }

    /// - Parameter dataBytes: the size of the volume, which a first backup sends.
    private func open(_ situation: VolumeBackupState, dataBytes: Int64) async throws
        -> KeelsonV1.Repository
    {
        try checkEnabled(situation)
        if dataBytes == 0 {
            try await service.annotate(
                situation, [RunMark.key: RunMark.begun(seconds: situation.nowSeconds).text])
        }
        let own: VolumeLocation = try await service.locations().own
        let (claim, cluster): (ClaimIdentity, String) = (
            situation.identity, try await service.clusterID()
        )
        return try await VolumeArchive.with(own) { archive in
            let needsIndex: Bool = try archive.repair(claim)
            // A damaged snapshot's record stays in a bucket that forbids deletion.
            let last: VolumeBackup? = try archive.backups(of: claim).last {
                try archive.storage.size(of: "\(claim.repository)/snapshots/\($0.snapshot)") ?? 0
                    > 0
            }
            // What cannot be finished would take the room of the other volumes.
            if last == nil, dataBytes > 0,
                let refusal = try LocalSpace(archive)?.refusal(of: dataBytes)
            {
                throw VolumeError(refusal)
            }
            return KeelsonV1.Repository(
                password: try archive.preparedPassword(
                    of: claim, cluster: cluster, namespaceUID: situation.namespaceUID),
                isInitialized: try archive.isInitialized(claim),
                backup: needsIndex ? "" : last?.name ?? "", needsIndex: needsIndex)
        }
    }

    private func openSource(_ situation: VolumeBackupState) async throws -> KeelsonV1.Repository {
        if let saved = try await service.pendingImport(situation) {
            return KeelsonV1.Repository(
                password: saved.repository.password, backup: saved.backup.name)
        }
        guard let source = try situation.source() else {
            throw VolumeError("the restore was cancelled or replaced")
        }
        let empty: String =
            situation.isMounted
            ? "To start empty, remove the claim's annotations backup.keelson.dev/restore-*"
            : "To start empty, run on node \(situation.node), in the data directory: "
                + "mkdir -p -m 777 node/volumes/\(situation.name)"
        let none = KeelsonV1.Repository(
            advice: "its directory is missing, and it has no backup. " + empty)
        guard let policy = situation.policy else { return none }
        let (claim, seconds): (ClaimIdentity, Int64?) = (source.claim, source.seconds)
        let (locations, found): (VolumeLocations, (ClaimIdentity, VolumeBackup, VolumeLocation)?)
        do {
            locations = try await service.locations()
            found = try await locations.backup(of: claim, atOrBefore: seconds)
        } catch is VolumeError
            where !policy.isRemote && !policy.backsUpVolumes && situation.request?.target == nil
            && situation.annotation(VolumeKeys.lastBackup) == nil
        {
            // Such a directory may be one that only another server has.
            return none
        }
        guard let (owner, backup, location) = found else {
            // What fails now could only have had later ones.
            guard let first = try? await locations.backups(of: claim).first else {
                if situation.isNew || situation.isMounted { return none }
                return KeelsonV1.Repository(
                    advice: Self.advice(
                        withoutBackup: situation,
                        earlier: await locations.lastBackup(ofPredecessorOf: claim)) + empty)
            }
            throw VolumeError(
                "it has no backup at or before \(Timestamp.text(seconds: seconds ?? 0)); the oldest "
                    + "is of \(first.time), which keelson restore --to can name. " + empty)
        }
        let (password, namespaceUID): (String, String?) = try await VolumeArchive.with(location) {
            try $0.access(to: owner)
        }
        guard situation.mayRestore(backup, of: source, namespaceUID: namespaceUID) else {
            throw VolumeError(
                "\(VolumeKeys.restoreSource) names a claim of an earlier namespace of this name, "
                    + "whose data only an administrator's keelson restore brings back")
        }
        let other: String? = owner == claim ? nil : owner.uid
        if !locations.ancestors.isEmpty || other != situation.annotation(Self.sourceClaim) {
            try await service.annotate(
                situation, [Self.sourceDirectory: location.directory, Self.sourceClaim: other])
        }
        return KeelsonV1.Repository(password: password, backup: backup.name)
    }

    /// - Parameter earlier: that of an earlier claim of the same name.
    private static func advice(withoutBackup situation: VolumeBackupState, earlier: VolumeBackup?)
        -> String
    {
        let claim: ClaimIdentity = situation.identity
        if let time = situation.annotation(VolumeKeys.lastBackup), !situation.isLeftBehind {
            return
                "its directory is missing, and the location lacks its backup of \(time). Put the location's volumes/ back. "
        }
        return "its directory is missing, and it has no backup. "
            + (earlier.map {
                "An earlier claim of this name has one, which an administrator gets with: keelson restore pvc/\(claim.name) -n \(claim.namespace) "
                    + "--to \(Timestamp.text(seconds: $0.seconds + 1)) --overwrite-volumes. "
            } ?? "")
    }

    private func commit(_ situation: VolumeBackupState, _ body: KeelsonV1.CommitRequest)
        async throws -> KeelsonV1.CommitResponse
    {
        try checkEnabled(situation)
        guard situation.allowsBackup else { throw VolumeError(ClaimRoutes.busy) }
        guard var backup = VolumeBackup(name: body.backup) else {
            throw APIFailure.badRequest("expected the name of a backup")
        }
        // A recorder knows when it took a snapshot.
        if service.recorder == nil {
            backup.milliseconds = VolumeBackupState.time(
                ofBackupAt: backup.milliseconds, nowMilliseconds: VolumeService.nowMilliseconds)
        }
        let pruned: Int64 = situation.annotation(Self.lastPrune).flatMap(Timestamp.seconds) ?? 0
        let isDue: Bool = abs(situation.nowSeconds - pruned) > Self.pruneSeconds
        let own: VolumeLocation = try await service.locations().own
        let mayTrim: Bool = try await service.isShortageReported()
        let (prunes, isTrimmed): (Bool, Bool) = try await VolumeArchive.with(own) { [backup] in
            try $0.commit(
                backup, of: situation.identity, isRepaired: body.isRepaired,
                mayExpire: situation.request?.precedesRestore != true,
                mayPrune: isDue && situation.request == nil, mayTrim: mayTrim)
        }
        try await service.noteSpace(trimmed: isTrimmed ? situation.identity : nil)
        if var role = situation.safetyRole {
            if role == .final, body.isUnreplaced { role = .laterFinal }
            try await VolumeArchive.with(own) { [backup, role] in
                try $0.mark(backup.milliseconds, of: situation.identity, as: role)
            }
        }
        let place: String = own.place
        var changes: [String: String?] = [
            VolumeKeys.lastBackup: backup.time, VolumeKeys.lastBytes: "\(backup.dataBytes)",
            VolumeBackupState.restoredAt: nil, VolumeBackupState.restoredFrom: nil,
            VolumeBackupState.place: place,
            VolumeBackupState.method: BackupMethod(rawValue: body.method)?
                .rawValue,
            VolumeBackupState.claimUID: situation.identity.uid,
            VolumeBackupState.restorePointsSince: situation.request?.precedesRestore == true
                ? situation.annotation(VolumeBackupState.restorePointsSince) ?? backup.time : nil,
        ]
        if situation.annotation(VolumeBackupState.place) != place {
            changes[VolumeBackupState.firstBackup] = backup.time
        }
        try await service.annotate(situation, changes)
        return KeelsonV1.CommitResponse(prunes: prunes, milliseconds: backup.milliseconds)
    }

    /// Deletes the volume's pods, which only a user's request allows.
    private func release(_ situation: VolumeBackupState) async throws -> KeelsonV1.VolumeRelease {
        guard let request = situation.request, request.overwrites || request.action == .handOver
        else {
            throw VolumeError(
                "the volume has data, and the restore was not given --overwrite-volumes")
        }
        let isHeld: Bool =
            request.action == .restore && situation.annotation(VolumeKeys.hold) != nil
        _ = try await service.replaceablePods(of: situation.identity, isHeld: isHeld)
        try await service.annotate(situation, [VolumeKeys.hold: "true"])
        try await service.holdPartners(of: situation)
        let pods: [Pod] = try await service.replaceablePods(of: situation.identity, isHeld: isHeld)
        try await service.delete(pods, isForced: false)
        return KeelsonV1.VolumeRelease(pods: pods.map(\.uid))
    }

    /// The request goes first: a restore that is repeated after the hold has ended would lose writes.
    func end(
        _ id: String, _ situation: VolumeBackupState, _ outcome: KeelsonV1.VolumeOutcome,
        _ changes: [String: String?]
    ) async throws {
        var (outcome, changes): (KeelsonV1.VolumeOutcome, [String: String?]) = (outcome, changes)
        outcome.id = id
        changes[VolumeKeys.outcome] = outcome.json.encodedText
        if service.recorder == nil {
            try await VolumeRequest.remove(id, of: situation.identity, in: service.store)
        }
        try await service.annotate(situation, changes)
    }
}
