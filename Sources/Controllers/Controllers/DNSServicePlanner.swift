internal import Kinds
internal import Planning
internal import ResourceModel

/// Keeps the Service `kube-system/kube-dns`, which each node leads to its own DNS server.
///
/// It does not have the address of pods' resolv.conf. A Service with that address replaces the built-in server,
/// so a node of release 0.4.0 would lose its DNS, and users could not give the address to their own server.
struct DNSServicePlanner: Planner {
    static let name: String = "dns-service-controller"
    static let reads: [GroupVersionKind] = [.coreNamespace, .service]

    private static let service = ObjectReference(
        .service, PublishedSettings.namespace, BuiltInService.dnsName)

    func keys(affectedBy object: Resource, in observed: Observed) -> [ObjectReference] {
        object.holdsSettings || object.reference == Self.service ? [Self.service] : []
    }

    func plan(_ reference: ObjectReference, in observed: Observed, at now: WallTime) -> Plan {
        var plan = Plan()
        let present: Resource? = observed.object(reference)
        if !observed.isDisabled(.dns) {
            if present == nil { plan.append(.create(Self.newService)) }
        } else if let present, BuiltInService.isDNS(present.json), !present.isTerminating {
            plan.append(
                .delete(
                    reference, uid: present.uid, .background,
                    resourceVersion: present.resourceVersion))
        }
        return plan
    }

    private static var newService: JSON {
        let labels: JSON = [
            "k8s-app": .string(service.name),
            BuiltInService.proxyLabel: .string(BuiltInService.proxyName),
        ]
        let ports: JSON = [
            ["name": "dns", "port": 53, "protocol": "UDP"],
            ["name": "dns-tcp", "port": 53, "protocol": "TCP"],
        ]
        return [
            "apiVersion": "v1", "kind": "Service",
            "metadata": [
                "name": .string(service.name), "namespace": .string(service.namespace),
                "labels": labels,
            ],
            "spec": ["ports": ports],
        ]
    }
}
