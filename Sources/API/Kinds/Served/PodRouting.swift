package import ResourceModel

/// How pod traffic travels between nodes. The cluster's choice is an annotation of
/// the namespace `kube-system`, which every node may read.
package enum PodRouting: String, CaseIterable, Sendable {
    /// Direct routes where probes show that they work, and the tunnel elsewhere.
    case auto
    case direct
    case vxlan
    /// Encrypted, between all nodes.
    case wireguard

    package static let annotation: String = "keelson.dev/pod-routing"
    package static let namespace: String = "kube-system"

    /// Nil for a value that this release does not know.
    package init?(namespace: JSON?) {
        self.init(rawValue: Self.value(in: namespace).stringValue ?? Self.auto.rawValue)
    }

    /// The command that chooses it.
    package var command: String {
        "keelson annotate namespace \(Self.namespace) \(Self.annotation)=\(rawValue) --overwrite"
    }

    private static func value(in namespace: JSON?) -> JSON? {
        namespace["metadata"]["annotations"][annotation]
    }

    static func errors(inNamespace object: JSON, old: JSON?) -> [FieldError] {
        guard let given = value(in: object), given != value(in: old) else { return [] }
        let path: String = "metadata.annotations[\(annotation)]"
        return Findings.collect {
            if object["metadata"]["name"].stringValue != namespace {
                $0.forbidden(
                    path, "is a setting of the cluster: put it on the namespace \(namespace)")
            } else if PodRouting(namespace: object) == nil {
                $0.unsupported(path, given, allCases.map(\.rawValue))
            }
        }
    }
}
