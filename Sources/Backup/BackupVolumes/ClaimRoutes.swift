internal import APIClient
internal import BackupCatalog
internal import BackupPlan
internal import BackupScheduling
internal import Messages
internal import Objects
internal import Primitives
internal import ResourceModel
internal import StoreModel
internal import VolumeProtocol

/// `claims/...`: what `keelson volume` asks. A user's rights are those that RBAC gives on the claim.
struct ClaimRoutes {
    static let disabled: String =
        "volume backups are off: set spec.volumes.enabled in backuppolicy/default"
    static let busy: String = "the volume is being restored or moved: see keelson volume list"
    private static let resource: String = "persistentvolumeclaims"

    let service: VolumeService

    init(_ service: VolumeService) { self.service = service }

    func respond(to call: VolumeCall) async throws -> any JSONView {
        let path: [String] = Array(call.path.dropFirst())
        guard path.count <= 3, path.prefix(2).allSatisfy(NameRule.dns1123Subdomain.allows) else {
            throw APIFailure.badRequest("not the name of a namespace or a claim")
        }
        if call.method == "GET", path.count < 2 {
            try await call.authorize("list", Self.resource, path.first ?? "", "")
            var result = KeelsonV1.ClaimList(items: try await rows(in: path.first))
            if let policy = try await service.policy() {
                result.policy = Self.summary(policy, isDetailed: call.isAdministrator)
            }
            if path.isEmpty, call.isAdministrator, service.recorder == nil {
                result.unclaimed = try await service.unclaimedDirectories()
            }
            return result
        }
        if call.method == "POST", path.isEmpty, call.isAdministrator {
            return KeelsonV1.ClaimList(items: try await service.findLostBackups().map(Self.row))
        }
        guard path.count >= 2 else { throw APIFailure.pageNotFound }
        try await call.authorize(
            call.method == "GET" ? "get" : "update", Self.resource, path[0], path[1])
        let situation: VolumeBackupState = try await situation(path[0], path[1])
        switch (call.method, path.count == 3 ? path[2] : "") {
        case ("GET", ""):
            var row: KeelsonV1.ClaimStatus = Self.row(situation)
            // Another node takes over a mounted volume.
            row.isNodeReady =
                situation.isMounted || service.recorder != nil
                ? true : try await isReady(situation.node)
            if situation.isMounted, service.recorder == nil,
                try await service.nodes(mounting: service.pods(of: situation.identity)).isEmpty
            {
                row.isUnmounted = true
            }
            return row
        case ("GET", "backups"):
            let all: [ClaimHistory.Backup] =
                try await earlierBackups(situation)
                + backups(situation).map { ClaimHistory.Backup($0, of: situation.identity) }
            var marks: [String] = []
            for claim in Set(all.map(\.claim)) {
                marks += try await service.locations().safetyMarks(of: claim)
            }
            return KeelsonV1.BackupList(
                items: all.map(\.backup.name), claimUIDs: all.map(\.claim.uid),
                safetyMarks: marks)
        case ("POST", "backup"): return try await backUp(situation, call)
        case ("POST", "restored") where service.recorder != nil:
            // The restores of a stock Kubernetes run in the command. Reading the source takes the user's own rights.
            let body: KeelsonV1.ClaimRequest = try call.message()
            let source: ClaimIdentity? = body.source.flatMap(ClaimIdentity.init(parsing:))
            await (try service.locations()).noteRestore(
                of: situation.identity,
                from: source.flatMap { claim in body.seconds.map { (claim, $0) } })
            return KeelsonV1.ClaimResponse()
        case ("POST", _) where service.recorder != nil:
            throw VolumeError(
                "this operation needs a Keelson cluster, and this is a stock Kubernetes")
        case ("POST", "import"): return try await restoreImport(situation, call)
        // A server of an earlier release would ignore the path, so that has a route of its own.
        case ("POST", "restore"), ("POST", "restore-path"):
            return try await restore(situation, call)
        case ("POST", "cancel"): return try await cancel(situation, call)
        case ("POST", "recover"): return try await recover(situation, call)
        case ("POST", "move"): return try await move(situation, call)
        default: throw APIFailure.pageNotFound
        }
    }

