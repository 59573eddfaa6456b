internal import Objects
internal import ResourceModel

/// The probes of one running container.
struct ContainerProber: Sendable {
    /// Whose probes they are.
    let containerID: String
    var machines: [ProbePurpose: ProbeMachine] = [:]
    var since: Duration = .zero
    var wasReady: Bool = false
    /// Whether readiness is also probed between the periods.
    var isEager: Bool = false

    /// Whether it has come up.
    var isStarted: Bool { machines[.startup].map { $0.verdict == .success } ?? true }
    /// Whether it may be sent requests.
    var isReady: Bool {
        isStarted && (machines[.readiness].map { $0.verdict == .success } ?? true)
    }
    /// The probe because of which it has to be ended.
    var failedProbe: ProbePurpose? {
        [.startup, .liveness].first { machines[$0]?.verdict == .failure }
    }

    /// When a probe is to be asked next; nil if there is nothing to ask any more. What is due is
    /// put off while nobody may ask: until the container has come up, and while it is being ended.
    mutating func next(_ purpose: ProbePurpose, isEnding: Bool, at now: Duration) -> Duration? {
        if isEnding || (purpose != .startup && !isStarted) {
            machines[purpose]?.postpone(until: now + .milliseconds(100))
        }
        return machines[purpose]?.nextAt
    }
}

extension PodStateMachine {
    /// Begins to probe containers that run now, and ends with those that do not.
    mutating func tendProbers() {
        let running: [ContainerRun] = view.containers.filter(\.isRunning)
        for (name, life) in containers
        where !view.runs(of: name).contains(where: {
            $0.isRunning && $0.id == life.prober?.containerID
        }) {
            self[name].prober = nil
        }
        for run in running where self[run.name].prober == nil {
            var prober: ContainerProber = ContainerProber(containerID: run.id, since: now)
            for purpose in ProbePurpose.allCases {
                guard let container = spec(of: run.name), let probe = container[purpose.field]
                else {
                    continue
                }
                do throws(ConfigurationFailure) {
                    _ = try ProbeAction(probe, of: container, podAddress: podAddress)
                    prober.machines[purpose] = seeded(purpose, ProbeTiming(probe), run)
                    outbox.append(.probe(ProbeKey(name: run.name, id: run.id, purpose: purpose)))
                } catch {
                    record(.warning("Unhealthy", error.description).about(run.name))
                }
            }
            prober.wasReady = prober.isReady
            self[run.name].prober = prober
            self[run.name].waiting = nil
        }
    }

    /// What was ready before the agent restarted still is, until a probe says otherwise.
    private func seeded(_ purpose: ProbePurpose, _ timing: ProbeTiming, _ run: ContainerRun)
        -> ProbeMachine
    {
        var machine: ProbeMachine = ProbeMachine(purpose, timing, startedAt: now)
        let known: ContainerStatus? =
            (podStatus.containerStatuses + podStatus.initContainerStatuses)
            .first { $0.containerID == run.containerID }
        if purpose != .liveness, (purpose == .readiness ? known?.ready : known?.started) == true {
            _ = machine.answered(true, times: timing.successThreshold, at: now)
        }
        return machine
    }

    /// When to ask `probe(_:isEarly:at:)` next; nil once there is nothing to probe any more.
    ///
    /// Requests may be waiting for a server whose volumes a driver has brought, so until it is
    /// first ready it is probed between the periods too, with pauses that grow.
    package mutating func nextProbe(_ key: ProbeKey, at now: Duration) -> (
        time: Duration, isEarly: Bool
    )? {
        guard var prober = self[key.name].prober, prober.containerID == key.id else { return nil }
        let isEnding: Bool = isSuspended(key)
        guard let time = prober.next(key.purpose, isEnding: isEnding, at: now) else { return nil }
        self[key.name].prober = prober
        let early: Duration = now + max(.milliseconds(20), (now - prober.since) / 50)
        let isEarly: Bool = key.purpose == .readiness && prober.isEager && early < time
        return (isEarly ? early : time, isEarly)
    }

    /// What to probe now; nil if nothing is due. `isFirst` if a success would make it ready.
    package func probe(_ key: ProbeKey, isEarly: Bool, at now: Duration) -> (
        action: ProbeAction, timeout: Duration, isFirst: Bool
    )? {
        guard let prober = self[key.name].prober, prober.containerID == key.id,
            key.purpose == .startup || prober.isStarted, !isSuspended(key),
            let machine = prober.machines[key.purpose], let due = machine.nextAt,
            isEarly || due <= now, let action = action(of: key)
        else { return nil }
        return (action, machine.timing.timeout, key.purpose == .readiness && !prober.isReady)
    }

    /// Readiness is still probed while a container is being stopped, so that it can leave its Services.
    private func isSuspended(_ key: ProbeKey) -> Bool {
        key.purpose != .readiness && self[key.name].stopsBy != nil
    }

    private func action(of key: ProbeKey) -> ProbeAction? {
        guard let container = spec(of: key.name), let probe = container[key.purpose.field] else {
            return nil
        }
        // A probe that is wrong has been reported, and is not run.
        let action: ProbeAction? = try? ProbeAction(probe, of: container, podAddress: podAddress)
        guard case .exec(let command)? = action else { return action }
        // As with the kubelet, only literal values are known here, and a variable with `valueFrom` is empty.
        let variables: [CoreV1.EnvVar] = Container(container).env
        return .exec(
            command.map { text in
                VariableExpansion.expand(text) { name in variables.last { $0.name == name }?.value }
                    ?? text
            })
    }

    mutating func probed(_ key: ProbeKey, _ answer: ProbeAnswer, isEarly: Bool) {
        guard var prober = self[key.name].prober, prober.containerID == key.id else { return }
        defer { self[key.name].prober = prober }
        guard !answer.isUnknown else {
            prober.machines[key.purpose]?.postpone(until: now + .seconds(1))
            return
        }
        if key.purpose == .readiness {
            prober.wasReady = prober.wasReady || answer.isGood
            prober.isEager =
                !prober.wasReady && !(isEarly && answer.isForeign) && action(of: key)?.place != nil
                && volumes?.directories.isEmpty == false
        }
        // An early failure is not counted.
        guard answer.isGood || !isEarly else { return }
        if prober.machines[key.purpose]?.answered(answer.isGood, at: now) == true { wake() }
        // A container that is being stopped is expected to fail its probe.
        guard !answer.isGood, self[key.name].stopsBy == nil else { return }
        record(
            .warning("Unhealthy", "\(key.purpose.rawValue) probe failed: \(answer.message)").about(
                key.name))
    }
}

extension ProbePurpose {
    /// The field of a container that describes it.
    fileprivate var field: String { rawValue.lowercased() + "Probe" }
}

extension ProbeAction {
    package var place: (host: String, port: Int)? {
        switch self {
        case .http(let probe): (probe.host, probe.port)
        case .tcp(let host, let port), .grpc(let host, let port, _): (host, port)
        case .exec, .pause: nil
        }
    }
}
