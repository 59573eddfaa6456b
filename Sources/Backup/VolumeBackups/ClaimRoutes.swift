internal import APIClient
internal import BackupPolicies
internal import Objects
internal import ResourceModel
internal import StoreModel
internal import VolumeProtocol

/// `claims/...`: what `keelson volume` asks. A user's rights are those that RBAC gives on the claim.
struct ClaimRoutes {
    static let disabled: String =
        "volume backups are off: set spec.volumes.enabled in backuppolicy/default"
    static let busy: String = "the volume is being restored or moved: see keelson volume list"
    private static let resource: String = "persistentvolumeclaims"

    private let service: VolumeService

    init(_ service: VolumeService) { self.service = service }

    func respond(to call: VolumeCall) async throws -> JSON {
        let path: [String] = Array(call.path.dropFirst())
        guard path.count <= 3, path.prefix(2).allSatisfy(NameRule.dns1123Subdomain.allows) else {
            throw APIFailure.badRequest("not the name of a namespace or a claim")
        }
        if call.method == "GET", path.count < 2 {
            try await call.authorize("list", Self.resource, path.first ?? "", "")
            var result: JSON = ["items": .array(try await rows(in: path.first))]
            result["policy"] = try await service.policy().map {
                Self.summary($0, isDetailed: call.isAdministrator)
            }
            if path.isEmpty, call.isAdministrator, service.recorder == nil {
                result["unclaimed"] = .array(try await service.unclaimedDirectories())
            }
            return result
        }
        guard path.count >= 2 else { throw APIFailure.pageNotFound }
        try await call.authorize(
            call.method == "GET" ? "get" : "update", Self.resource, path[0], path[1])
        let situation: VolumeBackupState = try await situation(path[0], path[1])
        switch (call.method, path.count == 3 ? path[2] : "") {
        case ("GET", ""):
            var row: JSON = Self.row(situation)
            // Another node takes over a mounted volume.
            row["isNodeReady"] =
                situation.isMounted || service.recorder != nil
                ? true : .bool(try await isReady(situation.node))
            return row
        case ("GET", "backups"):
            return ["items": .array(try await backups(situation).map { .string($0.name) })]
        case ("POST", "backup"): return try await backUp(situation, call)
        case ("POST", _) where service.recorder != nil:
            throw VolumeError("only a Keelson cluster can do that")
        case ("POST", "import"): return try await restoreImport(situation, call)
        case ("POST", "restore"): return try await restore(situation, call)
        case ("POST", "move"): return try await move(situation, call)
        default: throw APIFailure.pageNotFound
        }
    }

    private func situation(_ namespace: String, _ name: String) async throws -> VolumeBackupState {
        let claim: JSON = try await service.api.call(
            APIRequest("GET", "/api/v1/namespaces/\(namespace)/\(Self.resource)/\(name)"))
        guard let volume = claim["spec"]["volumeName"].stringValue, !volume.isEmpty else {
            throw VolumeError("claim \(name) has no volume yet: it gets one with its first pod")
        }
        guard let situation = try await service.situation(ofVolume: volume),
            situation.identity == ClaimIdentity(claim["metadata"])
        else {
            throw VolumeError("claim \(name) is not bound to a local-path, CSI or NFS file system")
        }
        return situation
    }

    private func rows(in namespace: String?) async throws -> [JSON] {
        var (rows, excluded): ([JSON], [String: [String]]) = ([], [:])
        for (claim, bound) in try await service.situations(in: namespace) {
            guard var situation = bound else {
                rows.append([
                    "namespace": .string(claim.namespace), "name": .string(claim.name),
                    "exemption": "no volume yet",
                ])
                continue
            }
            if situation.exemption == nil, excluded[claim.namespace] == nil {
                excluded[claim.namespace] = try await service.pods(in: claim.namespace).flatMap(
                    \.excludedClaims)
            }
            situation.isExcludedByPod = excluded[claim.namespace]?.contains(claim.name) == true
            rows.append(Self.row(situation))
        }
        return rows
    }

    /// For `keelson backup status`. The location, which problems name too, is not for tenants.
    private static func summary(_ policy: BackupPolicy, isDetailed: Bool) -> JSON {
        let status: JSON? = policy.object["status"]
        let problems: [String] = policy.problems(nowMilliseconds: VolumeService.nowMilliseconds)
        var summary: JSON = [
            "isContinuous": .bool(policy.settings.isContinuous), "isRemote": .bool(policy.isRemote),
            "keepsDeleted": .bool(policy.keepDeletedMilliseconds > 0),
            "problems": .array(
                isDetailed || problems.isEmpty
                    ? problems.map(JSON.string) : ["backups have a problem: tell an administrator"]),
        ]
        guard !policy.isRehearsal else {
            return ["problems": ["this cluster is a rehearsal, and takes no backups"]]
        }
        summary["lastSnapshotTime"] = status["lastSnapshotTime"]
        if status["lastDrill"]["passed"] == true {
            summary["provenTime"] = status["lastDrill"]["time"]
        }
        if isDetailed { summary["location"] = .string(policy.location) }
        return summary
    }