    private func situation(_ namespace: String, _ name: String) async throws -> VolumeBackupState {
        let claim = try await PersistentVolumeClaim(
            service.api.call(
                APIRequest("GET", "/api/v1/namespaces/\(namespace)/\(Self.resource)/\(name)")))
        let volume: String = claim.spec.volumeName
        guard !volume.isEmpty else {
            throw VolumeError("claim \(name) has no volume yet: it gets one with its first pod")
        }
        guard let situation = try await service.situation(ofVolume: volume),
            situation.identity == ClaimIdentity(claim)
        else {
            throw VolumeError("claim \(name) is not bound to a local-path, CSI or NFS file system")
        }
        return situation
    }

    private func rows(in namespace: String?) async throws -> [KeelsonV1.ClaimStatus] {
        var (rows, excluded): ([KeelsonV1.ClaimStatus], [String: [String]]) = ([], [:])
        let stranded: [KeptDirectory] = try await service.strandedDirectories(in: namespace)
        for (claim, bound) in try await service.situations(in: namespace) {
            guard var situation = bound else {
                rows.append(
                    KeelsonV1.ClaimStatus(
                        namespace: claim.namespace, name: claim.name, exemption: "no volume yet"))
                continue
            }
            if situation.exemption == nil, excluded[claim.namespace] == nil {
                excluded[claim.namespace] = try await service.pods(in: claim.namespace).flatMap(
                    \.excludedClaims)
            }
            situation.isExcludedByPod = excluded[claim.namespace]?.contains(claim.name) == true
            var row: KeelsonV1.ClaimStatus = Self.row(situation)
            let problems: [String] =
                stranded.filter { $0.belongs(to: claim, volume: situation.name) }.map {
                    $0.problem(of: claim, volume: situation.name)
                } + [row.problem].compactMap(\.self)
            if !problems.isEmpty { row.problem = problems.joined(separator: "; ") }
            rows.append(row)
        }
        return rows
    }

    /// For `keelson backup status`. The location, which problems name too, is not for tenants.
    private static func summary(_ policy: BackupPolicy, isDetailed: Bool) -> KeelsonV1.PolicySummary
    {
        let status: BackupV1alpha1.BackupPolicyStatus = policy.object.status
        let problems: [String] = policy.problems(nowMilliseconds: VolumeService.nowMilliseconds)
            .map(\.message)
        var summary = KeelsonV1.PolicySummary(
            isContinuous: policy.settings.isContinuous, isRemote: policy.isRemote,
            keepsDeleted: policy.keepDeletedMilliseconds > 0,
            problems: isDetailed || problems.isEmpty
                ? problems : ["backups have a problem: tell an administrator"])
        guard !policy.isRehearsal else {
            return KeelsonV1.PolicySummary(problems: [
                "this cluster is a rehearsal, and takes no backups"
            ])
        }
        summary.lastSnapshotTime = status[optional: \.lastSnapshotTime]
        if status.lastDrill.passed {
            summary.provenTime = status.lastDrill.time
        }
        if isDetailed { summary.location = policy.location }
        return summary
    }

