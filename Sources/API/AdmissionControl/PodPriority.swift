package import ResourceModel

/// Resolves `priorityClassName` to `priority` and `preemptionPolicy`.
package enum PodPriority {
    /// Classes that exist whether or not an object describes them.
    private static let systemClasses: [String: JSON] = [
        "system-cluster-critical": ["value": 2_000_000_000],
        "system-node-critical": ["value": 2_000_001_000],
    ]

    package static func admit(_ request: inout AdmissionRequest, classes: [JSON]) throws(APIFailure)
    {
        guard var spec = request.object["spec"] else { return }
        if let old = request.oldObject["spec"] {
            for field in ["priority", "preemptionPolicy"] where spec[field] == nil {
                spec[field] = old[field]
            }
            if spec["priorityClassName"] == nil {
                spec["priorityClassName"] = old["priorityClassName"]
            }
            request.object?["spec"] = spec
            return
        }
        let name: String = spec["priorityClassName"].text
        var chosen: JSON? =
            classes.first { $0["metadata"]["name"] == .string(name) } ?? systemClasses[name]
        if name.isEmpty {
            chosen = classes.filter { $0["globalDefault"] == true }.min {
                $0["value"].integerValue ?? 0 < $1["value"].integerValue ?? 0
            }
            spec["priorityClassName"] = chosen["metadata"]["name"]
        } else if chosen == nil {
            throw request.forbidden("no PriorityClass with name \(name) was found")
        }
        let priority: Int64 = chosen["value"].integerValue ?? 0
        let policy: String = chosen["preemptionPolicy"].stringValue ?? "PreemptLowerPriority"
        let computed: String =
            "must not be provided in pod spec; priority admission controller computed"
        if let given = spec["priority"].integerValue, given != priority {
            throw request.forbidden(
                "the integer value of priority (\(given)) \(computed) \(priority) from the given PriorityClass name"
            )
        }
        if let given = spec["preemptionPolicy"].stringValue, given != policy {
            throw request.forbidden(
                "the string value of PreemptionPolicy (\(given)) \(computed) \(policy) from the given "
                    + "PriorityClass name")
        }
        spec["priority"] = .integer(priority)
        spec["preemptionPolicy"] = .string(policy)
        request.object?["spec"] = spec
    }

    /// Only one class may be the global default.
    package static func check(class request: AdmissionRequest, among classes: [JSON])
        throws(APIFailure)
    {
        guard request.object["globalDefault"] == true,
            let other = classes.first(where: {
                $0["globalDefault"] == true && $0["metadata"]["name"] != .string(request.name)
            })
        else { return }
        throw request.forbidden(
            "PriorityClass \(other["metadata"]["name"].text) is already marked as default. Only one "
                + "default can exist")
    }
}
