internal import Kinds
internal import Messages
package import Objects
internal import Primitives
package import ResourceModel
internal import StoreModel

/// What of a backup fits a cluster that is reached only through its API, and may be another
/// (docs/guides/RECORDING.md).
package struct Portability {
    package typealias Lookup = (ObjectName) throws -> JSON?

    private static let storageClasses: String = "storageclasses.storage.k8s.io"
    /// A control plane and its nodes write these themselves.
    private static let machineKinds: Set<String> = [
        "nodes", "componentstatuses", "csinodes.storage.k8s.io", "volumeattachments.storage.k8s.io",
        "csistoragecapacities.storage.k8s.io", "ipaddresses.networking.k8s.io",
        "servicecidrs.networking.k8s.io", "certificatesigningrequests.certificates.k8s.io",
        "resourceslices.resource.k8s.io",
    ]
    /// They name what is installed on a cluster's machines.
    private static let installedKinds: Set<String> = [
        storageClasses, "csidrivers.storage.k8s.io", "runtimeclasses.node.k8s.io",
    ]
    private static let systemNamespaces: [String?] = [
        "kube-system", "kube-public", "kube-node-lease",
    ]

    private let source: any SavedObjects
    private let selection: RestoreSelection
    /// Whether the target is another cluster than that of the backup.
    package let isMove: Bool
    private let runsHostImages: Bool

    /// - Parameter runsHostImages: whether the target is Keelson.
    package init(
        _ source: any SavedObjects, _ selection: RestoreSelection, isMove: Bool,
        runsHostImages: Bool
    ) {
        (self.source, self.selection) = (source, selection)
        (self.isMove, self.runsHostImages) = (isMove, runsHostImages)
    }

    private func saved(_ name: ObjectName) -> JSON? {
        // What cannot be decoded is reported where it is restored.
        source.entry(name).flatMap { try? JSON(parsing: $0.value) }
    }

    /// Whether an object belongs to the cluster and not to an application. What was asked for by name
    /// never does.
    package func isMachinery(_ object: JSON, _ name: ObjectName) -> Bool {
        guard selection.filter.names == nil,
            !selection.objects.contains(where: { name.isOfKind($0.kind) && name.name == $0.name })
        else { return false }
        let metadata: MetaV1.ObjectMeta = Resource(object).metadata
        let labels: StringMap = metadata.labels
        let annotations: StringMap = metadata.annotations
        if Self.machineKinds.contains(name.kind) || labels["kubernetes.io/bootstrapping"] != nil
            || labels["kube-aggregator.kubernetes.io/automanaged"] != nil
            || annotations["apf.kubernetes.io/autoupdate-spec"] == "true"
            || (name.namespace == "default" && name.name == "kubernetes")
            || (name.kind == "services" && BuiltInService.isDNS(object))
        {
            return true
        }
        switch name.kind {
        case "configmaps" where name.isNamespaceDefault: return true
        case "priorityclasses.scheduling.k8s.io" where name.name.hasPrefix("system-"): return true
        // Each implementation hashes its templates in its own way.
        case "controllerrevisions.apps"
        where isMove && metadata[optional: \.ownerReferences] != nil: return true
        // That of a volume backup that was under way. Unlike a user's, its VolumeSnapshot is excluded from backups.
        case "volumesnapshotcontents.snapshot.storage.k8s.io":
            let reference: ExternalKinds.VolumeSnapshotReference =
                ExternalKinds.VolumeSnapshotContent(object).spec.volumeSnapshotRef
            let snapshot = ObjectName(
                kind: "volumesnapshots.snapshot.storage.k8s.io",
                namespace: reference.namespace,
                name: reference.name)
            if snapshot.name.hasPrefix("keelson-backup-"),
                saved(snapshot).map({ Resource($0).isExcludedFromBackup }) ?? true
            {
                return true
            }
        case "endpoints":
            let service: JSON? = saved(
                ObjectName(kind: "services", namespace: name.namespace, name: name.name))
            if !CoreV1.Service(service ?? .null).spec.selector.isAbsent { return true }
        case "endpointslices.discovery.k8s.io":
            if labels["endpointslice.kubernetes.io/managed-by"]?.hasSuffix(".k8s.io")
                == true
            {
                return true
            }
        default: break
        }
        guard isMove, selection.namespace == nil || name.namespace == nil else { return false }
        let subjects: [RbacV1.Subject] = RbacV1.ClusterRoleBinding(object).subjects
        return Self.installedKinds.contains(name.kind)
            || name.group == "flowcontrol.apiserver.k8s.io"
            || Self.systemNamespaces.contains(
                name.kind == "namespaces" ? name.name : name.namespace)
            || (name.namespace == nil
                && (["system:", "kubeadm:", "keelson:", "eks:"].contains(where: name.name.hasPrefix)
                    || NetworkingV1.IngressClass(object).spec.controller.hasPrefix("keelson.dev/")
                    || annotations["meta.helm.sh/release-namespace"] == "kube-system"
                    || (!subjects.isEmpty
                        && subjects.allSatisfy { $0.namespace == "kube-system" })
                    || ClusterDependencies.serviceNamespaces(of: object).contains("kube-system")))
    }

    /// Why a PersistentVolume that is missing is not created; nil if it is.
    package func objection(toCreating volume: PersistentVolume) -> String? {
        if volume.spec.persistentVolumeReclaimPolicy != "Retain" {
            return isMove
                ? "the old cluster deletes its data with its claim" : "its data was deleted with it"
        }
        if isMove, let new = selection.filter.storageClasses[volume.spec.storageClassName] {
            return "its claim gets a volume of the class \(new)"
        }
        return isMove && (volume.spec.local != nil || volume.spec.hostPath != nil)
            ? "it is on a node of the old cluster" : nil
    }

    /// An object without what only its old cluster could use, and what of it will still not work.
    /// - Parameter target: finds what the target has, or gets from this restore.
    package func adapted(_ given: JSON, _ name: ObjectName, target: Lookup) rethrows -> (
        object: JSON, caveats: [String]
    ) {
        var (object, caveats): (JSON, [String]) = (given, [])
        let present: JSON? = try target(name)
        if name.kind == "secrets",
            CoreV1.Secret(given).type == "kubernetes.io/service-account-token"
        {
            // The controller issues a token for the account's new UID.
            let uid: String = "kubernetes.io/service-account.uid"
            var secret = CoreV1.Secret(given)
            let live = CoreV1.Secret(present ?? .null)
            secret.data = live.data
            if !secret.metadata.annotations.isAbsent {
                secret.metadata.annotations[uid] = live.annotation(uid)
            }
            object = secret.json
        }
        guard isMove else { return (object, []) }
        switch name.kind {
        case "services":
            var service = CoreV1.Service(given)
            let live: CoreV1.ServiceSpec = CoreV1.Service(present ?? .null).spec
            service.spec[optional: \.ipFamilies] = live[optional: \.ipFamilies]
            if service.spec.clusterIP != "None" {
                service.spec[optional: \.clusterIP] = live[optional: \.clusterIP]
                service.spec[optional: \.clusterIPs] = live[optional: \.clusterIPs]
            }
            object = service.json
            if let address = service.spec[optional: \.loadBalancerIP]
                ?? service.spec.externalIPs.first
            {
                caveats.append("the address \(address) leads to the old cluster")
            }
        case "persistentvolumeclaims":
            var claim = PersistentVolumeClaim(given)
            let live = PersistentVolumeClaim(present ?? .null)
            for group in ["volume.kubernetes.io", "volume.beta.kubernetes.io"]
            where !claim.metadata.annotations.isAbsent {
                let key: String = group + "/storage-provisioner"
                claim.metadata.annotations[key] = live.annotation(key)
            }
            if let missing = try missingClass(
                claim.spec.storageClassName, Self.storageClasses, target)
            {
                if StorageClass(saved(missing) ?? .null).annotation(
                    "storageclass.kubernetes.io/is-default-class") == "true"
                {
                    claim.spec.storageClassName = live.spec.storageClassName
                } else {
                    caveats.append("the target has no \(missing)")
                }
            }
            object = claim.json
        default: break
        }
        // Any kind may have a pod template where a Job or a CronJob has it.
        let scheduled: JobSpec = CronJob(given).spec.jobTemplate.spec
        let pod: PodSpec =
            name.kind == "pods"
            ? Pod(given).spec : (scheduled.isAbsent ? Job(given).spec : scheduled).template.spec
        let classes: [(String?, String)] =
            StatefulSet(given).spec.volumeClaimTemplates.map {
                ($0.spec.storageClassName, Self.storageClasses)
            }
            + [
                (pod.runtimeClassName, "runtimeclasses.node.k8s.io"),
                (
                    NetworkingV1.Ingress(given).spec.ingressClassName,
                    "ingressclasses.networking.k8s.io"
                ),
            ]
        caveats += try classes.compactMap { try missingClass($0, $1, target) }.map {
            "the target has no \($0)"
        }
        let pinned: String? =
            pod.nodeSelector["kubernetes.io/hostname"]
            ?? (name.kind == "pods" ? nil : pod.nodeName)
        if let node = try missingClass(pinned, "nodes", target) {
            caveats.append("it is pinned to the node \(node.name)")
        }
        let containers: [Container] = pod.initContainers + pod.containers
        if !runsHostImages, containers.contains(where: { $0.image == "host" }) {
            caveats.append("only Keelson runs `image: host`")
        }
        if pod.volumes.contains(where: { $0.hostPath != nil }) {
            caveats.append("the files of its hostPath volumes stay on the old nodes")
        }
        return (object, caveats)
    }

    private func missingClass(_ name: String?, _ kind: String, _ target: Lookup) rethrows
        -> ObjectName?
    {
        guard let name, !name.isEmpty else { return nil }
        let place: ObjectName = ObjectName(kind: kind, name: name)
        return try target(place) == nil ? place : nil
    }
}
