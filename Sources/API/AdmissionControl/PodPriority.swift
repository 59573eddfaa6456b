internal import Objects
package import ResourceModel

/// Resolves `priorityClassName` to `priority` and `preemptionPolicy`.
package enum PodPriority {
    /// Classes that exist whether or not an object describes them.
    private static let systemClasses: [String: SchedulingV1.PriorityClass] = [
        "system-cluster-critical": .with { $0.value = 2_000_000_000 },
        "system-node-critical": .with { $0.value = 2_000_001_000 },
    ]

    package static func admit(_ request: inout AdmissionRequest, classes: [JSON]) throws(APIFailure)
    {
        guard var pod = request.object.map({ Pod($0) }), !pod.spec.json.isNull else { return }
        if let old = request.oldObject.map({ Pod($0).spec }) {
            pod.spec.priority = pod.spec.priority ?? old.priority
            pod.spec.preemptionPolicy = pod.spec.preemptionPolicy ?? old.preemptionPolicy
            if pod.spec.priorityClassName.isEmpty, !old.priorityClassName.isEmpty {
                pod.spec.priorityClassName = old.priorityClassName
            }
            request.object = pod.json
            return
        }
        var spec: PodSpec = pod.spec
        let name: String = spec.priorityClassName
        let known: [SchedulingV1.PriorityClass] = classes.map(SchedulingV1.PriorityClass.init)
        var chosen: SchedulingV1.PriorityClass? =
            known.first { $0.name == name } ?? systemClasses[name]
        if name.isEmpty {
            chosen = known.filter(\.globalDefault).min { $0.value < $1.value }
            if let chosen { spec.priorityClassName = chosen.name }
        } else if chosen == nil {
            throw request.forbidden("no PriorityClass with name \(name) was found")
        }
        let priority: Int = chosen?.value ?? 0
        let policy: String = chosen?.preemptionPolicy ?? "PreemptLowerPriority"
        let computed: String =
            "must not be provided in pod spec; priority admission controller computed"
        if let given = spec.priority, given != priority {
            throw request.forbidden(
                "the integer value of priority (\(given)) \(computed) \(priority) from the given PriorityClass name"
            )
        }
        if let given = spec.preemptionPolicy, given != policy {
            throw request.forbidden(
                "the string value of PreemptionPolicy (\(given)) \(computed) \(policy) from the given "
                    + "PriorityClass name")
        }
        spec.priority = priority
        spec.preemptionPolicy = policy
        pod.spec = spec
        request.object = pod.json
    }

    /// Only one class may be the global default.
    package static func check(class request: AdmissionRequest, among classes: [JSON])
        throws(APIFailure)
    {
        guard let object = request.object, SchedulingV1.PriorityClass(object).globalDefault,
            let other = classes.map(SchedulingV1.PriorityClass.init).first(where: {
                $0.globalDefault && $0.name != request.name
            })
        else { return }
        throw request.forbidden(
            "PriorityClass \(other.name) is already marked as default. Only one "
                + "default can exist")
    }
}
