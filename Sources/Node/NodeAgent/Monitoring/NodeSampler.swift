internal import Glibc
internal import HostSystem
internal import NodeMetrics
internal import Objects
internal import PodModel
internal import ResourceModel
internal import Runtimes

/// Measures the node when a client asks. Between requests it does nothing.
actor NodeSampler {
    /// What takes a walk through directories, or a request to the API server.
    private struct Storage: Sendable {
        var volumes: [VolumeSample] = []
        var ephemeral: EphemeralStorage?
    }

    /// A pod before its cgroups are read.
    private struct Found: Sendable {
        var pod: PodSample
        var placement: SandboxPlacement?
        /// The main processes of host containers, by container ID.
        var processes: [String: Int32] = [:]
    }

    /// The kubelet's `volumeStatsAggPeriod`.
    private static let storagePeriod: Duration = .seconds(60)

    private let settings: NodeSettings
    private let runtime: any ContainerRuntime
    private var rates: CPURates = CPURates()
    /// By pod UID.
    private var storage: [String: (value: Storage, time: ContinuousClock.Instant)] = [:]
    private var isMeasuringStorage: Bool = false

    init(_ settings: NodeSettings, runtime: any ContainerRuntime) {
        self.settings = settings
        self.runtime = runtime
    }

    /// CPU, memory, disk I/O and network.
    func sample(_ workers: [PodWorker]) async -> NodeSample {
        // The sample says that the runtime is away.
        let found: [Found]? = try? await runningPods(workers)
        // Reading does not throw.
        var sample: NodeSample =
            await runBlocking { [settings] in Self.read(found ?? [], settings) }
        sample.hasFailed = found == nil
        await completeFromRuntime(&sample)
        rates.fill(&sample)
        return sample
    }

    /// The same with volumes, logs and writable layers.
    func sampleWithStorage(_ workers: [PodWorker]) async -> NodeSample {
        await measureStorage(workers, withEphemeral: true)
        var sample: NodeSample = await sample(workers)
        for index in sample.pods.indices {
            guard let known = storage[sample.pods[index].uid]?.value else { continue }
            sample.pods[index].volumes = known.volumes
            guard let ephemeral = known.ephemeral else { continue }
            sample.pods[index].ephemeralBytes = ephemeral.totalBytes
            for (name, bytes) in ephemeral.volumeBytes.sorted(by: { $0.key < $1.key }) {
                var usage: FileSystemUsage = sample.fileSystem ?? FileSystemUsage()
                usage.usedBytes = bytes
                sample.pods[index].volumes.append(
                    VolumeSample(name: name, claim: nil, usage: usage))
            }
            for (place, container) in sample.pods[index].containers.enumerated() {
                let layer: Int64 = (try? await runtime.stats(container.id).writableLayerBytes) ?? 0
                sample.pods[index].containers[place].writableLayerBytes = layer
                sample.pods[index].containers[place].logBytes =
                    ephemeral.containerBytes[container.name]
                sample.pods[index].ephemeralBytes? += layer
            }
        }
        return sample
    }

    /// The file systems of claims, each once, by `NAMESPACE` and claim.
    func claims(_ workers: [PodWorker]) async -> [(namespace: String, volume: VolumeSample)] {
        await measureStorage(workers, withEphemeral: false)
        var seen: Set<[String?]> = []
        return workers.flatMap { worker in
            (storage[worker.uid]?.value.volumes ?? []).map { (worker.address.namespace, $0) }
        }.filter { seen.insert([$0.0, $0.1.claim]).inserted }
    }

    /// One measurement at a time, so a file system that hangs holds one request and one thread.
    private func measureStorage(_ workers: [PodWorker], withEphemeral: Bool) async {
        guard !isMeasuringStorage else { return }
        isMeasuringStorage = true
        defer { isMeasuringStorage = false }
        let uids: Set<String> = Set(workers.map(\.uid))
        storage = storage.filter {
            uids.contains($0.key) && $0.value.time.duration(to: .now) < Self.storagePeriod
        }
        for worker in workers {
            let pod: JSON = await worker.life.pod
            guard Pod(pod).phase == .running else { continue }
            if storage[worker.uid] == nil {
                let volumes: [VolumeSample] = await Self.claims(of: pod, worker.factory)
                storage[worker.uid] = (Storage(volumes: volumes), .now)
            }
            guard withEphemeral, storage[worker.uid]?.value.ephemeral == nil else { continue }
            // Without containers it leaves out their writable layers.
            let ephemeral: EphemeralStorage = await worker.factory.ephemeralStorage(of: [])
            storage[worker.uid]?.value.ephemeral = ephemeral
        }
    }

    private static func claims(of pod: JSON, _ factory: ContainerFactory) async -> [VolumeSample] {
        var found: [VolumeSample] = []
        for volume in Pod(pod).spec.volumes {
            let name: String = volume.name
            let generated: String? = volume.ephemeral.map { _ in "\(Pod(pod).name)-\(name)" }
            // What cannot be measured now is left out until the next period.
            guard let claim = volume.persistentVolumeClaim?.claimName ?? generated,
                let path = try? await factory.directory(ofClaim: claim),
                let usage = await runBlocking({ fileSystem(at: path) })
            else { continue }
            found.append(VolumeSample(name: name, claim: claim, usage: usage))
        }
        return found
    }

    private func runningPods(_ workers: [PodWorker]) async throws(RuntimeFailure) -> [Found] {
        let records: [String?: [ContainerRecord]] = Dictionary(
            grouping: try await runtime.containers().filter(\.state.isRunning)
        ) { $0.spec.labels[PodWorker.uidLabel] }
        var all: [Found] = []
        for worker in workers {
            guard let running = records[worker.uid], let newest = running.last else { continue }
            let sandbox: String = newest.spec.sandboxID
            var found: Found = Found(
                pod: PodSample(
                    name: worker.address.name, namespace: worker.address.namespace, uid: worker.uid),
                placement: await runtime.placement(of: sandbox))
            (found.pod.sandboxID, found.pod.sandboxImage) = (sandbox, settings.pauseImage)
            found.pod.whole.startSeconds =
                Pod(await worker.life.pod).status.startTime?.seconds
                ?? newest.createdAt / 1_000_000_000
            for record in running {
                guard case .running(let process, let start) = record.state else { continue }
                let named: String? = await worker.spec(of: record.spec.name)["image"].stringValue
                var container: ContainerSample = ContainerSample(
                    name: record.spec.name, id: record.id, image: named ?? record.spec.image)
                container.own.startSeconds = start / 1_000_000_000
                found.pod.containers.append(container)
                if process > 0 { found.processes[record.id] = process }
            }
            all.append(found)
        }
        return all.sorted { ($0.pod.namespace, $0.pod.name) < ($1.pod.namespace, $1.pod.name) }
    }

    /// What no cgroup has counted is asked of the runtime, which sums a host container's processes.
    private func completeFromRuntime(_ sample: inout NodeSample) async {
        let lacking: [String] = sample.pods.flatMap(\.containers).filter {
            $0.own.usage.cpuNanoseconds == nil || $0.own.usage.workingSetBytes == nil
        }.map(\.id)
        let stats: [String: ContainerStats] =
            lacking.isEmpty ? [:] : await runtime.stats(of: lacking)
        for index in sample.pods.indices {
            var pod: PodSample = sample.pods[index]
            for place in pod.containers.indices {
                guard let given = stats[pod.containers[place].id] else { continue }
                var usage: CgroupUsage = pod.containers[place].own.usage
                usage.cpuNanoseconds = usage.cpuNanoseconds ?? given.cpuNanoseconds
                usage.workingSetBytes = usage.workingSetBytes ?? given.memoryBytes
                usage.memoryBytes = usage.memoryBytes ?? given.memoryBytes
                usage.rssBytes = usage.rssBytes ?? given.memoryBytes
                pod.containers[place].own.usage = usage
            }
            if pod.whole.usage.workingSetBytes == nil {
                pod.whole.usage = CgroupUsage(sum: pod.containers.map(\.own.usage))
            }
            sample.pods[index] = pod
        }
    }

    /// Blocks.
    private static func read(_ pods: [Found], _ settings: NodeSettings) -> NodeSample {
        let cgroups: CgroupReader = CgroupReader()
        var sample: NodeSample = NodeSample(name: settings.name, nanoseconds: HostClock.now())
        (sample.processors, sample.memoryBytes) = (settings.processors, settings.memoryBytes)
        // The same figures as in metrics.k8s.io.
        let machine: ContainerStats = UsageReporter.machine()
        var usage: CgroupUsage = cgroups.usage(of: "")
        (usage.cpuNanoseconds, usage.workingSetBytes) = (
            machine.cpuNanoseconds, machine.memoryBytes
        )
        usage.memoryBytes = max(usage.memoryBytes ?? 0, machine.memoryBytes)
        sample.machine.usage = usage
        sample.machine.startSeconds = KernelText.table(HostFiles.text("/proc/stat"))["btime"] ?? 0
        sample.machine.interfaces = KernelText.interfaces(HostFiles.text("/proc/net/dev"))
        sample.fileSystem = fileSystem(at: settings.dataFolder)
        sample.devices = KernelText.devices(diskstats: HostFiles.text("/proc/diskstats"))
        sample.tasksMax = KernelText.number(HostFiles.text("/proc/sys/kernel/pid_max"))
        // The fourth word is RUNNING/ALL.
        sample.tasks = KernelText.rows(HostFiles.text("/proc/loadavg")).first?.dropFirst(3).first
            .flatMap { Int64($0.drop(while: \.isNumber).dropFirst()) }
        sample.pods = pods.map { read($0, cgroups) }
        return sample
    }

    private static func read(_ found: Found, _ cgroups: CgroupReader) -> PodSample {
        var pod: PodSample = found.pod
        let parent: String? = found.placement?.cgroup
        pod.whole.cgroup = parent ?? "/pod" + pod.uid
        if let parent { pod.whole.usage = cgroups.usage(of: parent) }
        if let process = found.placement?.networkProcess {
            pod.whole.interfaces = KernelText.interfaces(HostFiles.text("/proc/\(process)/net/dev"))
        }
        let children: [String] = parent.map(cgroups.children) ?? []
        for (index, container) in pod.containers.enumerated() {
            var (cgroup, usage): (String?, CgroupUsage) = (nil, CgroupUsage())
            if let process = found.processes[container.id] {
                (cgroup, usage) = cgroups.usage(ofProcess: process, container: container.id)
            } else if let child = children.first(where: { $0.contains(container.id) }) {
                let path: String = pod.whole.cgroup + "/" + child
                (cgroup, usage) = (path, cgroups.usage(of: path))
            }
            pod.containers[index].own.cgroup = cgroup ?? pod.whole.cgroup + "/" + container.id
            pod.containers[index].own.usage = usage
        }
        return pod
    }

    private static func fileSystem(at path: String) -> FileSystemUsage? {
        guard let facts = NodePressure.fileSystem(of: path) else { return nil }
        var usage: FileSystemUsage = FileSystemUsage()
        usage.capacityBytes = Int64(clamping: facts.f_blocks &* facts.f_frsize)
        usage.availableBytes = Int64(clamping: facts.f_bavail &* facts.f_frsize)
        usage.usedBytes = Int64(clamping: (facts.f_blocks &- facts.f_bfree) &* facts.f_frsize)
        (usage.inodes, usage.freeInodes) = (
            Int64(clamping: facts.f_files), Int64(clamping: facts.f_ffree)
        )
        return usage
    }
}
