internal import Objects
internal import ResourceModel

/// The resources of a pod's containers during an in-place resize, by container: what the spec
/// wants, what the node has allocated, and what the running container has. After a restart of the
/// agent the last two come from the pod's status.
struct PodResourceAllocation: Sendable {
    private static let statusLists: [String] = ["initContainerStatuses", "containerStatuses"]

    private(set) var desired: [String: JSON] = [:]
    var allocated: [String: JSON] = [:]
    /// With the ID of the container, as the runtime or a status has it.
    var applied: [String: (id: String, resources: JSON)] = [:]
    var refusal: ResizeRejection?
    /// Why the runtime has not applied the allocation.
    var failures: [String: String] = [:]

    init(_ pod: JSON) {
        take(pod)
        allocated = desired
        for status in Pod(pod).status.initContainerStatuses + Pod(pod).status.containerStatuses {
            guard desired[status.name] != nil, let resources = status.resources?.json else {
                continue
            }
            allocated[status.name] = resources
            applied[status.name] = (status.containerID, resources)
        }
    }

    static func resources(in pod: JSON) -> [String: JSON] {
        PodContainers.all(of: pod).reduce(into: [:]) {
            $0[$1["name"].stringValue ?? ""] = $1["resources"] ?? .emptyObject
        }
    }

    /// - Parameter pod: as the API has it.
    mutating func take(_ pod: JSON) { desired = Self.resources(in: pod) }

    func allocating(_ pod: JSON) -> JSON {
        desired == allocated ? pod : Self.setting(allocated, in: pod)
    }

    static func setting(_ resources: [String: JSON], in pod: JSON) -> JSON {
        var result: JSON = pod
        for list in ["initContainers", "containers"] {
            result["spec"]?[list]?.withItems { items in
                for index in items.indices {
                    items[index]["resources"] = resources[items[index]["name"].stringValue ?? ""]
                }
            }
        }
        return result
    }

    /// What a running container has, if that is not its allocation.
    func outdated(_ run: ContainerRun) -> JSON? {
        guard let known = applied[run.name], [run.id, run.containerID].contains(known.id),
            known.resources != allocated[run.name]
        else { return nil }
        return known.resources
    }

    /// Adds resources, the conditions of a resize and `observedGeneration` to the pod's status.
    func report(in pod: inout JSON, running: [ContainerRun], at time: String) {
        let generation: JSON? = pod["metadata"]["generation"]
        guard var status = pod["status"], status["containerStatuses"] != nil else { return }
        for list in Self.statusLists {
            status[list]?.withItems { items in
                for index in items.indices {
                    let name: String = ContainerStatus(items[index]).name
                    guard let own = allocated[name] else { continue }
                    items[index]["allocatedResources"] = own["requests"]
                    items[index]["resources"] =
                        running.first { $0.name == name }.flatMap(outdated) ?? own
                }
            }
        }
        var conditions: Conditions = Conditions(of: pod)
        func set(_ type: String, holds: Bool, reason: String?, message: String?) {
            guard holds else { return conditions.remove(type) }
            var condition: JSON = [
                "type": .string(type), "status": "True", "lastProbeTime": .null,
                "lastTransitionTime": .string(time),
            ]
            condition["reason"] = reason.map(JSON.string)
            condition["message"] = message.map(JSON.string)
            condition["observedGeneration"] = generation
            conditions.put(condition)
        }
        set(
            "PodResizePending", holds: desired != allocated && refusal != nil,
            reason: refusal?.reason,
            message: refusal?.message)
        let behind: [ContainerRun] = running.filter { outdated($0) != nil }
        let failure: String? = behind.compactMap { failures[$0.name] }.first
        set(
            "PodResizeInProgress", holds: !behind.isEmpty, reason: failure.map { _ in "Error" },
            message: failure)
        for type in PodStatusReport.conditionTypes {
            guard var condition = conditions[type] else { continue }
            condition["observedGeneration"] = generation
            conditions.put(condition)
        }
        status["conditions"] = conditions.json
        status["observedGeneration"] = generation
        pod["status"] = status
    }
}
