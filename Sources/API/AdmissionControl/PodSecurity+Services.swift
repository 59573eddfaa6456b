internal import Objects
package import ResourceModel

extension PodSecurity {
    /// From `baseline` on, a Service gets no new `externalIPs`: with them it takes any address's
    /// traffic, of every pod and node (CVE-2020-8554).
    /// Nor does it get the cluster's DNS address, with which it would answer every pod's lookups.
    package func complaint(aboutService service: JSON, old: JSON?, dnsAddress: String) -> String? {
        guard level != .privileged else { return nil }
        let (spec, before) = (CoreV1.Service(service).spec, CoreV1.Service(old ?? .null).spec)
        if !spec.externalIPs.allSatisfy(before.externalIPs.contains) {
            return complaint(listing: [("externalIPs", "spec.externalIPs must not be set")])
        }
        guard spec.clusterIP == dnsAddress, before.clusterIP != dnsAddress else { return nil }
        return complaint(listing: [("clusterIP", "\(dnsAddress) is the cluster's DNS address")])
    }
}
