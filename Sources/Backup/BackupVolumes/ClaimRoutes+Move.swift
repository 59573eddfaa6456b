internal import APIClient
internal import BackupPlan
internal import Messages
internal import Objects
internal import ResourceModel
internal import VolumeProtocol

/// `keelson volume move`.
extension ClaimRoutes {
    func move(_ situation: VolumeBackupState, _ call: VolumeCall) async throws
        -> KeelsonV1.ClaimResponse
    {
        // Nodes may update their own volumes, but must not take or give away any.
        try await call.authorize("delete", "persistentvolumes", "", situation.name)
        guard !situation.isMounted else {
            throw VolumeError(
                "a CSI or NFS volume is not tied to a node, so it cannot be moved: move its pods instead"
            )
        }
        var request: VolumeRequest = VolumeRequest(.handOver)
        let pods: [Pod] = try await service.replaceablePods(of: situation.identity)
        let target: String = try await target(
            try call.message(KeelsonV1.ClaimRequest.self).node, situation, pods)
        request.target = target
        _ = try await service.locations()
        var result = KeelsonV1.ClaimResponse(request: request.id, node: target)
        // Not an error: a pod that is pinned to a lost node may be replaced only after the move.
        let node = try await Node(service.api.call(APIRequest("GET", "/api/v1/nodes/" + target)))
        result.warning = obstacle(to: pods, on: node)
        // A node on which the restore keeps failing has nothing to hand over.
        let isEmpty: Bool =
            situation.failure?.isFailedRestore == true
            || (situation.request?.action == .restore && situation.request?.target != nil)
        let isUp: Bool = try await isReady(situation.node)
        if isUp, !isEmpty {
            _ = try await submit(request, situation)
        } else {
            let chosen: ClaimHistory.Backup = try await service.backup(
                of: situation, DataGoal(seconds: (try? situation.source())?.seconds))
            let backup: VolumeBackup = chosen.backup
            if chosen.claim != situation.identity { request.source = chosen.claim }
            request.seconds = backup.seconds
            result.backup = backup.name
            try await service.reassign(situation, request, isForced: !isUp)
        }
        return result
    }

    private func obstacle(to pods: [Pod], on node: Node) -> String? {
        // Without a pod, one that tolerates nothing stands in.
        for pod in pods.isEmpty ? [Pod.with { $0.spec = PodSpec(.emptyObject) }] : pods {
            guard let reason = service.obstacle(pod.json, node.json) else { continue }
            return (pod.name.isEmpty ? "a pod" : "pod " + pod.name)
                + " cannot run on node \(node.name): \(reason)"
        }
        return nil
    }

    /// Without a name, the node with the fewest volumes among those that can run the pods.
    private func target(_ named: String?, _ situation: VolumeBackupState, _ pods: [Pod])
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
        for node: Node in try await service.list("/api/v1/nodes") {
            let name: String = node.name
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
