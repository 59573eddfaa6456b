internal import GatewayModel
internal import Planning
package import ResourceModel

extension GatewayAgent {
    /// Where a connection that is forwarded to a port of a pod goes instead; nil for the pod itself.
    ///
    /// `kubectl port-forward service/NAME` picks a pod and never names the Service to the server. So a
    /// replica that was ready when the session began stands for its Service, even after it has gone.
    package func listener(forPort port: Int, of json: JSON) -> (address: String, port: Int)? {
        let pod: Resource = Resource(json)
        guard Pod(pod.json).isReady, let name = policy.service(ofReplica: pod),
            let service = caches[.service]?[ObjectKey(pod.namespace, name)], policy.serves(service)
        else { return nil }
        let number: JSON = .integer(Int64(port))
        let names: [JSON?] = Pod(json).spec.containers.flatMap(\.ports).filter {
            $0.containerPort == port
        }.map { .string($0.name) }
        let entry: CoreV1.ServicePort? = GatewayRoutes.ports(of: service).first {
            $0.name != "metrics" && (names + [number]).contains($0.targetPort)
        }
        guard let entry else { return nil }
        let target: GatewayListener.Target = policy.target(
            of: service, port: entry.name)
        return configuration.listeners.first { $0.target == target }.map { ($0.address, $0.port) }
    }
}
