internal import Authorization
internal import HostSystem
internal import Objects
internal import ResourceModel

/// What the cache has to know about a pod.
enum PodDependencies {
    /// With it a user accepts that a StatefulSet's pod may run beside its replacement.
    private static let offlineAnnotation: String = "keelson.dev/start-without-server"

    /// The paths of the objects that its containers are created from, but for volumes.
    static func paths(of pod: JSON) -> [String] {
        let namespace: String = "/api/v1/namespaces/" + Pod(pod).namespace
        let runtime: String = Pod(pod).spec.runtimeClassName ?? ""
        return NodeRules.references(of: pod).map { "\(namespace)/\($0)" }
            + [namespace, "/apis/node.k8s.io/v1/runtimeclasses/\(runtime)"]
    }

    /// Whether a node may start it on what its disk says. By then the cluster may have replaced it,
    /// so a second instance must do no harm. A local claim does not rule one out: it may have been
    /// deleted with the node.
    /// - Parameter localClaims: those whose volumes are directories of a node, as `NAMESPACE/NAME`.
    static func mayStartUnconfirmed(_ pod: JSON, localClaims: Set<String>) -> Bool {
        let spec: PodSpec = Pod(pod).spec
        guard ["", "Always"].contains(spec.restartPolicy) else { return false }
        let isShared: Bool = spec.volumes.contains {
            $0.nfs != nil || $0.csi?.driver.hasSuffix(".keelson.dev") == false
        }
        let namespace: String = Pod(pod).namespace
        let prefix: String = "persistentvolumeclaims/"
        let claims: [String] = NodeRules.references(of: pod).filter { $0.hasPrefix(prefix) }
            .map { "\(namespace)/\($0.dropFirst(prefix.count))" }
        let hasIdentity: Bool = Pod(pod).metadata.ownerReferences.contains {
            $0.kind == "StatefulSet"
        }
        let isChosen: Bool =
            Pod(pod).annotation(offlineAnnotation) == "true"
            || PlantedBug.startsStatefulPodsFromDisk.isActive
        return !isShared && localClaims.isSuperset(of: claims) && (!hasIdentity || isChosen)
    }

    static func localClaims(among volumes: [JSON]) -> Set<String> {
        Set(
            volumes.map { PersistentVolume($0).spec }.filter { $0.local != nil }.map {
                "\($0.claimRef?.namespace ?? "")/\($0.claimRef?.name ?? "")"
            })
    }
}
