internal import Objects
internal import ResourceModel

/// The resources of a pod's containers during an in-place resize, by container: what the spec
/// wants, what the node has allocated, and what the running container has. After a restart of the
/// agent the last two come from the pod's status.
struct PodResourceAllocation: Sendable {
    private(set) var desired: [String: JSON] = [:]
    var allocated: [String: JSON] = [:]
    /// With the ID of the container, as the runtime or a status has it.
    var applied: [String: (id: String, resources: JSON)] = [:]
    var refusal: ResizeRejection?
    /// Whether the end of a resize has yet to be recorded.
    var isResizing: Bool = false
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
        PodContainers.all(of: pod).map(Container.init).reduce(into: [:]) {
            $0[$1.name] = $1.resources.isAbsent ? .emptyObject : $1.resources.json
        }
    }

    /// - Parameter pod: as the API has it.
    mutating func take(_ pod: JSON) { desired = Self.resources(in: pod) }

    func allocating(_ pod: JSON) -> JSON {
        desired == allocated ? pod : Self.setting(allocated, in: pod)
    }

    static func setting(_ resources: [String: JSON], in pod: JSON) -> JSON {
        var result = Pod(pod)
        result.spec.updateContainers {
            $0.resources = ResourceRequirements(resources[$0.name] ?? .null)
        }
        return result.json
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
        let generation: Int? = Pod(pod)[optional: \.metadata.generation]
        var status: PodStatus = Pod(pod).status
        guard !status.containerStatuses.isEmpty else { return }
        let runsByName = Dictionary(grouping: running, by: \.name)
        func reported(_ given: ContainerStatus) -> ContainerStatus {
            let name: String = given.name
            guard let own = allocated[name] else { return given }
            var item: ContainerStatus = given
            let requests: ResourceAmounts = ResourceRequirements(own).requests
            if !requests.isEmpty { item.allocatedResources = requests }
            item.resources = ResourceRequirements(
                runsByName[name]?.first.flatMap(outdated) ?? own)
            return item
        }
        let initial: [ContainerStatus] = status.initContainerStatuses
        if !initial.isEmpty { status.initContainerStatuses = initial.map(reported) }
        status.containerStatuses = status.containerStatuses.map(reported)
        var conditions: Conditions = Conditions(of: pod)
        func set(_ type: String, holds: Bool, reason: String?, message: String?) {
            guard holds else { return conditions.remove(type) }
            var condition = CoreV1.PodCondition(["lastProbeTime": .null])
            condition.type = type
            condition.status = "True"
            condition.lastTransitionTime = WallTime(.string(time))
            condition[optional: \.reason] = reason
            condition[optional: \.message] = message
            condition[optional: \.observedGeneration] = generation
            conditions.put(condition.json)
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
            guard var condition = conditions.condition(type) else { continue }
            condition[optional: \.observedGeneration] = generation
            conditions.put(condition.json)
        }
        status.conditions = conditions.views()
        status[optional: \.observedGeneration] = generation
        pod[as: Pod.self].status = status
    }
}
