package import ResourceModel

extension PodSecurity {
    /// From `baseline` on, a Service gets no new `externalIPs`: with them it takes any address's
    /// traffic, of every pod and node (CVE-2020-8554).
    package func complaint(aboutService service: JSON, old: JSON?) -> String? {
        let before: [JSON] = old["spec"]["externalIPs"].items
        guard level != .privileged,
            !service["spec"]["externalIPs"].items.allSatisfy(before.contains)
        else { return nil }
        return complaint(listing: [("externalIPs", "spec.externalIPs must not be set")])
    }
}
