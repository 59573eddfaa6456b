internal import APIClient
internal import ClusterAccess
internal import HostSystem
internal import Objects
internal import ResourceModel

extension ClusterClient {
    /// For another thread. Warnings about our own pods are of no use to the user.
    convenience init(quiet endpoint: ClusterEndpoint) {
        self.init(endpoint, requestTimeout: .seconds(90)) { _ in }
    }

    /// The pods that use one of these claims and have not ended, without our workers.
    func users(of claims: [String], in namespace: String) throws -> [Pod] {
        try items(Self.path("pods", in: namespace), labels: "!" + WorkerPodSpec.label).map {
            Pod($0.json)
        }
        .filter { !$0.isFinished && $0.claimsByVolume.values.contains(where: claims.contains) }
    }

    func exec(_ words: [String], in container: String, of pod: Pod, hasInput: Bool) throws
        -> RemoteCommand
    {
        try RemoteCommand(
            self,
            Self.path("pods", in: pod.namespace, pod.name)
                + "/exec?stdout=true&stderr=true&stdin=\(hasInput)&container=\(ObjectClient.escaped(container))"
                + words.map { "&command=" + ObjectClient.escaped($0) }.joined())
    }
}

extension RemoteCommand {
    /// What has come within a second.
    func nextEvents() throws -> [CommandChannels.Event] {
        let events: [CommandChannels.Event] = try exchange()
        if events.isEmpty {
            _ = Descriptors.wait(
                descriptor, isFull: hasUnsent, input: nil, signals: nil, milliseconds: 1_000)
        }
        return events
    }
}
