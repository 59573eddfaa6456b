internal import Authorization
internal import HostSystem
internal import ResourceModel

/// What the cache has to know about a pod.
enum PodDependencies {
    /// With it a user accepts that a StatefulSet's pod may run beside its replacement.
    private static let offlineAnnotation: String = "keelson.dev/start-without-server"

    /// The paths of the objects that its containers are created from, but for volumes.
    static func paths(of pod: JSON) -> [String] {
        let namespace: String =
            "/api/v1/namespaces/\(pod["metadata"]["namespace"].stringValue ?? "")"
        let runtime: String = pod["spec"]["runtimeClassName"].stringValue ?? ""
        return NodeRules.references(of: pod).map { "\(namespace)/\($0)" }
            + [namespace, "/apis/node.k8s.io/v1/runtimeclasses/\(runtime)"]
    }

    /// Whether a node may start it on what its disk says. By then the cluster may have replaced it,
    /// so a second instance must do no harm. A local claim does not rule one out: it may have been
    /// deleted with the node.
    /// - Parameter localClaims: those whose volumes are directories of a node, as `NAMESPACE/NAME`.
    static func mayStartUnconfirmed(_ pod: JSON, localClaims: Set<String>) -> Bool {
        guard pod["spec"]["restartPolicy"] ?? "Always" == "Always" else { return false }
        let volumes: [JSON] = pod["spec"]["volumes"].arrayValue ?? []
        let isShared: Bool = volumes.contains {
            $0["nfs"] != nil
                || $0["csi"] != nil
                    && $0["csi"]["driver"].stringValue?.hasSuffix(".keelson.dev") != true
        }
        let namespace: String = pod["metadata"]["namespace"].stringValue ?? ""
        let prefix: String = "persistentvolumeclaims/"
        let claims: [String] = NodeRules.references(of: pod).filter { $0.hasPrefix(prefix) }
            .map { "\(namespace)/\($0.dropFirst(prefix.count))" }
        let hasIdentity: Bool = (pod["metadata"]["ownerReferences"].arrayValue ?? []).contains {
            $0["kind"] == "StatefulSet"
        }
        let isChosen: Bool =
            pod["metadata"]["annotations"][offlineAnnotation] == "true"
            || PlantedBug.startsStatefulPodsFromDisk.isActive
        return !isShared && localClaims.isSuperset(of: claims) && (!hasIdentity || isChosen)
    }

    static func localClaims(among volumes: [JSON]) -> Set<String> {
        Set(
            volumes.filter { $0["spec"]["local"] != nil }.map {
                Feed.key(of: ["metadata": $0["spec"]["claimRef"] ?? .emptyObject])
            })
    }
}
