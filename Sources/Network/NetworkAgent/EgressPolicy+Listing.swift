package import APIClient
internal import Planning
package import ResourceModel
internal import ServiceModel
internal import ServiceRules

extension EgressPolicy {
    /// From lists of the API, for a process that has no node's caches and seldom asks.
    /// - Returns: nil if no policy applies.
    package static func listed(
        for pod: JSON, on settings: ServiceAgentSettings, routes: any RoutePolicy,
        _ client: ObjectClient
    ) async throws(APIFailure) -> EgressPolicy? {
        guard settings.network.mode == .pod else { return nil }
        func list(_ kind: GroupVersionKind) async throws(APIFailure) -> ObjectCache {
            let listed: (objects: [JSON], resourceVersion: Int64) = try await client.list(kind)
            var cache: ObjectCache = ObjectCache()
            _ = cache.replace(with: listed.objects, resourceVersion: listed.resourceVersion)
            return cache
        }
        var policies: NetworkPolicies = NetworkPolicies()
        policies.policies = try await list(NetworkPolicyWatcher.policyKind)
        guard policies.policies.count > 0 else { return nil }
        policies.pods[.cluster] = try await list(.pod)
        policies.namespaces = try await list(.coreNamespace)
        let addresses: [IPv4Address] = try await list(.node).all
            .flatMap { Node($0.json).status.addresses }.compactMap { IPv4Address($0.address) }
        return EgressPolicy(
            pod: Resource(pod), policies: policies, services: try await list(.service),
            slices: try await list(.endpointSlice),
            network: NodeNetwork(
                cluster: settings.network, subnet: settings.network.pods,
                address: settings.nodeAddress()),
            nodeAddresses: Set(addresses).union(ServiceAgent.ownAddresses), routes: routes)
    }
}
