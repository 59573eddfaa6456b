package import APIServer
internal import NIOCore
package import ResourceModel
internal import Synchronization
internal import Transport

/// What a server needs to reach the nodes of its cluster.
package final class NodeAccess: Sendable {
    /// The address, token and CA of this server's own node agent.
    let ownNode: (@Sendable () async -> JSON?)?
    /// Issues a client certificate for kubelets, and returns its path without the extension.
    let kubeletClient: @Sendable () async throws -> String
    /// The idle tunnels of each agent.
    let tunnels = Mutex<[String: [PodConnections.Parked]]>([:])

    package init(
        ownNode: (@Sendable () async -> JSON?)?,
        kubeletClient: @escaping @Sendable () async throws -> String
    ) {
        self.ownNode = ownNode
        self.kubeletClient = kubeletClient
    }
}

extension PodConnections: APIRoutes {
    package init(_ service: APIService, podStreams: any PodStreams, cluster: NodeAccess? = nil) {
        self.init(
            store: service.store, facts: service.facts, loop: service.caches.eventLoop,
            podStreams: podStreams,
            settledNetwork: service.settledNetwork, external: service.external,
            surroundings: service.surroundings, log: service.log, cluster: cluster)
    }

    package func serve(_ exchange: Exchange, for user: UserInfo) async throws(APIFailure)
        -> Outcome?
    {
        guard exchange.request.segments == Self.tunnelRoute else { return nil }
        try await park(exchange, of: user)
        return .stream
    }

    package func serve(subresource call: ResourceCall, _ verb: String, _ exchange: Exchange)
        async throws(APIFailure) -> Outcome?
    {
        if call.address.isOfProxy { return try await proxySubresource(call, exchange) }
        guard call.kind.kind == "Pod", call.kind.group.isEmpty else { return nil }
        switch call.address.subresource {
        case "log": try await log(call, verb, exchange)
        case "exec": try await exec(call, verb, exchange)
        case "attach": try await attach(call, verb, exchange)
        case "portforward": try await forwardPorts(call, verb, exchange)
        default: return nil
        }
        return .stream
    }

    /// Relays a request, through a tunnel if its target has one.
    func relay(
        _ exchange: Exchange, to target: RequestRelay.Target,
        headers: [(name: String, value: String)], failure: String
    ) async throws(APIFailure) {
        try await exchange.relay(to: target, headers: headers, failure: failure) {
            await takeTunnel(of: target.tunnel)
        }
    }
}
