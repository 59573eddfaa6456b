/// Keelson's own ways for a pod to act with its node's permissions. Pod Security forbids them from
/// `baseline` on, as it forbids hostPath volumes.
package enum HostAccess {
    /// Whether a container of this image is a process of the node, with the node's files.
    package static func isHostImage(_ image: String) -> Bool { image.isEmpty || image == "host" }

    /// The Pod Security level that forbids host access in a namespace; nil if none does.
    /// As in admission, an unknown level counts as `restricted`.
    package static func forbiddingLevel(of namespace: JSON) -> String? {
        switch namespace["metadata"]["labels"]["pod-security.kubernetes.io/enforce"].stringValue {
        case nil, "privileged": nil
        case "baseline": "baseline"
        default: "restricted"
        }
    }
}
