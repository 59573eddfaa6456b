internal import Objects
internal import Primitives
internal import ResourceModel

/// What is known of a container beyond what the runtime has.
struct ContainerLifecycleState: Sendable {
    enum Pull: Sendable, Equatable {
        case running
        case done
        /// `ErrImagePull` turns into `ImagePullBackOff` at the time.
        case failed(reason: String, backOffAt: Duration)
    }

    /// Why it is not started.
    var waiting: (reason: String, message: String)?
    /// Until when one that could not be created is left alone.
    var refusedUntil: Duration = .zero
    var backOff: RestartBackOff?
    /// When its latest attempt was seen to have ended.
    var end: (id: String, time: Duration)?
    var hasFailedHook: Bool = false
    /// As the pod named it in the last round.
    var image: String?
    /// When that name changed.
    var imageChangedAt: Duration?
    var pull: Pull?
    var pullFailures: Int = 0
    var prober: ContainerProber?
    /// Set while it is being stopped.
    var stopsBy: Duration?
    /// The ID of the run whose `preStop` hook was begun ahead of its stop.
    var hookedRun: String?
}

/// A start: admit, pull, create the sandbox and the container, start it, run its hook.
extension PodStateMachine {
    subscript(name: String) -> ContainerLifecycleState {
        get { containers[name] ?? ContainerLifecycleState() }
        set { containers[name] = newValue }
    }

    /// Whether the runtime may be at fault for a container that is missing.
    package var failsToCreate: Bool {
        sandbox.failures > 0
            || containers.values.contains { $0.waiting?.reason == "CreateContainerError" }
    }

    func spec(of name: String) -> JSON? {
        PodContainers.includingEphemeral(of: pod).first { Container($0).name == name }
    }

    func container(_ name: String) -> Container { Container(spec(of: name) ?? .null) }

    mutating func act(_ action: PodAction) {
        switch action {
        case .start(let name, let attempt): begin(Launch(name: name, attempt: attempt))
        case .stop(let name, let reason): stop(name, reason)
        case .wait(let name, let remaining, let wait):
            // Why it could not be created says more than that it waits for the next attempt.
            guard self[name].refusedUntil <= now else { return }
            guard view.latest(name) != nil else { return wake() }
            let metadata: MetaV1.ObjectMeta = Pod(pod).metadata
            let message: String = RestartBackOff.message(
                wait: wait, container: name, pod: metadata.name, namespace: metadata.namespace,
                uid: metadata.uid)
            if self[name].waiting?.message != message {
                record(.warning("BackOff", message).about(name))
            }
            self[name].waiting = ("CrashLoopBackOff", message)
            lookAgain(in: remaining)
        }
    }

    /// How long a container has to wait for its next start.
    mutating func wait(of name: String, after latest: ContainerRun?) -> (
        remaining: Duration, whole: Duration
    )? {
        let refusal: Duration = self[name].refusedUntil - now
        if refusal > .zero { lookAgain(in: refusal) }
        if let latest, latest.termination != nil {
            if self[name].end?.id != latest.id { self[name].end = (latest.id, now) }
            let end: Duration = self[name].end?.time ?? now
            if let remaining = self[name].backOff?.remaining(since: end, at: now),
                let whole = self[name].backOff?.current(at: end)
            {
                return (remaining, whole)
            }
        }
        return refusal > .zero ? (refusal, Self.refreshInterval) : nil
    }

    private mutating func begin(_ planned: Launch) {
        var launch: Launch = planned
        var steps: [Step] = []
        let latest: ContainerRun? = view.latest(launch.name)
        // One that was created and never started keeps its attempt.
        if let latest, case .waiting = latest.state {
            launch.attempt = latest.attempt
            guard latest.sandboxID != sandbox.current?.id || latest.epoch < epoch else {
                return created(launch, id: latest.id)
            }
            steps = [.effect(.removeContainer(latest))]
        }
        // The hook may take long, and the pod needs a status meanwhile.
        if podStatus.containerStatuses.isEmpty, container(launch.name).lifecycle?.postStart != nil {
            steps.append(.report)
        }
        var image: String? = container(launch.name).image
        if !hasEngine || ImageReference.isHost(image ?? "") { image = nil }
        next(steps + [.effect(.admit(launch, image: image, isFirstRun: latest == nil))])
    }

    mutating func admitted(_ launch: Launch, hasImage: Bool) {
        let name: String = launch.name
        let given: String = self.container(name).image
        guard hasEngine, !ImageReference.isHost(given), let container = spec(of: name) else {
            return create(launch)
        }
        let quoted: String = GoText.quoted(given)
        lookAgain(in: Self.refreshInterval)
        guard let reference = ImageReference(given) else {
            return refuse(
                name, "InvalidImageName", "invalid image name \(quoted): invalid reference format")
        }
        let pull: ContainerLifecycleState.Pull? = self[name].pull
        guard pull != .running else { return }
        self[name].pull = nil
        let policy: PullPolicy = PullPolicy(of: container, reference)
        if hasImage, pull == .done { return create(launch) }
        if hasImage, policy != .always {
            record(
                .normal("Pulled", "Container image \(quoted) already present on machine").about(
                    name))
            return create(launch)
        }
        guard policy != .never else {
            return refuse(
                name, "ErrImageNeverPull",
                "Container image \(quoted) is not present with pull policy of Never")
        }
        self[name].pull = .running
        record(.normal("Pulling", "Pulling image \(quoted)").about(name))
        outbox.append(.pull(container: name, image: given))
    }

