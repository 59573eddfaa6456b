package import GatewayModel
internal import NIOCore

/// Applies the NetworkPolicies to the gateway's clients. The node's own processes are exempt, as
/// they are from the policies of its pods.
final class ClientPolicyEnforcer {
    private static let pendingMax: Int = 1_024
    private static let pendingTime: TimeAmount = .seconds(15)

    var policy: ClientPolicy? {
        didSet { sweep(at: .now()) }
    }

    private var ownAddresses: Set<String> = []
    private var pending: [(client: String, deadline: NIODeadline, go: EventLoopPromise<Void>)] = []

    /// The policy that holds for a client; nil if none does.
    func policy(for client: String) -> ClientPolicy? {
        guard policy != nil, !ownAddresses.contains(client) else { return nil }
        return policy
    }

    /// A pod may connect before its address is in its status. Its connection waits for that, as
    /// its packets to other pods do.
    func whenKnown(_ client: String, on loop: any EventLoop) -> EventLoopFuture<Void> {
        guard policy(for: client)?.isPending(client) == true, pending.count < Self.pendingMax else {
            return loop.makeSucceededVoidFuture()
        }
        let go: EventLoopPromise<Void> = loop.makePromise()
        pending.append((client, .now() + Self.pendingTime, go))
        return go.futureResult
    }

    /// Called every second.
    func sweep(at now: NIODeadline) {
        // If they cannot be listed, the last ones stay.
        if let policy, let devices = try? System.enumerateDevices() {
            ownAddresses = Set(devices.compactMap { $0.address?.ipAddress } + [policy.source])
        }
        let waiting: [(client: String, deadline: NIODeadline, go: EventLoopPromise<Void>)] = pending
        pending = []
        for entry in waiting {
            if now < entry.deadline, policy(for: entry.client)?.isPending(entry.client) == true {
                pending.append(entry)
            } else {
                entry.go.succeed()
            }
        }
    }
}

/// Where a request comes from, and what that entitles it to.
package struct RequestOrigin {
    package static let refusal: String = "a NetworkPolicy does not allow this client"

    let address: String
    /// 80 or 443 for a request through the Ingress.
    package let ingressPort: Int?
    let clients: ClientPolicyEnforcer
    /// The room of its body.
    package let body: BodyBudget.Share
    var backend: IngressBackend?
    /// Set if a visitor has sent it to the Ingress.
    var host: HostCounter?

    /// False if there are no NetworkPolicies, which spares a request the copy of its route.
    var hasPolicy: Bool { clients.policy != nil }

    /// The addresses of the replicas that the client may not reach.
    package func forbiddenReplicas(of route: Route, port: String) -> [String] {
        guard let policy = clients.policy(for: address) else { return [] }
        return route.replicas.filter {
            !policy.allows(
                address, to: $0.address, port: $0.ports[port] ?? 0, ingressPort: ingressPort)
        }.map(\.address)
    }

    /// Whether it may reach a replica of the route, or wait for one.
    package func mayUse(_ route: Route, port: String) -> Bool {
        guard let policy = clients.policy(for: address) else { return true }
        return route.replicas.isEmpty
            ? policy.mayAllow(address, into: route.namespace, ingressPort: ingressPort)
            : forbiddenReplicas(of: route, port: port).count < route.replicas.count
    }
}
