internal import PodModel
internal import ResourceModel
internal import Runtimes

/// The end of a pod's containers when the machine shuts down. It needs no API server, which may
/// have gone first.
extension PodWorker {
    /// Critical pods, such as network and storage plugins, stop after the others.
    var isCritical: Bool { pod["spec"]["priority"].integerValue ?? 0 >= Eviction.criticalPriority }

    /// Stops the containers as for a deletion, within the pod's grace period and `bound`. A pod that
    /// always restarts does so at the next boot. Another fails, as in Kubernetes: its exit code
    /// would not tell that its work was cut short.
    func shutDown(within bound: Duration) async {
        let deadline: Duration = now + min(bound, .seconds(graceSeconds))
        isShuttingDown = true
        // Each round stops one stage: the containers, then one sidecar after the other.
        for _ in 0...PodContainers.all(of: pod).count {
            // What an engine that is away still runs is killed by the caller.
            guard let sandboxID, let records = try? await runtime.containers(in: sandboxID) else {
                break
            }
            var situation: PodSituation = PodSituation()
            situation.containers = observations(records)
            situation.isEnding = true
            let actions: [PodAction] = PodPlan.actions(for: pod, situation)
            let running: [ContainerRecord] = records.filter {
                $0.state.isRunning
                    && actions.contains(.stop(container: $0.spec.name, reason: .podEnds))
            }
            if running.isEmpty { break }
            if RestartPolicy(of: pod) != .always, rejection == nil,
                !PodPhase.isOver(pod, situation.containers)
            {
                rejection = (
                    "Terminated", "Pod was terminated in response to imminent node shutdown."
                )
            }
            wake()
            await withDiscardingTaskGroup { group in
                for record in running {
                    // One that is being stopped has had its hook.
                    let hasHadHook: Bool =
                        ending.updateValue(deadline, forKey: record.spec.name) != nil
                    group.addTask {
                        if hasHadHook { return await self.stop(record, by: deadline) }
                        await self.end(record, .podEnds, by: deadline)
                    }
                }
            }
        }
    }

    /// Whether the API has what became of the pod.
    var hasReportedShutdown: Bool {
        (pod["status"]["containerStatuses"].arrayValue ?? []).allSatisfy {
            $0["state"]["running"] == nil
        }
    }
}
