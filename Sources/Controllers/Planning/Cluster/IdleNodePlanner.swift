internal import Kinds
package import ResourceModel

/// Nodes that run nothing, for tests of controllers: they are ready, their pods become ready at
/// once, those of Jobs succeed, and deleted ones go.
package struct IdleNodePlanner: Planner {
    package static let name: String = "idle-nodes"
    package static let reads: [GroupVersionKind] = [
        KindDefinition.namespace.groupVersionKind, .node, .pod,
    ]

    private let names: [String]

    package init(count: Int) { names = (0..<count).map { "node-\($0 + 1)" } }

    package func keys(affectedBy object: Resource, in observed: Observed) -> [ObjectReference] {
        switch object.kind {
        case .pod: names.contains(Pod(object).nodeName ?? "") ? [object.reference] : []
        case .node: []
        // It is there at the start. A node that a test deletes stays deleted.
        default:
            object.name == "kube-node-lease" ? names.map { ObjectReference(.node, "", $0) } : []
        }
    }

    package func plan(_ reference: ObjectReference, in observed: Observed, at now: WallTime) -> Plan
    {
        var plan: Plan = Plan()
        guard let object = observed.object(reference) else {
            if reference.kind == .node { plan.append(.create(Self.node(reference.name, at: now))) }
            return plan
        }
        guard reference.kind == .pod else { return plan }
        if object.isTerminating {
            if object.metadata.deletionGracePeriodSeconds != 0 {
                plan.append(.remove(reference, uid: object.uid))
            }
        } else if Pod(object).status.phase == .pending {
            // Later changes of the status are the test's.
            plan.updateStatus(of: object, to: Self.started(object, at: now))
        }
        return plan
    }

    private static func node(_ name: String, at now: WallTime) -> JSON {
        let capacity: JSON = [
            "cpu": "1k", "memory": "4Ti", "ephemeral-storage": "4Ti", "pods": "10k",
        ]
        var conditions: Conditions = Conditions(of: nil)
        conditions.set("Ready", "True", "KubeletReady", "this node runs nothing", at: now)
        return [
            "apiVersion": "v1", "kind": "Node",
            "metadata": [
                "name": .string(name),
                "labels": ["kubernetes.io/hostname": .string(name), "kubernetes.io/os": "linux"],
            ],
            "status": [
                "capacity": capacity, "allocatable": capacity, "conditions": conditions.json,
            ],
        ]
    }

    private static func started(_ pod: Resource, at now: WallTime) -> JSON {
        let succeeds: Bool = pod.controller?.kind?.kind == "Job"
        let running: JSON = ["running": ["startedAt": now.json]]
        let completed: JSON = [
            "terminated": [
                "exitCode": 0, "reason": "Completed", "startedAt": now.json, "finishedAt": now.json,
            ]
        ]
        var status: JSON = pod.json["status"] ?? .emptyObject
        for (list, field) in [
            ("initContainers", "initContainerStatuses"), ("containers", "containerStatuses"),
        ] {
            status[field] = .array(
                (pod.json["spec"][list].arrayValue ?? []).map { container in
                    let runs: Bool =
                        !succeeds
                        && (list == "containers" || container["restartPolicy"] == "Always")
                    return [
                        "name": container["name"] ?? "", "image": container["image"] ?? "",
                        "ready": .bool(!succeeds), "started": .bool(runs),
                        "state": runs ? running : completed,
                    ]
                })
        }
        var conditions: Conditions = Conditions(pod)
        conditions.set("Initialized", "True", "", "", at: now)
        for type in ["ContainersReady", "Ready"] {
            conditions.set(
                type, succeeds ? "False" : "True", succeeds ? "PodCompleted" : "", "", at: now)
        }
        // No two pods are pending at one revision. The range is that of RFC 2544, which is not routed.
        let number: Int = (Int(pod.resourceVersion) ?? 0) % (1 << 17)
        let address: JSON = .string("198.\(18 + number >> 16).\(number >> 8 & 255).\(number & 255)")
        status["conditions"] = conditions.json
        status["phase"] = succeeds ? "Succeeded" : "Running"
        (status["startTime"], status["podIP"], status["podIPs"]) = (
            now.json, address, [["ip": address]]
        )
        return status
    }
}
