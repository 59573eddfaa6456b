/// Kubernetes' signers, and what each requires of a CertificateSigningRequest.
package enum BuiltInSigner: String, Sendable {
    case client = "kubernetes.io/kube-apiserver-client"
    case kubeletClient = "kubernetes.io/kube-apiserver-client-kubelet"
    case kubeletServing = "kubernetes.io/kubelet-serving"

    /// Why it does not sign a request; nil if it does.
    /// - Parameter hostNames: how many DNS names and IP addresses are requested.
    /// - Parameter otherNames: how many other alternative names, such as email addresses.
    package func objection(
        user: String, groups: [String], usages: [String], hostNames: Int, otherNames: Int
    ) -> String? {
        let purpose: String = self == .kubeletServing ? "server auth" : "client auth"
        let allowed: [String] = [purpose, "digital signature", "key encipherment"]
        if let usage = usages.first(where: { !allowed.contains($0) }) {
            return "invalid usage for this signer: \(usage)"
        }
        guard usages.contains(purpose) else { return "missing required usage: \(purpose)" }
        guard self != .client else {
            // Such a certificate could never be revoked, not even by deleting a binding.
            return groups.contains("system:masters")
                ? "the group system:masters is not allowed" : nil
        }
        guard groups == [NodeRules.group] else { return "subject organization is not system:nodes" }
        guard user.hasPrefix(NodeRules.userPrefix) else {
            return "subject common name does not begin with system:node:"
        }
        guard otherNames == 0 else { return "email and URI subjectAltNames are not allowed" }
        if self == .kubeletClient {
            return hostNames == 0 ? nil : "DNS and IP subjectAltNames are not allowed"
        }
        return hostNames > 0 ? nil : "DNS or IP subjectAltName is required"
    }
}
