internal import Authorization
internal import Kinds
internal import NIOCore
internal import Objects
internal import Primitives
internal import ResourceModel
internal import StoreModel
internal import Synchronization

extension UserInfo {
    /// Begins the group that ties an agent's certificate to one registration of its node.
    package static let registrationPrefix: String = "keelson:registration:"

    package var node: String? { NodeRules.node(ofUser: name, groups: groups) }

    package var registration: String? {
        groups.first { $0.hasPrefix(Self.registrationPrefix) }
            .map { String($0.dropFirst(Self.registrationPrefix.count)) }
    }
}

/// Applies `NodeRules`.
extension RequestAuthorizer {
    private static let podKeys: RegistryKeys = RegistryKeys(
        group: "", resource: "pods", isNamespaced: true)

    /// Authorizes a request for a resource, by the rules for nodes and then by RBAC.
    func authorize(
        _ attributes: AccessAttributes, _ user: UserInfo, _ request: HTTPRequest
    ) async throws(APIFailure) {
        guard let node = user.node else { return try await authorizer.require(attributes, user) }
        if try await !allows(node, attributes, request) {
            try await authorizer.require(attributes, user)
        }
        if NodeRules.decide(attributes, node: node) == .podToken {
            try await checkToken(attributes, user, try decoder.body(of: request).json["spec"])
        }
    }

    func checkNodeWrite(_ object: JSON, old: JSON?, _ call: ResourceCall) async throws(APIFailure) {
        guard let node = call.user.node else { return }
        let resource: String = "\(call.kind.group)/\(call.kind.resource)"
        let namespace: String = call.address.namespace ?? ""
        let name: String = Resource(object).name
        var objection: String? = NodeRules.objection(
            toWriting: object, old: old, resource: resource, namespace: namespace, node: node)
        if objection == nil, resource == "coordination.k8s.io/leases",
            namespace != "kube-node-lease"
        {
            let end: String.Index = name.ranges(of: "-gateway-").last?.lowerBound ?? name.endIndex
            let service: JSON? = try await stored("services", String(name[..<end]), in: namespace)
            if service.map({ added.isGatewayReport(object, $0, node) }) != true {
                objection =
                    "a node may only write its own report on a Service that its gateway serves"
            }
        }
        if resource == "certificates.k8s.io/podcertificaterequests" {
            let spec: CertificatesV1.PodCertificateRequestSpec =
                CertificatesV1.PodCertificateRequest(object).spec
            objection = try await NodeRules.objection(
                toRequesting: object, pod: stored("pods", spec.podName, in: namespace),
                account: stored("serviceaccounts", spec.serviceAccountName, in: namespace),
                own: stored("nodes", node), node: node)
        }
        guard let objection else { return }
        throw .forbidden(call.kind.groupVersionResource.groupResource, name, objection)
    }

    /// Whatever its roles, a node gets only tokens that end with one of its pods, for audiences that
    /// the pod, its CSI drivers or a role name.
    private func checkToken(_ account: AccessAttributes, _ user: UserInfo, _ spec: JSON?)
        async throws(APIFailure)
    {
        func forbidden(_ reason: String) -> APIFailure {
            .forbidden(GroupName("serviceaccounts", group: ""), account.name, reason)
        }
        let bound: AuthenticationV1.BoundObjectReference = AuthenticationV1.TokenRequestSpec(
            spec ?? .null
        ).boundObjectRef
        guard bound.kind == "Pod",
            let pod = try await stored("pods", bound.name, in: account.namespace),
            Pod(pod).nodeName == user.node
        else { throw forbidden("node requested token not bound to one of its pods") }
        let given: [String] = AuthenticationV1.TokenRequestSpec(spec ?? .null).audiences
        guard given.count <= 1 else { throw forbidden("node may only request 0 or 1 audiences") }
        let audience: String = given.first ?? ""
        if NodeRules.audiences(of: pod).contains(audience) { return }
        if try await driverAudiences(of: pod, in: account.namespace).contains(audience) { return }
        let requested: AccessAttributes = AccessAttributes(
            verb: NodeRules.audienceVerb, resource: audience, namespace: account.namespace,
            name: account.name)
        if !audience.isEmpty, try await authorizer.decide(requested, by: user).isAllowed { return }
        throw forbidden(
            "audience \(GoText.quoted(audience)) not found in pod spec volume, \(user.name) is not "
                + "authorized to request tokens for this audience")
    }

