internal import APIClient
internal import APIServer
internal import Objects
internal import Primitives
internal import ResourceModel
internal import Transport

/// Logs, exec, attach and port-forward of pods on a stock kubelet.
extension PodConnections {
    /// The kubelet's names for the API's parameters.
    private static let streamNames: [(api: String, kubelet: String)] = [
        ("stdin", "input"), ("stdout", "output"), ("stderr", "error"), ("tty", "tty"),
    ]
    private static let logParameters: [String] = [
        "follow", "previous", "timestamps", "tailLines", "limitBytes", "sinceSeconds", "sinceTime",
    ]

    /// Where a node's kubelet serves the request; nil if Keelson runs the node. As in Kubernetes
    /// by default, the kubelet's own certificate is not verified.
    func kubelet(
        of name: String, _ pod: JSON, _ call: ResourceCall
    ) async throws(APIFailure) -> RequestRelay.Target? {
        let keys: RegistryKeys = RegistryKeys(group: "", resource: "nodes", isNamespaced: false)
        guard cluster != nil,
            let stored = try await store.object(keys.key(namespace: nil, name: name)),
            let status = StoredObject(stored.bytes)?.value(at: "status").map(NodeStatus.init),
            !Self.isKeelson(status),
            case let port = status.daemonEndpoints.kubeletEndpoint.Port,
            (1...65_535).contains(port)
        else { return nil }
        let address: CoreV1.NodeAddress? =
            status.addresses.first { $0.type == "InternalIP" } ?? status.addresses.first
        guard let host = address?.address else {
            throw .serviceUnavailable("node \(GoText.quoted(name)) has no address")
        }
        var target: RequestRelay.Target = RequestRelay.Target(
            host: host, port: Int(port), authorities: [])
        target.path = try Self.kubeletPath(of: pod, call)
        target.identity = try await kubeletIdentity()
        return target
    }

    func kubeletIdentity() async throws(APIFailure) -> TLSContext.Identity? {
        guard let cluster else { return nil }
        do {
            let stem: String = try await cluster.kubeletClient()
            return TLSContext.Identity(certificate: stem + ".crt", key: stem + ".key")
        } catch {
            throw .internalError("cannot issue a client certificate for kubelets: \(error)")
        }
    }

    private static func kubeletPath(of pod: JSON, _ call: ResourceCall) throws(APIFailure) -> String
    {
        let given: QueryParameters = call.request.query
        var segments: [String] = [call.address.namespace ?? "", call.name]
        var query: [(String, String)] = []
        let route: String
        switch call.address.subresource {
        case "portforward":
            route = "portForward"
            query = given.all("ports").map { ("port", $0) }
        case "log":
            route = "containerLogs"
            query = logParameters.flatMap { name in given.all(name).map { (name, $0) } }
        default:
            route = call.address.subresource ?? ""
            query = given.all("command").map { ("command", $0) }
            for name in streamNames where try given.flag(name.api) == true {
                query.append((name.kubelet, "1"))
            }
        }
        if route != "portForward" {
            segments.append(try container(of: pod, named: given["container"] ?? "", call.name))
        }
        return "/\(route)/" + segments.map(ObjectClient.escaped).joined(separator: "/") + "?"
            + query.map { "\($0.0)=\(ObjectClient.escaped($0.1))" }.joined(separator: "&")
    }
}