    static func row(_ situation: VolumeBackupState) -> KeelsonV1.ClaimStatus {
        let inherited: VolumeBackup? = situation.annotation(VolumeBackupState.restoredFrom).flatMap(
            VolumeBackup.init(name:))
        return KeelsonV1.ClaimStatus(
            namespace: situation.identity.namespace, name: situation.identity.name,
            node: VolumeBackupState.node(of: situation.volume),
            firstBackup: situation.annotation(VolumeBackupState.firstBackup),
            lastBackup: situation.isLeftBehind || situation.isBackupLost
                ? nil : situation.annotation(VolumeKeys.lastBackup) ?? inherited?.time,
            activity: situation.annotation(VolumeKeys.activity), problem: situation.problem,
            exemption: situation.isSupported
                ? situation.exemption : "no local-path, CSI or NFS file system",
            method: situation.annotation(VolumeBackupState.method),
            lastDrill: situation.annotation(VolumeBackupState.lastDrill),
            request: situation.request?.id, action: situation.request?.action.rawValue,
            settled: situation.annotation(VolumeKeys.settledClaim),
            bytes: situation.annotation(VolumeKeys.lastBytes).flatMap { Int64($0) }
                ?? inherited?.dataBytes,
            outcome: situation.volume.lastOutcome,
            isRestoring: situation.isRestorePending || !situation.settlement.isEmpty ? true : nil,
            failure: situation.failure?.rawValue,
            lacksDirectory: situation.lacksDirectory ? true : nil)
    }

    private func backups(_ situation: VolumeBackupState) async throws -> [VolumeBackup] {
        try await service.locations().backups(of: situation.identity)
    }

    private func earlierBackups(_ state: VolumeBackupState) async throws -> [ClaimHistory.Backup] {
        try await service.locations().earlierBackups(
            of: state.identity, namespaceUID: state.namespaceUID)
    }

    func isReady(_ node: String) async throws -> Bool {
        try await VolumeService.isReady(node, in: service.store)
    }

    func submit(_ request: VolumeRequest, _ situation: VolumeBackupState) async throws
        -> KeelsonV1.ClaimResponse
    {
        if situation.isMounted {
            let pods: [Pod] = try await service.pods(of: situation.identity)
            guard try await !service.nodes(mounting: pods).isEmpty else {
                throw VolumeError("no node has its volume mounted: start a pod that uses the claim")
            }
        } else if try await !isReady(situation.node) {
            throw VolumeError(
                "its node \(situation.node) is not ready: keelson volume move brings the volume "
                    + "up on another")
        }
        // A restore that keeps failing may be replaced by one from another backup.
        if situation.request?.holdsClaim == true,
            request.action != .restore || situation.annotation(VolumeKeys.error) == nil
        {
            throw VolumeError(Self.busy)
        }
        try await request.save(for: situation.identity, in: service.store)
        try await service.annotate(situation, [VolumeKeys.request: request.id])
        return KeelsonV1.ClaimResponse(request: request.id)
    }

    private func backUp(_ situation: VolumeBackupState, _ call: VolumeCall) async throws
        -> KeelsonV1.ClaimResponse
    {
        guard try await !service.locations().own.isReadOnly else {
            throw VolumeError("a rehearsal takes no backups")
        }
        guard situation.policy?.backsUpVolumes == true else {
            throw VolumeError(
                situation.policy?.awaitsUpgrade == true
                    ? situation.exemption ?? ""
                    : service.recorder == nil
                        ? Self.disabled
                        : "volume backups are off: run keelson backup install --volumes"
            )
        }
        if situation.lacksDirectory {
            throw VolumeError("\(VolumeKeys.noDirectory) on node \(situation.node)")
        }
        var request: VolumeRequest = VolumeRequest(.backup)
        // The body is optional.
        request.isRestorePoint =
            (try? call.message(KeelsonV1.ClaimRequest.self))?.isRestorePoint == true
        guard let recorder = service.recorder else { return try await submit(request, situation) }
        guard situation.isSupported else { throw VolumeError("a block volume cannot be backed up") }
        guard !situation.isFilling || request.isRestorePoint else { throw VolumeError(Self.busy) }
        guard recorder.includes(situation.identity.namespace) else {
            throw VolumeError("its claim is not recorded")
        }
        if request.isRestorePoint { request.id += VolumeRequest.restorePointSuffix }
        try await service.annotate(situation, [VolumeKeys.request: request.id])
        return KeelsonV1.ClaimResponse(request: request.id)
    }