    private func driverAudiences(of pod: JSON, in namespace: String) async throws(APIFailure)
        -> [String]
    {
        var drivers: [String?] = Pod(pod).spec.volumes.map { $0.csi?.driver }
        for reference in NodeRules.references(of: pod).map(BytePath.init)
        where reference.head == "persistentvolumeclaims" {
            let claim: JSON? = try await stored(reference.head, reference.tail, in: namespace)
            let volume: JSON? = try await stored(
                "persistentvolumes", claim.map { PersistentVolumeClaim($0).spec.volumeName })
            drivers.append(volume.flatMap { PersistentVolume($0).spec.csi?.driver })
        }
        var audiences: [String] = []
        for name in drivers {
            let driver: JSON? = try await stored("csidrivers", group: "storage.k8s.io", name)
            audiences += StorageV1.CSIDriver(driver ?? .null).spec.tokenRequests.map(\.audience)
        }
        return audiences
    }

    /// A damaged object grants as little as a missing one.
    private func stored(
        _ resource: String, group: String = "", _ name: String?, in namespace: String? = nil
    ) async throws(APIFailure) -> JSON? {
        guard let name, !name.isEmpty else { return nil }
        let keys: RegistryKeys = RegistryKeys(
            group: group, resource: resource, isNamespaced: namespace != nil)
        return try await store.object(keys.key(namespace: namespace, name: name))
            .flatMap { try? JSON(parsing: $0.bytes) }
    }

    private func allows(
        _ node: String, _ attributes: AccessAttributes, _ request: HTTPRequest
    ) async throws(APIFailure) -> Bool {
        switch NodeRules.decide(attributes, node: node) {
        case .allowed: return true
        case .noOpinion: return false
        case .ownPodList:
            let selector: FieldSelector? = try? FieldSelector(
                parsing: request.query["fieldSelector"] ?? "")
            if selector?.requiredValue(of: "spec.nodeName") == node { return true }
            // To enforce a NetworkPolicy, a node needs the labels and addresses of all pods.
            let policies: RegistryKeys = RegistryKeys(
                group: "networking.k8s.io", resource: "networkpolicies", isNamespaced: true)
            return try await store.range(
                RangeRequest(policies.range(namespace: nil), isCountOnly: true)
            ).answer.count > 0
        case .ownPod:
            guard let found = try await boundNode(attributes.namespace, attributes.name) else {
                throw .notFound(GroupName("pods", group: ""), attributes.name)
            }
            return found == node
        case .ownAttachment:
            // The node asks for it before the controller has made it.
            guard
                let found = try await stored(
                    "volumeattachments", group: "storage.k8s.io", attributes.name)
            else {
                throw .notFound(
                    GroupName("volumeattachments", group: "storage.k8s.io"), attributes.name)
            }
            return StorageV1.VolumeAttachment(found).spec.nodeName == node
        case .ownCertificateRequest:
            guard
                let found = try await stored(
                    attributes.resource, group: attributes.group, attributes.name,
                    in: attributes.namespace)
            else {
                throw .notFound(
                    GroupName(attributes.resource, group: attributes.group), attributes.name)
            }
            return CertificatesV1.PodCertificateRequest(found).spec.nodeName == node
        case .podToken:
            let token = AuthenticationV1.TokenRequest(try decoder.body(of: request).json)
            let bound: AuthenticationV1.BoundObjectReference = token.spec.boundObjectRef
            guard bound.kind == "Pod" else { return false }
            return try await boundNode(attributes.namespace, bound.name) == node
        case .usedByPod:
            if try await isUsed(attributes, by: node) { return true }
            // The node may have heard of its pod from a faster server.
            let revision: Revision = try await store.revision(of: Self.podKeys)
            do {
                try await loop.flatSubmit { [loop, caches] in
                    caches.value.cache(Self.podKeys)?.wait(
                        for: revision, on: loop, atMost: .seconds(10))
                        ?? loop.makeFailedFuture(CacheClosed())
                }.get()
            } catch {
                throw .serviceUnavailable("the pod cache has not synced yet", retryAfterSeconds: 1)
            }
            return try await isUsed(attributes, by: node)
        }
    }

    /// Nil if there is no such pod, and empty if it is not scheduled.
    private func boundNode(_ namespace: String, _ pod: String) async throws(APIFailure) -> String? {
        try await store.object(Self.podKeys.key(namespace: namespace, name: pod))
            .map { NodePods.node(of: $0) ?? "" }
    }

