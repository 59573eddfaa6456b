internal import Kinds
internal import Planning
internal import ResourceModel

/// Creates the gateway's IngressClass and Service when an Ingress needs them, and writes the
/// Service's addresses into its status. It records who owns each host; the gateways read the rules
/// themselves.
struct IngressPlanner: Planner {
    static let name: String = "ingress-controller"
    static let reads: [GroupVersionKind] = [
        IngressContract.ingress, IngressContract.ingressClass, .service, .coreNamespace,
        .leaseResource,
    ]

    private static let managerLabel: String = "app.kubernetes.io/managed-by"
    /// When the last Ingress was deleted.
    private static let unusedAnnotation: String = "keelson.dev/unused-since"
    private static let lingerSeconds: Int64 = 90
    private static let className: String = IngressContract.builtInClass
    private static let entry: ObjectReference = ObjectReference(
        .service, IngressContract.service.namespace, IngressContract.service.name)

    /// Loopback mode has no LoadBalancer Services.
    let hasPodNetwork: Bool

    func keys(affectedBy object: Resource, in observed: Observed) -> [ObjectReference] {
        if object.kind == IngressContract.ingress { return [object.reference, Self.entry] }
        guard object.kind != .leaseResource, object.kind != .coreNamespace || object.holdsSettings
        else { return [] }
        guard object.kind != .service || object.key == IngressContract.service else {
            return Self.wantsWebPorts(object) ? [Self.entry] : []
        }
        return observed[IngressContract.ingress].all.map(\.reference) + [Self.entry]
    }

    func plan(_ reference: ObjectReference, in observed: Observed, at now: WallTime) -> Plan {
        var plan: Plan = Plan()
        let classes: ObjectCache = observed[IngressContract.ingressClass]
        let service: Resource? = observed.object(Self.entry)
        guard !observed.isDisabled(.ingress) else {
            return reference == Self.entry ? Self.removal(in: observed) : plan
        }
        guard reference != Self.entry else {
            if let missing = Self.missingClass(in: observed) { plan.append(.create(missing)) }
            let ours: [Resource] = observed[IngressContract.ingress].all {
                IngressContract.isOurs($0, classes: classes)
            }
            let isNeeded: Bool = !ours.isEmpty
            if isNeeded, service == nil { plan.append(.create(newService)) }
            // It would hold the nodes' ports 80 and 443 against another controller.
            if !isNeeded, let service, !service.isTerminating,
                service.labels[Self.managerLabel].stringValue == Self.name
            {
                return Self.release(service, in: observed, at: now, after: plan)
            } else if let service, IngressContract.isEntry(service) {
                if service.annotation(Self.unusedAnnotation) != nil {
                    plan.append(
                        .patch(
                            service.reference,
                            ["metadata": ["annotations": [Self.unusedAnnotation: .null]]]))
                }
                let record: String = IngressHosts(ours, entry: service).record
                if service.annotation(IngressHosts.ownersAnnotation) ?? "{}" != record {
                    let annotations: JSON = [IngressHosts.ownersAnnotation: .string(record)]
                    plan.append(
                        .patch(service.reference, ["metadata": ["annotations": annotations]]))
                }
                // An earlier release made the Service without the label that keeps kube-proxy off it.
                if observed.isDisabled(.serviceProxy),
                    service.labels[BuiltInService.proxyLabel] == nil
                {
                    let labels: JSON = [
                        BuiltInService.proxyLabel: .string(BuiltInService.proxyName)
                    ]
                    plan.append(.patch(service.reference, ["metadata": ["labels": labels]]))
                }
            }
            return plan
        }
        guard let ingress = observed.object(reference), let service,
            IngressContract.isOurs(ingress, classes: classes)
        else { return plan }
        guard IngressContract.isEntry(service) else {
            let text: String =
                "Not served: Service \(service.key) lacks the annotation "
                + "\(ReleasedNames.endpointAnnotation): ingress"
            plan.append(.warning("ServiceNameTaken", text, about: ingress, by: Self.name))
            return plan
        }
        let wanted: [JSON] = Self.addresses(of: service)
        guard NetworkingV1.Ingress(ingress.json).status.loadBalancer.ingress.map(\.json) != wanted
        else {
            return plan
        }
        let balancer: JSON = wanted.isEmpty ? .emptyObject : ["ingress": .array(wanted)]
        plan.append(
            .updateStatus(
                reference, status: ["loadBalancer": balancer],
                resourceVersion: ingress.resourceVersion))
        return plan
    }

