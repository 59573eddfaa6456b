internal import Objects
package import ResourceModel

/// Something on a node's machine that keeps pods from working. The node reports each kind as a
/// condition of its Node, which is there only while the problem lasts.
package struct MachineProblem: Sendable, Hashable {
    /// The type of the condition.
    package enum Kind: String, Sendable, CaseIterable {
        case firewall = "FirewallDropsPodTraffic"
        case kernel = "KernelFeatureMissing"
        case clock = "ClockSkewed"
        case runtime = "ContainerCreationFailing"
        case network = "PodNetworkFailing"
        case sandbox = "PodSandboxFailing"
        case disk = "DiskUnwritable"
        case diskFilling = "DiskFillingUp"
    }

    package var kind: Kind
    /// One line, which ends with the remedy.
    package var message: String

    package init(_ kind: Kind, _ message: String) {
        self.kind = kind
        self.message = message
    }

    /// The problems that a Node reports. A condition has one line for each.
    package static func all(of node: JSON) -> [MachineProblem] {
        Node(node).status.conditions.flatMap { condition -> [MachineProblem] in
            guard let kind = Kind(rawValue: condition.type), condition.status == "True" else {
                return []
            }
            return condition.message.split(separator: "\n").map {
                MachineProblem(kind, String($0))
            }
        }
    }

    /// A Node's conditions with these problems in place of the earlier ones.
    package static func conditions(
        _ old: [JSON], reporting problems: [MachineProblem], at now: JSON
    ) -> [JSON] {
        var conditions: Conditions = Conditions(old)
        for kind in Kind.allCases {
            let type: JSON = .string(kind.rawValue)
            let lines: [String] = problems.filter { $0.kind == kind }.map(\.message)
            let message: JSON = .string(lines.joined(separator: "\n"))
            let before: MetaV1.Condition? = conditions.condition(kind.rawValue)
            if before?.message == message.stringValue, before?.status == "True" { continue }
            guard !lines.isEmpty else {
                conditions.remove(kind.rawValue)
                continue
            }
            conditions.put([
                "type": type, "status": "True", "reason": type, "message": message,
                "lastHeartbeatTime": now, "lastTransitionTime": now,
            ])
        }
        return conditions.list
    }
}
