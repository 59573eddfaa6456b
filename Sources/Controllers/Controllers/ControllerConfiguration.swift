internal import Kinds
internal import Planning
internal import ResourceModel
package import ServiceModel

/// What the controllers know of the cluster and of their server that no object says.
package struct ControllerConfiguration: Sendable {
    let network: ClusterNetwork
    /// Where this process serves the API, which may change at any time.
    let apiAddress: @Sendable () -> IPv4Address
    let apiPort: UInt16
    /// The other API servers that respond, on the same port.
    package var otherServers: @Sendable () -> [IPv4Address] = { [] }

    package init(
        network: ClusterNetwork, apiAddress: @escaping @Sendable () -> IPv4Address, apiPort: UInt16
    ) {
        self.network = network
        self.apiAddress = apiAddress
        self.apiPort = apiPort
    }

    var planners: [any Planner] {
        let common: [any Planner] = [
            NamespaceDefaultsPlanner(), KubernetesServicePlanner(cluster: self),
            ServiceFieldPlanner(mode: network.mode),
            IngressPlanner(hasPodNetwork: network.mode == .pod),
        ]
        switch network.mode {
        case .loopback: return common
        case .pod:
            return common + [
                NodeSubnetPlanner(network: network), LoadBalancerPlanner(apiPort: apiPort),
                DNSServicePlanner(), IngressEndpointsPlanner(),
            ]
        }
    }
}

/// The kinds that `Planning` has no name for.
enum CoreKinds {
    static let namespace: GroupVersionKind = KindDefinition.namespace.groupVersionKind
    static let configMap: GroupVersionKind = KindDefinition.configMap.groupVersionKind
    static let serviceAccount: GroupVersionKind = KindDefinition.serviceAccount.groupVersionKind
}

extension Action {
    static func warning(
        _ reason: String, _ message: String, about object: Resource, by component: String
    ) -> Action {
        .emit(
            EventNote(
                about: object.reference, uid: object.uid, type: .warning, reason: reason,
                message: message, component: component))
    }

    /// A merge patch that fails if the object has changed since it was read.
    static func guardedPatch(of object: Resource, _ fields: JSON) -> Action {
        var patch: JSON = fields
        patch["metadata"] = ["resourceVersion": .string(object.resourceVersion)]
        return .patch(object.reference, patch)
    }
}