    private func isUsed(_ attributes: AccessAttributes, by node: String) async throws(APIFailure)
        -> Bool
    {
        let index: NodePods = nodePods
        let pods: [VersionedObject] = try await caches.onLoop { caches in
            caches.cache(Self.podKeys).map { index.pods(of: node, in: attributes.namespace, $0) }
                ?? []
        }
        var references: Set<String> = []
        for pod in pods {
            references.formUnion(NodeRules.references(of: (try? JSON(parsing: pod.bytes)) ?? .null))
            if references.contains("\(attributes.resource)/\(attributes.name)") { return true }
        }
        guard attributes.resource == "secrets" else { return false }
        if try await isIngressSecret(attributes) { return true }
        let accounts: RegistryKeys = RegistryKeys(
            group: "", resource: "serviceaccounts", isNamespaced: true)
        for reference in references where reference.hasPrefix("serviceaccounts/") {
            let name: String = String(reference.drop { $0 != "/" }.dropFirst())
            let account: VersionedObject? = try await store.object(
                accounts.key(namespace: attributes.namespace, name: name))
            let secrets: [CoreV1.LocalObjectReference] = CoreV1.ServiceAccount(
                account.flatMap { try? JSON(parsing: $0.bytes) } ?? .null
            ).imagePullSecrets
            if secrets.contains(where: { $0.name == attributes.name }) {
                return true
            }
        }
        return try await isVolumeSecret(attributes, of: node)
    }

    /// A CSI volume's Secrets may be in any namespace.
    private func isVolumeSecret(_ secret: AccessAttributes, of node: String)
        async throws(APIFailure) -> Bool
    {
        let index: NodePods = nodePods
        let pods: [VersionedObject] = try await caches.onLoop { caches in
            caches.cache(Self.podKeys).map { index.pods(of: node, in: nil, $0) } ?? []
        }
        for pod in pods.compactMap({ try? JSON(parsing: $0.bytes) }) {
            for reference in NodeRules.references(of: pod).map(BytePath.init)
            where reference.head == "persistentvolumeclaims" {
                let claim: JSON? = try await stored(
                    reference.head, reference.tail,
                    in: Pod(pod).namespace)
                let volume: JSON? = try await stored(
                    "persistentvolumes", claim.map { PersistentVolumeClaim($0).spec.volumeName })
                // A claim can name any volume; it has only the one that names it.
                if let volume, let claim,
                    PersistentVolume(volume).spec.claimRef?.uid == Resource(claim).uid,
                    NodeRules.volume(volume, needsSecret: secret.name, in: secret.namespace)
                {
                    return true
                }
            }
        }
        return false
    }

    /// The gateway of every node serves every Ingress.
    private func isIngressSecret(_ secret: AccessAttributes) async throws(APIFailure) -> Bool {
        let keys: RegistryKeys = RegistryKeys(
            group: "networking.k8s.io", resource: "ingresses", isNamespaced: true)
        let found: RangeResponse = try await store.range(
            RangeRequest(keys.range(namespace: secret.namespace))
        ).answer
        let uses: [IngressSecret.Use] = found.keyValues.flatMap {
            IngressSecret.all(of: NetworkingV1.Ingress((try? JSON(parsing: $0.value)) ?? .null))
        }.filter { $0.name == secret.name }.map(\.use)
        guard !uses.isEmpty else { return false }
        let secrets: RegistryKeys = RegistryKeys(group: "", resource: "secrets", isNamespaced: true)
        guard
            let stored = try await store.object(
                secrets.key(namespace: secret.namespace, name: secret.name))
        else { return true }
        let content = CoreV1.Secret((try? JSON(parsing: stored.bytes)) ?? .null)
        return uses.contains { $0.fits(content) }
    }
}

/// The pods of each node, kept up with the watch cache so that a request costs no more than the
/// node has pods.
final class NodePods: Sendable {
    private struct Index {
        var revision: Revision = .zero
        var nodes: [String: String] = [:]
        var places: [String: Set<String>] = [:]

        mutating func note(_ pod: VersionedObject?, at place: String) {
            if let old = nodes.removeValue(forKey: place) { places[old]?.remove(place) }
            guard let node = pod.flatMap(NodePods.node(of:)) else { return }
            nodes[place] = node
            places[node, default: []].insert(place)
        }
    }

    private let index: Mutex<Index> = Mutex(Index())

    static func node(of pod: VersionedObject) -> String? {
        StoredObject(pod.bytes)?.value(at: "spec.nodeName").stringValue
    }

    /// On the cache's event loop.
    func pods(of node: String, in namespace: String?, _ cache: ResourceCache) -> [VersionedObject] {
        var current: Index = index.withLock { index in
            defer { index = Index() }
            return index
        }
        if current.revision > .zero, let events = cache.events(after: current.revision) {
            for event in events { current.note(event.object, at: event.place) }
        } else {
            current = Index()
            for entry in cache.entries { current.note(entry.object, at: entry.place) }
        }
        current.revision = cache.revision
        index.withLock { [current] in $0 = current }
        let prefix: String = namespace.map { $0 + "/" } ?? ""
        return (current.places[node] ?? []).filter { $0.hasPrefix(prefix) }
            .compactMap { cache.object(at: $0) }
    }
}
