package import ResourceModel

/// Keeps Endpoints and EndpointSlices in step. A Service with a selector gets an Endpoints object
/// for older clients. For one without, the user's Endpoints are mirrored to the slices by which
/// traffic is routed.
package struct EndpointsPlanner: Planner {
    package static let name: String = "endpoint-controller"
    package static let reads: [GroupVersionKind] = [.service, .pod, .coreEndpoints, .endpointSlice]
    private static let managerLabel: String = "endpoints.kubernetes.io/managed-by"
    private static let mirrorName: JSON = "endpointslicemirroring-controller.k8s.io"
    private static let capacityAnnotation: String = "endpoints.kubernetes.io/over-capacity"
    /// Of a Service's Endpoints, and of one mirrored subset, as in Kubernetes.
    private static let addressesMax: Int = 1_000

    package init() {}

    package func keys(affectedBy object: Resource, in observed: Observed) -> [ObjectReference] {
        if object.kind == .coreEndpoints {
            return [ObjectReference(.service, object.namespace, object.name)]
        }
        if object.kind == .endpointSlice,
            object.labels[EndpointSlicePlanner.managerLabel] != Self.mirrorName
        {
            return []
        }
        return EndpointSlicePlanner().keys(affectedBy: object, in: observed)
    }

    package func plan(_ reference: ObjectReference, in observed: Observed, at now: WallTime) -> Plan
    {
        var plan: Plan = Plan()
        let present: Resource? = observed[.coreEndpoints][reference.key]
        let service: Resource? = observed.object(reference)
        var mirrored: [JSON] = []
        if let service, let selector = EndpointSlicePlanner.selector(of: service) {
            let pods: [Pod] = observed[.pod].matching(selector, in: service.namespace).map {
                Pod($0)
            }
            if !service.isTerminating {
                write(Self.subsets(of: service, pods), for: service, over: present, &plan)
            }
        } else if let present, service == nil,
            present.labels[Self.managerLabel].stringValue == Self.name
        {
            // A cache of Services that is older than the Endpoints does not tell that theirs is gone.
            let isSure: Bool = observed[.service].resourceVersion >= present.version
            plan.append(
                isSure
                    ? .delete(present.reference, uid: present.uid, .background)
                    : .requeue(afterSeconds: 1))
        } else if let present, service != nil,
            present.labels["endpointslice.kubernetes.io/skip-mirror"] != "true",
            present.annotation("control-plane.alpha.kubernetes.io/leader") == nil
        {
            mirrored = Self.slices(mirroring: present)
            if CoreV1.Endpoints(present.json).subsets.contains(where: {
                $0.addresses.count + $0.notReadyAddresses.count > Self.addressesMax
            }) {
                plan.emit(
                    .warning, "TooManyAddressesToMirror",
                    "Only \(Self.addressesMax) addresses of a subset are mirrored to EndpointSlices; split the subset",
                    about: present, by: Self.name)
            }
        }
        keep(mirrored, for: reference, in: observed[.endpointSlice], &plan)
        return plan
    }

    private static func subsets(of service: Resource, _ pods: [Pod]) -> [JSON] {
        let spec: CoreV1.ServiceSpec = CoreV1.Service(service.json).spec
        let publishesAll: Bool = spec.publishNotReadyAddresses
        var groups: [[EndpointPorts.Port]: [Pod]] = [:]
        for pod in pods
        where pod.address != nil && !pod.isFinished && (publishesAll || !pod.isTerminating) {
            let ports: [EndpointPorts.Port] = EndpointPorts(of: service, for: pod).ports
            if !ports.isEmpty || spec.ports.isEmpty {
                groups[ports, default: []].append(pod)
            }
        }
        return groups.sorted { $0.value[0].key < $1.value[0].key }.map { ports, pods in
            var subset: JSON = [:]
            for (field, isReady) in [("addresses", true), ("notReadyAddresses", false)] {
                let chosen: [JSON] = pods.filter { ($0.isReady || publishesAll) == isReady }
                    .map { address(of: $0, service) }
                if !chosen.isEmpty { subset[field] = .array(chosen) }
            }
            if !ports.isEmpty { subset["ports"] = .array(ports.map(json)) }
            return subset
        }
    }

    /// Ready addresses go first, and each subset gets a share of the room by its size.
    private static func truncated(_ subsets: [JSON]) -> [JSON] {
        var result: [JSON] = subsets
        var room: Int = addressesMax
        for field in ["addresses", "notReadyAddresses"] {
            let lists: [[JSON]] = subsets.map { $0[field].arrayValue ?? [] }
            var left: Int = lists.reduce(0) { $0 + $1.count }
            for (index, list) in lists.enumerated() where !list.isEmpty {
                let share: Int = min(list.count, (list.count * room + left - 1) / left)
                result[index][field] = share == 0 ? nil : .array(Array(list.prefix(share)))
                room -= share
                left -= list.count
            }
        }
        return result.filter { $0["addresses"] != nil || $0["notReadyAddresses"] != nil }
    }

    private static func json(of port: EndpointPorts.Port) -> JSON {
        CoreV1.EndpointPort.with {
            $0.port = Int(port.number)
            $0.protocol = port.transport
            if !port.name.isEmpty { $0.name = port.name }
            $0.appProtocol = port.application
        }.json
    }

    private static func address(of pod: Pod, _ service: Resource) -> JSON {
        CoreV1.EndpointAddress.with {
            $0.ip = pod.address ?? ""
            if pod.spec.subdomain == service.name, !pod.spec.hostname.isEmpty {
                $0.hostname = pod.spec.hostname
            }
            $0.nodeName = pod.nodeName
            $0.targetRef = .with {
                $0.kind = "Pod"
                $0.namespace = pod.namespace
                $0.name = pod.name
                $0.uid = pod.uid
            }
        }.json
    }

    private func write(
        _ whole: [JSON], for service: Resource, over present: Resource?, _ plan: inout Plan
    ) {
        let subsets: [JSON] = Self.truncated(whole)
        let capacity: String? = subsets == whole ? nil : "truncated"
        let annotations: JSON? =
            capacity == present?.annotation(Self.capacityAnnotation)
            ? nil : [Self.capacityAnnotation: capacity.map(JSON.string) ?? .null]
        var labels: JSON = service.labels ?? [:]
        labels[Self.managerLabel] = .string(Self.name)
        if CoreV1.Service(service.json).spec.clusterIP == "None" {
            labels["service.kubernetes.io/headless"] = ""
        }
        guard let present else {
            var metadata: JSON = [
                "name": .string(service.name), "namespace": .string(service.namespace),
                "labels": labels,
            ]
            metadata["annotations"] = annotations
            return plan.append(
                .create([
                    "apiVersion": "v1", "kind": "Endpoints", "metadata": metadata,
                    "subsets": .array(subsets),
                ]))
        }
        guard
            CoreV1.Endpoints(present.json).subsets.map(\.json) != subsets
                || present.labels != labels || annotations != nil
        else {
            return
        }
        for label in present.labels.objectValue?.members ?? [] where labels[label.name] == nil {
            labels[label.name] = JSON.null
        }
        var metadata: JSON = [
            "labels": labels, "resourceVersion": .string(present.resourceVersion),
        ]
        metadata["annotations"] = annotations
        plan.append(.patch(present.reference, ["metadata": metadata, "subsets": .array(subsets)]))
    }

    /// A slice for each subset that has IPv4 addresses.
    private static func slices(mirroring endpoints: Resource) -> [JSON] {
        CoreV1.Endpoints(endpoints.json).subsets.enumerated().compactMap {
            index, subset -> JSON? in
            var items: [JSON] = []
            var seen: Set<String> = []
            for (addresses, isReady) in [
                (subset.addresses, true), (subset.notReadyAddresses, false),
            ] {
                for address in addresses
                where IPAddress.isV4(address.ip) && seen.insert(address.ip).inserted {
                    var item: JSON = [
                        "addresses": [.string(address.ip)], "conditions": ["ready": .bool(isReady)],
                    ]
                    for name in ["hostname", "nodeName", "targetRef"] {
                        item[name] = address.json[name]
                    }
                    items.append(item)
                }
            }
            guard !items.isEmpty else { return nil }
            let ports: [JSON] = subset.ports.map { given in
                var port = DiscoveryV1.EndpointPort(given.json)
                port.name = given.name
                return port.json
            }
            var labels: JSON = endpoints.labels ?? [:]
            labels[EndpointSlicePlanner.serviceLabel] = .string(endpoints.name)
            labels[EndpointSlicePlanner.managerLabel] = mirrorName
            var metadata: JSON = [
                "name": .string("\(endpoints.name)-mirror-\(index)"),
                "namespace": .string(endpoints.namespace),
                "labels": labels, "ownerReferences": [endpoints.controllerReference],
            ]
            var annotations: StringMap = CoreV1.Endpoints(endpoints.json).metadata.annotations
            annotations["endpoints.kubernetes.io/last-change-trigger-time"] = nil
            annotations["kubectl.kubernetes.io/last-applied-configuration"] = nil
            if !annotations.isEmpty {
                metadata[as: MetaV1.ObjectMeta.self].annotations = annotations
            }
            return [
                "apiVersion": "discovery.k8s.io/v1", "kind": "EndpointSlice", "metadata": metadata,
                "addressType": "IPv4",
                "endpoints": .array(Array(items.prefix(addressesMax))), "ports": .array(ports),
            ]
        }
    }

    private func keep(
        _ wanted: [JSON], for service: ObjectReference, in cache: ObjectCache, _ plan: inout Plan
    ) {
        let selector: LabelSelector = LabelSelector([
            .init(EndpointSlicePlanner.serviceLabel, .equals, [service.name])
        ])
        let present: [Resource] = cache.matching(selector, in: service.namespace)
            .filter { $0.labels[EndpointSlicePlanner.managerLabel] == Self.mirrorName }
        for slice in wanted {
            guard let old = present.first(where: { $0.name == Resource(slice).name }) else {
                plan.append(.create(slice))
                continue
            }
            var patch: JSON = .emptyObject
            for field in ["endpoints", "ports"] where old.json[field] ?? [] != slice[field] {
                patch[field] = slice[field]
            }
            let before: MetaV1.ObjectMeta = DiscoveryV1.EndpointSlice(old.json).metadata
            let after: MetaV1.ObjectMeta = DiscoveryV1.EndpointSlice(slice).metadata
            for map in [\MetaV1.ObjectMeta.labels, \.annotations] {
                guard let change = before[keyPath: map].patch(to: after[keyPath: map]) else {
                    continue
                }
                patch[as: DiscoveryV1.EndpointSlice.self].metadata[keyPath: map] = change
            }
            if patch != .emptyObject { plan.append(.patch(old.reference, patch)) }
        }
        for old in present where !wanted.contains(where: { Resource($0).name == old.name }) {
            plan.append(.delete(old.reference, uid: old.uid, .background))
        }
    }
}
