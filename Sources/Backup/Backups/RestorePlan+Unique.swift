internal import Objects
internal import Primitives
internal import ResourceModel
internal import StoreModel

/// What only one object of a cluster may have, besides the addresses and ports of Services. The API
/// server would refuse a second, but a restore writes to the store.
extension RestorePlan {
    func withUniqueValues(_ step: RestoreStep, over present: Bytes?) async throws -> RestoreStep {
        // What is encrypted at rest is written as it is.
        guard ["nodes", "priorityclasses.scheduling.k8s.io"].contains(step.name.kind),
            var object = try? JSON(parsing: step.value)
        else { return step }
        var step: RestoreStep = step
        if case var priority = SchedulingV1.PriorityClass(object), priority.globalDefault {
            guard
                let other = try await holder(
                    besides: step.name, { SchedulingV1.PriorityClass($0).globalDefault })
            else { return step }
            priority[optional: \.globalDefault] = nil
            object = priority.json
            step.note = "\(other) is the global default now, so this one is not"
        } else if step.name.kind == "nodes" {
            var node = Node(object)
            let saved: String? = node.spec[optional: \.podCIDR]
            let live: NodeSpec = Node(present.flatMap { try? JSON(parsing: $0) } ?? .null).spec
            if let kept = live[optional: \.podCIDR] {
                guard kept != saved else { return step }
                step.note = "it keeps its pod subnet \(kept)"
            } else if let subnet = saved,
                let other = try await holder(besides: step.name, { Node($0).spec.podCIDR == saved })
            {
                step.note = "\(other) has its pod subnet \(subnet), so it gets a new one"
            } else {
                return step
            }
            node.spec[optional: \.podCIDR] = live[optional: \.podCIDR]
            node.spec[optional: \.podCIDRs] = live[optional: \.podCIDRs]
            object = node.json
        } else {
            return step
        }
        step.value = object.encoded
        return step
    }

    /// Another cluster-scoped object of the same kind.
    private func holder(besides own: ObjectName, _ holds: (JSON) -> Bool) async throws
        -> ObjectName?
    {
        var kind: ObjectName = own
        kind.name = ""
        let all: KeyValueList = try await client.range(
            RangeRequest(.prefix(kind.key)), isSerializable: false
        ).answer.keyValues
        return all.first { entry in
            ObjectName(key: entry.key) != own
                && (try? JSON(parsing: entry.value)).map(holds) == true
        }.flatMap { ObjectName(key: $0.key) }
    }
}
