internal import Environment
internal import HostSystem
internal import MachineChecks
internal import PodModel
internal import Reconciliation
internal import Runtimes

/// Finds out whether the runtime can create containers by creating one. The failure of a user's pod
/// proves nothing, since its spec may be at fault; it only brings the next trial forward.
struct RuntimeCanary {
    private static let name: String = "keelson-runtime-check"
    private static let idleMilliseconds: Int64 = 600_000
    private static let suspectMilliseconds: Int64 = 60_000

    private let runtime: any ContainerRuntime
    private let imageName: String
    private let logDirectory: String
    private let clockwork: Clockwork
    private var lastSuccess: MonotonicInstant?
    private var hasFailed: Bool = false
    /// Set by the second failure in a row. It keeps its first text, since the engine's have IDs.
    private(set) var problem: MachineProblem?

    init(_ runtime: any ContainerRuntime, settings: NodeSettings, clockwork: Clockwork) {
        self.runtime = runtime
        imageName = settings.pauseImage
        logDirectory = settings.dataFolder + "/runtime-check"
        self.clockwork = clockwork
    }

    mutating func check(beside workers: [PodWorker]) async {
        var pause: Int64 = Self.idleMilliseconds
        for worker in workers where await worker.life.failsToCreate {
            pause = Self.suspectMilliseconds
        }
        let now: MonotonicInstant = clockwork.monotonic()
        guard hasFailed || lastSuccess.map({ $0.adding(milliseconds: pause) < now }) ?? true,
            // A runtime that is not ready shows in the Node's Ready condition.
            await runtime.status().problem == nil
        else { return }
        do {
            try await runContainer()
            (lastSuccess, hasFailed, problem) = (now, false, nil)
        } catch RuntimeFailure.unavailable, RuntimeFailure.cancelled {
            return
        } catch {
            let reason: String = "\(error)".split(whereSeparator: \.isNewline).joined(
                separator: " ")
            if hasFailed, problem == nil {
                problem = MachineProblem(
                    .runtime,
                    "the container runtime cannot create containers: \(reason.prefix(600)). Repair or "
                        + "reinstall containerd, runc and the CNI plugins; see containerd.log in "
                        + "the node's directory. To try again, run: keelson doctor")
            }
            hasFailed = true
        }
        // What stays is removed before the next trial, or as a stranger after a restart.
        try? await removeSandboxes()
    }

    private func runContainer() async throws {
        try await removeSandboxes()
        try HostFiles.makeFolder(logDirectory)
        var sandbox: SandboxSpec = SandboxSpec(
            name: Self.name, namespace: "kube-system", uid: Self.name)
        sandbox.hostname = Self.name
        sandbox.logDirectory = logDirectory
        let id: String = try await runtime.makeSandbox(sandbox)
        // An engine that is managed elsewhere has a pause image of its own.
        guard let image = try await runtime.images?.image(imageName) else { return }
        var container: ContainerSpec = ContainerSpec(
            sandboxID: id, name: "check", command: ["/pause"],
            log: LogPolicy(path: logDirectory + "/check.log"))
        container.image = image.id
        container.sandbox = sandbox
        // Limits take the branches that depend on the machine's cgroups.
        container.limits.memoryBytesMax = 64 << 20
        try await runtime.startContainer(try await runtime.makeContainer(container))
    }

    private func removeSandboxes() async throws(RuntimeFailure) {
        for sandbox in try await runtime.sandboxes(ofPod: Self.name) {
            try await runtime.removeSandbox(sandbox.id)
        }
    }
}
