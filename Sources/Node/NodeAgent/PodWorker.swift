internal import APIClient
internal import Environment
internal import Logging
internal import Planning
internal import PodModel
internal import Primitives
internal import Reconciliation
internal import ResourceModel
internal import Runtimes

/// Looks after one pod: what is to be done for it is planned anew (`PodPlan`) whenever the pod,
/// one of its containers or an answer to a probe has changed.
actor PodWorker {
    /// Files of config maps and secrets are brought up to date so often.
    static let refreshMilliseconds: Int64 = 10_000
    /// It is looked again so often though nothing seems to happen.
    private static let resyncMilliseconds: Int64 = 30_000
    /// What failed at the API or the runtime is tried again after this time.
    static let retryMilliseconds: Int64 = 1_000

    /// Requests under way to a pod that ends are waited for so long, and for half of its grace
    /// period at most.
    static let drainMilliseconds: Int64 = 10_000

    /// The label of a container that names its pod, as in CRI.
    static let uidLabel = "io.kubernetes.pod.uid"

    nonisolated let uid: String
    let settings: NodeSettings
    let client: ObjectClient
    let runtime: any ContainerRuntime
    let clockwork: Clockwork
    let pace: RestartBackOff.Pace
    let services: ServiceAgent?
    let models: ModelCache
    let devices: DeviceManager
    let recorder: EventRecorder
    let log: Logger

    var pod: JSON
    /// It is not in the API any more.
    private(set) var isGone = false
    private var isDone = false
    /// The machine shuts down: nothing is started, and the pod is not ready.
    var isShuttingDown: Bool = false
    var sandboxID: String?
    /// Containers that are being ended, and until when they may take for it.
    var ending: [String: Duration] = [:]
    /// Containers whose latest start had a hook that failed.
    var failedHooks: Set<String> = []
    var backOffs: [String: RestartBackOff] = [:]
    /// Containers that cannot be made, or wait, and why.
    var waiting: [String: (reason: String, message: String)] = [:]
    var probers: [String: ContainerProber] = [:]
    /// When each container was seen to have ended, by its identifier.
    var ends: [String: Duration] = [:]
    /// Until when containers that could not be made are left alone.
    var refusedUntil: [String: Duration] = [:]
    /// When files from the API are to be looked at again.
    var refreshDue: Duration = .zero
    /// How far the pod's models are; nil if it has none.
    var modelReport: ModelReport?
    /// The folders of the models that are there, by the names of their volumes.
    var modelFolders: [String: String] = [:]
    /// What was told last of each model.
    var toldOfModels: [ModelVolume: String] = [:]
    /// Containers whose records and logs nobody needs any more.
    var obsolete: [ContainerRecord] = []
    /// The pod's address; on a pod network empty until it has a sandbox.
    var podAddress: String
    /// The attempt of the present sandbox, or of the next if there is none.
    var sandboxAttempt = 0
    /// Failures in a row to make one.
    var sandboxFailures = 0
    var stoppedSandboxes: Set<String> = []
    /// By container name, like the next two.
    var pulls: [String: ImagePull] = [:]
    var pullFailures: [String: Int] = [:]
    var wantedImages: [String: String] = [:]
    /// Whether the node mounts the ServiceAccount token; nil until that is decided.
    var automounts: Bool?
    /// Each with the wall-clock second of its renewal.
    var tokens: [TokenProjection: (text: String, renewAt: Int64)] = [:]
    /// Volumes that were given to `fsGroup`.
    var ownedVolumes: Set<String> = []
    /// By container ID.
    var terminationMessages: [String: String] = [:]
    /// Why the node has failed the pod.
    var rejection: (reason: String, message: String)?
    /// When the size of emptyDir volumes is measured again.
    var usageDue: Duration = .zero
    /// The end of the grace period, once the pod ends.
    var podEndsAt: Duration?
    /// When this worker took the pod.
    let createdAt: Duration
    private var warnings: Set<String> = []
    /// When to look again though nothing happens, as the last look has it.
    private var nextLook: MonotonicInstant?
    private var alarms = Alarms()

    private nonisolated let wakes: AsyncStream<Void>
    private nonisolated let waker: AsyncStream<Void>.Continuation

    init(
        _ pod: JSON, address: String, settings: NodeSettings, client: ObjectClient,
        runtime: any ContainerRuntime, services: ServiceAgent?, models: ModelCache,
        devices: DeviceManager, clockwork: Clockwork, pace: RestartBackOff.Pace,
        recorder: EventRecorder, log: Logger
    ) {
        self.pod = InClusterAccess.replacingAdmittedVolume(in: pod)
        podAddress = address
        createdAt = .nanoseconds(clockwork.monotonic().nanoseconds)
        if pod.value(at: "status.phase") == "Failed",
            let reason = pod.value(at: "status.reason").stringValue
        {
            rejection = (reason, pod.value(at: "status.message").stringValue ?? "")
        }
        uid = Resource(pod).uid
        self.settings = settings
        self.client = client
        self.runtime = runtime
        self.services = services
        self.models = models
        self.devices = devices
        self.clockwork = clockwork
        self.pace = pace
        self.recorder = recorder
        self.log = log
        // One wake-up stands for any number of them.
        (wakes, waker) = AsyncStream.makeStream(bufferingPolicy: .bufferingNewest(1))
    }

    /// Has it look again.
    nonisolated func wake() {
        waker.yield()
    }

    /// The pod has changed.
    func update(_ pod: JSON) {
        guard Resource(pod).version >= Resource(self.pod).version else { return }
        self.pod = InClusterAccess.replacingAdmittedVolume(in: pod)
        wake()
    }

    /// The pod is gone from the API: nothing of it may go on.
    func vanish() {
        isGone = true
        wake()
    }

    /// Looks after the pod until it is gone, or the task is cancelled: then everything goes on
    /// without the agent.
    func run() async {
        wake()
        await withDiscardingTaskGroup { group in
            for await _ in wakes {
                // Hints of changes may be lost.
                lookAgain(inMilliseconds: Self.resyncMilliseconds)
                await look(&group)
                if isDone { break }
                if let next = nextLook, alarms.add(next) {
                    group.addTask { await self.sleep(until: next) }
                }
                nextLook = nil
            }
            group.cancelAll()
        }
    }

    private func sleep(until instant: MonotonicInstant) async {
        await clockwork.wait(instant)
        alarms.remove(instant)
        wake()
    }

    /// Looks again at the latest after so long.
    func lookAgain(inMilliseconds milliseconds: Int64) {
        let instant = clockwork.monotonic().adding(milliseconds: max(milliseconds, 1))
        if nextLook.map({ instant < $0 }) ?? true { nextLook = instant }
    }

    private func look(_ group: inout DiscardingTaskGroup) async {
        do {
            if isGone {
                try await cleanUp()
                isDone = true
                return
            }
            try await step(&group)
        } catch let failure as APIFailure where failure.reason == .conflict {
            // The watch will bring what is new.
            lookAgain(inMilliseconds: Self.retryMilliseconds)
        } catch let failure as APIFailure where failure.reason == .notFound {
            isGone = true
            wake()
        } catch RuntimeFailure.unavailable {
            // The runtime reports the outage once; the pod keeps its last status.
            lookAgain(inMilliseconds: Self.retryMilliseconds)
        } catch {
            if Task.isCancelled { return }
            let reason = (error as? APIFailure)?.message ?? "\(error)"
            log.warning("failed to sync pod", metadata: ["pod": "\(name)", "reason": "\(reason)"])
            lookAgain(inMilliseconds: Self.retryMilliseconds)
        }
    }

    /// One step towards what the pod is to be.
    private func step(_ group: inout DiscardingTaskGroup) async throws {
        let records = try await records()
        await tendProbers(records, &group)
        let observations = observations(records)
        let isFinal = PodPhase.isOver(pod, observations)
        if isTerminating, !observations.contains(where: \.isRunning), ending.isEmpty {
            try await report(observations)
            try await client.delete(address, uid: uid, graceSeconds: 0)
            try await cleanUp()
            isDone = true
            return
        }
        if isShuttingDown { return try await report(observations) }
        if !isFinal, !isTerminating {
            await tendModels()
            await tendPulls()
            await enforceLimits()
        }
        if !observations.contains(where: \.isRunning) { releaseIfEvicted() }
        if isFinal, hasEngine, let sandboxID, !observations.contains(where: \.isRunning) {
            await stop(sandbox: sandboxID)
        }
        if isFinal, !observations.contains(where: \.isRunning) {
            await devices.release(pods: [uid])
        }
        var situation = PodSituation()
        situation.lacksModel = modelReport.map { !$0.isFetched } ?? false
        situation.containers = observations
        situation.isEnding = isTerminating || rejection != nil
        for (name, runs) in Dictionary(grouping: records, by: \.spec.name) {
            guard let latest = runs.max(by: { $0.spec.attempt < $1.spec.attempt }) else { continue }
            if latest.spec.sandboxID != sandboxID { situation.inLostSandbox.insert(name) }
            if hasEngine, let image = latest.spec.labels[Self.imageLabel],
                image != wantedImages[name] ?? image
            {
                situation.withOldImage.insert(name)
            }
        }
        situation.failedProbes = probers.compactMapValues(\.failedProbe)
        situation.failedHooks = failedHooks
        situation.waits = waits(records)
        let actions = PodPlan.actions(for: pod, situation)
        for action in actions { await perform(action, records, &group) }
        if !isFinal, !isTerminating { await refreshVolumes() }
        for record in obsolete {
            try PodFolders.removeLog(record.spec.log)
            try await runtime.removeContainer(record.id)
        }
        obsolete = []
        try await report(self.observations(actions.isEmpty ? records : try await self.records()))
    }

    var isTerminating: Bool { Resource(pod).isTerminating }
    var name: String { "\(Resource(pod).namespace)/\(Resource(pod).name)" }
    var address: ObjectClient.Address {
        ObjectClient.Address(
            .pod, namespace: Resource(pod).namespace, name: Resource(pod).name)
    }

    /// Where files of the pod are.
    var folder: String { "\(settings.dataFolder)/pods/\(uid)" }
    /// Where its logs are: as kubelet has it.
    var logFolder: String {
        let pod = Resource(pod)
        return "\(settings.dataFolder)/logs/\(pod.namespace)_\(pod.name)_\(uid)"
    }

    /// Tells what happens to the pod.
    func tell(_ type: EventNote.Kind, _ reason: String, _ message: String) async {
        // An API server that has gone first must not take the pod's time.
        if isShuttingDown { return }
        let pod = Resource(pod)
        await recorder.tell(
            EventNote(
                about: pod.reference, uid: uid, type: type, reason: reason, message: message,
                component: "kubelet"))
    }

    /// Records a Warning event, unless it was recorded before.
    func warnOnce(_ reason: String, _ message: String) async {
        // Messages of an engine may differ each time.
        if warnings.count > 256 { warnings = [] }
        if warnings.insert(message).inserted { await tell(.warning, reason, message) }
    }

    func observations(_ records: [ContainerRecord]) -> [ContainerObservation] {
        ContainerObservation.observations(
            records, waiting: waiting,
            isStarted: { self.probers[$0.spec.name]?.isStarted ?? false },
            isReady: { !self.isShuttingDown && self.probers[$0.spec.name]?.isReady == true })
    }

    private func report(_ observations: [ContainerObservation]) async throws(APIFailure) {
        let now = clockwork.wall()
        let facts = PodStatusReport.Facts(
            now: Timestamp.text(seconds: now.seconds),
            startTime: pod.value(at: "status.startTime").stringValue
                ?? Timestamp.text(seconds: now.seconds),
            hostAddress: settings.address, podAddress: podAddress, rejection: rejection,
            model: modelReport)
        let status = PodStatusReport.status(of: pod, observations, facts)
        guard status != pod["status"] else { return }
        var reported = pod
        reported["status"] = status
        var statusAddress = address
        statusAddress.subresource = "status"
        let stored = try await client.update(reported, at: statusAddress)
        if Resource(stored).version >= Resource(pod).version {
            pod = InClusterAccess.replacingAdmittedVolume(in: stored)
        }
    }

    private func cleanUp() async throws {
        for sandbox in try await runtime.sandboxes(ofPod: uid) {
            try await runtime.removeSandbox(sandbox.id)
        }
        try PodFolders.remove(folder)
        try PodFolders.remove(logFolder)
    }
}
