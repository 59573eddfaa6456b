package import ResourceModel

/// Quantities by resource name, as in `requests` or `hard`.
package struct ResourceAmounts: Sendable, Equatable {
    package var amounts: [String: Quantity] = [:]

    package init(_ json: JSON? = nil) {
        for member in json.members { amounts[member.name] = try? Quantity(member.value) }
    }

    /// The `requests` or `limits` of a whole pod. Sidecars run beside the containers and beside
    /// the init containers after them; the pod needs the most that runs at once.
    init(pod spec: JSON?, _ field: String) {
        var sidecars: ResourceAmounts = ResourceAmounts()
        var peak: ResourceAmounts = ResourceAmounts()
        for container in spec["initContainers"].items {
            let running: ResourceAmounts = sidecars + ResourceAmounts(container["resources"][field])
            if container["restartPolicy"] == "Always" { sidecars = running }
            peak.amounts.merge(running.amounts, uniquingKeysWith: max)
        }
        self = spec["containers"].items.reduce(sidecars) {
            $0 + ResourceAmounts($1["resources"][field])
        }
        amounts.merge(peak.amounts, uniquingKeysWith: max)
        amounts.merge(ResourceAmounts(spec["resources"][field]).amounts) { _, podLevel in podLevel }
    }

    subscript(name: String) -> Quantity? {
        get { amounts[name] }
        set { amounts[name] = newValue }
    }

    var sorted: [(key: String, value: Quantity)] { amounts.sorted { $0.key < $1.key } }

    var json: JSON {
        .object(
            JSONObject(uniqueMembers: sorted.map { .init($0.key, .string($0.value.description)) }))
    }

    package static func + (left: ResourceAmounts, right: ResourceAmounts) -> ResourceAmounts {
        var sum: ResourceAmounts = left
        sum.amounts.merge(right.amounts) { $0.billionths == 0 ? $1 : $0 + $1 }
        return sum
    }
}
