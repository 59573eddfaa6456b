import PodModel
import ResourceModel
import Runtimes

@testable import Containerd

/// A pod's life on a node that does all it is asked: start, a restart of the agent, deletion.
final class PodRun {
    private var pod: JSON
    private var life: PodStateMachine
    private var runtime = RuntimeView()
    private let wallSeconds: Int64
    private var effects = 0
    private var surroundings = PodSurroundings()
    private var sources = VolumeSources()
    private let requests = CRIRequests(
        owner: "n1", seccompDirectory: "/s", hasOwnPause: true, hasCgroupV2: true)
    private static let large = String(repeating: "a", count: 100_000)
    private static let largeBytes = Array(large.utf8)

    init(_ pod: JSON, at wallSeconds: Int64) {
        (self.pod, self.wallSeconds) = (pod, wallSeconds)
        life = Self.agent(for: pod)
        surroundings.configMaps = ["settings": ["small": "a", "large": Self.large]]
        sources.configMaps = ["settings": ["small": [97], "large": Self.largeBytes]]
        (surroundings.secrets, sources.secrets) = (surroundings.configMaps, sources.configMaps)
    }

    private static func agent(for pod: JSON) -> PodStateMachine {
        PodStateMachine(
            pod, podAddress: "", hostAddress: "192.0.2.1", hasEngine: true,
            pace: RestartBackOff.Pace())
    }

    func run() throws {
        for volume in pod["spec"]["volumes"].arrayValue ?? [] {
            guard
                case .files(let files)? = try? VolumeContent(volume, of: pod, sources, surroundings)
            else { continue }
            try Consumers.check(
                bytes: files.reduce(0) { $0 + $1.bytes.count } / 2, of: "half of a volume")
        }
        _ = PodHosts.file(of: pod, address: "10.0.0.2", hostFile: nil)
        _ = Eviction.victim(among: [(pod, 1 << 30), (pod, 1 << 31)], for: .memory)
        try settle()
        life = Self.agent(for: pod)
        try settle()
        pod["metadata"]["deletionTimestamp"] = .string(Timestamp.text(seconds: wallSeconds))
        life.take(.podChanged(pod), at: .zero)
        try settle()
    }

    private func settle() throws {
        let effectsMax = 200 + 30 * PodContainers.includingEphemeral(of: pod).count
        while let effect = life.nextEffect(at: .zero, wallSeconds: wallSeconds) {
            effects += 1
            if effects > effectsMax {
                throw Finding(description: "more than \(effectsMax) effects while no time passes")
            }
            do {
                life.take(try perform(effect), at: .zero)
            } catch let failure as ConfigurationFailure {
                life.take(.failed(effect, .configuration(failure.description)), at: .zero)
            }
        }
        // The node's timers count nanoseconds in 64 bits.
        _ = life.nextRound.milliseconds * 1_000_000
    }

    private func sandbox() throws -> SandboxSpec {
        var spec = SandboxSpec(name: "p", namespace: "a", uid: "u")
        spec.hostname = PodHosts.kernelName(of: pod)
        spec.resolver = ResolverConfiguration(
            of: pod, host: ResolverConfiguration(), clusterDNS: "10.96.0.10")
        (spec.hostPorts, spec.resources) = (HostPort.all(of: pod), PodResources(of: pod))
        spec.isolation = try PodIsolation(of: pod)
        return spec
    }

    private func container(_ name: String) -> JSON {
        PodContainers.includingEphemeral(of: pod).first { $0["name"] == .string(name) } ?? [:]
    }

    private func perform(_ effect: PodEffect) throws -> PodEvent {
        switch effect {
        case .observe: return .observed(runtime)
        case .measureStorage: return .storageMeasured(EphemeralStorage())
        case .admit(let launch, _, _): return .admitted(launch, hasImage: true)
        case .pull(let name, let image):
            return .pulled(container: name, image: image, .pulled(milliseconds: 1))
        case .allocate(let wanted):
            return .allocated(
                wanted,
                refusal: ResizeRejection(
                    wanted, present: life.pod, beside: [wanted], allocatable: ["cpu": "4"]))
        case .createSandbox(let launch, let attempt):
            try Consumers.check(
                bytes: requests.config(of: sandbox(), cgroup: "/c").encoded.count, of: "a sandbox")
            runtime.sandboxes = [
                .init(id: "s", attempt: attempt, isReady: true, address: "10.0.0.2")
            ]
            return .sandboxCreated(launch, runtime.sandboxes[0])
        case .createContainer(let launch, _):
            let given = container(launch.name)
            let names = (pod["spec"]["volumes"].arrayValue ?? []).compactMap {
                $0["name"].stringValue
            }
            var ground = PodGround(
                sandboxID: "s", volumes: Dictionary(names.map { ($0, "/v") }) { first, _ in first },
                logFolder: "/l")
            (ground.image, ground.memoryBytes) = (ImageRecord(id: "i"), 1 << 30)
            let environment = try ContainerEnvironment(of: given, in: pod, surroundings)
            let spec = try ContainerSpec(
                given, of: pod, attempt: launch.attempt, environment, ground)
            try Consumers.check(
                bytes: requests.config(of: spec, in: sandbox()).encoded.count, of: "a container")
            let id = "\(launch.name)-\(launch.attempt)"
            runtime.containers.append(
                ContainerRun(
                    id: id, name: launch.name, attempt: launch.attempt, sandboxID: "s",
                    state: .waiting(reason: "")))
            return .containerCreated(launch, id: id)
        case .startContainer(let launch, let id):
            let isInitial = PodContainers.initial(of: pod).contains {
                $0["name"] == .string(launch.name) && $0["restartPolicy"] == nil
            }
            set(id, isRunning: !isInitial)
        case .probe(let key):
            guard let (time, _) = life.nextProbe(key, at: .zero) else { break }
            _ = time.milliseconds * 1_000_000
            return .probed(key, ProbeAnswer(isGood: true, message: ""), isEarly: false)
        case .stop(let stop):
            _ = (
                stop.deadline.milliseconds * 1_000_000,
                stop.drainMilliseconds.map { $0 * 1_000_000 }
            )
            set(stop.id, isRunning: false)
            return .stopped(container: stop.name)
        case .updateStatus(let next):
            pod["status"] = next["status"]
            return .statusStored(pod)
        case .removeContainer(let run): runtime.containers.removeAll { $0.id == run.id }
        default: break
        }
        return .performed(effect)
    }

    private func set(_ id: String, isRunning: Bool) {
        guard let index = runtime.containers.firstIndex(where: { $0.id == id }) else { return }
        let time = Timestamp.text(seconds: wallSeconds)
        runtime.containers[index].state =
            isRunning
            ? .running(startedAt: time)
            : .terminated(
                .init(
                    exitCode: 0, reason: "Completed", startedAt: time, finishedAt: time,
                    containerID: id))
    }
}
