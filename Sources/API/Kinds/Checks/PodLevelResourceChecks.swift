internal import Objects
internal import ResourceModel

extension Findings {
    /// `spec.resources` must cover what the containers ask for.
    mutating func podLevelResources(_ path: String, _ spec: PodSpec) {
        guard let given = spec.resources else { return }
        let (requests, limits): (ResourceAmounts, ResourceAmounts) = (given.requests, given.limits)
        for (list, amounts) in [("limits", limits), ("requests", requests)] {
            for (name, _) in amounts.sorted where !PodSpec.isPodLevel(resource: name) {
                unsupported(
                    "\(path).\(list)[\(name)]", .string(name), ["cpu", "hugepages-", "memory"])
            }
        }
        resources(path, given.json)
        let names: [String] = Array((requests + limits).amounts.keys)
        if names.contains(where: { $0.hasPrefix("hugepages-") }), !names.contains("cpu"),
            !names.contains("memory")
        {
            forbidden(path, "HugePages require cpu or memory")
        }
        for (list, own, sums) in [
            ("requests", requests, spec.containerRequests),
            ("limits", limits, spec.containerLimits),
        ] {
            // The containers' limits may add up to more, except for huge pages.
            for (name, sum) in sums.sorted where list == "requests" || name.hasPrefix("hugepages-")
            {
                guard let amount = own[name], amount < sum else { continue }
                invalid(
                    "\(path).\(list)[\(name)]", .string(amount.description),
                    "must be greater than or equal to aggregate container \(list) of \(sum)")
            }
        }
        for (index, container) in spec.containers.enumerated() {
            for (name, amount) in container.resources.limits.sorted {
                guard let limit = limits[name], amount > limit else { continue }
                invalid(
                    "\(path).containers[\(index)][\(name)].limits", .string(amount.description),
                    "must be less than or equal to pod limits of \(limit)")
            }
        }
    }
}
