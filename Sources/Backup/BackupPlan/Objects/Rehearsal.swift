internal import Kinds
internal import Objects
package import ResourceModel

/// What keeps a copy of a cluster on one machine, and away from the original and what that uses
/// (docs/guides/BACKUPS.md).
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
        let spec: PodSpec = Pod(pod).spec
        let volumes: [CoreV1.Volume] = spec.volumes
        let ways: [(isUsed: Bool, name: String)] = [
            (!hasPodNetwork, "the process runtime"),
            (spec.hostNetwork, "hostNetwork"),
            (volumes.contains { $0.nfs != nil }, "an NFS volume"),
            (
                volumes.contains {
                    $0.csi?.driver.hasSuffix(".keelson.dev") == false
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
        if let path = podSpecPaths[name.kind], var spec = object.value(at: path).map(PodSpec.init),
            spec.json.objectValue != nil,
            name.kind != "pods" || !Pod(original).isFinished
        {
            spec[optional: \.nodeName] = nil
            spec.nodeSelector = .absent
            spec.affinity = nil
            spec[optional: \.topologySpreadConstraints] = nil
            object.setValue(spec.json, at: path)
        }
        switch name.kind {
        case "pods": return confined(pod: Pod(object))?.json
        case "persistentvolumes": return confined(volume: PersistentVolume(object))?.json
        case "persistentvolumeclaims": return confined(claim: PersistentVolumeClaim(object)).json
        case "cronjobs.batch":
            var cronJob = CronJob(object)
            cronJob.spec.suspend = true
            return cronJob.json
        // Only the built-in network confines pods, and only the built-in storage has their data.
        case "clustersettings.keelson.dev":
            object["spec"]["disable"] = nil
            return object
        case "namespaces" where Resource(object).annotation(PublishedSettings.annotation) != nil:
            object[as: Resource.self].metadata.annotations[PublishedSettings.annotation] = nil
            return object
        case "configmaps" where Self.authorities.contains(name.name): return nil
        case "secrets"
        where name.namespace == "kube-system" && name.name.hasPrefix("keelson-restore-"):
            return nil
        case "secrets" where CoreV1.Secret(object).type == "kubernetes.io/service-account-token":
            var secret = CoreV1.Secret(object)
            secret.data = .absent
            return secret.json
        case "storageclasses.storage.k8s.io"
        where StorageClass(object).provisioner != LocalStorage.provisioner:
            var local = StorageClass(object)
            local.provisioner = LocalStorage.provisioner
            local.volumeBindingMode = "WaitForFirstConsumer"
            local.parameters = .absent
            local[optional: \.mountOptions] = nil
            local[optional: \.allowedTopologies] = nil
            return local.json
        case _ where name.group == "admissionregistration.k8s.io":
            var configuration = AdmissionregistrationV1.ValidatingWebhookConfiguration(object)
            configuration[optional: \.webhooks]?.removeAll { $0.clientConfig.url != nil }
            return configuration.json
        case _
        where name.group == "apiextensions.k8s.io"
            && ApiextensionsV1.CustomResourceDefinition(object).spec.conversion.webhook.clientConfig
                .url != nil:
            var definition = ApiextensionsV1.CustomResourceDefinition(object)
            definition.spec.conversion = .with { $0.strategy = "None" }
            return definition.json
        default: return object
        }
    }

    private func confined(pod original: Pod) -> Pod? {
        guard !original.isFinished else { return original }
        let owner = MetaV1.OwnerReference(original.controller?.json ?? .null)
        guard !original.isTerminating, owner.apiVersion != "apps/v1", owner.kind != "Node"
        else { return nil }
        var pod: Pod = original
        pod.status = .with { $0.phase = .pending }
        if refusal(ofPod: pod.json) != nil {
            pod.spec.schedulingGates = [.with { $0.name = "keelson.dev/rehearsal" }]
        }
        return pod
    }

    /// Other storage is the original's own: a pod would write to it, and a provisioner delete it.
    private func confined(volume original: PersistentVolume) -> PersistentVolume? {
        guard original.spec.local?.path == LocalStorage.path(ofVolume: original.name)
        else { return nil }
        var volume: PersistentVolume = original
        volume.spec.nodeAffinity = CoreV1.VolumeNodeAffinity(node: node)
        for state in ["hold", "moved-from", "activity", "error"] {
            volume.metadata.annotations["backup.keelson.dev/" + state] = nil
        }
        return volume
    }

    /// One whose volume is dropped gets one of the default class, with its last backup if it has any.
    private func confined(claim original: PersistentVolumeClaim) -> PersistentVolumeClaim {
        var claim: PersistentVolumeClaim = original
        claim.metadata.annotations[Self.selectedNode] = nil
        guard let volume = claim.spec[optional: \.volumeName], !localVolumes.contains(volume)
        else { return claim }
        claim.spec[optional: \.volumeName] = nil
        claim.spec.storageClassName = nil
        claim.metadata.annotations["volume.beta.kubernetes.io/storage-class"] = nil
        claim.spec.selector = nil
        claim.spec.dataSource = nil
        claim.spec.dataSourceRef = nil
        claim.spec.accessModes = ["ReadWriteOnce"]
        claim.status = .with { $0.phase = "Pending" }
        claim.metadata.annotations[ClaimOrigin.source] = ClaimOrigin.name(of: original)
        claim.metadata.annotations[ClaimOrigin.time] = nil
        return claim
    }
}

extension CoreV1.VolumeNodeAffinity {
    /// Ties a local volume to its node.
    package init(node: String) {
        let isNode = CoreV1.NodeSelectorRequirement.with {
            $0.key = "kubernetes.io/hostname"
            $0.operator = "In"
            $0.values = [node]
        }
        let term = CoreV1.NodeSelectorTerm.with { $0.matchExpressions = [isNode] }
        self.init(.emptyObject)
        required = .with { $0.nodeSelectorTerms = [term] }
    }
}
