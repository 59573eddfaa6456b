internal import APIClient
internal import HostSystem
internal import Mounting
internal import Planning
internal import Reconciliation
internal import ResourceModel
internal import Runtimes
internal import VolumeData

/// Each pod's work runs on an executor that notes the pod in the journal. A pod in quarantine has no
/// worker: its containers go on as they are.
extension NodeService {
    /// - Returns: nil if the pod is in quarantine.
    func executor(for json: JSON) async -> JournalExecutor? {
        let pod: Resource = Resource(json)
        let work: Quarantine.Work = Quarantine.Work(pod)
        if pod.isTerminating, workers[pod.uid] == nil, Quarantine.hasCondemned(work) {
            // No worker is needed for that, and one would likely fail again.
            if quarantined.updateValue(pod, forKey: pod.uid)?.isTerminating != true {
                sweep.yield()
            }
            return nil
        }
        switch Quarantine.judge(work, json) {
        case .proceed(let subject):
            quarantined[pod.uid] = nil
            let executor: JournalExecutor = executors[pod.uid] ?? JournalExecutor(subject)
            executor.note(subject)
            executors[pod.uid] = executor
            return executor
        case .setAside(let message):
            // An edit that was taken back, under a worker that has lasted.
            if let executor = executors[pod.uid] {
                Quarantine.release(work)
                return executor
            }
            quarantined[pod.uid] = pod
            guard let message else { return nil }
            await recorder.tell(
                EventNote(
                    about: pod.reference, uid: pod.uid, type: .warning, reason: "Quarantined",
                    message: message, component: "kubelet"))
            return nil
        }
    }

    /// A pod is gone from the API. The sweep removes what it has left.
    func releaseFromQuarantine(_ uid: String) {
        guard let pod = quarantined.removeValue(forKey: uid) else { return }
        Quarantine.release(Quarantine.Work(pod))
        sweep.yield()
    }

    /// Ends the quarantined pods that were deleted: with SIGTERM and at most 30 s, without hooks.
    func deleteQuarantined() async throws {
        for pod in quarantined.values where pod.isTerminating {
            let seconds = Int64(pod.metadata.deletionGracePeriodSeconds?.count ?? 0)
            for sandbox in try await runtime.sandboxes(ofPod: pod.uid) {
                for container in try await runtime.containers(in: sandbox.id) {
                    try await runtime.stopContainer(
                        container.id, grace: .seconds(max(0, min(seconds, 30))))
                }
                try await runtime.removeSandbox(sandbox.id)
            }
            guard await mounts.unmount(pod: pod.uid) else { throw RuntimeFailure.cancelled }
            do throws(APIFailure) {
                try await client.delete(pod.reference.address, uid: pod.uid, graceSeconds: 0)
            } catch {
                guard [.notFound, .conflict].contains(error.reason) else { throw error }
            }
        }
    }

    /// Returns when the node has had a turn, which shows that it does not hang.
    /// - Returns: its problems, such as a check of the machine that hangs.
    package func respond() async -> [String] {
        await [checks.problem].compactMap { $0 } + volumes.problems
    }
}

extension Quarantine.Work {
    fileprivate init(_ pod: Resource) {
        self.init("the node agent", kind: "Pod", namespace: pod.namespace, name: pod.name)
    }
}
