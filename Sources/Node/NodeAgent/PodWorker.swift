internal import APIClient
internal import Environment
internal import HostSystem
internal import Logging
internal import Mounting
internal import NetworkAgent
internal import Objects
internal import Planning
internal import PodModel
internal import Reconciliation
internal import ResourceModel
internal import Runtimes
internal import VolumeData

/// What the pods of a node share.
struct NodeParts: Sendable {
    let settings: NodeSettings
    let client: ObjectClient
    let runtime: any ContainerRuntime
    let services: ServiceAgent?
    let driver: (any VolumeDriver)?
    let devices: DeviceManager
    let volumes: VolumeAgent
    let mounts: MountManager
    let recorder: EventRecorder
    let clockwork: Clockwork
    let log: Logger
    /// The node's pods that have not ended, with the resources that they have.
    var activePods: @Sendable () async -> [JSON] = { [] }
    var logPaths: KubeletLogPaths?

    var now: Duration { .nanoseconds(clockwork.monotonic().nanoseconds) }
}

/// The shell of one pod's `PodStateMachine`: it performs the effects in order, and tells the outcomes.
actor PodWorker {
    /// The label of a container that names its pod, as in CRI.
    static let uidLabel = "io.kubernetes.pod.uid"

    nonisolated let uid: String
    nonisolated let address: ObjectClient.Address
    let node: NodeParts
    let firstSeen: Duration
    /// Whether the time to its start is still to be measured.
    var awaitsStart: Bool
    let factory: ContainerFactory
    var life: PodStateMachine
    /// The ID of the last run of each container that this worker has stopped.
    var stoppedRuns: [String: String] = [:]
    /// What `admit` has found, for the creation that follows.
    private var image: ImageRecord?
    private var alarms = Alarms()
    private nonisolated let wakeups: Wakeups = Wakeups()

    init(_ pod: JSON, address podAddress: String, on node: NodeParts, pace: RestartBackOff.Pace) {
        let object: Resource = Resource(pod)
        uid = object.uid
        address = ObjectClient.Address(.pod, namespace: object.namespace, name: object.name)
        self.node = node
        firstSeen = node.now
        awaitsStart = pod["status"]["phase"] == "Pending"
        factory = ContainerFactory(pod, on: node)
        life = PodStateMachine(
            pod, podAddress: podAddress, hostAddress: node.settings.address,
            hasEngine: node.runtime.images != nil, pace: pace)
    }

    var runtime: any ContainerRuntime { node.runtime }
    var name: String { "\(address.namespace)/\(address.name)" }

    func take(_ event: PodEvent) {
        life.take(event, at: node.now)
        wakeups.send()
    }

    /// Looks after the pod until it is gone, or the task is cancelled: then everything goes on
    /// without the agent.
    func run() async {
        let (hints, hint) = AsyncStream<Void>.makeStream(bufferingPolicy: .bufferingNewest(1))
        wakeups.send()
        await withDiscardingTaskGroup { group in
            group.addTask { for await _ in hints { await self.take(.woken) } }
            for await _ in wakeups.stream {
                let roundBegan: Duration = node.now
                while !Task.isCancelled,
                    let effect = life.nextEffect(at: node.now, wallSeconds: node.clockwork.wall().seconds)
                {
                    let began: Duration = node.now
                    let outcome: PodEvent
                    do {
                        outcome = try await perform(effect, &group) { hint.yield() }
                    } catch {
                        outcome = .failed(effect, await failure(error, of: effect))
                        for image in await factory.takeWantedImages() {
                            group.addTask { await self.factory.pulled(image, self.pull(image)) }
                        }
                    }
                    measure(effect, outcome, since: began)
                    for note in await factory.takeWarnings() { life.take(.warned(note), at: node.now) }
                    life.take(outcome, at: node.now)
                }
                measureRound(since: roundBegan)
                if life.isDone { break }
                let next: MonotonicInstant = life.nextRound.instant
                if alarms.add(next) { group.addTask { await self.sleep(until: next) } }
            }
            group.cancelAll()
        }
    }

    private func sleep(until instant: MonotonicInstant) async {
        await node.clockwork.wait(instant)
        alarms.remove(instant)
        wakeups.send()
    }

    private func perform(
        _ effect: PodEffect, _ group: inout DiscardingTaskGroup, wake: @escaping @Sendable () -> Void
    ) async throws -> PodEvent {
        await factory.follow(life)
        #if SIMULATION
            InjectedFault.strike(life.pod, in: "node")
        #endif
        switch effect {
        case .observe:
            let view: RuntimeView = try await observe()
            await factory.linkLogs(of: view.containers)
            return .observed(view)
        case .record(let note):
            var event = EventNote(
                about: Resource(life.pod).reference, uid: uid,
                type: note.isWarning ? .warning : .normal, reason: note.reason,
                message: note.message, component: "kubelet")
            event.fieldPath = note.fieldPath(in: Pod(life.pod))
            await node.recorder.tell(event)
        case .driveVolumes:
            return .volumesDriven(
                await node.driver?.prepare(life.pod, factory, now: node.now, wake: wake))
        case .refreshVolumes: try await factory.refreshVolumes()
        case .measureStorage: return .storageMeasured(await factory.ephemeralStorage(of: running()))
        case .admit(let launch, let named, let isFirstRun):
            try await factory.admit(spec(of: launch.name), isProcess: named == nil, isFirstRun: isFirstRun)
            image = nil
            if let reference = named.flatMap(ImageReference.init) {
                image = try await runtime.images?.image(reference.description)
            }
            return .admitted(launch, hasImage: image != nil)
        case .createSandbox(let launch, let attempt):
            return .sandboxCreated(launch, try await factory.createSandbox(attempt: attempt))
        case .createContainer(let launch, let sandbox):
            var made: ContainerSpec = try await factory.spec(
                of: spec(of: launch.name), launch.attempt, image, in: sandbox)
            made.targetID = try await target(of: launch.name)
            return .containerCreated(launch, id: try await runtime.makeContainer(made))
        case .startContainer(_, let id): try await runtime.startContainer(id)
        case .runPostStart(let launch, let id):
            guard await runPostStart(launch.name, id) else { return .failed(effect, .other("")) }
        case .allocate(let wanted): return .allocated(wanted, refusal: await refusal(of: wanted))
        case .resize(let run, let resources): try await resize(run, to: resources)
        case .removeContainer(let run):
            // A read-only /var/log must not hold up the pod; the next `prune` tries again.
            try? node.logPaths?.unlink(run.logPath, containerID: run.id)
            // An attempt that is created anew writes to the same file.
            try PodFolders.removeLog(LogPolicy(path: run.logPath))
            try await runtime.removeContainer(run.id)
            try await factory.removeStopRecord(of: run.id)
        case .stopSandbox(let id): try await runtime.stopSandbox(id)
        case .removeSandbox(let id): try await runtime.removeSandbox(id)
        case .releaseVolumes: try PodFolders.remove(factory.folder + "/volumes")
        case .releaseDevices:
            await node.devices.release(pods: [uid])
            await node.mounts.release(pods: [uid])
        case .updateStatus(let pod):
            var status: ObjectClient.Address = address
            status.subresource = "status"
            return .statusStored(try await node.client.update(pod, at: status))
        case .deletePod:
            // While the pod exists, its volumes stay attached and its successor waits.
            guard await node.mounts.unmount(pod: uid) else { throw PodFailure.transient }
            try await node.client.delete(address, uid: uid, graceSeconds: 0)
        case .cleanUp:
            for sandbox in try await runtime.sandboxes(ofPod: uid) {
                try await runtime.removeSandbox(sandbox.id)
            }
            try PodFolders.remove(factory.folder)
            try PodFolders.remove(factory.logFolder)
            try? node.logPaths?.prune()
        case .pull(let name, let image):
            group.addTask { await self.take(.pulled(container: name, image: image, self.pull(image))) }
        case .stop(let stop): group.addTask { await self.stop(stop) }
        case .probe(let key): group.addTask { await self.probe(key) }
        }
        return .performed(effect)
    }

    private func failure(_ error: any Error, of effect: PodEffect) async -> PodFailure {
        var message: String = "\(error)"
        switch error {
        case let failure as PodFailure: return failure
        case let failure as ConfigurationFailure: return .configuration(failure.description)
        // The runtime reports an outage itself.
        case RuntimeFailure.unavailable, RuntimeFailure.cancelled: return .transient
        case _ where Task.isCancelled: return .transient
        case let failure as APIFailure: message = failure.message
        default: break
        }
        switch effect {
        case .updateStatus, .deletePod, .observe, .removeContainer, .cleanUp:
            let reason: APIFailure.Reason? = (error as? APIFailure)?.reason
            if reason == .notFound { return .podGone }
            // The watch will bring what is new.
            if reason == .conflict { return .transient }
            node.log.warning("failed to sync pod", metadata: ["pod": "\(name)", "reason": "\(message)"])
        case .startContainer(_, let id):
            // While the engine is away a plain retry is right.
            if (try? await runtime.container(id))?.state.exit != nil { return .exited(message) }
        default: break
        }
        return .other(message)
    }

    func spec(of name: String) -> JSON {
        PodContainers.includingEphemeral(of: life.pod).first { $0["name"] == .string(name) } ?? .emptyObject
    }

    func observe() async throws(RuntimeFailure) -> RuntimeView {
        var view: RuntimeView = RuntimeView()
        var records: [ContainerRecord] = []
        for sandbox in try await runtime.sandboxes(ofPod: uid) {
            view.sandboxes.append(
                RuntimeView.Sandbox(
                    id: sandbox.id, attempt: sandbox.spec.attempt, isReady: sandbox.isReady,
                    address: sandbox.spec.address))
            records += try await runtime.containers(in: sandbox.id)
        }
        view.containers = await factory.withStopRecords(factory.withTerminationMessages(records).map(\.run))
        return view
    }

    /// None while the engine is away.
    func running() async -> [ContainerRun] {
        ((try? await observe().containers) ?? []).filter(\.isRunning)
    }

    private func pull(_ given: String) async -> PullOutcome {
        guard let reference = ImageReference(given), let store = runtime.images else {
            return .interrupted
        }
        let began: Duration = node.now
        var reason: String = ""
        let provided = await node.settings.credentialProviders.logins(for: reference) { [pod = life.pod, client = node.client] in
            try await CredentialProviders.PodIdentity(of: pod, $0, client: client)
        }
        do throws(APIFailure) {
            let logins: [RegistryCredential] = try await factory.credentials(for: reference) + provided.logins
            for login in logins.isEmpty ? [nil] : logins.map(Optional.some) {
                do throws(RuntimeFailure) {
                    try await store.pull(reference.description, credential: login)
                    measure("pull_image", hasFailed: false, since: began)
                    return .pulled(milliseconds: (node.now - began).milliseconds)
                } catch {
                    if case .unavailable = error { return .interrupted }
                    if error == .cancelled { return .interrupted }
                    measure("pull_image", hasFailed: true, since: began)
                    reason = (provided.failures + [error.description]).joined(separator: "; ")
                }
            }
        } catch {
            reason = "cannot read the image pull secrets: \(error.message)"
        }
        // An imported image has no registry; `nginx` without a tag would never start from one.
        let present: ImageRecord? = try? await store.image(reference.description)
        return present?.digests.isEmpty == true ? .imported(reason: reason) : .failed(reason: reason)
    }
}

extension Duration {
    var instant: MonotonicInstant {
        MonotonicInstant(
            nanoseconds: components.seconds * 1_000_000_000 + components.attoseconds / 1_000_000_000)
    }
}
