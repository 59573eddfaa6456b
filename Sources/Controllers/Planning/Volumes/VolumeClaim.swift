package import ResourceModel

package typealias VolumeClaim = PersistentVolumeClaim

/// What planners and nodes ask of a PersistentVolumeClaim.
extension VolumeClaim {
    /// Holds a claim as long as pods use it.
    static let protection = "kubernetes.io/pvc-protection"
    /// Names the node of the first pod that uses a claim.
    static let nodeAnnotation = "volume.kubernetes.io/selected-node"
    /// The deprecated way to name the class of a claim or a volume. It overrides the field.
    static let classAnnotation: String = "volume.beta.kubernetes.io/storage-class"
    /// kube-scheduler takes a claim for bound only if it has this annotation.
    static let boundAnnotation: String = "pv.kubernetes.io/bind-completed"
    /// Marks a claim or a volume whose counterpart was chosen by the controller, not by a user.
    static let chosenAnnotation: String = "pv.kubernetes.io/bound-by-controller"

    /// The volume that is bound to it, or is to be; nil if none is named.
    package var volumeName: String? { spec.volumeName.isEmpty ? nil : spec.volumeName }

    /// Its class: nil if it takes the default, empty if it wants none.
    var className: String? { annotation(Self.classAnnotation) ?? spec.storageClassName }
    /// Where the first pod that uses it is to run; nil if that is open.
    var selectedNode: String? { annotation(Self.nodeAnnotation) }
    /// Pending, Bound or Lost.
    var phase: String { json.value(at: "status.phase").stringValue ?? "Pending" }
    var wasBound: Bool { phase != "Pending" || annotation(Self.boundAnnotation) != nil }

    /// How its storage is to be mounted.
    var accessModes: [JSON] { json.value(at: "spec.accessModes").arrayValue ?? [] }
    /// How much storage it asks for.
    var storage: JSON? { json.value(at: "spec.resources.requests.storage") }
    var isBlock: Bool { spec.volumeMode == "Block" }
    /// The volume that is made for it if it gets none that is there.
    var ownVolumeName: String { "pvc-" + uid }

    /// As volumes name it.
    var claimReference: JSON {
        [
            "apiVersion": "v1", "kind": "PersistentVolumeClaim", "name": .string(name),
            "namespace": .string(namespace), "uid": .string(uid),
        ]
    }

    /// Tells it the node of its first pod; nil leaves that open again.
    func selection(of node: String?) -> Action {
        .patch(
            reference,
            [
                "metadata": [
                    "resourceVersion": .string(resourceVersion),
                    "annotations": [Self.nodeAnnotation: node.map(JSON.string) ?? .null],
                ]
            ])
    }
}

extension Pod {
    /// The claims that it uses.
    var claims: [ObjectReference] {
        (json.value(at: "spec.volumes").arrayValue ?? []).compactMap { volume in
            claimName(of: volume).map { ObjectReference(.persistentVolumeClaim, namespace, $0) }
        }
    }

    /// The claim behind one of its volumes.
    package func claimName(of volume: JSON) -> String? {
        volume["ephemeral"] == nil
            ? volume["persistentVolumeClaim"]["claimName"].stringValue
            : "\(name)-\(volume["name"].stringValue ?? "")"
    }

    var ephemeralVolumes: [JSON] {
        (json["spec"]["volumes"].arrayValue ?? []).filter { $0["ephemeral"] != nil }
    }

    /// Why it must not use a claim that only happens to have the name of an ephemeral volume's.
    package func objection(to claim: VolumeClaim) -> String? {
        guard ephemeralVolumes.contains(where: { claimName(of: $0) == claim.name }),
            claim.controller?.uid != uid
        else { return nil }
        return "PVC \(claim.key) was not created for pod \(key) (pod is not owner)"
    }
}

extension Observed {
    /// The pods that use a claim.
    func pods(using claim: VolumeClaim) -> [Pod] {
        self[.pod].inNamespace(claim.namespace).map { Pod($0) }.filter {
            $0.claims.contains(claim.reference)
        }
    }
}
