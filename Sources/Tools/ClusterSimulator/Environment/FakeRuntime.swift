internal import Primitives
internal import Runtimes

/// A machine's containers, as records. They outlive the agent and end with the power. The command
/// `work` succeeds after a while, `check` ends soon, and any other runs until it is stopped.
///
/// SAFETY: `@unchecked Sendable` because a run has one thread.
final class FakeRuntime: ContainerRuntime, @unchecked Sendable {
    /// What a real runtime keeps on the disk.
    struct Records {
        var sandboxes: [SandboxRecord] = []
        var containers: [ContainerRecord] = []
    }

    struct Run {
        let pod: String
        let uid: String
        let command: [String]

        var app: String { command.first ?? "" }
    }

    var records: Records = Records()
    var willStart: (Run) -> Void = { _ in }
    var willStop: (Run, _ grace: Duration) -> Void = { _, _ in }
    /// When and how a container ends by itself, beyond those two commands.
    var exit: (Run) -> (after: Duration, code: Int32)? = { _ in nil }
    var failsChecks: Bool = false
    let images: (any ImageStore)? = nil
    /// By container, the process that has frozen it.
    var freezers: [String: SimulatedProcess] = [:]
    var backupFault: BackupFault?
    private let kernel: SimulatedProcess = SimulatedProcess(on: nil)
    private var notify: (String) -> Void = { _ in }
    private var now: Int64 { Scheduler.shared.wallNanoseconds }
    private var newID: String { String(Scheduler.shared.random.next(), radix: 16) }

    var running: [Run] { records.containers.filter(\.state.isRunning).map(run) }

    var changes: AsyncStream<String> {
        let (ids, sink) = AsyncStream<String>.makeStream()
        let reader: SimulatedProcess = Scheduler.shared.current
        notify = { id in reader.post { sink.yield(id) } }
        return ids
    }

    func killAll() { for container in records.containers { end(container.id, 137, .unknown) } }

    func status() -> RuntimeStatus { RuntimeStatus(name: "process-simulated", features: []) }

    func makeSandbox(_ spec: SandboxSpec) async -> String {
        let id: String = newID
        records.sandboxes.append(SandboxRecord(id: id, spec: spec, createdAt: now, isReady: true))
        await work()
        return id
    }

    func stopSandbox(_ id: String) async {
        for container in containers(in: id) { await stopContainer(container.id, grace: .zero) }
        guard let index = records.sandboxes.firstIndex(where: { $0.id == id }) else { return }
        records.sandboxes[index].isReady = false
    }

    func removeSandbox(_ id: String) async {
        await stopSandbox(id)
        records.containers.removeAll { $0.spec.sandboxID == id }
        records.sandboxes.removeAll { $0.id == id }
    }

    func makeContainer(_ spec: ContainerSpec) async throws(RuntimeFailure) -> String {
        guard records.sandboxes.contains(where: { $0.id == spec.sandboxID && $0.isReady }) else {
            throw .unknown(id: spec.sandboxID)
        }
        for other in containers(in: spec.sandboxID)
        where other.spec.name == spec.name && other.spec.attempt == spec.attempt {
            throw .exists(name: spec.name, attempt: spec.attempt)
        }
        let id: String = newID
        records.containers.append(
            ContainerRecord(id: id, spec: spec, createdAt: now, state: .created))
        await work()
        return id
    }

    func startContainer(_ id: String) async throws(RuntimeFailure) {
        let record: ContainerRecord = try container(id)
        guard record.state == .created, let index = index(id) else {
            throw .wrongState(id: id, isRunning: record.state.isRunning)
        }
        willStart(run(record))
        records.containers[index].state = .running(process: .max, startedAt: now)
        if record.spec.command.first == "work" {
            Scheduler.shared.add((kernel, { self.end(id, 0, .completed) }), after: 8_000_000_000)
        }
        if let (time, code) = exit(run(record)) {
            Scheduler.shared.add(
                (kernel, { self.end(id, code, code == 0 ? .completed : .error) }),
                after: time.nanoseconds)
        }
        if record.spec.command.first == "check" {
            let code: Int32 = failsChecks ? 1 : 0
            Scheduler.shared.add(
                (kernel, { self.end(id, code, code == 0 ? .completed : .error) }),
                after: 2_000_000_000)
        }
        notify(id)
        await work()
    }

    func stopContainer(_ id: String, grace: Duration) async {
        guard let index = index(id), records.containers[index].state.isRunning else { return }
        willStop(run(records.containers[index]), grace)
        await pass(min(grace, .seconds(2)))
        end(id, 143, .error)
    }

    func removeContainer(_ id: String) throws(RuntimeFailure) {
        guard let index = index(id) else { return }
        if records.containers[index].state.isRunning { throw .wrongState(id: id, isRunning: true) }
        records.containers.remove(at: index)
    }

    func sandboxes() -> [SandboxRecord] { records.sandboxes }
    func sandboxes(ofPod uid: String) -> [SandboxRecord] {
        sandboxes().filter { $0.spec.uid == uid }
    }
    func containers() -> [ContainerRecord] { records.containers }

    func containers(in sandbox: String) -> [ContainerRecord] {
        records.containers.filter { $0.spec.sandboxID == sandbox }
    }

    func container(_ id: String) throws(RuntimeFailure) -> ContainerRecord {
        guard let index = index(id) else { throw .unknown(id: id) }
        return records.containers[index]
    }

    func stats(_ id: String) -> ContainerStats {
        ContainerStats(cpuNanoseconds: 0, memoryBytes: 1 << 20, processes: 1)
    }

    // These containers have no cgroups, namespaces or streams.
    func limitPods(to allocatable: CgroupLimits) {}
    func resize(_ id: String, to limits: CgroupLimits, in pod: SandboxSpec) {}
    func networkNamespace(of sandbox: String) -> String? { nil }
    func placement(of sandbox: String) -> SandboxPlacement? { nil }
    func attach(to id: String, withInput: Bool) -> (any ExecStream)? { nil }
    func readLog(of id: String, _ query: LogQuery, _ give: ([UInt8]) async throws -> Void) {}

    func execute(_ spec: ExecSpec, in id: String) throws(RuntimeFailure) -> any ExecStream {
        throw .unsupported("simulated containers run no programs")
    }

    private func index(_ id: String) -> Int? { records.containers.firstIndex { $0.id == id } }

    private func work() async { await pass(.milliseconds(Scheduler.shared.random.below(200))) }

    private func run(_ container: ContainerRecord) -> Run {
        let pod: SandboxSpec? = records.sandboxes.first { $0.id == container.spec.sandboxID }?.spec
        return Run(pod: pod?.name ?? "", uid: pod?.uid ?? "", command: container.spec.command)
    }

    private func end(_ id: String, _ code: Int32, _ reason: ContainerExit.Reason) {
        guard let index = index(id), case .running(_, let start) = records.containers[index].state
        else { return }
        records.containers[index].state = .exited(
            ContainerExit(code: code, reason: reason, startedAt: start, finishedAt: now))
        notify(id)
    }
}
