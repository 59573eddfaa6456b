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
        if object["globalDefault"] == true {
            guard let other = try await holder(besides: step.name, { $0["globalDefault"] == true })
            else { return step }
            object["globalDefault"] = nil
            step.note = "\(other) is the global default now, so this one is not"
        } else if step.name.kind == "nodes" {
            let saved: JSON? = object["spec"]["podCIDR"]
            let there: JSON? = present.flatMap { try? JSON(parsing: $0) }["spec"]
            if let kept = there["podCIDR"].stringValue {
                guard there["podCIDR"] != saved else { return step }
                step.note = "it keeps its pod subnet \(kept)"
            } else if let subnet = saved.stringValue,
                let other = try await holder(besides: step.name, { $0["spec"]["podCIDR"] == saved })
            {
                step.note = "\(other) has its pod subnet \(subnet), so it gets a new one"
            } else {
                return step
            }
            for field in ["podCIDR", "podCIDRs"] { object["spec"][field] = there[field] }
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
