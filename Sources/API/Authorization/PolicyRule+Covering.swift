internal import ResourceModel

/// Which rights hold others: nobody may give what they don't have.
extension PolicyRule {
    /// Single rights that are looked at one by one. A rule beyond them is held by one of the others
    /// in whole or counts as missing in whole: its lists could mean millions.
    private static let partsMax = 10_000

    /// What of the wanted rights nobody has who holds the others; empty if it is all there.
    package static func missing(
        of wanted: [PolicyRule], among held: [PolicyRule]
    ) -> [PolicyRule] {
        var rest = Double(partsMax)
        return wanted.flatMap { rule -> [PolicyRule] in
            if held.contains(where: { $0.covers(rule) }) { return [] }
            let count = rule.partCount
            guard count <= rest else { return [rule] }
            rest -= count
            return rule.parts.filter { part in !held.contains { $0.covers(part) } }
        }
    }

    /// Whether it alone allows all that another one does.
    private func covers(_ other: PolicyRule) -> Bool {
        guard other.verbs.allSatisfy({ Self.includes(verbs, $0) }),
            other.apiGroups.allSatisfy({ Self.includes(apiGroups, $0) }),
            other.resources.allSatisfy({ Self.resources(resources, cover: $0) }),
            other.nonResourceURLs.allSatisfy({ Self.addresses(nonResourceURLs, cover: $0) })
        else { return false }
        if resourceNames.isEmpty { return true }
        return !other.resourceNames.isEmpty
            && other.resourceNames.allSatisfy { resourceNames.containsExactly($0) }
    }

    private var partCount: Double {
        let names = Double(max(1, resourceNames.count))
        let uses = Double(apiGroups.count) * Double(resources.count) * names
        return Double(verbs.count) * (uses + Double(nonResourceURLs.count))
    }

    /// The same in rules of one verb on one thing.
    private var parts: [PolicyRule] {
        var parts: [PolicyRule] = []
        for group in apiGroups {
            for resource in resources {
                for verb in verbs {
                    let part = PolicyRule(verbs: [verb], apiGroups: [group], resources: [resource])
                    if resourceNames.isEmpty { parts.append(part) }
                    for name in resourceNames {
                        var named = part
                        named.resourceNames = [name]
                        parts.append(named)
                    }
                }
            }
        }
        for address in nonResourceURLs {
            parts += verbs.map { PolicyRule(verbs: [$0], nonResourceURLs: [address]) }
        }
        return parts
    }

    /// The same rights with the verbs on one thing put together.
    package static func joined(_ rules: [PolicyRule]) -> [PolicyRule] {
        var joined: [PolicyRule] = []
        var places: [PolicyRule: Int] = [:]
        for rule in rules {
            var thing = rule
            thing.verbs = []
            if let place = places[thing] {
                for verb in rule.verbs where !joined[place].verbs.containsExactly(verb) {
                    joined[place].verbs.append(verb)
                }
            } else {
                places[thing] = joined.count
                joined.append(rule)
            }
        }
        return joined
    }

    /// As Kubernetes names rights that are missing.
    package var text: String {
        let parts = [
            ("APIGroups", apiGroups), ("Resources", resources),
            ("NonResourceURLs", nonResourceURLs), ("ResourceNames", resourceNames),
            ("Verbs", verbs),
        ]
        let texts = parts.filter { !$0.1.isEmpty }.map { name, values in
            "\(name):[\(values.map(GoText.quoted).joined(separator: " "))]"
        }
        return "{\(texts.joined(separator: ", "))}"
    }
}
