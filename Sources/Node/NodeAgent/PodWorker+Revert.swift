internal import APIClient
internal import Planning
internal import PodModel
internal import Reconciliation
internal import ResourceModel

extension PodWorker {
    /// A listed pod that is older than the worker's may only have missed its last status update. If
    /// a consistent read is older too, the store was reverted, and the worker goes back with it.
    func followRevert(listed: JSON) async {
        let known: Int64 = Resource(life.pod).version
        while Resource(listed).version < known, !Task.isCancelled {
            do throws(APIFailure) {
                let stored: Resource = Resource(try await node.client.get(address))
                guard stored.uid == uid, stored.version < known else { return }
                life.forgetResourceVersion()
                return take(.podChanged(stored.json))
            } catch {
                guard error.code == 429 || error.code > 500 else { return }
            }
            await node.clockwork.pause(milliseconds: PodStateMachine.retryInterval.milliseconds)
        }
    }
}
