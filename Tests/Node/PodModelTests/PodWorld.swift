import PodModel
import Primitives
import ResourceModel

/// One pod's API object and runtime, with a `PodStateMachine` between them that is crashed, refused and
/// told things late.
struct PodWorld {
    struct Violation: Error { let text: String }

    var random: SplitMix64
    /// Of each fault, in percent.
    var faultRate = 0
    private(set) var stored: JSON?
    private(set) var runtime = RuntimeView()
    private var life: PodStateMachine
    private let bug: PodStateMachine.Bug?
    private var now = Duration.zero
    private var watch: [PodEvent] = []
    private var background: [PodEffect] = []
    private var started: Set<String> = []
    private var hasImage = false
    private var lastID = 0

    init(seed: UInt64, bug: PodStateMachine.Bug?) {
        (random, self.bug) = (SplitMix64(seed: seed), bug)
        func containers(_ names: [String]) -> JSON {
            .array(names.map { ["name": .string($0), "image": "app:1"] })
        }
        let pod: JSON = [
            "metadata": ["name": "p", "namespace": "n", "uid": "u", "resourceVersion": "1"],
            "spec": [
                "restartPolicy": ["Always", "OnFailure", "Never"][Int(seed % 3)],
                "initContainers": containers(seed % 2 == 0 ? ["init"] : []),
                "containers": containers(["a", "b"]),
            ],
        ]
        stored = pod
        life = Self.agent(for: pod, bug)
    }

    private static func agent(for pod: JSON, _ bug: PodStateMachine.Bug?) -> PodStateMachine {
        var life = PodStateMachine(
            pod, podAddress: "", hostAddress: "h", hasEngine: true, pace: RestartBackOff.Pace())
        #if SIMULATION
        life.bug = bug
        #endif
        return life
    }

    private mutating func isUnlucky() -> Bool {
        Int.random(in: 0..<100, using: &random) < faultRate
    }

    /// Performs one effect, or lets something else happen.
    /// - Parameter crashes: whether the agent dies before it learns the outcome.
    mutating func step(crashes: Bool = false) throws {
        if isUnlucky(),
            let run = runtime.containers.filter(\.isRunning).randomElement(using: &random)
        {
            end(code: .random(in: 0...1, using: &random)) { $0.id == run.id }
        }
        if isUnlucky(), isUnlucky(), !runtime.sandboxes.isEmpty {
            runtime.sandboxes[runtime.sandboxes.count - 1].isReady = false
        }
        if !watch.isEmpty, !isUnlucky(), !isUnlucky() { life.take(watch.removeFirst(), at: now) }
        if !background.isEmpty, Bool.random(using: &random) { finish(background.removeFirst()) }
        guard let effect = life.nextEffect(at: now, wallSeconds: now.components.seconds) else {
            if faultRate == 0 { end(code: 0) { $0.name == "init" } }
            if watch.isEmpty, background.isEmpty { now = max(now, life.nextRound) }
            return
        }
        var outcome = PodEvent.failed(effect, isUnlucky() ? .other("refused") : .transient)
        if effect.runsInBackground {
            outcome = .performed(effect)
            background.append(effect)
        } else if !isUnlucky() {
            let result = try perform(effect)
            // Else it has happened, and the answer is lost.
            if !isUnlucky() { outcome = result }
        }
        life.take(outcome, at: now)
        // What a pod that is gone has left is the node's to sweep, not this machine's.
        if crashes || isUnlucky() && isUnlucky(), let stored {
            (life, watch, background) = (Self.agent(for: stored, bug), [], [])
        }
    }

    mutating func delete() {
        guard var pod = stored else { return }
        pod.setValue("2026-01-01T00:00:00Z", at: "metadata.deletionTimestamp")
        store(pod)
    }

    private mutating func store(_ new: JSON) {
        var pod = new
        let version = Int(pod["metadata"]["resourceVersion"].stringValue ?? "") ?? 0
        pod.setValue(.string("\(version + 1)"), at: "metadata.resourceVersion")
        stored = pod
        watch.append(.podChanged(pod))
    }

