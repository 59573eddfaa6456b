/// What a container runtime has of one pod.
package struct RuntimeView: Sendable {
    package struct Sandbox: Sendable, Equatable {
        package var id: String
        package var attempt: Int
        package var isReady: Bool
        package var address: String

        package init(id: String, attempt: Int, isReady: Bool, address: String) {
            (self.id, self.attempt, self.isReady, self.address) = (id, attempt, isReady, address)
        }
    }

    /// The oldest first.
    package var sandboxes: [Sandbox] = []
    package var containers: [ContainerRun] = [] {
        didSet { runsByName = Dictionary(grouping: containers, by: \.name) }
    }
    /// Every round looks up each container several times, and a pod has a round per init container.
    private var runsByName: [String: [ContainerRun]] = [:]

    package init() {}

    func runs(of name: String) -> [ContainerRun] { runsByName[name] ?? [] }

    func latest(_ name: String) -> ContainerRun? {
        runs(of: name).max { $0.attempt < $1.attempt }
    }
}

/// One attempt of a container.
package struct ContainerRun: Sendable, Equatable {
    package var id: String
    package var name: String
    package var attempt: Int
    package var sandboxID: String
    /// `waiting` if it was created and never started.
    package var state: ContainerObservation.State
    /// As in a status, like the next.
    package var containerID: String
    package var imageID: String = ""
    /// As the pod named it.
    package var image: String?
    /// How often all containers of its pod had been restarted together when it was created.
    package var epoch: Int = 0
    package var logPath: String = ""
    package var user: ContainerUser?
    package var hasRecursiveReadOnly: Bool = false
    /// Set once the node has begun to stop it.
    package var stopRecord: StopRecord?

    package init(
        id: String, name: String, attempt: Int, sandboxID: String, state: ContainerObservation.State
    ) {
        (self.id, self.name, self.attempt) = (id, name, attempt)
        (self.sandboxID, self.state, containerID) = (sandboxID, state, id)
    }

    package var isRunning: Bool { if case .running = state { true } else { false } }

    package var termination: ContainerObservation.Termination? {
        if case .terminated(let termination) = state { termination } else { nil }
    }
}

extension ContainerObservation {
    /// What the records of one pod's containers amount to: for each name the latest attempt, with
    /// the end of the one before it.
    /// - Parameters:
    ///   - waiting: why a container that has ended, or is not there yet, is not started now, as in
    ///     `CrashLoopBackOff`; by name.
    ///   - isStarted: whether a running container has come up; always, without a startup probe.
    ///   - isReady: whether one that has come up may be sent requests.
    package static func observations(
        _ records: [ContainerRun], waiting: [String: (reason: String, message: String)] = [:],
        isStarted: (ContainerRun) -> Bool = { _ in true },
        isReady: (ContainerRun) -> Bool = { _ in true }
    ) -> [ContainerObservation] {
        var observations: [ContainerObservation] = []
        let runsByName = Dictionary(grouping: records, by: \.name)
        for (name, attempts) in runsByName {
            let attempts = attempts.sorted { $0.attempt < $1.attempt }
            guard let latest = attempts.last else { continue }
            var observation = ContainerObservation(
                name: name, containerID: latest.containerID, state: latest.state,
                lastTermination: attempts.dropLast().last.flatMap(\.termination),
                restartCount: latest.attempt)
            observation.imageID = latest.imageID
            observation.user = latest.user
            observation.hasRecursiveReadOnly = latest.hasRecursiveReadOnly
            if latest.isRunning {
                observation.isStarted = isStarted(latest)
                observation.isReady = observation.isStarted && isReady(latest)
            } else if let reason = waiting[name] {
                observation.lastTermination = latest.termination ?? observation.lastTermination
                observation.state = .waiting(reason: reason.reason, message: reason.message)
            }
            observations.append(observation)
        }
        for (name, reason) in waiting where runsByName[name] == nil {
            observations.append(
                ContainerObservation(
                    name: name, state: .waiting(reason: reason.reason, message: reason.message)))
        }
        return observations.sorted { $0.name < $1.name }
    }
}