    mutating func create(_ launch: Launch) {
        isStale = true
        guard let current = sandbox.current else {
            let attempt: Int = view.sandboxes.last.map { $0.attempt + 1 } ?? 0
            return next([.effect(.createSandbox(launch, attempt: attempt))])
        }
        next([.effect(.createContainer(launch, sandbox: current))])
    }

    mutating func created(_ launch: Launch, id: String) {
        if launch.attempt > 0 {
            var backOff: RestartBackOff = self[launch.name].backOff ?? RestartBackOff(pace)
            backOff.restarted(at: now)
            self[launch.name].backOff = backOff
        }
        self[launch.name].waiting = nil
        sizes.applied[launch.name] = (id, sizes.allocated[launch.name] ?? .emptyObject)
        isStale = true
        if refreshDue == .zero { refreshDue = now + Self.refreshInterval }
        next([.start(launch, id: id)])
    }

    mutating func started(_ launch: Launch, id: String) {
        record(.normal("Started", "Started container \(launch.name)").about(launch.name))
        self[launch.name].hasFailedHook = false
        wake()
        guard container(launch.name).lifecycle?.postStart != nil else { return }
        next([.effect(.runPostStart(launch, id: id))])
    }

    mutating func failed(_ launch: Launch, at effect: PodEffect, _ given: PodFailure) {
        var failure: PodFailure = given
        if case .createSandbox = effect, case .other(let text) = failure {
            sandbox.failures += 1
            failure = .delay(
                reason: "FailedCreatePodSandBox", message: "Failed to create pod sandbox: \(text)",
                milliseconds: Backoff(firstMilliseconds: 500, longestMilliseconds: 30_000)
                    .milliseconds(retry: sandbox.failures))
        }
        let name: String = launch.name
        switch failure {
        case .transient, .podGone: return lookAgain(in: Self.retryInterval)
        case .delay(let reason, let message, let milliseconds):
            if let reason { recordOnce(.warning(reason, message)) }
            if !message.isEmpty { self[name].waiting = ("ContainerCreating", message) }
            // An image that was just pulled is not pulled again for the next try.
            self[name].pull = .done
            self[name].refusedUntil = now + .milliseconds(milliseconds)
            return lookAgain(in: .milliseconds(milliseconds))
        case .configuration(let message): refuse(name, "CreateContainerConfigError", message)
        case .other(let message): refuse(name, "CreateContainerError", message)
        case .exited(let message):
            // Its next start waits as its back-off has it.
            record(.warning("Failed", "Error: \(message)").about(name))
            self[name].waiting = ("CreateContainerError", message)
        }
        wake()
    }

    private mutating func refuse(_ name: String, _ reason: String, _ message: String) {
        if self[name].waiting?.message != message {
            record(.warning("Failed", "Error: \(message)").about(name))
        }
        self[name].waiting = (reason, message)
        self[name].refusedUntil = now + Self.refreshInterval
    }

    mutating func pulled(_ name: String, _ image: String, _ outcome: PullOutcome) {
        let quoted: String = GoText.quoted(image)
        self[name].pull = .done
        switch outcome {
        case .interrupted: self[name].pull = nil
        case .pulled(let milliseconds):
            self[name].pullFailures = 0
            record(
                .normal("Pulled", "Successfully pulled image \(quoted) in \(milliseconds)ms").about(
                    name))
        case .imported(let reason):
            record(
                .warning(
                    "Failed", "Failed to pull image \(quoted), using the imported one: \(reason)"
                ).about(name))
        case .failed(let reason):
            let failures: Int = self[name].pullFailures
            self[name].pullFailures = failures + 1
            self[name].refusedUntil =
                now + Backoff(first: pace.base, longest: pace.bound).delay(retry: failures)
            self[name].pull = .failed(reason: reason, backOffAt: now + pace.base / 2)
            self[name].waiting = ("ErrImagePull", reason)
            record(.warning("Failed", "Failed to pull image \(quoted): \(reason)").about(name))
        }
        wake()
    }

    /// Turns `ErrImagePull` into `ImagePullBackOff` when its time has come, and gives a container
    /// whose image was changed a fresh start.
    mutating func tendPulls() {
        for container in PodContainers.includingEphemeral(of: pod).map(Container.init) {
            let name: String = container.name
            let image: String = container.image
            if self[name].image ?? image != image {
                self[name].refusedUntil = .zero
                self[name].pullFailures = 0
                self[name].backOff = nil
                self[name].imageChangedAt = now
            }
            self[name].image = image
            guard case .failed(let reason, let backOffAt) = self[name].pull,
                self[name].waiting?.reason == "ErrImagePull"
            else { continue }
            guard backOffAt <= now else {
                lookAgain(in: backOffAt - now)
                continue
            }
            let message: String = "Back-off pulling image \(GoText.quoted(image))"
            self[name].waiting = ("ImagePullBackOff", "\(message): ErrImagePull: \(reason)")
            record(.normal("BackOff", message).about(name))
        }
    }
}
