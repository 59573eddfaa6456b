internal import Kinds
internal import Planning
internal import ResourceModel

/// Lists the ready nodes as the endpoints of the Ingress's Service while another load balancer serves it.
/// MetalLB and kube-vip announce no address for a Service without a ready endpoint.
struct IngressEndpointsPlanner: Planner {
    static let name: String = "ingress-endpoints-controller"
    static let reads: [GroupVersionKind] = [.coreNamespace, .service, .endpointSlice, .node]

    /// Every node hears of each change of the slice.
    private static let nodesMax: Int = 100
    private static let slice = ObjectReference(
        .endpointSlice, IngressContract.service.namespace, IngressContract.service.name + "-nodes")

    func keys(affectedBy object: Resource, in observed: Observed) -> [ObjectReference] {
        let matters: Bool =
            object.kind == .node
            ? Self.service(in: observed) != nil
            : object.holdsSettings
                || [IngressContract.service, Self.slice.key].contains(object.key)
        return matters ? [Self.slice] : []
    }

    func plan(_ reference: ObjectReference, in observed: Observed, at now: WallTime) -> Plan {
        var plan = Plan()
        let present: Resource? = observed.object(reference)
        guard let service = Self.service(in: observed) else {
            if let present, !present.isTerminating {
                plan.append(.delete(reference, uid: present.uid, .background))
            }
            return plan
        }
        let nodes: [Node] = observed[.node].all.map { Node($0.json) }.filter(\.isReady).sorted {
            $0.name < $1.name
        }
        let endpoints: [JSON] = nodes.prefix(Self.nodesMax).compactMap { node in
            node.address("InternalIP").map {
                [
                    "addresses": [.string($0)], "conditions": ["ready": true],
                    "nodeName": .string(node.name),
                ]
            }
        }
        guard let present else {
            let labels: JSON = [
                "kubernetes.io/service-name": .string(service.name),
                "endpointslice.kubernetes.io/managed-by": .string(Self.name),
            ]
            plan.append(
                .create([
                    "apiVersion": "discovery.k8s.io/v1", "kind": "EndpointSlice",
                    "metadata": [
                        "name": .string(reference.name), "namespace": .string(reference.namespace),
                        "labels": labels,
                    ],
                    "addressType": "IPv4", "endpoints": .array(endpoints),
                ]))
            return plan
        }
        if DiscoveryV1.EndpointSlice(present.json).endpoints.map(\.json) != endpoints {
            plan.append(.guardedPatch(of: present, ["endpoints": .array(endpoints)]))
        }
        return plan
    }

    private static func service(in observed: Observed) -> Resource? {
        guard let service = observed[.service][IngressContract.service],
            IngressContract.isEntry(service),
            observed.isDisabled(.loadBalancer)
                || LoadBalancerPlanner.isTakenOver(service, in: observed)
        else { return nil }
        return service
    }
}