    private mutating func end(code: Int32, where isMeant: (ContainerRun) -> Bool) {
        for (index, run) in runtime.containers.enumerated() where run.isRunning && isMeant(run) {
            runtime.containers[index].state = .terminated(
                .init(
                    exitCode: code, reason: "Error", startedAt: "t", finishedAt: "t",
                    containerID: run.id))
        }
    }

    private mutating func finish(_ effect: PodEffect) {
        switch effect {
        case .pull(let name, let image):
            let fails = isUnlucky()
            hasImage = hasImage || !fails
            let outcome: PullOutcome = fails ? .failed(reason: "no") : .pulled(milliseconds: 1)
            life.take(.pulled(container: name, image: image, outcome), at: now)
        case .stop(let stop):
            if !isUnlucky() { end(code: 143) { $0.id == stop.id } }
            life.take(.stopped(container: stop.name), at: now)
        default: break
        }
    }

    private mutating func perform(_ effect: PodEffect) throws -> PodEvent {
        lastID += 1
        switch effect {
        case .observe: return .observed(runtime)
        case .driveVolumes: return .volumesDriven(nil)
        case .admit(let launch, _, _): return .admitted(launch, hasImage: hasImage)
        case .createSandbox(let launch, let attempt):
            // As with CRI, names are unique.
            if runtime.sandboxes.contains(where: { $0.attempt == attempt }) {
                return .failed(effect, .other("name is reserved"))
            }
            let made = RuntimeView.Sandbox(
                id: "s\(lastID)", attempt: attempt, isReady: true, address: "10.0.0.2")
            runtime.sandboxes.append(made)
            return .sandboxCreated(launch, made)
        case .createContainer(let launch, let sandbox):
            guard runtime.sandboxes.contains(sandbox) else {
                return .failed(effect, .other("lost"))
            }
            runtime.containers.append(
                ContainerRun(
                    id: "c\(lastID)", name: launch.name, attempt: launch.attempt,
                    sandboxID: sandbox.id, state: .waiting(reason: "ContainerCreating")))
            return .containerCreated(launch, id: "c\(lastID)")
        case .startContainer(let launch, let id):
            guard let index = runtime.containers.firstIndex(where: { $0.id == id }),
                started.insert("\(launch.name) \(launch.attempt)").inserted,
                !runtime.containers.contains(where: { $0.name == launch.name && $0.isRunning })
            else { throw Violation(text: "\(launch) was started twice") }
            runtime.containers[index].state = .running(startedAt: "t")
        case .removeContainer(let run): runtime.containers.removeAll { $0.id == run.id }
        case .stopSandbox(let id):
            end(code: 137) { $0.sandboxID == id }
            for index in runtime.sandboxes.indices where runtime.sandboxes[index].id == id {
                runtime.sandboxes[index].isReady = false
            }
        case .removeSandbox(let id):
            runtime.sandboxes.removeAll { $0.id == id }
            runtime.containers.removeAll { $0.sandboxID == id }
        case .updateStatus(let next):
            guard let stored else { return .failed(effect, .podGone) }
            guard next["metadata"] == stored["metadata"] else { return .failed(effect, .transient) }
            store(next)
            return .statusStored(self.stored ?? next)
        case .deletePod:
            if runtime.containers.contains(where: \.isRunning) {
                throw Violation(text: "the pod was deleted while a container ran")
            }
            guard stored != nil else { return .failed(effect, .podGone) }
            stored = nil
            watch.append(.podVanished)
        case .cleanUp: runtime = RuntimeView()
        default: break
        }
        return .performed(effect)
    }
}

extension PodEffect {
    fileprivate var runsInBackground: Bool {
        switch self {
        case .pull, .stop, .probe: true
        default: false
        }
    }
}

#if !SIMULATION
extension PodStateMachine {
    /// This build has no planted bugs.
    typealias Bug = Never
}
#endif