    /// Replaces a volume's data with what an administrator has placed for its claim.
    private func restoreImport(_ situation: VolumeBackupState, _ call: VolumeCall) async throws
        -> KeelsonV1.ClaimResponse
    {
        try await call.authorize(
            "get", "secrets", "kube-system",
            VolumeImport.name(for: situation.identity.namespace, situation.identity.name))
        guard let saved = try await service.imported(for: situation.identity) else {
            throw APIFailure.pageNotFound
        }
        var request = VolumeRequest(.restore)
        (request.source, request.seconds, request.overwrites) = (
            saved.repository.claim, saved.backup.seconds, true
        )
        return try await submit(request, situation)
    }

    private func restore(_ situation: VolumeBackupState, _ call: VolumeCall) async throws
        -> KeelsonV1.ClaimResponse
    {
        let options: KeelsonV1.ClaimRequest = try call.message()
        var request: VolumeRequest = VolumeRequest(.restore)
        request.overwrites = options.overwrite
        if let path = options.path {
            guard !BytePath(path).hasDotDot, !path.utf8.contains(0), path.utf8.count < 4_096,
                case let parts = BytePath(path).components.filter({ $0 != "." }), !parts.isEmpty
            else { throw APIFailure.badRequest("expected a path below the root of the volume") }
            request.path = parts.joined(separator: "/")
        }
        if request.overwrites {
            try await call.authorize("delete", "pods", situation.identity.namespace, "")
        }
        guard request.overwrites || !situation.isMounted else {
            throw VolumeError(
                "a CSI or NFS volume is restored in place: give --overwrite-volumes to replace its data"
            )
        }
        var goal = DataGoal(seconds: options.seconds ?? situation.lastRegularSeconds)
        goal.acceptsEarlierClaim = true
        let chosen: ClaimHistory.Backup = try await service.backup(of: situation, goal)
        let backup: VolumeBackup = chosen.backup
        if chosen.claim != situation.identity { request.source = chosen.claim }
        request.seconds = backup.seconds
        // The node may still have an outdated copy, which must stay held.
        if let pending = situation.request, pending.action == .restore, pending.target != nil {
            guard request.path == nil else { throw VolumeError(Self.busy) }
            (request.target, request.overwrites) = (pending.target, true)
        }
        var result: KeelsonV1.ClaimResponse =
            options.dryRun ? .init() : try await submit(request, situation)
        result.backup = backup.name
        return result
    }

    /// Takes back an overwrite, unless its node has begun to replace the files.
    /// - Returns: the request, if it is cancelled.
    private func cancel(_ situation: VolumeBackupState, _ call: VolumeCall) async throws
        -> KeelsonV1.ClaimResponse
    {
        let id: String = try call.message(KeelsonV1.ClaimRequest.self).request ?? ""
        let isCancelled: Bool = try await VolumeRequest.cancel(
            id, ofClaimAt: situation.identity.key, in: service.store)
        return KeelsonV1.ClaimResponse(request: isCancelled ? id : nil)
    }

    /// Only for administrators: the directory may be of an earlier namespace of this name, which was another tenant's.
    private func recover(_ situation: VolumeBackupState, _ call: VolumeCall) async throws
        -> KeelsonV1.ClaimResponse
    {
        try await call.authorize("delete", "persistentvolumes", "", situation.name)
        guard !situation.isMounted else {
            throw VolumeError("a kept directory can be restored only into a local-path volume")
        }
        let name: String = try call.message(KeelsonV1.ClaimRequest.self).kept ?? ""
        guard
            let kept = try await KeptDirectory.all(in: service.store).first(where: {
                $0.name == name
            }),
            kept.belongs(to: situation.identity, volume: situation.name) || kept.isAnonymous
        else {
            throw VolumeError(
                "no node keeps a directory \(GoText.quoted(name)) of this claim: see keelson volume list -A"
            )
        }
        return try await submit(VolumeRequest(recovering: name), situation)
    }
}
