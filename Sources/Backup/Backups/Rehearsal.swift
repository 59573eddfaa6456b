internal import Kinds
internal import Objects
package import ResourceModel

/// What keeps a copy of a cluster on one machine, and away from the original and what that uses
/// (docs/reference/BACKUPS.md).
package struct Rehearsal: Sendable {
    /// They describe the original's machines, addresses and storage.
    private static let dropped: Set<String> = [
        "nodes", "leases.coordination.k8s.io", "endpoints", "endpointslices.discovery.k8s.io",
        "csinodes.storage.k8s.io", "volumeattachments.storage.k8s.io",
        "csistoragecapacities.storage.k8s.io",
    ]
    /// They publish its CAs.
    private static let authorities: [String] = [
        "kube-root-ca.crt", "keelson-server-cas", "extension-apiserver-authentication",
    ]
    private static let selectedNode: String = "volume.kubernetes.io/selected-node"

    private let node: String
    private let allowsEgress: Bool
    private let hasPodNetwork: Bool
    private var podSpecPaths: [String: String] = [:]
    /// The names of the PersistentVolumes that stay. Needed for claims.
    package var localVolumes: Set<String> = []

    package init(
        node: String, allowsEgress: Bool, hasPodNetwork: Bool, addedKinds: [KindDefinition]
    ) {
        (self.node, self.allowsEgress, self.hasPodNetwork) = (node, allowsEgress, hasPodNetwork)
        for kind in BuiltInKinds.all + addedKinds where kind.kind != "DaemonSet" {
            podSpecPaths[kind.resource + (kind.group.isEmpty ? "" : "." + kind.group)] =
                kind.traits.podSpecPath
        }
    }

    /// Why a pod may not run: it would leave the machine past the pod network's filter.
    package func refusal(ofPod pod: JSON) -> String? {
        guard !allowsEgress else { return nil }
        let volumes: [JSON] = pod["spec"]["volumes"].arrayValue ?? []
        let ways: [(isUsed: Bool, name: String)] = [
            (!hasPodNetwork, "the process runtime"),
            (pod["spec"]["hostNetwork"] == true, "hostNetwork"),
            (volumes.contains { $0["nfs"] != nil }, "an NFS volume"),
            (
                volumes.contains {
                    $0["csi"]["driver"].stringValue?.hasSuffix(".keelson.dev") == false
                }, "a CSI volume"
            ),
        ]
        return ways.first(where: \.isUsed).map {
            "this cluster is a rehearsal, and with \($0.name) the pod could reach production: start the "
                + "server with --rehearsal-egress to allow that"
        }
    }

    /// A restored object as the rehearsal has it; nil if it has none.
    package func confined(_ original: JSON, _ name: ObjectName) -> JSON? {
        guard !Self.dropped.contains(name.kind), name.group != "snapshot.storage.k8s.io" else {
            return nil
        }
        var object: JSON = original
        if let path = podSpecPaths[name.kind], var spec = object.value(at: path),
            spec.objectValue != nil,
            name.kind != "pods" || !Pod(original).isFinished
        {
            for field in ["nodeName", "nodeSelector", "affinity", "topologySpreadConstraints"] {
                spec[field] = nil
            }
            object.setValue(spec, at: path)
        }
        switch name.kind {
        case "pods": return confined(pod: object)
        case "persistentvolumes": return confined(volume: object)
        case "persistentvolumeclaims": return confined(claim: object)
        case "cronjobs.batch": object["spec"]["suspend"] = true
        case "configmaps" where Self.authorities.contains(name.name): return nil
        case "secrets"
        where name.namespace == "kube-system" && name.name.hasPrefix("keelson-restore-"):
            return nil
        case "secrets" where object["type"] == "kubernetes.io/service-account-token":
            object["data"] = nil
        case "storageclasses.storage.k8s.io"
        where object["provisioner"] != .string(LocalStorage.provisioner):
            object["provisioner"] = .string(LocalStorage.provisioner)
            object["volumeBindingMode"] = "WaitForFirstConsumer"
            for field in ["parameters", "mountOptions", "allowedTopologies"] { object[field] = nil }
        case _ where name.group == "admissionregistration.k8s.io":
            object["webhooks"] = object["webhooks"].arrayValue.map {
                .array($0.filter { $0["clientConfig"]["url"] == nil })
            }
        case _
        where name.group == "apiextensions.k8s.io"
            && object["spec"]["conversion"]["webhook"]["clientConfig"]["url"] != nil:
            object["spec"]["conversion"] = ["strategy": "None"]
        default: break
        }
        return object
    }

    private func confined(pod original: JSON) -> JSON? {
        guard !Pod(original).isFinished else { return original }
        guard original["metadata"]["deletionTimestamp"] == nil,
            Pod(original).controller?.json["apiVersion"] != "apps/v1",
            Pod(original).controller?.json["kind"] != "Node"
        else { return nil }
        var pod: JSON = original
        pod["status"] = ["phase": "Pending"]
        if refusal(ofPod: pod) != nil {
            pod["spec"]["schedulingGates"] = [["name": "keelson.dev/rehearsal"]]
        }
        return pod
    }

    /// Other storage is the original's own: a pod would write to it, and a provisioner delete it.
    private func confined(volume original: JSON) -> JSON? {
        guard
            original["spec"]["local"]["path"]
                == .string(LocalStorage.path(ofVolume: Resource(original).name))
        else { return nil }
        var volume: JSON = original
        let isNode: JSON = [
            "key": "kubernetes.io/hostname", "operator": "In", "values": [.string(node)],
        ]
        volume["spec"]["nodeAffinity"] = [
            "required": ["nodeSelectorTerms": [["matchExpressions": [isNode]]]]
        ]
        for state in ["hold", "moved-from", "activity", "error"] {
            volume["metadata"]["annotations"]?["backup.keelson.dev/" + state] = nil
        }
        return volume
    }

    /// One whose volume is dropped gets one of the default class, with its last backup if it has any.
    private func confined(claim original: JSON) -> JSON {
        var claim: JSON = original
        claim["metadata"]["annotations"]?[Self.selectedNode] = nil
        guard let volume = claim["spec"]["volumeName"].stringValue, !localVolumes.contains(volume)
        else { return claim }
        for field in ["volumeName", "storageClassName", "selector", "dataSource", "dataSourceRef"] {
            claim["spec"][field] = nil
        }
        claim["spec"]["accessModes"] = ["ReadWriteOnce"]
        claim["status"] = ["phase": "Pending"]
        ClaimOrigin.set(ClaimOrigin.source, to: ClaimOrigin.name(of: original), in: &claim)
        ClaimOrigin.set(ClaimOrigin.time, to: nil, in: &claim)
        return claim
    }
}