    static func row(_ situation: VolumeBackupState) -> JSON {
        var row: JSON = .emptyObject
        let node: String? = VolumeBackupState.node(of: situation.volume)
        let texts: KeyValuePairs<String, String?> = [
            "namespace": situation.identity.namespace, "name": situation.identity.name,
            "node": node, "firstBackup": situation.annotation(VolumeBackupState.firstBackup),
            "lastBackup": situation.isLeftBehind
                ? nil : situation.annotation(VolumeKeys.lastBackup),
            "activity": situation.annotation(VolumeKeys.activity), "problem": situation.problem,
            "exemption": situation.isSupported
                ? situation.exemption : "no local-path, CSI or NFS file system",
            "method": situation.annotation(VolumeBackupState.method),
            "lastDrill": situation.annotation(VolumeBackupState.lastDrill),
            "request": situation.request?.id,
            "action": situation.request?.action.rawValue,
            "settled": situation.annotation(VolumeKeys.settledClaim),
        ]
        for (name, text) in texts { row[name] = text.map(JSON.string) }
        row["bytes"] = situation.annotation(VolumeKeys.lastBytes).flatMap { Int64($0) }
            .map(JSON.integer)
        row["outcome"] = situation.annotation(VolumeKeys.outcome).flatMap {
            try? JSON(parsing: Array($0.utf8))
        }
        return row
    }

    private func backups(_ situation: VolumeBackupState) async throws -> [VolumeBackup] {
        try await service.locations().backups(of: situation.identity)
    }

    /// The backup that a restore would use, once the key is known to open it.
    private func backup(_ situation: VolumeBackupState, at seconds: Int64?) async throws
        -> VolumeBackup
    {
        guard
            let (backup, location) = try await service.locations()
                .backup(of: situation.identity, atOrBefore: seconds)
        else {
            let all: [VolumeBackup] = try await backups(situation)
            throw VolumeError(
                "claim \(situation.identity.name) has no backup"
                    + (all.first.map { " at or before that time: the oldest is of \($0.time)" }
                        ?? ""))
        }
        _ = try await VolumeArchive.with(location) { try $0.access(to: situation.identity) }
        return backup
    }

    private func isReady(_ node: String) async throws -> Bool {
        try await VolumeService.isReady(node, in: service.store)
    }

    private func submit(_ request: VolumeRequest, _ situation: VolumeBackupState) async throws
        -> JSON
    {
        if situation.isMounted {
            let pods: [JSON] = try await service.pods(of: situation.identity)
            guard try await !service.nodes(mounting: pods).isEmpty else {
                throw VolumeError("no node has its volume mounted: start a pod that uses the claim")
            }
        } else if try await !isReady(situation.node) {
            throw VolumeError(
                "its node \(situation.node) is not ready: keelson volume move brings the volume "
                    + "up on another")
        }
        // A restore that keeps failing may be replaced by one from another backup.
        if let pending = situation.request, pending.action != .backup,
            request.action != .restore || situation.annotation(VolumeKeys.error) == nil
        {
            throw VolumeError(Self.busy)
        }
        try await request.save(for: situation.identity, in: service.store)
        try await service.annotate(situation, [VolumeKeys.request: request.id])
        return ["request": .string(request.id)]
    }

    private func backUp(_ situation: VolumeBackupState, _ call: VolumeCall) async throws -> JSON {
        guard try await !service.locations().own.isReadOnly else {
            throw VolumeError("a rehearsal takes no backups")
        }
        guard situation.policy?.backsUpVolumes == true else {
            throw VolumeError(
                service.recorder == nil
                    ? Self.disabled : "volume backups are off: run keelson backup install --volumes"
            )
        }
        var request: VolumeRequest = VolumeRequest(.backup)
        // The body is optional.
        request.isRestorePoint = (try? call.json())["isRestorePoint"] == true
        guard let recorder = service.recorder else { return try await submit(request, situation) }
        guard situation.isSupported else { throw VolumeError("a block volume cannot be backed up") }
        guard !situation.isFilling || request.isRestorePoint else { throw VolumeError(Self.busy) }
        guard recorder.includes(situation.identity.namespace) else {
            throw VolumeError("its claim is not recorded")
        }
        if request.isRestorePoint { request.id += VolumeRequest.restorePointSuffix }
        try await service.annotate(situation, [VolumeKeys.request: request.id])
        return ["request": .string(request.id)]
    }

