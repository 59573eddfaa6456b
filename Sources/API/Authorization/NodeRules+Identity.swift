internal import Objects
internal import Primitives
package import ResourceModel

/// What keeps a node from passing for more than it is: its labels, and the tokens of its pods.
extension NodeRules {
    /// The RBAC verb that allows a node an audience, named as the resource, that no pod asks for.
    package static let audienceVerb: String = "request-serviceaccounts-token-audience"

    private static let ownLabelDomains: [String] = ["kubelet.kubernetes.io", "node.kubernetes.io"]
    private static let ownLabels: Set<String> = [
        "kubernetes.io/hostname", "kubernetes.io/os", "kubernetes.io/arch", "beta.kubernetes.io/os",
        "beta.kubernetes.io/arch", "beta.kubernetes.io/instance-type",
        "topology.kubernetes.io/zone", "topology.kubernetes.io/region",
        "failure-domain.beta.kubernetes.io/zone", "failure-domain.beta.kubernetes.io/region",
    ]

    /// The audiences of a pod's tokens; the empty one is the API server's. A node mounts that token
    /// by itself in a pod that was stored without the volume.
    package static func audiences(of pod: JSON) -> Set<String> {
        let spec: PodSpec = Pod(pod).spec
        let audiences: [String] = spec.volumes.flatMap { $0.projected?.sources ?? [] }
            .compactMap { $0.serviceAccountToken?.audience }
        return Set(audiences + (spec.automountServiceAccountToken == false ? [] : [""]))
    }

    /// Of the labels under `kubernetes.io` and `k8s.io`, a node sets only those of a kubelet.
    package static func isReserved(label: String) -> Bool {
        guard BytePath(label).hasSlash, !ownLabels.contains(label) else { return false }
        let domain: String = "." + BytePath(label).head
        func isWithin(_ domains: [String]) -> Bool {
            domains.contains { domain.hasSuffix("." + $0) }
        }
        return isWithin(["kubernetes.io", "k8s.io"]) && !isWithin(ownLabelDomains)
    }
}
