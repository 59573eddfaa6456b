internal import Objects
internal import ResourceModel

/// ResourceQuotas, LimitRanges and PodDisruptionBudgets.
extension Describer {
    mutating func writeQuota() {
        let quota = CoreV1.ResourceQuota(object)
        writeName()
        if !quota.spec.scopes.isEmpty {
            pair(0, "Scopes", quota.spec.scopes.sorted().joined(separator: ", "))
        }
        table(
            0, ["Resource", "Used", "Hard"],
            quota.status.hard.sorted.map { name, hard in
                // The usage is printed in the units of its limit.
                let used = Quantity(
                    billionths: quota.status.used[name]?.billionths ?? 0, form: hard.form)
                return [name, used.description, hard.description]
            })
    }

    mutating func writeLimitRange() {
        writeName()
        writeLimits(of: [object], margin: "")
    }

    mutating func writeBudget() {
        let budget = PolicyV1.PodDisruptionBudget(object)
        writeName()
        if let count = budget.spec.minAvailable { pair(0, "Min available", count.plain) }
        if let count = budget.spec.maxUnavailable { pair(0, "Max unavailable", count.plain) }
        pair(0, "Selector", budget.spec.selector?.json.selectorText.or("<none>") ?? "<unset>")
        line(0, "Status:")
        pair(2, "Allowed disruptions", "\(budget.status.disruptionsAllowed)")
        pair(2, "Current", "\(budget.status.currentHealthy)")
        pair(2, "Desired", "\(budget.status.desiredHealthy)")
        pair(2, "Total", "\(budget.status.expectedPods)")
    }
}
