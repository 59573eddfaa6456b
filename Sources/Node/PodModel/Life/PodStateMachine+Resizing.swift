internal import Objects
package import ResourceModel

/// Why a node does not allocate a pod's new resources.
package struct ResizeRejection: Sendable, Equatable {
    /// `Infeasible` if the node could never hold the pod, `Deferred` if others are in the way.
    let reason: String
    let message: String

    /// Nil if the node has room. A pod that does not grow always has.
    /// - Parameter present: the pod with what it has now.
    /// - Parameter others: the node's other pods that have not ended.
    package init?(_ wanted: JSON, present: JSON, beside others: [JSON], allocatable: JSON) {
        for name in ["cpu", "memory"] {
            let request: Int64 = PodResources.request(name, of: wanted)
            guard request > PodResources.request(name, of: present) else { continue }
            let capacity: Int64 = PodResources.amount(allocatable, name)
            let used: Int64 = others.reduce(0) {
                min($0 + PodResources.request(name, of: $1), 1 << 61)
            }
            if request > capacity {
                reason = "Infeasible"
                message =
                    "Node didn't have enough capacity: \(name), requested: \(request), capacity: \(capacity)"
                return
            }
            guard request > capacity - used else { continue }
            reason = "Deferred"
            message =
                "Node didn't have enough resource: \(name), requested: \(request), used: \(used), "
                + "capacity: \(capacity)"
            return
        }
        return nil
    }
}

/// A resize: allocate the new resources on the node, then give them to each running container.
extension PodStateMachine {
    private static let deferralInterval: Duration = .seconds(3)

    mutating func resize() {
        guard rejection == nil else { return }
        guard sizes.desired == sizes.allocated else {
            return next([.effect(.allocate(PodResourceAllocation.setting(sizes.desired, in: pod)))])
        }
        applyAllocation()
    }

    mutating func allocated(_ wanted: JSON, _ refusal: ResizeRejection?) {
        if let refusal, refusal.reason != sizes.refusal?.reason {
            record(.warning("Resize" + refusal.reason, refusal.message))
        }
        sizes.refusal = refusal
        if refusal == nil {
            sizes.isResizing = true
            sizes.allocated = PodResourceAllocation.resources(in: wanted)
            pod = PodResourceAllocation.setting(sizes.allocated, in: pod)
        } else if refusal?.reason == "Deferred" {
            lookAgain(in: Self.deferralInterval)
        }
        applyAllocation()
    }

    private mutating func applyAllocation() {
        var (shrinking, growing): ([Step], [Step]) = ([], [])
        for run in view.containers where run.isRunning {
            guard let present = sizes.outdated(run), let wanted = sizes.allocated[run.name],
                !needsRestartToResize(run)
            else { continue }
            let step: Step = .effect(.resize(run, resources: wanted))
            // What one container gives up, another may need within the pod's limit.
            let grows: Bool =
                ResourceRequirements(wanted).limits.units(of: "memory")
                > ResourceRequirements(present).limits.units(of: "memory")
            if grows { growing.append(step) } else { shrinking.append(step) }
        }
        recordCompletedResize()
        next(shrinking + growing)
    }

    mutating func recordCompletedResize() {
        guard sizes.isResizing,
            !view.containers.contains(where: { $0.isRunning && sizes.outdated($0) != nil })
        else { return }
        sizes.isResizing = false
        record(.normal("ResizeCompleted", "Pod resize completed"))
    }

    func needsRestartToResize(_ run: ContainerRun) -> Bool {
        guard let present = sizes.outdated(run), let wanted = sizes.allocated[run.name] else {
            return false
        }
        return container(run.name).resizePolicy.contains { policy in
            let name: String = policy.resourceName
            return policy.restartPolicy == "RestartContainer"
                && ["requests", "limits"].contains { present[$0][name] != wanted[$0][name] }
        }
    }
}
