internal import Planning
internal import ResourceModel
internal import ServiceModel

/// Keeps the Service `default/kubernetes` with its Endpoints and EndpointSlice, and the
/// ServiceCIDR of that name. The endpoints are this process's API server and those that respond to it.
struct KubernetesServicePlanner: Planner {
    static let name: String = "kubernetes-service-controller"
    static let reads: [GroupVersionKind] = [
        CoreKinds.namespace, .service, .endpointSlice, endpointsKind, rangeKind,
    ]

    private static let endpointsKind: GroupVersionKind = GroupVersionKind(
        group: "", version: "v1", kind: "Endpoints")
    private static let rangeKind: GroupVersionKind = GroupVersionKind(
        group: "networking.k8s.io", version: "v1", kind: "ServiceCIDR")
    private static let range: ObjectReference = ObjectReference(rangeKind, "", "kubernetes")
    private static let key: ObjectKey = ObjectKey("default", "kubernetes")

    let cluster: ControllerConfiguration

    func keys(affectedBy object: Resource, in observed: Observed) -> [ObjectReference] {
        if object.reference == Self.range { return [Self.range] }
        guard object.key == Self.key || object.key == ObjectKey("", "default") else { return [] }
        return [ObjectReference(.service, Self.key.namespace, Self.key.name), Self.range]
    }

    func plan(_ reference: ObjectReference, in observed: Observed, at now: WallTime) -> Plan {
        if reference == Self.range { return plan(range: observed.object(reference), at: now) }
        var plan: Plan = Plan()
        let clusterIP: JSON = .string("\(cluster.network.apiAddress)")
        let port: JSON = .integer(Int64(cluster.apiPort))
        guard let service = observed[.service][Self.key] else {
            plan.append(
                .create(
                    KubernetesService.object(in: cluster.network, targetPort: Int(cluster.apiPort)))
            )
            return plan
        }
        // A user's own Service of this name, from before the name was taken.
        guard CoreV1.Service(service.json).spec.clusterIP == clusterIP.stringValue else {
            return plan
        }
        // No object announces a new address of the server. On the pod network, loopback stands in only
        // until the node has its bridge.
        let own: IPv4Address = cluster.apiAddress()
        plan.append(.requeue(afterSeconds: cluster.network.mode == .pod && own.isLoopback ? 1 : 5))
        let addresses: [JSON] = Set([own] + cluster.otherServers()).sorted().map {
            .string("\($0)")
        }
        let ports: JSON = [["name": "https", "port": port, "protocol": "TCP"]]
        let slice: JSON = [
            "addressType": "IPv4", "ports": ports,
            "endpoints": .array(
                addresses.map { ["addresses": [$0], "conditions": ["ready": true]] }),
        ]
        keep(
            slice, .endpointSlice, labels: ["kubernetes.io/service-name": "kubernetes"],
            in: observed, &plan)
        let subset: JSON = ["addresses": .array(addresses.map { ["ip": $0] }), "ports": ports]
        keep(
            ["subsets": [subset]], Self.endpointsKind,
            labels: ["endpointslice.kubernetes.io/skip-mirror": "true"],
            in: observed, &plan)
        return plan
    }

    private func keep(
        _ fields: JSON, _ kind: GroupVersionKind, labels: JSON, in observed: Observed,
        _ plan: inout Plan
    ) {
        guard let present = observed[kind][Self.key] else {
            var object: JSON = fields
            object["apiVersion"] = .string(
                kind.group.isEmpty ? kind.version : "\(kind.group)/\(kind.version)")
            object["kind"] = .string(kind.kind)
            object["metadata"] = Self.metadata(labels)
            return plan.append(.create(object))
        }
        if (fields.objectValue?.members ?? []).contains(where: { present.json[$0.name] != $0.value }
        ) {
            plan.append(.guardedPatch(of: present, fields))
        }
    }

    private func plan(range present: Resource?, at now: WallTime) -> Plan {
        var plan: Plan = Plan()
        let spec: JSON = ["cidrs": [.string("\(cluster.network.services)")]]
        if present == nil {
            plan.append(
                .create([
                    "apiVersion": "networking.k8s.io/v1", "kind": "ServiceCIDR",
                    "metadata": ["name": .string(Self.range.name)], "spec": spec,
                ]))
        } else if let present, NetworkingV1.ServiceCIDR(present.json).spec.json != spec {
            // The cluster has moved to another network, and the range is immutable.
            if !present.isTerminating {
                plan.append(.delete(present.reference, uid: present.uid, .background))
            }
        } else if let present, NetworkingV1.ServiceCIDR(present.json).status.conditions.isEmpty {
            let ready: JSON = [
                "type": "Ready", "status": "True", "reason": "InUse",
                "lastTransitionTime": now.json,
                "message": "Services get their addresses from this range",
            ]
            plan.append(
                .updateStatus(
                    present.reference, status: ["conditions": [ready]],
                    resourceVersion: present.resourceVersion))
        }
        return plan
    }

    private static func metadata(_ labels: JSON) -> JSON {
        ["name": .string(key.name), "namespace": .string(key.namespace), "labels": labels]
    }
}
