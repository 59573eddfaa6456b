internal import Planning
internal import ResourceModel
internal import ServiceModel

/// Gives each node a subnet of the pod range.
struct NodeSubnetPlanner: Planner {
    static let name: String = "node-ipam-controller"
    static let reads: [GroupVersionKind] = [.node]

    /// One key for all nodes: it is planned again only once the cache shows its last writes, so no
    /// subnet is given out twice.
    private static let allNodes: ObjectReference = ObjectReference(.node, "", "*")

    let network: ClusterNetwork

    func keys(affectedBy object: Resource, in observed: Observed) -> [ObjectReference] {
        [Self.allNodes]
    }

    func plan(_ reference: ObjectReference, in observed: Observed, at now: WallTime) -> Plan {
        var plan: Plan = Plan()
        let nodes: [Resource] = observed[.node].all
        var taken: [IPv4Range] = nodes.compactMap {
            IPv4Range(cidr: Node($0.json).spec.podCIDR)
        }
        for node in nodes where Node(node.json).spec.podCIDR.isEmpty {
            guard let subnet = network.freeSubnet(besides: taken) else {
                plan.append(
                    .warning(
                        "CIDRNotAvailable",
                        "No /\(network.nodePrefixBits) subnet of \(network.pods) is free",
                        about: node, by: Self.name))
                continue
            }
            taken.append(subnet)
            let text: JSON = .string("\(subnet)")
            plan.append(.guardedPatch(of: node, ["spec": ["podCIDR": text, "podCIDRs": [text]]]))
        }
        return plan
    }
}
