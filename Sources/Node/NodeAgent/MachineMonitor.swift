internal import APIClient
internal import HostNetwork
internal import HostSystem
internal import Logging
internal import MachineChecks
internal import NetworkAgent
internal import Planning
internal import Reconciliation
internal import ResourceModel
internal import Runtimes
internal import Synchronization

/// Checks the node's machine for as long as the node runs, and reports what is wrong in the Node's
/// conditions, as Events and in the log.
struct MachineMonitor {
    private static let intervalMilliseconds: Int64 = 10_000

    private let settings: NodeSettings
    private let client: ObjectClient
    private let recorder: EventRecorder
    private let clockwork: Clockwork
    private let log: Logger
    private let hasPodNetwork: Bool
    private let runtime: any ContainerRuntime
    private let services: ServiceAgent?
    private let progress: CheckProgress
    private var round: Int = 0
    private var canary: RuntimeCanary
    /// A module that was there once stays, or is loaded on demand. Only br_netfilter is not.
    private var unproven: [KernelModule] = KernelModule.allCases.filter { $0 != .bridgeNetfilter }
    private var clockProblem: MachineProblem?
    /// By path.
    private var forecasts: [String: DiskForecast] = [:]
    private var logged: [MachineProblem] = []

    init(
        _ settings: NodeSettings, client: ObjectClient, runtime: any ContainerRuntime,
        services: ServiceAgent?, progress: CheckProgress, recorder: EventRecorder,
        clockwork: Clockwork, log: Logger
    ) {
        (self.runtime, self.services, self.progress) = (runtime, services, progress)
        self.settings = settings
        self.client = client
        self.recorder = recorder
        self.clockwork = clockwork
        self.log = log
        hasPodNetwork = runtime.images != nil
        canary = RuntimeCanary(runtime, settings: settings, clockwork: clockwork)
    }

    /// Runs until the task is cancelled.
    /// - Parameter workers: those of the node's pods.
    mutating func run(workers: () async -> [PodWorker]) async {
        while true {
            // Also at first: the pod network is being set up.
            await clockwork.pause(milliseconds: Self.intervalMilliseconds)
            defer { progress.end() }
            progress.begin("its disks", limit: .seconds(45))
            var problems: [MachineProblem] = await diskProblems()
            progress.begin("its network and containerd", limit: .seconds(300))
            await checkClock()
            problems += [clockProblem].compactMap { $0 }
            if hasPodNetwork {
                problems += await networkProblems()
                problems += (await services?.checkPaths() ?? []).map {
                    MachineProblem(.network, $0)
                }
                problems += await runtime.repairSandboxes().map { MachineProblem(.sandbox, $0) }
                await canary.check(beside: await workers())
                problems += [canary.problem].compactMap { $0 }
            }
            if Task.isCancelled { return }
            for problem in problems where !logged.contains(problem) {
                log.warning("machine check failed", metadata: ["reason": "\(problem.message)"])
            }
            logged = problems
            // What the API does not take now is reported by the next round.
            try? await report(problems)
        }
    }

    private mutating func diskProblems() async -> [MachineProblem] {
        round += 1
        let writes: Bool = round % 5 == 0 || logged.contains { $0.kind == .disk }
        let (directory, others): (String, [String]) = (
            settings.dataFolder, hasPodNetwork ? ["/run/keelson", "/var/lib/cni"] : []
        )
        // It throws only when the task is cancelled.
        let disks: [DiskCheck.Disk]? = try? await offPoolUntilCancelled {
            DiskCheck.disks(nodeDirectory: directory, others: others, writes: writes)
        }
        var problems: [MachineProblem?] = []
        for disk in disks ?? [] {
            if let usage = disk.usage {
                forecasts[disk.path, default: DiskForecast()].observe(
                    usage, atSeconds: clockwork.wall().seconds)
            }
            problems.append(disk.problem ?? forecasts[disk.path]?.problem(at: disk.path))
        }
        return problems.compactMap { $0 }
    }

