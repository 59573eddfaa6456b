internal import GatewayModel
internal import Planning
internal import ResourceModel
internal import ServiceModel
internal import ServiceRules

extension NetworkPolicies {
    /// What the policies allow the clients of a node's gateway; nil if there are no policies.
    func clientPolicy(for routes: [Route], on node: String, network: NodeNetwork) -> ClientPolicy? {
        guard policies.count > 0 else { return nil }
        let replicas: Set<String> = Set(routes.flatMap(\.replicas).map(\.address))
        let subjects: [Subject] = subjects {
            Pod($0).nodeName == node
                || Pod($0).address.map(replicas.contains) == true
        }
        let isolation: PodIsolation = isolation(of: subjects)
        var result: ClientPolicy = ClientPolicy(
            source: "\(network.gateway)",
            podRange: network.cluster.pods.first.bits...network.cluster.pods.last.bits,
            subnet: network.subnet.first.bits...network.subnet.last.bits)
        var (indices, sets): ([[ClientPolicy.Rule]: Int], [[ClientPolicy.Rule]]) = ([:], [])
        func index(of allowances: [PodIsolation.Allowance]?) -> Int? {
            guard let rules = allowances?.compactMap(Self.rule) else { return nil }
            if indices[rules] == nil {
                indices[rules] = sets.count
                sets.append(rules)
            }
            return indices[rules]
        }
        for address in isolation.pods.sorted() {
            result.pods["\(address)"] = ClientPolicy.Pod(
                ingress: replicas.contains("\(address)")
                    ? index(of: isolation.ingress[address]) : nil,
                egress: index(of: isolation.egress[address]))
        }
        result.ruleSets = sets
        for namespace in Set(routes.map(\.namespace)) {
            result.namespaces[namespace] = rules(ofClosed: namespace)
        }
        return result
    }

    /// Nil unless a policy isolates all pods of the namespace.
    private func rules(ofClosed namespace: String) -> [ClientPolicy.Rule]? {
        let specs: [NetworkingV1.NetworkPolicySpec] = policies.all {
            $0.namespace == namespace && Self.has("Ingress", $0)
        }
        .map { NetworkingV1.NetworkPolicy($0.json).spec }
        let isClosed: Bool = specs.contains {
            $0.podSelector.matchLabels.isEmpty && $0.podSelector.matchExpressions.isEmpty
        }
        guard isClosed else { return nil }
        return specs.flatMap(\.ingress).compactMap {
            Self.rule(PodIsolation.Allowance(peers: peers($0.from, in: namespace), ports: nil))
        }
    }

    private static func rule(_ allowance: PodIsolation.Allowance) -> ClientPolicy.Rule? {
        guard allowance.ports?.transport ?? .tcp == .tcp else { return nil }
        return ClientPolicy.Rule(
            peers: allowance.peers?.ranges,
            ports: allowance.ports.map { Int($0.numbers.lowerBound)...Int($0.numbers.upperBound) },
            selectsIngress: allowance.peers?.hasIngress ?? false)
    }
}

extension GatewayConfiguration {
    /// Nil if a route has an endpoint that a user has written, which may be any pod.
    func replicaNamespaces(slices: ObjectCache?) -> Set<String>? {
        for route in routes.values {
            let selector: LabelSelector = LabelSelector([
                .init("kubernetes.io/service-name", .equals, [route.name])
            ])
            let endpoints: [DiscoveryV1.Endpoint] =
                (slices?.matching(selector, in: route.namespace) ?? [])
                .flatMap { DiscoveryV1.EndpointSlice($0.json).endpoints }
            guard
                endpoints.allSatisfy({ $0.targetRef?.namespace == route.namespace })
            else { return nil }
        }
        return Set(routes.values.map(\.namespace))
    }
}
