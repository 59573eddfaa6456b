internal import Objects
internal import Primitives
package import ResourceModel

/// What the user `system:node:NAME` may do without any role: Kubernetes' Node authorizer and its
/// NodeRestriction admission plugin. Roles can add to it.
package enum NodeRules {
    package static let group: String = "system:nodes"
    package static let userPrefix: String = "system:node:"

    package enum Verdict: Equatable, Sendable {
        case allowed
        /// Left to RBAC.
        case noOpinion
        /// Allowed if the pod is bound to the node.
        case ownPod
        /// Allowed if a pod of the node refers to the object.
        case usedByPod
        /// Allowed if the token is bound to a pod of the node.
        case podToken
        /// Allowed with the field selector `spec.nodeName=NAME`, or if there is a NetworkPolicy.
        case ownPodList
        /// Allowed if the VolumeAttachment is for the node.
        case ownAttachment
        /// Allowed if the PodCertificateRequest names the node.
        case ownCertificateRequest
    }

    /// What every node reads whole, to route Services and find volumes.
    private static let readable: Set<String> = [
        "/services", "/endpoints", "/nodes", "/persistentvolumes", "/namespaces",
        "discovery.k8s.io/endpointslices", "networking.k8s.io/ingresses",
        "networking.k8s.io/ingressclasses", "networking.k8s.io/networkpolicies",
        "node.k8s.io/runtimeclasses", "storage.k8s.io/csidrivers",
        "certificates.k8s.io/clustertrustbundles",
    ]

    /// The node that a user is; nil for any other user.
    package static func node(ofUser name: String, groups: [String]) -> String? {
        guard name.hasPrefix(userPrefix), groups.contains(group) else { return nil }
        return String(name.dropFirst(userPrefix.count))
    }

    package static func decide(_ request: AccessAttributes, node: String) -> Verdict {
        let resource: String = "\(request.group)/\(request.qualifiedResource)"
        let verb: String = request.verb
        let reads: Bool = ["get", "list", "watch"].contains(verb)
        let changes: Bool = ["update", "patch"].contains(verb)
        if reads, readable.contains(resource) { return .allowed }
        func allowed(if condition: Bool) -> Verdict { condition ? .allowed : .noOpinion }
        switch resource {
        case "/pods" where ["list", "watch"].contains(verb): return .ownPodList
        case "/pods" where ["get", "delete"].contains(verb): return .ownPod
        case "/pods/status" where changes: return .ownPod
        case "/pods/eviction": return .ownPod
        case "/secrets", "/configmaps", "/persistentvolumeclaims", "/serviceaccounts":
            let isNamed: Bool = !request.name.isEmpty && !request.namespace.isEmpty
            return reads && isNamed ? .usedByPod : .noOpinion
        case "/persistentvolumeclaims/status" where changes: return .usedByPod
        case "storage.k8s.io/volumeattachments" where verb == "get": return .ownAttachment
        case "certificates.k8s.io/podcertificaterequests":
            return ["get", "delete"].contains(verb)
                ? .ownCertificateRequest : allowed(if: verb == "create")
        case "storage.k8s.io/csinodes" where verb == "delete":
            return allowed(if: request.name == node)
        case "/serviceaccounts/token": return .podToken
        case "/nodes", "/nodes/status", "/nodes/usage", "storage.k8s.io/csinodes":
            let creates: Bool = verb == "create" && request.subresource.isEmpty
            return allowed(if: creates || ((reads || changes) && request.name == node))
        case "/events", "events.k8s.io/events": return allowed(if: verb == "create" || changes)
        case "/persistentvolumes": return allowed(if: changes)
        case "coordination.k8s.io/leases":
            return allowed(
                if: verb == "create"
                    || ((verb == "get" || changes)
                        && isOwnLease(request.namespace, request.name, node))
            )
        case "authentication.k8s.io/tokenreviews", "authorization.k8s.io/subjectaccessreviews":
            return allowed(if: verb == "create")
        default: return .noOpinion
        }
    }

    /// Why a node may not write an object; nil if it may.
    /// - Parameter resource: `GROUP/RESOURCE`.
    package static func objection(
        toWriting object: JSON, old: JSON?, resource: String, namespace: String, node: String
    ) -> String? {
        let name: String = Resource(object).name
        let changesOwners: Bool =
            Resource(object).metadata.ownerReferences.map(\.json)
            != Resource(old ?? .null).metadata.ownerReferences.map(\.json)
        switch resource {
        case "/nodes" where changesOwners, "/persistentvolumes" where changesOwners:
            // The garbage collector would delete it, and a new Node has no taints.
            return "node \(GoText.quoted(node)) is not allowed to modify ownerReferences"
        case "/nodes", "storage.k8s.io/csinodes":
            guard name == node else { return "node \(GoText.quoted(node)) may only write itself" }
            return resource == "/nodes" ? objection(toNode: object, old: old) : nil
        case "/pods":
            guard let before = old.map(Pod.init) else { return "a node may not create pods" }
            guard !changesOwners, Pod(object).labels == before.labels else {
                return "a node may not change the labels or owners of a pod"
            }
            let status: PodStatus = Pod(object).status
            if status.resourceClaimStatuses.map(\.json)
                != before.status.resourceClaimStatuses.map(\.json)
            {
                return "a node may not change the status.resourceClaimStatuses of a pod"
            }
            return status.extendedResourceClaimStatus?.json
                == before.status.extendedResourceClaimStatus?.json
                ? nil : "a node may not change the status.extendedResourceClaimStatus of a pod"
        case "coordination.k8s.io/leases":
            let holders: [JSON] = namespace == "kube-node-lease" ? [] : [object, old ?? object]
            let isOwn: Bool =
                isOwnLease(namespace, name, node)
                && holders.allSatisfy { CoordinationV1.Lease($0).spec.holderIdentity == node }
            return isOwn ? nil : "a node may only write its own leases"
        case "/persistentvolumes":
            let before: PersistentVolumeSpec = PersistentVolume(old ?? .null).spec
            let isLocal: Bool =
                before.local != nil
                && strings(in: before.nodeAffinity?.json ?? .null).contains(node)
            return isLocal && PersistentVolume(object).spec.json == before.json
                ? nil : "a node may only release its own volumes"
        case "/persistentvolumeclaims":
            let fixed: [JSON] = [object, old ?? .null].map { claim in
                var rest = PersistentVolumeClaim(claim)
                rest.status.capacity = ResourceAmounts()
                rest.status.conditions = []
                rest.status.allocatedResources = ResourceAmounts()
                rest.status.allocatedResourceStatuses = [:]
                rest.metadata.managedFields = []
                rest.metadata.resourceVersion = ""
                return rest.json
            }
            return fixed[0] == fixed[1]
                ? nil : "a node may only report the expansion of a claim's volume"
        default: return nil
        }
    }

    /// Why a node may not request a certificate. Signers trust what the request says of its pod.
    /// - Parameters: `pod`, `account` and `own` are the stored objects that the request names.
    package static func objection(
        toRequesting json: JSON, pod stored: JSON?, account: JSON?, own: JSON?, node: String
    ) -> String? {
        let spec: CertificatesV1.PodCertificateRequestSpec = CertificatesV1.PodCertificateRequest(
            json
        ).spec
        guard spec.nodeName == node, own.map({ Resource($0).uid }) == spec.nodeUID else {
            return "a node may only request certificates in its own name"
        }
        guard let pod = stored.map(Pod.init), pod.uid == spec.podUID, pod.nodeName == node else {
            return "a node may only request certificates for its own pods"
        }
        let name: String =
            pod.spec.serviceAccountName.isEmpty ? "default" : pod.spec.serviceAccountName
        guard spec.serviceAccountName == name,
            account.map({ Resource($0).uid }) == spec.serviceAccountUID
        else { return "the request does not name its pod's ServiceAccount" }
        let isMounted: Bool = pod.spec.volumes.flatMap { $0.projected?.sources ?? [] }.contains {
            $0.podCertificate?.signerName == spec.signerName
        }
        return isMounted ? nil : "the pod mounts no certificate of this signer"
    }

    /// The objects in its namespace that a pod needs, as `RESOURCE/NAME`.
    package static func references(of pod: JSON) -> Set<String> {
        let spec: JSON = Pod(pod).spec.json
        let account: String = Pod(pod).spec.serviceAccountName
        var found: Set<String> = [
            "serviceaccounts/" + (account.isEmpty ? "default" : account),
            "configmaps/kube-root-ca.crt",
        ]
        for volume in Pod(pod).spec.volumes where volume.ephemeral != nil {
            let names: [String] = [Pod(pod).name, volume.name]
            found.insert("persistentvolumeclaims/" + names.joined(separator: "-"))
        }
        collect(spec, under: "", into: &found)
        return found
    }

    /// Whether a node needs a Secret to mount a PersistentVolume. Those of the driver's controller
    /// are not among them.
    package static func volume(_ volume: JSON?, needsSecret name: String, in namespace: String)
        -> Bool
    {
        let csi: CoreV1.CSIPersistentVolumeSource? = PersistentVolume(volume ?? .null).spec.csi
        return [csi?.nodeStageSecretRef, csi?.nodePublishSecretRef, csi?.nodeExpandSecretRef]
            .contains {
                $0?.name == name && $0?.namespace == namespace
            }
    }

    private static func collect(_ value: JSON, under field: String, into found: inout Set<String>) {
        for item in value.arrayValue ?? [] { collect(item, under: field, into: &found) }
        for member in value.objectValue?.members ?? [] {
            guard let text = member.value.stringValue else {
                collect(member.value, under: member.name, into: &found)
                continue
            }
            switch (field, member.name) {
            case (_, "secretName"), ("secret", "name"), ("secretRef", "name"),
                ("secretKeyRef", "name"), ("imagePullSecrets", "name"),
                ("nodePublishSecretRef", "name"):
                found.insert("secrets/" + text)
            case ("configMap", "name"), ("configMapRef", "name"), ("configMapKeyRef", "name"):
                found.insert("configmaps/" + text)
            case (_, "claimName"): found.insert("persistentvolumeclaims/" + text)
            case ("volumeAttributes", "uri") where text.hasPrefix("pvc://"):
                found.insert("persistentvolumeclaims/" + BytePath(text.dropFirst(6)).head)
            default: continue
            }
        }
    }

    /// Its heartbeat, and the gateway's traffic reports.
    private static func isOwnLease(_ namespace: String, _ name: String, _ node: String) -> Bool {
        namespace == "kube-node-lease" ? name == node : name.firstRange(of: "-gateway-") != nil
    }

    private static func objection(toNode node: JSON, old: JSON?) -> String? {
        let spec: NodeSpec = Node(node).spec
        let before: NodeSpec = Node(old ?? .null).spec
        let fixed: [(field: String, isChanged: Bool)] = [
            ("podCIDR", spec.podCIDR != before.podCIDR),
            ("podCIDRs", spec.podCIDRs != before.podCIDRs),
            ("configSource", spec.configSource?.json != before.configSource?.json),
            ("taints", old != nil && spec.taints.map(\.json) != before.taints.map(\.json)),
            ("unschedulable", old != nil && spec.unschedulable != before.unschedulable),
        ]
        if let field = fixed.first(where: \.isChanged)?.field {
            return "a node may not set its spec.\(field)"
        }
        let labels: [JSON?] = [Node(node).labels, Node(old ?? .null).labels]
        for label in labels.flatMap({ $0.objectValue?.members ?? [] }).map(\.name) {
            if isReserved(label: label), labels[0][label] != labels[1][label] {
                return "a node may not set its label \(label)"
            }
        }
        return nil
    }

    private static func strings(in value: JSON) -> [String] {
        if let text = value.stringValue { return [text] }
        let inner: [JSON] = value.arrayValue ?? value.objectValue?.members.map(\.value) ?? []
        return inner.flatMap { strings(in: $0) }
    }
}
