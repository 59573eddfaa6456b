package import APIClient
internal import HostSystem
package import Logging
internal import MachineChecks
internal import Mounting
package import NetworkAgent
internal import NodeMetrics
internal import Objects
internal import Planning
package import PodModel
internal import Primitives
internal import Reconciliation
internal import ResourceModel
package import Runtimes
internal import Synchronization
internal import VolumeData

/// What runs on every machine: it takes the pods that are bound to its node, runs their
/// containers, and reports how they are. It keeps no state of its own: after a restart the
/// runtime still has the containers, and the API the pods.
package actor NodeService {
    let settings: NodeSettings
    let client: ObjectClient
    let runtime: any ContainerRuntime
    private let clockwork: Clockwork
    private let pace: RestartBackOff.Pace
    private let sampler: NodeSampler
    private let log: Logger
    private let services: ServiceAgent?
    private let driver: (any VolumeDriver)?
    private let devices: DeviceManager
    private let logPaths: KubeletLogPaths?
    let recorder: EventRecorder
    let volumes: VolumeAgent
    let mounts: MountManager
    let checks: CheckProgress = CheckProgress()

    /// The pods of this node by uid.
    var workers: [String: PodWorker] = [:]
    /// For each worker that is cleaning up after a deleted pod: the pod that a restore has brought back with its UID.
    private var successors: [String: JSON?] = [:]
    var executors: [String: JournalExecutor] = [:]
    var quarantined: [String: Resource] = [:]
    private var heart: NodeHeart?
    private var isShuttingDown: Bool = false
    /// Whether each pod of the first list has its worker.
    package private(set) var hasListedPods: Bool = false
    private var addresses = PodAddresses()
    private let starts: AsyncStream<PodWorker>
    private let start: AsyncStream<PodWorker>.Continuation
    /// One for each list of the pods.
    private let sweeps: AsyncStream<Void>
    let sweep: AsyncStream<Void>.Continuation

    /// - Parameters:
    ///   - pace: how fast containers that keep ending are started again.
    ///   - driver: brings volumes that the node does not know itself.
    ///   - services: leads requests to pods; asked to stop that before a pod ends.
    package init(
        _ settings: NodeSettings, _ transport: any APITransport, runtime: any ContainerRuntime,
        driver: (any VolumeDriver)? = nil, services: ServiceAgent? = nil, clockwork: Clockwork,
        pace: RestartBackOff.Pace = RestartBackOff.Pace(), log: Logger
    ) {
        self.settings = settings
        sampler = NodeSampler(settings, runtime: runtime)
        client = ObjectClient(MeteredTransport(base: transport, meter: settings.meter), manager: "kubelet")
        self.runtime = runtime
        self.clockwork = clockwork
        self.pace = pace
        self.log = log
        self.services = services
        self.driver = driver
        logPaths =
            settings.showsKubeletLogPaths && runtime.images != nil
            ? KubeletLogPaths(nodeDirectory: settings.dataFolder) : nil
        devices = DeviceManager(settings: settings, client: client, clockwork: clockwork, log: log)
        recorder = EventRecorder(
            client: client, instance: settings.name, clockwork: clockwork, log: log)
        mounts = MountManager(
            node: settings.name, dataDirectory: settings.dataFolder, client: client,
            recorder: recorder, clockwork: clockwork, log: log)
        volumes = VolumeAgent(
            node: settings.name, directory: settings.dataFolder, transport: transport,
            runtime: runtime, mounts: mounts, recorder: recorder, log: log)
        // As many as there are pods on the node, which is bounded.
        (starts, start) = AsyncStream.makeStream()
        (sweeps, sweep) = AsyncStream.makeStream(bufferingPolicy: .bufferingNewest(1))
    }

    /// Runs until the task is cancelled; containers go on after that.
    package func run() async {
        let pressure = NodePressure(settings, kept: volumes.kept, log: log)
        var heart = NodeHeart(
            settings: settings, client: client, runtime: runtime, clockwork: clockwork, log: log)
        heart.pressure = pressure
        heart.isShuttingDown = { await self.isShuttingDown }
        heart.deviceResources = { [devices] in await devices.resources }
        heart.noteNode = { [checks] in checks.isNodeClear.store(MachineProblem.all(of: $0).isEmpty, ordering: .relaxed) }
        self.heart = heart
        defer { self.heart = nil }
        let informer = Informer(
            client, .pod, fieldSelector: "spec.nodeName=\(settings.name)", clockwork: clockwork,
            log: log)
        let keeper = VolumeKeeper(
            settings: settings, client: client, clockwork: clockwork, log: log,
            setAside: volumes.keepDeleted, notice: { [mounts] in await mounts.notice($0) })
        let usage = UsageReporter(meter: settings.meter, runtime: runtime, clockwork: clockwork)
        await driver?.open()
        // Each pod whose log cannot be linked gets an Event.
        try? logPaths?.prepare()
        await withDiscardingTaskGroup { group in
            group.addTask { [heart] in await heart.run(taking: usage.outbox) }
            group.addTask { await pressure.run { Array(await self.workers.values) } }
            group.addTask { await self.monitorMachine() }
            group.addTask { await keeper.run(telling: self.volumes) }
            group.addTask {
                await self.volumes.run(eviction: self.settings.eviction, pods: self.pods)
            }
            group.addTask { await self.followNodeAddress() }
            group.addTask { await usage.run() }
            group.addTask { await self.driver?.run() }
            if settings.hasDevicePlugins {
                group.addTask { await self.devices.run() }
                group.addTask { await self.devices.servePodResources { await self.activePods() } }
            }
            group.addTask { await self.mounts.run() }
            group.addTask { await informer.run { await self.learn($0) } }
            group.addTask { await self.passOnChanges() }
            group.addTask { await self.sweepStrangers() }
            for await worker in starts {
                group.addTask(executorPreference: executors[worker.uid]) {
                    await worker.run()
                    await self.ended(worker)
                }
            }
        }
    }

    @Sendable private func pods() async -> [JSON] {
        var pods: [JSON] = []
        for worker in workers.values { pods.append(await worker.life.pod) }
        return pods
    }

    private func activePods() async -> [JSON] {
        var active: [JSON] = []
        for worker in workers.values {
            let life: PodStateMachine = await worker.life
            if !life.isGone, life.rejection == nil, !PodPhase.isOver(life.pod, []) { active.append(life.pod) }
        }
        return active
    }

    private func rejection(of pod: JSON) async -> (reason: String, message: String)? {
        let isUnscheduled: Bool = PodAdmission.bypassesScheduler(pod)
        guard PodAdmission.isNew(pod), isUnscheduled || !HostPort.all(of: pod).isEmpty else { return nil }
        var matchesNode: Bool = true
        // Without a server, the pod runs.
        if isUnscheduled, NodeFit.choosesNodes(pod),
            let node = try? await client.get(ObjectClient.Address(.node, name: settings.name))
        {
            matchesNode = NodeFit.labels(of: node, allow: pod)
        }
        return PodAdmission.rejection(
            of: pod, beside: await activePods(), allocatable: NodeResources(settings).allocatable,
            matchesNode: matchesNode, hasHostPorts: runtime.images != nil)
    }

    package var pages: KubeletHandlers {
        KubeletHandlers(
            settings: settings, runtime: runtime, sampler: sampler,
            workers: workers.values.sorted { $0.uid < $1.uid })
    }

    private func followNodeAddress() async {
        var known: String = settings.address
        while !Task.isCancelled {
            await clockwork.tick(milliseconds: 2_000)
            guard settings.address != known else { continue }
            known = settings.address
            for worker in workers.values { await worker.take(.nodeMoved(address: known)) }
        }
    }

    private nonisolated func monitorMachine() async {
        var monitor = MachineMonitor(
            settings, client: client, runtime: runtime, services: services, progress: checks,
            recorder: recorder, clockwork: clockwork, log: log)
        await monitor.run { Array(await self.workers.values) }
    }

    /// Stops all pods with their hooks and grace periods, and takes no new ones. Critical pods stop
    /// last, and a quarter of `bound` is kept for them.
    package func shutDown(within bound: Duration) async {
        isShuttingDown = true
        let start: ContinuousClock.Instant = .now
        var stages: [[PodWorker]] = [[], []]
        for worker in workers.values {
            let priority: Int64 = await worker.life.pod["spec"]["priority"].integerValue ?? 0
            stages[priority >= Eviction.criticalPriority ? 1 : 0].append(worker)
        }
        await withTaskGroup { all in
            all.addTask { [heart] in await heart?.announceShutdown() }
            for (stage, end) in zip(stages, [stages[1].isEmpty ? bound : bound * 3 / 4, bound]) {
                let left: Duration = max(.zero, end - start.duration(to: .now))
                await Self.run(atMost: left + .seconds(5)) {
                    await withDiscardingTaskGroup { group in
                        for worker in stage { group.addTask { await worker.shutDown(within: left) } }
                    }
                }
            }
            await Self.run(atMost: .seconds(5)) { [stages] in
                for worker in stages.joined() {
                    while await !worker.hasReportedShutdown, (try? await Task.sleep(for: .milliseconds(20))) != nil {}
                }
            }
            all.cancelAll()
        }
    }

    private static func run(atMost time: Duration, _ work: @escaping @Sendable () async -> Void) async {
        await withTaskGroup { group in
            group.addTask(operation: work)
            // Cancelled when the work is done.
            group.addTask { try? await Task.sleep(for: time) }
            await group.next()
            group.cancelAll()
        }
    }

    private func learn(_ news: Informer.News) async {
        switch news {
        case .list(let pods, let version):
            let uids = Set(pods.map { Resource($0).uid })
            // What they use must not be given up for the first of them.
            for pod in pods { await driver?.retain(for: pod) }
            // Those that run keep their host ports.
            let hasStarted = { (pod: JSON) in pod["status"]["startTime"] != nil }
            for pod in pods.filter(hasStarted) + pods.filter({ !hasStarted($0) }) { await take(pod) }
            hasListedPods = true
            for pod in pods where !PlantedBug.ignoresRevertedPods.isActive {
                await workers[Resource(pod).uid]?.followRevert(listed: pod)
            }
            for (uid, worker) in workers where !uids.contains(uid) && !PlantedBug.keepsUnlistedPods.isActive {
                if await isGone(worker.address, uid) { await noteDeletion(of: uid) }
            }
            for uid in quarantined.keys where !uids.contains(uid) { releaseFromQuarantine(uid) }
            // A list from the node's disk leaves pods out.
            if version > 0, !PlantedBug.keepsOrphanedSandboxes.isActive { sweep.yield() }
        case .event(.added(let pod)), .event(.modified(let pod)): await take(pod)
        case .event(.deleted(let pod)):
            releaseFromQuarantine(Resource(pod).uid)
            await noteDeletion(of: Resource(pod).uid)
        case .event(.bookmark): break
        }
    }

    private func noteDeletion(of uid: String) async {
        guard let worker = workers[uid] else { return }
        successors[uid] = .some(nil)
        await worker.take(.podVanished)
    }

    private nonisolated func take(_ pod: JSON) async {
        guard let executor = await executor(for: pod) else { return }
        await withTaskExecutorPreference(executor) { await hand(pod) }
    }

    private func hand(_ pod: JSON) async {
        let uid = Resource(pod).uid
        if successors.keys.contains(uid) {
            successors[uid] = .some(.some(pod))
            return
        }
        if let worker = workers[uid] {
            await worker.take(.podChanged(pod))
            return
        }
        if isShuttingDown { return }
        let isOnHost = pod.value(at: "spec.hostNetwork") == true
        let address =
            isOnHost ? settings.address : runtime.images == nil ? addresses.address(of: pod, uid: uid) : ""
        var parts = NodeParts(
            settings: settings, client: client, runtime: runtime, services: services, driver: driver,
            devices: devices, volumes: volumes, mounts: mounts, recorder: recorder,
            clockwork: clockwork, log: log)
        parts.activePods = { [weak self] in await self?.activePods() ?? [] }
        parts.logPaths = logPaths
        let worker = PodWorker(pod, address: address, on: parts, pace: pace)
        let rejection: (reason: String, message: String)? = await rejection(of: pod)
        guard workers[uid] == nil else { return await hand(pod) }
        workers[uid] = worker
        if let rejection { await worker.take(.rejected(reason: rejection.reason, message: rejection.message)) }
        start.yield(worker)
    }

    private func ended(_ worker: PodWorker) async {
        await driver?.release(worker.uid)
        // A worker that is cancelled leaves its containers running.
        if !Task.isCancelled { await devices.release(pods: [worker.uid]) }
        if !Task.isCancelled { await mounts.release(pods: [worker.uid]) }
        guard workers[worker.uid] === worker else { return }
        (workers[worker.uid], executors[worker.uid]) = (nil, nil)
        settings.meter.note { $0.forget(pod: worker.uid) }
        addresses.release(worker.uid)
        if case let pod?? = successors.removeValue(forKey: worker.uid), !Task.isCancelled { await take(pod) }
    }

    /// Whether a pod that a list does not have is gone. Lists that select leave out what is none
    /// in the store, and what somebody has broken there by accident must not end what runs.
    private func isGone(_ address: ObjectClient.Address, _ uid: String) async -> Bool {
        while !Task.isCancelled {
            do throws(APIFailure) {
                let pod = try await client.get(address)
                return Resource(pod).uid != uid
                    || pod.value(at: "spec.nodeName").stringValue != settings.name
            } catch {
                // An agent is forbidden a pod of the same name on another node.
                if error.code == 404 || error.code == 403 { return true }
                // A server that is busy or away is asked again: nobody else would do it.
                guard error.code == 429 || error.code > 500 else {
                    log.warning(
                        "failed to read pod; its containers keep running",
                        metadata: [
                            "pod": "\(address.namespace)/\(address.name)",
                            "reason": "\(error.message)",
                        ])
                    return false
                }
            }
            await clockwork.pause(milliseconds: PodStateMachine.retryInterval.milliseconds)
        }
        return false
    }

    /// Waits for an engine that is away: without its list nothing is known to be a stranger.
    private func sweepStrangers() async {
        for await _ in sweeps {
            while !Task.isCancelled, (try? await removeStrangers()) == nil {
                await clockwork.pause(milliseconds: PodStateMachine.retryInterval.milliseconds)
            }
        }
    }

    /// Ends what runs for pods that are gone, and removes their files: they were deleted while the
    /// agent was away, or could not be read when it came back.
    private func removeStrangers() async throws {
        try await deleteQuarantined()
        for sandbox in try await runtime.sandboxes() where workers[sandbox.spec.uid] == nil {
            let address = ObjectClient.Address(
                .pod, namespace: sandbox.spec.namespace, name: sandbox.spec.name)
            guard await isGone(address, sandbox.spec.uid) else { continue }
            do {
                try await runtime.removeSandbox(sandbox.id)
            } catch {
                log.warning("failed to remove pod sandbox", metadata: ["reason": "\(error)"])
            }
        }
        // What was not ended keeps its files.
        let known = Set(try await runtime.sandboxes().map(\.spec.uid)).union(workers.keys)
            .union(quarantined.keys)
        let holders: Set<String> = await devices.holders
        await devices.release(pods: holders.subtracting(known).subtracting(workers.keys))
        await mounts.release(pods: mounts.holders.subtracting(known).subtracting(workers.keys))
        for folder in ["pods", "logs"] {
            let path = "\(settings.dataFolder)/\(folder)"
            for stranger in PodFolders.strangers(in: path, besides: known) {
                do {
                    try PodFolders.remove(stranger)
                } catch {
                    log.warning("failed to remove pod directory", metadata: ["reason": "\(error)"])
                }
            }
        }
        // It is tried again when a pod is deleted.
        try? logPaths?.prune()
    }

    private func passOnChanges() async {
        for await id in runtime.changes {
            if let worker = workers[id] {
                await worker.take(.woken)
                continue
            }
            do {
                let labels = try await runtime.container(id).spec.labels
                await labels[PodWorker.uidLabel].flatMap { workers[$0] }?.take(.woken)
            } catch {
                // Removed: by the one whom it concerns.
            }
        }
    }
}
