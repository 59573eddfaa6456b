internal import Objects
internal import Planning
internal import ResourceModel

/// Divides a namespace into the application that fails and its neighbours. Each is seen as it was in the last good
/// state and as it is now, since a release may have moved a workload to other objects.
struct Application {
    private let states: [PastState]
    /// What belongs only to other workloads.
    private let foreign: Set<ObjectID>

    /// - Parameter needed: the objects on the finding's path, and all that they need.
    init(needing needed: Set<ObjectID>, good: PastState, now: PastState) {
        states = [good, now]
        let all: Set<ObjectID> = Set(good.objects.keys).union(now.objects.keys).filter {
            Workload.kinds.contains($0.kind)
                && (now.objects[$0] ?? good.objects[$0])?.controller == nil
        }
        let parts = Dictionary(
            uniqueKeysWithValues: all.map { ($0, Self.parts(of: $0, in: [good, now])) })
        // A workload that the failing one calls is reached through its Service.
        let workloads: Set<ObjectID> = all.filter { id in
            needed.contains(id)
                || parts[id]?.contains { $0.kind == "Service" && needed.contains($0) } == true
        }
        let own = Set(workloads.flatMap { parts[$0] ?? [] }).union(needed)
        foreign = Set(all.subtracting(workloads).flatMap { parts[$0] ?? [] }).subtracting(own)
    }

    /// Whether the undo takes back a write to an object.
    func includes(_ id: ObjectID) -> Bool {
        let isHelmRecord: Bool = states.contains {
            $0.objects[id].map { CoreV1.Secret($0.json).type } == "helm.sh/release.v1"
        }
        return UndoPath.releaseKinds.contains(id.kind) && !foreign.contains(id) && !isHelmRecord
    }

    /// A workload, its configuration, the Services that select it, and their Ingresses.
    private static func parts(of id: ObjectID, in states: [PastState]) -> Set<ObjectID> {
        var parts: Set<ObjectID> = [id]
        for state in states {
            guard let template = state.objects[id].map(Workload.template) else { continue }
            parts.formUnion(template.spec.references(in: id.namespace).map(\.object))
            let services: [ObjectID] = state.objects.filter { key, object in
                let selector: StringMap = CoreV1.Service(object.json).spec.selector
                return key.kind == "Service" && !selector.isEmpty
                    && selector.entries.allSatisfy { template.metadata.labels[$0.key] == $0.value }
            }.map(\.key)
            let ingresses: [ObjectID] = state.objects.filter { key, object in
                key.kind == "Ingress"
                    && !NetworkingV1.Ingress(object.json).backendServices.isDisjoint(
                        with: services.map(\.name))
            }.map(\.key)
            parts.formUnion(services + ingresses)
        }
        return parts
    }
}