    private mutating func networkProblems() async -> [MachineProblem] {
        // These checks know only what the built-in pod network needs.
        guard !ExternalCNI.isInUse(nodeDirectory: settings.dataFolder) else { return [] }
        let (modules, port): ([KernelModule], UInt16?) = (unproven, settings.apiPort)
        let isSetUp: Bool = !HostFiles.names(in: settings.dataFolder + "/cni").isEmpty
        // The closure does not throw.
        let found: ([KernelModule], [MachineProblem])? = await runBlocking {
            let disabled: [MachineProblem] = isSetUp ? KernelInspection.disabledFeatures() : []
            return (
                KernelInspection.missing(of: modules),
                disabled + FirewallInspection.problems(apiPort: port)
            )
        }
        guard let (missing, others) = found else { return [] }
        unproven = missing
        let needsTunnel: Bool = missing.contains(.vxlan) ? await hasDistantNode() : false
        return missing.filter { $0 != .vxlan || needsTunnel }.map(KernelInspection.problem) + others
    }

    private func hasDistantNode() async -> Bool {
        // Without the API nothing can be reported anyway.
        let list: JSON? = try? await client.call(APIRequest("GET", "/api/v1/nodes"))
        let addresses: [String] = (list["items"].arrayValue ?? [])
            .flatMap { Node($0).status.addresses }.filter { $0.type == "InternalIP" }.map(\.address)
        return await runBlocking { addresses.contains(where: PodNetworkHost.isRouted) }
    }

    /// Servers compare their clocks in `keelson status`.
    private mutating func checkClock() async {
        guard settings.apiPort == nil else { return }
        let sent: Int64 = clockwork.wall().seconds
        // A server that is away, or of an earlier release, leaves the last verdict standing.
        let response: JSON? = try? await client.call(APIRequest("GET", "/keelson/v1/time"))
        guard let remote = Timestamp.seconds(response["time"].stringValue ?? "") else { return }
        clockProblem =
            ClockSkew(sent: sent, remote: remote, received: clockwork.wall().seconds).problem
    }

    /// Goes by the Node as the cluster has it, since a restore may have brought old problems back.
    private mutating func report(_ problems: [MachineProblem]) async throws(APIFailure) {
        guard !problems.isEmpty || !progress.isNodeClear.load(ordering: .relaxed) else { return }
        var address: ObjectClient.Address = ObjectClient.Address(.node, name: settings.name)
        var node: JSON = try await client.get(address)
        let before: [MachineProblem] = MachineProblem.all(of: node)
        let old: [JSON] = Conditions(of: node).list
        let new: [JSON] = MachineProblem.conditions(
            old, reporting: problems, at: clockwork.wall().json)
        if new != old {
            node[as: Node.self].status.conditions = new.map(CoreV1.NodeCondition.init)
            address.subresource = "status"
            _ = try await client.update(node, at: address)
        }
        for problem in problems where !before.contains(problem) {
            await recorder.tell(
                EventNote(
                    about: Resource(node).reference, uid: Resource(node).uid, type: .warning,
                    reason: problem.kind.rawValue, message: problem.message, component: "kubelet"))
        }
    }
}

/// The check that is under way. One that hangs leaves all results out of date.
final class CheckProgress: Sendable {
    /// Whether the Node had no problem at the last heartbeat.
    let isNodeClear: Atomic<Bool> = Atomic(false)
    private let current:
        Mutex<(subject: String, limit: Duration, start: SuspendingClock.Instant)?> =
            Mutex(nil)

    func begin(_ subject: String, limit: Duration) {
        current.withLock { $0 = (subject, limit, .now) }
    }

    func end() { current.withLock { $0 = nil } }

    var problem: String? {
        guard let check = current.withLock({ $0 }), .now - check.start > check.limit else {
            return nil
        }
        return
            "the node's check of \(check.subject) has hung for over \(check.limit.components.seconds) s, "
            + "so its results are out of date. See dmesg and the node's log"
    }
}
