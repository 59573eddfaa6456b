internal import Objects
package import ResourceModel

/// A part of Keelson that an add-on can replace (docs/reference/BUILT-IN-PARTS.md).
package enum BuiltInPart: String, CaseIterable, Sendable {
    case ingress
    case loadBalancer = "servicelb"
    case localStorage = "local-storage"
    case metrics = "metrics-server"
    case dns
    case networkPolicy = "network-policy"
    case serviceProxy = "service-proxy"
    case podNetwork = "pod-network"

    private static let k3sNames: [String: BuiltInPart] = [
        "traefik": .ingress, "coredns": .dns, "kube-proxy": .serviceProxy, "flannel": .podNetwork,
    ]

    /// Also accepts the name of the program that does this job in k3s.
    package init?(name: String) {
        guard let part = Self(rawValue: name) ?? Self.k3sNames[name] else { return nil }
        self = part
    }

    /// The reason to give when something needs this part.
    package var disabledMessage: String {
        "the built-in \(rawValue) is turned off by spec.disable of ClusterSettings"
    }
}

/// The fields of ClusterSettings that nodes and controllers follow. The servers copy them to an annotation of
/// the namespace `kube-system`, which every node may read and keeps on its disk.
package struct PublishedSettings: Equatable, Sendable {
    package static let annotation: String = "keelson.dev/settings"
    package static let namespace: String = PodRouting.namespace

    private var fields: JSON = .emptyObject

    package init(spec: JSON?) {
        for name in ["disable", "dns", "ingress", "loadBalancer"] { fields[name] = spec[name] }
    }

    package init(namespace: JSON?) {
        let text: String? = namespace.flatMap { Resource($0).annotation(Self.annotation) }
        // The servers replace an annotation that is no JSON.
        self.init(spec: text.flatMap { try? JSON(parsing: $0) })
    }

    package var text: String { fields.encodedText }
    package var dns: JSON? { fields["dns"] }

    package var disabled: Set<BuiltInPart> {
        Set(
            (fields["disable"].arrayValue ?? []).compactMap {
                BuiltInPart(name: $0.stringValue ?? "")
            })
    }

    package var trustedProxies: [String] {
        (fields["ingress"]["trustedProxies"].arrayValue ?? []).compactMap(\.stringValue)
    }

    /// The ranges of a machine's further addresses on which LoadBalancer Services answer.
    package var loadBalancerAddresses: [String] {
        (fields["loadBalancer"]["addresses"].arrayValue ?? []).compactMap(\.stringValue)
    }

    /// Replacing the namespace from a manifest must not turn all parts on for a moment.
    static func carryOver(to namespace: inout JSON, from old: JSON) {
        guard Resource(old).name == Self.namespace, let text = Resource(old).annotation(annotation),
            Resource(namespace).annotation(annotation) == nil
        else { return }
        namespace[as: Resource.self].metadata.annotations[annotation] = text
    }
}
