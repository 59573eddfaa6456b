internal import HostNetwork
internal import HostSystem
internal import Kinds
package import Logging
internal import ResourceModel
package import Runtimes

/// Pods in an engine that speaks CRI v1. Containers without an image (`image: host`) run in a
/// process runtime, inside the network namespace of their sandbox.
///
/// Lists always come from the engine. Only details are cached, for as long as the list shows the
/// same state.
package actor CRIRuntime: ContainerRuntime {
    /// What a sandbox keeps for as long as it is ready.
    struct SandboxDetails {
        var address: String
        /// Its pause process; nil if the engine does not tell.
        var process: Int64?
        var hasHostNetwork: Bool
        /// The pod's cgroup; nil for a sandbox of a release without pod cgroups.
        var cgroup: String?
        var firstHostID: Int64?
    }

    /// What `Version` and `Status` say once.
    struct Engine {
        var name: String
        var version: String
        var requests: CRIRequests
        var cgroups: PodCgroups
        var handlers: [String]
    }

    nonisolated let client: CRIClient
    nonisolated let hosts: ProcessRuntime
    /// Nil for an engine that is managed elsewhere.
    let daemon: ContainerdDaemon?
    nonisolated let library: ImageLibrary
    let nodeDirectory: String
    private let hasCgroupV2: Bool
    let log: Logger
    let announce: AsyncStream<String>.Continuation
    package nonisolated let changes: AsyncStream<String>

    var knownEngine: Engine?
    /// The engine's last response to `Status`.
    private var reported = ProtobufMessage<CRI.StatusResponse>()
    var sandboxFaults: Set<SandboxFault> = []
    var stoppingSandboxes: Set<String> = []
    var sandboxDetails: [String: SandboxDetails] = [:]
    /// By ID.
    var containerDetails: [String: (state: CRI.ContainerState, record: ContainerRecord)] = [:]
    /// By container ID: the pod's cgroup, and its count of OOM kills when the container was created.
    var oomWatches: [String: (cgroup: String, kills: Int)] = [:]
    /// Since when the engine has not answered the poll, and why; nil while it does.
    var outage: (since: ContinuousClock.Instant, reason: String)?
    var lastAnswer: ContinuousClock.Instant = .now
    nonisolated let daemonProbes: Wakeups = Wakeups()
    /// Why our own containerd cannot be started.
    var daemonProblem: String?
    /// The ranges of IDs of the sandboxes that are being created.
    var reservedHostIDs: Set<Int64> = []
    var isSteeringAddress: Bool = false
    /// What all pods together may use, and what the cgroups above them were last given.
    var allocatable: CgroupLimits?
    var appliedShares: (allocatable: CgroupLimits, burstableCPUThousandths: Int64)?

    /// - Parameter hosts: has recovered already.
    package init(
        socket: String, daemon: ContainerdDaemon?, hosts: ProcessRuntime, nodeDirectory: String,
        hasCgroupV2: Bool = HostFiles.status("/sys/fs/cgroup/cgroup.controllers") != nil,
        log: Logger
    ) {
        client = CRIClient(socket: socket)
        library = ImageLibrary(client, paths: daemon?.paths, log: log)
        self.hasCgroupV2 = hasCgroupV2
        self.daemon = daemon
        self.hosts = hosts
        self.nodeDirectory = nodeDirectory
        self.log = log
        (changes, announce) = AsyncStream.makeStream(bufferingPolicy: .bufferingNewest(4_096))
    }

    package nonisolated var images: (any ImageStore)? { library }

    package func status() async -> RuntimeStatus {
        var problem: String?
        do throws(RuntimeFailure) {
            _ = try await engine()
            problem = try await unmetCondition()
        } catch {
            // A restart of the engine takes a moment, and must not cost the node its endpoints.
            let isBrief: Bool = outage.map { $0.since.duration(to: .now) < .seconds(30) } ?? true
            if knownEngine == nil || !isBrief { problem = error.description }
        }
        var status: RuntimeStatus = await hosts.status()
        status.name = knownEngine?.name ?? "containerd"
        status.version = knownEngine?.version ?? "unknown"
        status.handlers = knownEngine?.handlers ?? []
        for handler in reported.runtimeHandlers {
            status.handlerFeatures[handler.name] = RuntimeStatus.HandlerFeatures(
                recursiveReadOnlyMounts: handler.features.recursiveReadOnlyMounts,
                userNamespaces: handler.features.userNamespaces)
        }
        status.supportsGroupsPolicy = reported.features.supplementalGroupsPolicy
        status.problem = daemonProblem ?? problem
        return status
    }

    func unmetCondition() async throws(RuntimeFailure) -> String? {
        reported = try await client.call(CRI.StatusRequest.self, timeout: .seconds(10))
        return reported.status.conditions
            .first { ["RuntimeReady", "NetworkReady"].contains($0.type) && !$0.status }
            .map { condition in
                let text: String = "\(condition.type)=false: \(condition.message)"
                guard condition.type == "NetworkReady",
                    ExternalCNI.isInUse(nodeDirectory: nodeDirectory)
                else { return text }
                return "\(text); \(BuiltInPart.podNetwork.disabledMessage), so install a CNI plugin"
            }
    }

    func engine() async throws(RuntimeFailure) -> Engine {
        if let knownEngine { return knownEngine }
        // A containerd that still has the configuration of an earlier server must not be asked.
        try await daemon?.ensureConfigured()
        let version: ProtobufMessage<CRI.VersionResponse> = try await client.call(
            CRI.VersionRequest.self, timeout: .seconds(10))
        let info: [String: String] = try await client.call(CRI.StatusRequest.self) {
            $0.verbose = true
        }.info
        // Another engine than containerd has no such settings.
        let settings: JSON? = (try? JSON(parsing: info["config"] ?? ""))["containerd"]
        let runtimes: JSON? = settings["runtimes"]
        let usesSystemd: Bool =
            version.runtimeName == "cri-o"
            || runtimes[settings["defaultRuntimeName"].stringValue ?? ""]["options"][
                "SystemdCgroup"]
                == true
        let engine: Engine = Engine(
            name: version.runtimeName, version: String(version.runtimeVersion.trimmingPrefix("v")),
            requests: CRIRequests(
                owner: nodeDirectory, seccompDirectory: nodeDirectory + "/seccomp",
                hasOwnPause: daemon != nil, hasCgroupV2: hasCgroupV2),
            cgroups: PodCgroups(usesSystemd ? .systemd : .cgroupfs),
            handlers: (runtimes.objectValue?.members ?? []).map(\.name).sorted())
        knownEngine = engine
        return engine
    }
}
