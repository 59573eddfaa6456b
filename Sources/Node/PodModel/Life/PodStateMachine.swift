internal import Kinds
internal import Objects
package import ResourceModel

/// A pod on its node, as a pure state machine: `take` is told what happens, and `nextEffect` says
/// what to do. Work goes in rounds, each of which begins by listing what the runtime has. So no
/// state here must survive a crash: the runtime, its stop records and the API hold all that counts.
///
/// - A container's attempt is started at most once, and never beside another of its name.
/// - Whatever was created is removed with the pod.
/// - Once nothing happens any more, the status is what the runtime has.
package struct PodStateMachine: Sendable {
    /// For ConfigMaps and Secrets, and for a container that was refused.
    package static let refreshInterval: Duration = .seconds(10)
    package static let retryInterval: Duration = .seconds(1)
    /// A container runs on for so long after its image was changed. Clients, Kubernetes' conformance
    /// tests among them, expect to read the old status right after their write.
    private static let imageChangeDelay: Duration = .seconds(1)
    /// Hints of changes may be lost.
    private static let resyncInterval: Duration = .seconds(30)

    /// What is left of a round.
    enum Step: Sendable {
        case effect(PodEffect)
        case fence, settle, limits, resize, plan, refresh, confirm, report, prune
        case act(PodAction)
        case start(Launch, id: String)
    }

    /// Its containers have the resources that the node has allocated, which may lag behind the spec.
    package internal(set) var pod: JSON
    /// On a pod network empty until the pod has a sandbox.
    package private(set) var podAddress: String
    package private(set) var isGone: Bool = false
    package private(set) var isDone: Bool = false
    package private(set) var isShuttingDown: Bool = false
    /// Why the node has failed the pod.
    package internal(set) var rejection: (reason: String, message: String)?
    package private(set) var volumes: VolumeDriverStatus?
    /// When the next round begins though nothing happens.
    package private(set) var nextRound: Duration = .zero

    /// Whether sandboxes have their own network, and containers images.
    let hasEngine: Bool
    let pace: RestartBackOff.Pace
    var hostAddress: String
    var now: Duration = .zero
    var wallSeconds: Int64 = 0
    var view: RuntimeView = RuntimeView()
    var sandbox: SandboxLifecycleState = SandboxLifecycleState()
    var containers: [String: ContainerLifecycleState] = [:]
    var sizes: PodResourceAllocation
    /// The end of the grace period, once the pod ends.
    var podEndsAt: Duration?
    var refreshDue: Duration = .zero
    private var storageDue: Duration = .zero
    private var agenda: [Step] = []
    /// Events to record and background work to begin. A round that fails loses none of it.
    var outbox: [PodEffect] = []
    /// Whether this round has changed the runtime since it was listed.
    var isStale: Bool = false
    private var warnings: Set<String> = []

    #if SIMULATION
    /// For the seeded test, which must notice each.
    package enum Bug: CaseIterable, Sendable {
        case takesOutageForEmptyList, deletesBeforeStopping, assumesStatusStored
    }
    package var bug: Bug?
    #endif

    package init(
        _ pod: JSON, podAddress: String, hostAddress: String, hasEngine: Bool,
        pace: RestartBackOff.Pace
    ) {
        sizes = PodResourceAllocation(pod)
        self.pod = sizes.allocating(InClusterAccess.replacingAdmittedVolume(in: pod))
        (self.podAddress, self.hostAddress) = (podAddress, hostAddress)
        (self.hasEngine, self.pace) = (hasEngine, pace)
        if podStatus.phase == .failed, !podStatus.reason.isEmpty {
            rejection = (podStatus.reason, podStatus.message)
        }
    }

    var podSpec: PodSpec { Pod(pod).spec }
    var podStatus: PodStatus { Pod(pod).status }
    package var isTerminating: Bool { Pod(pod).isTerminating }

    /// - Parameter now: of a monotonic clock.
    package mutating func take(_ event: PodEvent, at now: Duration) {
        self.now = now
        switch event {
        case .podChanged(let new): if adopt(new) { wake() }
        case .podVanished, .failed(_, .podGone):
            (isGone, agenda) = (true, [])
            wake()
        case .woken: wake()
        case .nodeMoved(let address):
            hostAddress = address
            if podSpec.hostNetwork { podAddress = address }
            wake()
        case .evicted(let message): reject("Evicted", message)
        case .rejected(let reason, let message): reject(reason, message)
        case .allocated(let wanted, let refusal): allocated(wanted, refusal)
        case .shutdownBegan: isShuttingDown = true
        case .warned(let note): recordOnce(note)
        case .observed(let view): observed(view)
        case .volumesDriven(let driven):
            volumes = driven
            for note in driven?.notes ?? [] { record(note) }
            if let delay = driven?.recheck { lookAgain(in: delay) }
        case .storageMeasured(let usage):
            if let excess = usage.excess(of: pod) { reject("Evicted", excess) }
        case .admitted(let launch, let hasImage): admitted(launch, hasImage: hasImage)
        case .sandboxCreated(let launch, let made):
            (sandbox.current, sandbox.failures) = (made, 0)
            adoptAddress()
            create(launch)
        case .containerCreated(let launch, let id):
            if hasEngine {
                record(.normal("Created", "Created container \(launch.name)").about(launch.name))
            }
            created(launch, id: id)
        case .statusStored(let stored): _ = adopt(stored)
        case .performed(.startContainer(let launch, let id)): started(launch, id: id)
        case .performed(.stopSandbox(let id)): sandbox.stopped.insert(id)
        case .performed(.resize(let run, let resources)):
            (sizes.applied[run.name], sizes.failures[run.name]) = ((run.id, resources), nil)
            recordCompletedResize()
        case .performed(.cleanUp): isDone = true
        case .performed: break
        case .failed(let effect, let failure): failed(effect, failure)
        case .pulled(let name, let image, let outcome): pulled(name, image, outcome)
        case .stopped(let name):
            self[name].stopsBy = nil
            wake()
        case .probed(let key, let answer, let isEarly): probed(key, answer, isEarly: isEarly)
        }
    }

    /// Nil if there is nothing to do before the next event, or `nextRound`.
    package mutating func nextEffect(at now: Duration, wallSeconds: Int64) -> PodEffect? {
        (self.now, self.wallSeconds) = (now, wallSeconds)
        while !isDone {
            if !outbox.isEmpty { return outbox.removeFirst() }
            if agenda.isEmpty {
                guard nextRound <= now else { return nil }
                nextRound = now + Self.resyncInterval
                agenda = isGone ? [.effect(.cleanUp)] : [.effect(.observe), .fence, .settle]
            }
            switch agenda.removeFirst() {
            case .effect(let effect): return effect
            case .fence: fence()
            case .settle: settle()
            case .limits: enforceLimits()
            case .resize: resize()
            case .plan: plan()
            case .act(let action): act(action)
            case .start(let launch, let id):
                if !isShuttingDown { return .startContainer(launch, id: id) }
            case .refresh: refresh()
            case .confirm: if isStale { return .observe }
            case .report:
                // A container without probes is ready in the first status that has it running.
                if !isShuttingDown { tendProbers() }
                if let next = podToReport { return .updateStatus(next) }
            case .prune: prune()
            }
        }
        return nil
    }

    /// Puts steps before the rest of the round.
    mutating func next(_ steps: [Step]) { agenda.insert(contentsOf: steps, at: 0) }

    mutating func wake() { nextRound = min(nextRound, now) }

    mutating func lookAgain(in delay: Duration) {
        nextRound = min(nextRound, now + max(delay, .milliseconds(1)))
    }

    mutating func record(_ note: PodEventRecord) {
        // An API server that has gone first must not take the pod's time.
        if !isShuttingDown { outbox.append(.record(note)) }
    }

    mutating func recordOnce(_ note: PodEventRecord) {
        // Messages of an engine may differ each time.
        if warnings.count > 256 { warnings = [] }
        if warnings.insert(note.message).inserted { record(note) }
    }

    /// The next version of the pod counts, even if it is older.
    package mutating func forgetResourceVersion() { pod["metadata"]["resourceVersion"] = nil }

    // MARK: A round

    private mutating func adopt(_ new: JSON) -> Bool {
        func version(_ pod: JSON) -> Int64 {
            Int64(Pod(pod).resourceVersion) ?? 0
        }
        guard version(new) >= version(pod) else { return false }
        sizes.take(new)
        pod = sizes.allocating(InClusterAccess.replacingAdmittedVolume(in: new))
        return true
    }

    private mutating func adoptAddress() {
        guard let current = sandbox.current, hasEngine, !podSpec.hostNetwork else {
            return
        }
        podAddress = current.address
    }

    private mutating func observed(_ new: RuntimeView) {
        let current: RuntimeView.Sandbox? = new.sandboxes.last(where: \.isReady)
        if current == nil, let lost = sandbox.current, !sandbox.stopped.contains(lost.id) {
            record(
                .normal("SandboxChanged", "Pod sandbox changed, it will be killed and re-created."))
        }
        (view, sandbox.current, isStale) = (new, current, false)
        let lost: [ContainerRun] = lostContainers(in: new)
        if !lost.isEmpty { view.containers += lost }
        // They have not crashed: the repair of an image removes containers too.
        for run in lost where new.latest(run.name) == nil { self[run.name].backOff = nil }
        for case .podFailure(let reason, let message)? in new.containers.map(\.stopRecord)
        where rejection == nil {
            rejection = (reason, message)
        }
        adoptAddress()
    }

    /// Stops a sandbox whose pause process has ended, with whatever still runs in it.
    private mutating func fence() {
        var steps: [Step] = []
        for lost in view.sandboxes where lost.id != sandbox.current?.id {
            if !sandbox.stopped.contains(lost.id) { steps.append(.effect(.stopSandbox(lost.id))) }
            if !view.containers.contains(where: { $0.sandboxID == lost.id }) {
                steps.append(.effect(.removeSandbox(lost.id)))
            }
        }
        if !steps.isEmpty { next(steps + [.effect(.observe)]) }
    }

    private mutating func settle() {
        tendProbers()
        var isIdle: Bool = !view.containers.contains(where: \.isRunning)
        var isStopping: Bool = containers.values.contains { $0.stopsBy != nil }
        #if SIMULATION
        if bug == .deletesBeforeStopping, isTerminating { (isIdle, isStopping) = (true, false) }
        #endif
        if isTerminating, isIdle, !isStopping {
            return next([.report, .effect(.deletePod), .effect(.cleanUp)])
        }
        guard !isShuttingDown else { return next([.report]) }
        let isOver: Bool = rejection != nil || PodPhase.isOver(pod, observations(of: view))
        var steps: [Step] =
            isOver || isTerminating ? [] : [.effect(.driveVolumes), .limits, .resize]
        if isIdle, rejection?.reason == "Evicted" { steps.append(.effect(.releaseVolumes)) }
        if isIdle, isOver {
            if hasEngine, let id = sandbox.current?.id { steps.append(.effect(.stopSandbox(id))) }
            steps.append(.effect(.releaseDevices))
        }
        steps += isOver || isTerminating ? [.plan] : [.plan, .refresh]
        next(steps + [.confirm, .report, .prune])
    }

    /// Fails a pod that is past `activeDeadlineSeconds`, and has its ephemeral storage measured.
    private mutating func enforceLimits() {
        tendPulls()
        guard rejection == nil else { return }
        if let seconds = podSpec.activeDeadlineSeconds.map({ Int64($0.count) }) {
            let start: Int64? = podStatus.startTime?.seconds
            let left: Int64 = seconds - (wallSeconds - min(wallSeconds, start ?? wallSeconds))
            guard left > 0 else {
                return reject(
                    "DeadlineExceeded",
                    "Pod was active on the node longer than the specified deadline")
            }
            lookAgain(in: .seconds(min(left, 3_600)))
        }
        guard EphemeralStorage.isLimited(pod) else { return }
        if now >= storageDue {
            storageDue = now + Self.refreshInterval
            next([.effect(.measureStorage)])
        }
        lookAgain(in: storageDue - now)
    }

    private mutating func reject(_ reason: String, _ message: String) {
        rejection = (reason, message)
        record(reason == "DeadlineExceeded" ? .normal(reason, message) : .warning(reason, message))
        wake()
    }

    private mutating func plan() {
        var situation: PodSituation = PodSituation()
        situation.lacksVolumes = volumes?.isReady == false
        situation.containers = observations(of: view)
        situation.isEnding = isTerminating || rejection != nil
        situation.hasSandbox = sandbox.current != nil
        for name in Set(view.containers.map(\.name)).union(containers.keys) {
            let latest: ContainerRun? = view.latest(name)
            if let latest, latest.sandboxID != sandbox.current?.id {
                situation.inLostSandbox.insert(name)
            }
            if hasEngine, let image = latest?.image, image != self[name].image ?? image {
                let left: Duration =
                    self[name].imageChangedAt.map { $0 + Self.imageChangeDelay - now } ?? .zero
                if left > .zero { lookAgain(in: left) } else { situation.withOldImage.insert(name) }
            }
            if case .waiting? = latest?.state { situation.unstarted.insert(name) }
            if let latest, latest.isRunning, needsRestartToResize(latest) {
                situation.resized.insert(name)
            }
            if case .restart(let message)? = latest?.stopRecord {
                situation.begunStops[name] = message
            }
            if self[name].hasFailedHook { situation.failedHooks.insert(name) }
            situation.failedProbes[name] = self[name].prober?.failedProbe
            situation.waits[name] = wait(of: name, after: latest)
        }
        next(PodPlan.actions(for: pod, situation).map(Step.act))
    }

    /// Keeps files from the API up to date. A token alone needs that less often.
    private mutating func refresh() {
        guard sandbox.current != nil else { return }
        if now >= refreshDue {
            refreshDue = now + (Self.hasVolumesFromAPI(pod) ? Self.refreshInterval : .seconds(60))
            next([.effect(.refreshVolumes)])
        }
        lookAgain(in: refreshDue - now)
    }

    package static func hasVolumesFromAPI(_ pod: JSON) -> Bool {
        Pod(pod).spec.volumes.contains {
            $0.configMap != nil || $0.secret != nil || $0.downwardAPI != nil || $0.projected != nil
        }
    }

    /// The last attempt that ended is kept for its status and its log; those before it go.
    private mutating func prune() {
        let old: [ContainerRun] = view.containers.filter {
            !$0.isRunning && $0.attempt < (view.latest($0.name)?.attempt ?? 0) - 1
        }
        next(old.map { .effect(.removeContainer($0)) })
    }

    /// Nil if the API has the present status.
    private var podToReport: JSON? {
        let time: String = Timestamp.text(seconds: wallSeconds)
        let facts: PodStatusReport.Facts = PodStatusReport.Facts(
            now: time, startTime: podStatus.startTime?.json.stringValue ?? time,
            hostAddress: hostAddress, podAddress: podAddress, rejection: rejection, volumes: volumes
        )
        var next = Pod(pod)
        next.status.json = PodStatusReport.status(of: pod, observations(of: view), facts)
        sizes.report(in: &next.json, running: view.containers.filter(\.isRunning), at: time)
        return BuiltInKinds.isStored(next.status.json, in: pod) ? nil : next.json
    }

    func observations(of view: RuntimeView) -> [ContainerObservation] {
        func prober(_ run: ContainerRun) -> ContainerProber? {
            self[run.name].prober.flatMap { $0.containerID == run.id ? $0 : nil }
        }
        var all: [ContainerObservation] = ContainerObservation.observations(
            view.containers, waiting: containers.compactMapValues(\.waiting),
            isStarted: { prober($0)?.isStarted == true },
            isReady: { !isShuttingDown && prober($0)?.isReady == true })
        markInterrupted(&all, in: view)
        supersede(&all, in: view)
        return all
    }

    private mutating func failed(_ effect: PodEffect, _ failure: PodFailure) {
        #if SIMULATION
        if bug == .takesOutageForEmptyList, effect == .observe { return observed(RuntimeView()) }
        if bug == .assumesStatusStored, case .updateStatus(let next) = effect { pod = next }
        #endif
        switch effect {
        case .admit(let launch, _, _), .createSandbox(let launch, _),
            .createContainer(let launch, _), .startContainer(let launch, _):
            failed(launch, at: effect, failure)
        case .resize(let run, _):
            if failure != .transient { sizes.failures[run.name] = failure.message }
            lookAgain(in: Self.refreshInterval)
        case .runPostStart(let launch, _): self[launch.name].hasFailedHook = true
        case .stopSandbox:
            lookAgain(in: Self.retryInterval)
            guard failure != .transient else { return }
            recordOnce(
                .warning("FailedKillPod", "error stopping the pod sandbox: \(failure.message)"))
        case .refreshVolumes:
            // The old files stay. A container that waits for the volume says why itself.
            guard failure != .transient, containers.values.allSatisfy({ $0.waiting == nil }) else {
                return
            }
            recordOnce(.warning("FailedMount", failure.message))
        // Tried again in the next round.
        case .removeSandbox, .releaseVolumes: break
        default:
            agenda = []
            lookAgain(in: Self.retryInterval)
        }
    }
}

struct SandboxLifecycleState: Sendable {
    /// The one that is ready.
    var current: RuntimeView.Sandbox?
    /// In a row, to create one.
    var failures: Int = 0
    var stopped: Set<String> = []
}
