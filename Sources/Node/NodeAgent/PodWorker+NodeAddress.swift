internal import Reconciliation
internal import ResourceModel

extension PodWorker {
    /// Has the pods report the node's address whenever that changes, until the task is cancelled.
    static func followNodeAddress(
        _ settings: NodeSettings, _ clockwork: Clockwork, workers: () async -> [PodWorker]
    ) async {
        var known: String = settings.address
        while !Task.isCancelled {
            await clockwork.pause(milliseconds: 2_000)
            guard settings.address != known else { continue }
            known = settings.address
            for worker in await workers() { await worker.nodeMoved() }
        }
    }

    private func nodeMoved() {
        if pod.value(at: "spec.hostNetwork") == true { podAddress = settings.address }
        wake()
    }
}
