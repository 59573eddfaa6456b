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
        let capacity = ResourceAmounts([
            "cpu": "1k", "memory": "4Ti", "ephemeral-storage": "4Ti", "pods": "10k",
        ])
        var conditions: Conditions = Conditions(of: nil)
        conditions.set("Ready", "True", "KubeletReady", "this node runs nothing", at: now)
        return Node.named(name) {
            $0.metadata.labels = ["kubernetes.io/hostname": name, "kubernetes.io/os": "linux"]
            $0.status.capacity = capacity
            $0.status.allocatable = capacity
            $0.status.conditions = conditions.views()
        }
    }

    private static func started(_ pod: Resource, at now: WallTime) -> JSON {
        let succeeds: Bool = pod.controller?.kind?.kind == "Job"
        let completed = CoreV1.ContainerStateTerminated.with {
            $0.exitCode = 0
            $0.reason = "Completed"
            $0.startedAt = now
            $0.finishedAt = now
        }
        func report(_ container: Container, runs: Bool) -> ContainerStatus {
            .with {
                $0.name = container.name
                $0.image = container.image
                $0.ready = !succeeds
                $0.started = runs
                if runs {
                    $0.state.running = .with { $0.startedAt = now }
                } else {
                    $0.state.terminated = completed
                }
            }
        }
        let spec: PodSpec = Pod(pod.json).spec
        var status: PodStatus = Pod(pod.json).status
        status.initContainerStatuses = spec.initContainers.map {
            report($0, runs: !succeeds && $0.isSidecar)
        }
        status.containerStatuses = spec.containers.map { report($0, runs: !succeeds) }
        var conditions: Conditions = Conditions(pod)
        conditions.set("Initialized", "True", "", "", at: now)
        for type in ["ContainersReady", "Ready"] {
            conditions.set(
                type, succeeds ? "False" : "True", succeeds ? "PodCompleted" : "", "", at: now)
        }
        // No two pods are pending at one revision. The range is that of RFC 2544, which is not routed.
        let number: Int = (Int(pod.resourceVersion) ?? 0) % (1 << 17)
        let address: String = "198.\(18 + number >> 16).\(number >> 8 & 255).\(number & 255)"
        status.conditions = conditions.views()
        status.phase = succeeds ? .succeeded : .running
        status.startTime = now
        status.podIP = address
        status.podIPs = [.with { $0.ip = address }]
        return status.json
    }
}
