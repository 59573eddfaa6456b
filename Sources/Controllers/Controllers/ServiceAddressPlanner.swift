internal import Planning
internal import ResourceModel

/// Sees to it that services which came without an address get one: those that an older version
/// had made, and those of a backup whose address another one has by now. The API server gives it
/// with any change.
struct ServiceAddressPlanner: Planner {
    static let name = "service-address-controller"
    static let reads: [GroupVersionKind] = [.service]

    func keys(affectedBy object: Resource, in observed: Observed) -> [ObjectReference] {
        Self.isWithoutAddress(object) ? [object.reference] : []
    }

    func plan(
        _ reference: ObjectReference, in observed: Observed, at now: WallTime
    ) -> Plan {
        var plan = Plan()
        guard let service = observed.object(reference), Self.isWithoutAddress(service) else {
            return plan
        }
        plan.append(
            .patch(reference, ["metadata": ["resourceVersion": .string(service.resourceVersion)]]))
        return plan
    }

    private static func isWithoutAddress(_ service: Resource) -> Bool {
        service.json.value(at: "spec.type").stringValue != "ExternalName"
            && (service.json.value(at: "spec.clusterIP").stringValue ?? "").isEmpty
            && !service.isTerminating
    }
}