    /// Replaces a volume's data with what an administrator has placed for its claim.
    private func restoreImport(_ situation: VolumeBackupState, _ call: VolumeCall) async throws
        -> JSON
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

    private func restore(_ situation: VolumeBackupState, _ call: VolumeCall) async throws -> JSON {
        let options: JSON = try call.json()
        var request: VolumeRequest = VolumeRequest(.restore)
        request.overwrites = options["overwrite"] == true
        if request.overwrites {
            try await call.authorize("delete", "pods", situation.identity.namespace, "")
        }
        guard request.overwrites || !situation.isMounted else {
            throw VolumeError(
                "a CSI or NFS volume is restored in place: --overwrite replaces its data")
        }
        let backup: VolumeBackup = try await backup(
            situation, at: options["seconds"].integerValue ?? situation.lastRegularSeconds)
        request.seconds = backup.seconds
        // The node may still have an outdated copy, which must stay held.
        if let pending = situation.request, pending.action == .restore, pending.target != nil {
            (request.target, request.overwrites) = (pending.target, true)
        }
        var result: JSON =
            options["dryRun"] == true ? .emptyObject : try await submit(request, situation)
        result["backup"] = .string(backup.name)
        return result
    }

    private func move(_ situation: VolumeBackupState, _ call: VolumeCall) async throws -> JSON {
        // Nodes may update their own volumes, but must not take or give away any.
        try await call.authorize("delete", "persistentvolumes", "", situation.name)
        guard !situation.isMounted else {
            throw VolumeError("a CSI or NFS volume is on no node: it follows its pods")
        }
        var request: VolumeRequest = VolumeRequest(.handOver)
        let pods: [JSON] = try await service.replaceablePods(of: situation.identity)
        let target: String = try await target(try call.json()["node"].stringValue, situation, pods)
        request.target = target
        _ = try await service.locations()
        var result: JSON = ["request": .string(request.id), "node": .string(target)]
        // Not an error: a pod that is pinned to a lost node may be replaced only after the move.
        let node: JSON = try await service.api.call(APIRequest("GET", "/api/v1/nodes/" + target))
        result["warning"] = obstacle(to: pods, on: node).map(JSON.string)
        // A node on which the restore keeps failing has nothing to hand over.
        let isEmpty: Bool =
            situation.annotation(VolumeKeys.error)?.hasPrefix("restore") == true
            || (situation.request?.action == .restore && situation.request?.target != nil)
        let isUp: Bool = try await isReady(situation.node)
        if isUp, !isEmpty {
            _ = try await submit(request, situation)
        } else {
            let backup: VolumeBackup = try await backup(
                situation, at: (try? situation.source())?.seconds)
            request.seconds = backup.seconds
            result["backup"] = .string(backup.name)
            try await service.reassign(situation, request, isForced: !isUp)
        }
        return result
    }

    private func obstacle(to pods: [JSON], on node: JSON) -> String? {
        // Without a pod, one that tolerates nothing stands in.
        for pod in pods.isEmpty ? [["spec": .emptyObject]] : pods {
            guard let reason = service.obstacle(pod, node) else { continue }
            return (pod["metadata"]["name"].stringValue.map { "pod " + $0 } ?? "a pod")
                + " cannot run on node \(node["metadata"]["name"].stringValue ?? ""): \(reason)"
        }
        return nil
    }

    /// Without a name, the node with the fewest volumes among those that can run the pods.
    private func target(_ named: String?, _ situation: VolumeBackupState, _ pods: [JSON])
        async throws -> String
    {
        if let named {
            guard named != situation.node else {
                throw VolumeError("it is on node \(named) already")
            }
            guard NameRule.dns1123Subdomain.allows(named), try await isReady(named) else {
                throw VolumeError("node \(GoText.quoted(named)) does not exist or is not ready")
            }
            return named
        }
        let taken: [String?] = try await service.list("/api/v1/persistentvolumes").map {
            VolumeBackupState.node(of: $0)
        }
        var candidates: [(volumes: Int, name: String)] = []
        var refusal: String?
        for node in try await service.list("/api/v1/nodes") {
            let name: String = node["metadata"]["name"].stringValue ?? ""
            guard name != situation.node, try await isReady(name) else { continue }
            if let reason = obstacle(to: pods, on: node) {
                refusal = refusal ?? reason
                continue
            }
            candidates.append((taken.count { $0 == name }, name))
        }
        guard let best = candidates.min(by: <) else {
            throw VolumeError(
                refusal.map {
                    "no other node suits: \($0). To move it anyway, name a node with --to"
                }
                    ?? "no other node is ready")
        }
        return best.name
    }
}