    /// Where a host has had visitors, the gateway stays a little, to see whether they miss it. It yields at once
    /// to another controller.
    private static func release(
        _ service: Resource, in observed: Observed, at now: WallTime, after given: Plan
    ) -> Plan {
        var plan: Plan = given
        let since: WallTime? = service.annotation(unusedAnnotation).flatMap {
            WallTime(.string($0))
        }
        let left: Int64 = lingerSeconds - now.seconds(since: since ?? now)
        let wasVisited: Bool =
            since != nil
            || !observed[.leaseResource].all {
                $0.namespace == service.namespace
                    && !TrafficReport($0, at: now).workingSince.isEmpty
            }.isEmpty
        let hasRival: Bool =
            !observed[IngressContract.ingress].all.isEmpty
            || !observed[.service].all { $0.key != service.key && wantsWebPorts($0) }.isEmpty
        guard wasVisited, !hasRival, (1...lingerSeconds).contains(left) else {
            plan.append(.delete(service.reference, uid: service.uid, .background))
            return plan
        }
        if since == nil {
            // No host has an owner any more.
            let annotations: JSON = [
                unusedAnnotation: now.json, IngressHosts.ownersAnnotation: "{}",
            ]
            plan.append(.patch(service.reference, ["metadata": ["annotations": annotations]]))
        }
        plan.append(.requeue(afterSeconds: left))
        return plan
    }

    private static func wantsWebPorts(_ service: Resource) -> Bool {
        let spec: CoreV1.ServiceSpec = CoreV1.Service(service.json).spec
        return spec.type == "LoadBalancer" && spec.ports.contains { [80, 443].contains($0.port) }
    }

    /// The Ingresses lose their address first, since without the class it is unknown which ones were served.
    private static func removal(in observed: Observed) -> Plan {
        var plan = Plan()
        let classes: ObjectCache = observed[IngressContract.ingressClass]
        for ingress in observed[IngressContract.ingress].all
        where IngressContract.isOurs(ingress, classes: classes)
            && !NetworkingV1.Ingress(ingress.json).status.loadBalancer.ingress.isEmpty
        {
            plan.append(
                .updateStatus(
                    ingress.reference, status: ["loadBalancer": .emptyObject],
                    resourceVersion: ingress.resourceVersion))
        }
        let builtIn: [Resource] = classes.all {
            $0.name == className
                && NetworkingV1.IngressClass($0.json).spec.controller == IngressContract.controller
        }
        for object in observed[.service].all(where: IngressContract.isEntry) + builtIn
        where !object.isTerminating {
            plan.append(.delete(object.reference, uid: object.uid, .background))
        }
        return plan
    }

    /// It does not take the default from a controller that was installed before.
    private static func missingClass(in observed: Observed) -> JSON? {
        let classes: ObjectCache = observed[IngressContract.ingressClass]
        let isDefault: Bool = IngressContract.defaultClass(among: classes) == nil
        let isWanted: Bool = observed[IngressContract.ingress].all.contains { ingress in
            IngressContract.className(of: ingress).map { $0 == className } ?? isDefault
        }
        guard isWanted, classes[ObjectKey("", className)] == nil else { return nil }
        let annotations: JSON = [IngressContract.defaultAnnotation: .string(String(isDefault))]
        return [
            "apiVersion": "networking.k8s.io/v1", "kind": "IngressClass",
            "metadata": ["name": .string(className), "annotations": annotations],
            "spec": ["controller": .string(IngressContract.controller)],
        ]
    }

    /// Those of its load balancer, or while it has none its cluster IP.
    private static func addresses(of service: Resource) -> [JSON] {
        let service = CoreV1.Service(service.json)
        let outer: [CoreV1.LoadBalancerIngress] = service.status.loadBalancer.ingress
        guard outer.isEmpty else {
            return outer.map {
                $0.ip.isEmpty ? ["hostname": .string($0.hostname)] : ["ip": .string($0.ip)]
            }
        }
        let inner: String = service.spec.clusterIP
        guard
            inner.first?.isNumber == true
        else { return [] }
        return [["ip": .string(inner)]]
    }

    private var newService: JSON {
        let metadata: JSON = [
            "name": .string(Self.entry.name), "namespace": .string(Self.entry.namespace),
            "labels": [
                Self.managerLabel: .string(Self.name),
                BuiltInService.proxyLabel: .string(BuiltInService.proxyName),
            ],
            "annotations": [ReleasedNames.endpointAnnotation: "ingress"],
        ]
        let ports: JSON = [["name": "http", "port": 80], ["name": "https", "port": 443]]
        return [
            "apiVersion": "v1", "kind": "Service", "metadata": metadata,
            "spec": ["type": hasPodNetwork ? "LoadBalancer" : "ClusterIP", "ports": ports],
        ]
    }
}
