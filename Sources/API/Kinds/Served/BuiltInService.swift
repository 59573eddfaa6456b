internal import Objects
package import ResourceModel

/// The Services that lead to a process of Keelson on each node, and not to pods.
package enum BuiltInService {
    /// kube-proxy and its replacements leave a Service with this label to the proxy that it names.
    package static let proxyLabel: String = "service.kubernetes.io/service-proxy-name"
    package static let proxyName: String = "keelson"
    package static let dnsName: String = "kube-dns"

    /// Whether this is the Service `kube-dns` as Keelson has made it. With a selector it belongs to the user.
    package static func isDNS(_ object: JSON) -> Bool {
        let service = CoreV1.Service(object)
        return service.name == dnsName && service.namespace == PublishedSettings.namespace
            && service.metadata.labels[proxyLabel] == proxyName && service.spec.selector.isEmpty
    }

    /// Lets the manifest of another DNS server be applied over `kube-dns`, with a ClusterIP of its choice.
    static func handOver(_ object: inout JSON, from old: JSON) {
        guard isDNS(old), !isDNS(object) else { return }
        var service = CoreV1.Service(object)
        if service.metadata.labels[proxyLabel] == proxyName {
            service.metadata.labels[proxyLabel] = nil
        }
        if !service.spec.clusterIP.isEmpty { service.spec.clusterIPs = [service.spec.clusterIP] }
        object = service.json
    }
}
