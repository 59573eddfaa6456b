package import GatewayModel
package import Planning
package import ResourceModel

/// How a subject above the network has its Services served by the gateway.
package protocol RoutePolicy: Sendable {
    /// The route of a Service, without replicas; nil for one that it has no part in.
    func route(of service: Resource) -> Route?
    /// Whether the gateway listens for a Service; cheaper than `route`.
    func serves(_ service: Resource) -> Bool
    /// Whether a Service is the entry to all such routes of its namespace.
    func isNamespaceEntry(_ service: Resource) -> Bool
    /// A Service of the route's namespace that its extension calls, and the number of its port.
    func callee(of route: Route) -> (service: String, port: Int)?
    /// The name of the Service whose requests a pod serves; nil if the gateway has no part in that.
    func service(ofReplica pod: Resource) -> String?
    /// Whether a report must be published without the usual pause.
    func isUrgent(_ report: RouteReport, after previous: RouteReport) -> Bool
    /// The Lease in which a node publishes its report of a route.
    func lease(_ report: RouteReport, of service: Resource, on node: String, at now: WallTime)
        -> JSON?
}

extension RoutePolicy {
    func isGateway(_ service: Resource) -> Bool {
        let address: String = CoreV1.Service(service.json).spec.clusterIP
        return address.first?.isNumber == true
            && (serves(service) || isNamespaceEntry(service) || IngressContract.isEntry(service))
    }

    /// Where requests to a port of a Service go.
    func target(of service: Resource, port: String) -> GatewayListener.Target {
        if IngressContract.isEntry(service) { return .ingress(usesTLS: port == "https") }
        if isNamespaceEntry(service) { return .namespace(namespace: service.namespace) }
        return .route(key: service.key.description, port: port)
    }
}
