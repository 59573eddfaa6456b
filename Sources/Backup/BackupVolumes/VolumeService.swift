package import APIClient
internal import BackupPlan
package import BackupScheduling
internal import ClusterRecords
internal import HostSystem
package import Logging
internal import Messages
internal import Objects
package import Primitives
package import ResourceModel
package import StoreModel
package import VolumeProtocol

/// The routes under `/keelson/v1/volumes` (docs/internals/formats/volume-backups.md). It keeps no
/// state, so any server takes any request, and relays it if another has the files.
package struct VolumeService: Sendable {
    private let ownStore: (any KeyValueClient)?
    /// Set in a recorder, which reaches a stock Kubernetes through its API alone.
    let recorder: RecorderSettings?
    /// Nil in a recorder.
    let server: OwnServer?
    /// Whether it reads this server's directory although another has the volume backups.
    var readsOwnDirectory: Bool = false
    let api: ObjectClient
    /// Why the scheduler would not put a pod on a node; nil if it could.
    package var obstacle: @Sendable (_ pod: JSON, _ node: JSON) -> String? = { _, _ in nil }

    /// - Parameters:
    ///   - store: must decrypt what is encrypted at rest.
    ///   - transport: has an administrator's rights.
    package init(store: any KeyValueClient, transport: any APITransport, on server: OwnServer) {
        (ownStore, recorder) = (store, nil)
        self.server = server
        api = ObjectClient(transport, manager: "volume-backup")
    }

    package init(_ recorder: RecorderSettings, transport: any APITransport) {
        (ownStore, self.recorder) = (nil, recorder)
        server = nil
        api = ObjectClient(transport, manager: "volume-backup")
    }

    var store: any KeyValueClient {
        get throws {
            guard let ownStore else {
                throw VolumeError(
                    "this operation needs a Keelson cluster, and this is a stock Kubernetes")
            }
            return ownStore
        }
    }

    /// A core object; nil if there is none.
    func object(_ resource: String, _ name: String, in namespace: String? = nil) async throws
        -> JSON?
    {
        guard recorder != nil else {
            return try await store.document(
                ObjectName(kind: resource, namespace: namespace, name: name).key
            ).value
        }
        do throws(APIFailure) {
            return try await api.call(
                APIRequest(
                    "GET",
                    "/api/v1/" + (namespace.map { "namespaces/\($0)/" } ?? "")
                        + "\(resource)/\(name)"))
        } catch {
            guard error.code == 404 else { throw error }
            return nil
        }
    }

    private func settings() async throws -> ResolvedBackupPolicy? {
        if let recorder { return recorder.location.settings }
        return try await server?.settings(in: store)
    }

    static var nowMilliseconds: Int64 { HostClock.now() / 1_000_000 }

    /// - Returns: the body of a successful response.
    package func respond(to call: VolumeCall) async throws(APIFailure) -> Bytes {
        do {
            if let response = try await relay(call) { return response }
            switch call.path.first {
            case "history" where call.isAdministrator: return try await history(call).json.encoded
            case "node" where call.path.count >= 3:
                return try await NodeRoutes(self).respond(to: call)
            case "claims": return try await ClaimRoutes(self).respond(to: call).json.encoded
            case "settings" where call.node != nil || call.isAdministrator:
                let policy: BackupPolicy = try await policy() ?? BackupPolicy(.emptyObject)
                return KeelsonV1.VolumeSettings(
                    keepDeletedSeconds: policy.keepDeletedMilliseconds / 1_000, takesImports: true,
                    stranded: try await strandedDirectories(in: nil).filter {
                        $0.node == call.node ?? $0.node
                    }.map(\.name)
                ).json.encoded
            case "images" where call.path.count >= 2:
                return try await ImageRoutes(self).respond(to: call)
            case "kept" where call.method == "PUT" && call.path.count == 2:
                try await noteKept(on: call.path[1], call)
                return JSON.emptyObject.encoded
            default: throw APIFailure.pageNotFound
            }
        } catch {
            throw APIFailure(ofBackups: error)
        }
    }

    private func noteKept(on node: String, _ call: VolumeCall) async throws {
        guard call.node == node || call.isAdministrator else {
            throw APIFailure.forbidden(
                GroupName("nodes", group: ""), node, "only a node lists the volumes that it keeps")
        }
        guard call.body.count <= 256 << 10, let list = (try? JSON(parsing: call.body)).objectValue
        else {
            throw APIFailure.badRequest("expected an object of at most 256 KiB")
        }
        var record: StoredDocument = try await store.document(VolumeKeys.keptPrefix + node)
        record.value = .object(list)
        guard try await store.save([record]) else {
            throw APIFailure(409, .conflict, "another writer changed the list at the same time")
        }
    }

    /// Removes expired repositories and the requests of deleted claims, until the task is cancelled.
    package func sweepRegularly(_ log: Logger) async {
        var period: Duration = .seconds(30)
        var last: ContinuousClock.Instant?
        var keys: String = ""
        var nextSearch: ContinuousClock.Instant = .now
        // The policy is read more often than that, since its interval may become shorter.
        while (try? await Task.sleep(for: min(period, .seconds(30)))) != nil {
            do {
                guard let settings = try await settings(), try await otherVolumeServer() == nil
                else { continue }
                period = .nanoseconds(
                    min(3_600_000_000_000, settings.policy.settings.intervalNanoseconds ?? .max))
                period = max(period, .seconds(10))
                if settings.keys.text != keys, !settings.keys.isEmpty {
                    let cluster: String = try await clusterID()
                    try await VolumeArchive.with(try await locations().own) {
                        try $0.reencrypt(cluster: cluster)
                    }
                    keys = settings.keys.text
                }
                if .now >= nextSearch {
                    // A bucket charges for each listing.
                    nextSearch = .now + .seconds(settings.policy.isRemote ? 600 : 20)
                    // The backups themselves report a location that cannot be read.
                    _ = try? await findLostBackups()
                    try? await noteSpace()
                }
                if let last, last.duration(to: .now) < period { continue }
                last = .now
                try await sweep()
            } catch {
                guard !Task.isCancelled else { return }
                log.warning(
                    "failed to remove expired volume backups",
                    metadata: ["reason": "\(VolumeError.text(of: error))"])
            }
        }
    }

    private func sweep() async throws {
        let claims: Set<ClaimIdentity> = Set(
            try await list("/api/v1/persistentvolumeclaims").compactMap {
                ClaimIdentity($0)
            })
        let held: [ClaimIdentity] = try await list("/api/v1/persistentvolumes").compactMap {
            ClaimIdentity(boundTo: $0)
        }
        let now: Int64 = Self.nowMilliseconds / 1_000
        let live: Set<String> = Set(claims.union(held).map(\.repository))
        let cluster: String = try await clusterID()
        try await VolumeArchive.with(try await locations().own) {
            try $0.sweep(cluster: cluster, live: live, nowSeconds: now)
        }
        guard recorder == nil else { return }
        try await ImageRoutes(self).forgetRemovedNodes()
        let ancestors: [ClusterLineage.Ancestor] = ClusterLineage(
            try await store.document(ClusterLineage.key).value
        ).ancestors
        if case let own = try await locations().own, !ancestors.isEmpty, !own.isReadOnly {
            try await VolumeArchive.with(own) { try $0.sweep(ancestors) }
        }
        // `snapshot apply` writes a request just before its claim, so one pass has to go by.
        for key in try await keys(under: VolumeRequest.prefix) {
            var document: StoredDocument = try await store.document(key)
            guard
                let claim = ClaimIdentity(
                    parsing: String(key.trimmingPrefix(VolumeRequest.prefix))),
                !claims.contains(claim), let id = document.value["id"].stringValue
            else { continue }
            if let seen = document.value["orphanedSeconds"].integerValue {
                if now - seen > 3_600 { try await VolumeRequest.remove(id, of: claim, in: store) }
            } else {
                document.value?["orphanedSeconds"] = .integer(now)
                _ = try await store.save([document])
            }
        }
    }

    func keys(under prefix: String) async throws -> [String] {
        try await store.range(RangeRequest(.prefix(prefix)), isSerializable: false).answer.keyValues
            .map { String(decoding: $0.key, as: UTF8.self) }
    }

    func policy() async throws -> BackupPolicy? {
        if let recorder { return recorder.location.settings.policy }
        return try await BackupPolicy.read(from: store)
    }

    /// - Throws: if the cluster has no policy, or another server has the volume backups.
    func locations() async throws -> VolumeLocations {
        if let recorder { return VolumeLocations(own: recorder.location) }
        guard let settings = try await settings() else {
            throw VolumeError("the cluster has no backup location: create backuppolicy/default")
        }
        if !readsOwnDirectory,
            let other = try await server?.otherVolumeServer(under: settings.policy, in: store)
        {
            throw VolumeError(other.absence)
        }
        return try await VolumeLocations.read(settings, store)
    }

    func clusterID() async throws -> String {
        try await Resource(object("namespaces", "kube-system") ?? .null).uid
    }

    static func isReady(_ node: String, in store: any KeyValueClient) async throws -> Bool {
        let object: JSON? = try await store.document("/registry/core/nodes/" + node).value
        return Node(object ?? .null).isReady
    }

    static func key(ofVolume name: String) -> String { "/registry/core/persistentvolumes/" + name }

    /// Nil unless the volume is a directory of a node or is mounted, and has had a claim.
    func situation(ofVolume name: String) async throws -> VolumeBackupState? {
        guard let volume = try await object("persistentvolumes", name).map(PersistentVolume.init),
            recorder != nil || VolumeBackupState.node(of: volume) != nil
                || VolumeKeys.isMounted(volume.json),
            let identity = ClaimIdentity(boundTo: volume)
        else { return nil }
        async let claim: JSON? = object(
            "persistentvolumeclaims", identity.name, in: identity.namespace)
        async let namespace: JSON? = object("namespaces", identity.namespace)
        async let request: JSON? = ownStore?.document(VolumeRequest.key(identity)).value
        async let policy: BackupPolicy? = policy()
        return try await VolumeBackupState(
            volume: volume, identity: identity,
            claim: claim.map(PersistentVolumeClaim.init).flatMap {
                ClaimIdentity($0) == identity ? $0 : nil
            },
            namespace: namespace.map(CoreV1.Namespace.init), policy: policy,
            request: recorder == nil ? VolumeRequest(request) : VolumeRequest(announcedOn: volume),
            nowSeconds: Self.nowMilliseconds / 1_000, recorder: recorder,
            restore: restores(in: identity.namespace)[[identity.namespace, identity.name]])
    }

    /// The restores that hold claims of a stock Kubernetes, by namespace and name.
    private func restores(in namespace: String?) async throws -> [[String?]: VolumeRun] {
        guard recorder != nil else { return [:] }
        let leases: [CoordinationV1.Lease] = try await list(
            "/apis/coordination.k8s.io/v1/" + (namespace.map { "namespaces/\($0)/" } ?? "")
                + "leases?labelSelector=\(VolumeRun.key)%3Drestore")
        return leases.reduce(into: [:]) {
            $0[[$1.namespace, $1.annotation(VolumeRun.claimKey)]] = VolumeRun(
                text: $1.annotation(VolumeRun.key))
        }
    }

    /// Each claim, with its situation if it is bound.
    func situations(in namespace: String?) async throws -> [(ClaimIdentity, VolumeBackupState?)] {
        func byName<Object: ObjectView>(_ objects: [Object]) -> [String: Object] {
            Dictionary(objects.map { ($0.name, $0) }) { $1 }
        }
        let claims: [PersistentVolumeClaim] = try await list(
            "/api/v1/" + (namespace.map { "namespaces/\($0)/" } ?? "") + "persistentvolumeclaims")
        guard !claims.isEmpty else { return [] }
        let volumes: [String: PersistentVolume] = byName(
            try await list("/api/v1/persistentvolumes"))
        let namespaces: [String: CoreV1.Namespace] = byName(try await list("/api/v1/namespaces"))
        let policy: BackupPolicy? = try await policy()
        let restores: [[String?]: VolumeRun] = try await restores(in: namespace)
        return claims.compactMap { claim in
            guard let identity = ClaimIdentity(claim),
                recorder == nil || WorkerMark.backedUpClaim(of: Resource(claim.json)) == nil
            else { return nil }
            guard let volume = volumes[claim.spec.volumeName],
                ClaimIdentity(boundTo: volume) == identity
            else { return (identity, nil) }
            return (
                identity,
                VolumeBackupState(
                    volume: volume, identity: identity, claim: claim,
                    namespace: namespaces[identity.namespace], policy: policy,
                    request: recorder == nil ? nil : VolumeRequest(announcedOn: volume),
                    nowSeconds: Self.nowMilliseconds / 1_000, recorder: recorder,
                    restore: restores[[identity.namespace, identity.name]])
            )
        }
    }

    func list<Object: ObjectView>(_ path: String) async throws -> [Object] {
        try await (api.call(APIRequest("GET", path))["items"].arrayValue ?? []).map(Object.init)
    }

    func annotate(_ path: String, _ annotations: [String: String?]) async throws {
        _ = try await api.call(
            APIRequest(
                "PATCH", path, contentType: "application/merge-patch+json",
                body: VolumeKeys.patch(annotations).encoded))
    }

    func annotate(_ situation: VolumeBackupState, _ annotations: [String: String?]) async throws {
        try await annotate("/api/v1/persistentvolumes/" + situation.name, annotations)
    }

    /// The pods that use a claim and have not ended.
    func pods(of claim: ClaimIdentity) async throws -> [Pod] {
        try await pods(in: claim.namespace).filter { $0.claimsByVolume.values.contains(claim.name) }
    }

    func pods(in namespace: String) async throws -> [Pod] {
        try await list("/api/v1/namespaces/\(namespace)/pods").map { Pod($0) }.filter {
            !$0.isFinished
        }
    }

    /// - Throws: if one has no controller, so that deleting it would lose it.
    /// - Parameter isHeld: whether a restore holds the volume, so that such a pod can stay if it waits.
    func replaceablePods(of claim: ClaimIdentity, isHeld: Bool = false) async throws -> [Pod] {
        let pods: [Pod] = try await pods(of: claim).filter {
            !isHeld || $0.controller != nil || $0.isTerminating || Self.hasStarted($0)
        }
        for pod in pods where !pod.isTerminating {
            guard pod.controller == nil else { continue }
            throw VolumeError(
                "pod \(pod.name) uses the claim, and no controller "
                    + "would recreate it: delete it first")
        }
        return pods
    }

    func delete(_ pods: [Pod], isForced: Bool) async throws {
        for pod in pods {
            var options = MetaV1.DeleteOptions(.emptyObject)
            options.preconditions = .with { $0.uid = pod.uid }
            if isForced { options.gracePeriodSeconds = 0 }
            let path: String = "/api/v1/namespaces/\(pod.namespace)/pods/\(pod.name)"
            do throws(APIFailure) {
                _ = try await api.call(
                    APIRequest(
                        "DELETE", path, contentType: "application/json", body: options.json.encoded)
                )
            } catch {
                guard [404, 409].contains(error.code) else { throw error }
            }
        }
    }

    /// Gives a volume to another node, which restores its last backup. One transaction changes the
    /// node, which the API keeps immutable, and with it who may write to the repository.
    /// - Parameter isForced: the old node will not confirm the end of its pods.
    func reassign(_ situation: VolumeBackupState, _ move: VolumeRequest, isForced: Bool)
        async throws
    {
        let target: String = move.target ?? ""
        var request: VolumeRequest = move
        (request.action, request.overwrites) = (.restore, true)
        while true {
            var volume: StoredDocument = try await store.document(
                Self.key(ofVolume: situation.name))
            var record: StoredDocument = try await store.document(
                VolumeRequest.key(situation.identity))
            guard var moved = volume.value.map(PersistentVolume.init),
                VolumeBackupState.node(of: moved) == situation.node
            else {
                throw VolumeError("the volume was changed by another request: try again")
            }
            let earlier: [String] = (moved.annotation(VolumeKeys.movedFrom) ?? "")
                .split(separator: ",").map(String.init)
            let left: Set<String> = Set(earlier + [situation.node]).subtracting([target])
            moved.spec.nodeAffinity = CoreV1.VolumeNodeAffinity(node: target)
            var annotations: StringMap = moved.metadata.annotations
            annotations[VolumeKeys.movedFrom] = left.sorted().joined(separator: ",")
            annotations[VolumeKeys.hold] = "true"
            annotations[VolumeKeys.request] = request.id
            annotations[VolumeKeys.activity] = "waiting for node \(target)"
            annotations[VolumeKeys.error] = nil
            moved.metadata.annotations = annotations
            volume.value = moved.json
            record.value = request.json
            if try await store.save([volume, record]) { break }
        }
        try await annotate(situation.identity.path, ["volume.kubernetes.io/selected-node": target])
        try await deleteStrayPods(of: situation.identity, node: target, isForced: isForced)
    }

    /// Deletes the pods that are bound to a node which no longer has their volume.
    func deleteStrayPods(of claim: ClaimIdentity, node: String, isForced: Bool) async throws {
        let pods: [Pod] = try await replaceablePods(of: claim).filter {
            ![node, nil].contains($0.nodeName)
        }
        try await delete(pods, isForced: isForced)
    }
}

extension APIFailure {
    /// The response to any error of the routes of backups and restores.
    package init(ofBackups error: any Error) {
        switch error {
        case let failure as APIFailure: self = failure
        case is KeyValueFailure: self = .serviceUnavailable("\(error)")
        // Not a 5xx: the server is well, and a client would leave it.
        default: self.init(424, .unknown, "\(error)")
        }
    }
}
