package import Logging
internal import PodModel
internal import ResourceModel
package import Runtimes
internal import Wire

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
    }

    /// What `Version` and `Status` say once.
    struct Engine {
        var name: String
        var version: String
        var requests: CRIRequests
    }

    nonisolated let client: CRIClient
    nonisolated let hosts: ProcessRuntime
    /// Nil for an engine that is managed elsewhere.
    let daemon: ContainerdDaemon?
    let nodeDirectory: String
    let log: Logger
    let announce: AsyncStream<String>.Continuation
    package nonisolated let changes: AsyncStream<String>

    private var knownEngine: Engine?
    var sandboxDetails: [String: SandboxDetails] = [:]
    /// By ID, with CRI's number of the state.
    var containerDetails: [String: (state: Int64, record: ContainerRecord)] = [:]
    /// Since when the engine has not answered the poll, and why; nil while it does.
    var outage: (since: ContinuousClock.Instant, reason: String)?
    /// Why our own containerd cannot be started.
    var daemonProblem: String?

    /// - Parameter hosts: has recovered already.
    package init(
        socket: String, daemon: ContainerdDaemon?, hosts: ProcessRuntime, nodeDirectory: String,
        log: Logger
    ) {
        client = CRIClient(socket: socket)
        self.daemon = daemon
        self.hosts = hosts
        self.nodeDirectory = nodeDirectory
        self.log = log
        (changes, announce) = AsyncStream.makeStream(bufferingPolicy: .bufferingNewest(4_096))
    }

    package nonisolated var images: (any ImageStore)? { client }

    package func status() async -> RuntimeStatus {
        var problem: String?
        do throws(RuntimeFailure) {
            _ = try await engine()
            problem = try await unmetCondition()
        } catch {
            // A restart of the engine takes a moment, and must not cost the node its endpoints.
            let isBrief: Bool = outage.map { $0.since.duration(to: .now) < .seconds(30) } ?? true
            if knownEngine == nil || !isBrief { problem = daemonProblem ?? error.description }
        }
        var status: RuntimeStatus = await hosts.status()
        status.name = knownEngine?.name ?? "containerd"
        status.version = knownEngine?.version ?? "unknown"
        status.problem = problem
        return status
    }

    private func unmetCondition() async throws(RuntimeFailure) -> String? {
        try await client.call("Status", timeout: .seconds(10)).message(1).messages(1)
            .first { ["RuntimeReady", "NetworkReady"].contains($0.text(1)) && $0.number(2) == 0 }
            .map { "\($0.text(1))=false: \($0.text(4))" }
    }

    func engine() async throws(RuntimeFailure) -> Engine {
        if let knownEngine { return knownEngine }
        let version: CRIMessage = try await client.call("Version", timeout: .seconds(10))
        let info: [String: String] = try await client.call("Status") { $0.write(1, true) }.map(2)
        // With the systemd cgroup driver the parent must be a slice.
        let usesSystemd: Bool =
            version.text(2) == "cri-o" || (info["config"] ?? "").contains("\"SystemdCgroup\":true")
        let engine: Engine = Engine(
            name: version.text(2), version: String(version.text(3).trimmingPrefix("v")),
            requests: CRIRequests(
                owner: nodeDirectory, cgroupParent: usesSystemd ? "keelson.slice" : "/keelson-pods",
                seccompDirectory: nodeDirectory + "/seccomp", hasOwnPause: daemon != nil))
        knownEngine = engine
        return engine
    }

    // MARK: Sandboxes

    package func makeSandbox(_ spec: SandboxSpec) async throws(RuntimeFailure) -> String {
        let requests: CRIRequests = try await engine().requests
        // A sandbox that fails for lack of a network cannot be torn down either.
        if !spec.isolation.hasHostNetwork, let problem = try await unmetCondition() {
            throw .unavailable("the pod network is not ready: \(problem)")
        }
        try await daemon?.ensurePauseImage(client)
        try host { () throws(HostFailure) in try HostFiles.makeFolder(spec.logDirectory) }
        return try await client.call("RunPodSandbox", timeout: .seconds(240)) {
            $0.message(1) { requests.write(spec, to: &$0) }
        }.text(1)
    }

    package func stopSandbox(_ id: String) async throws(RuntimeFailure) {
        try await hosts.stopSandbox(id)
        try await client.dispose("StopPodSandbox", id)
    }

    package func removeSandbox(_ id: String) async throws(RuntimeFailure) {
        try await hosts.removeSandbox(id)
        try await client.dispose("StopPodSandbox", id)
        try await client.dispose("RemovePodSandbox", id)
    }

    package func sandboxes() async throws(RuntimeFailure) -> [SandboxRecord] {
        try await sandboxes(labels: [:])
    }

    package func sandboxes(ofPod uid: String) async throws(RuntimeFailure) -> [SandboxRecord] {
        try await sandboxes(labels: [CRIRequests.uidLabel: uid])
    }

    func listSandboxes(labels: [String: String] = [:]) async throws(RuntimeFailure) -> [CRIMessage]
    {
        var selector: [String: String] = labels
        selector[CRIRequests.ownerLabel] = nodeDirectory
        return try await client.call("ListPodSandbox") { $0.message(1) { $0.map(3, selector) } }
            .messages(1)
    }

    private func sandboxes(labels: [String: String]) async throws(RuntimeFailure) -> [SandboxRecord]
    {
        var records: [SandboxRecord] = []
        for item in try await listSandboxes(labels: labels) {
            let metadata: CRIMessage = item.message(2)
            var record: SandboxRecord = SandboxRecord(
                id: item.text(1),
                spec: SandboxSpec(
                    name: metadata.text(1), namespace: metadata.text(3), uid: metadata.text(2),
                    attempt: Int(metadata.number(4)), labels: item.map(5)),
                createdAt: item.number(4), isReady: item.number(3) == 0)
            do throws(RuntimeFailure) {
                if record.isReady { record.spec.address = try await details(of: record.id).address }
                records.append(record)
            } catch {
                guard case .unknown = error else { throw error }
            }
        }
        return records.sorted { ($0.spec.attempt, $0.createdAt) < ($1.spec.attempt, $1.createdAt) }
    }

    func details(of sandbox: String) async throws(RuntimeFailure) -> SandboxDetails {
        if let known = sandboxDetails[sandbox] { return known }
        let response: CRIMessage = try await client.call("PodSandboxStatus", about: sandbox) {
            $0.write(1, sandbox)
            $0.write(2, true)
        }
        let status: CRIMessage = response.message(1)
        // What is no JSON has no process.
        let info: JSON? = try? JSON(parsing: [UInt8]((response.map(2)["info"] ?? "").utf8))
        let details: SandboxDetails = SandboxDetails(
            address: status.message(5).text(1),
            process: info["pid"].integerValue.flatMap { $0 > 0 ? $0 : nil },
            hasHostNetwork: status.message(6).message(1).message(2).number(1) == 2)
        if status.number(3) == 0 { sandboxDetails[sandbox] = details }
        return details
    }

    package func networkNamespace(of sandbox: String) async throws(RuntimeFailure) -> String? {
        try await namespaces(of: sandbox).first
    }

    /// The files of the network and UTS namespaces; none for a pod on the host's network.
    func namespaces(of sandbox: String) async throws(RuntimeFailure) -> [String] {
        // The number of a pause process that has ended may be another's.
        sandboxDetails[sandbox] = nil
        let details: SandboxDetails = try await details(of: sandbox)
        if details.hasHostNetwork { return [] }
        guard let process = details.process else {
            throw .engine("the runtime names no process of sandbox \(sandbox)")
        }
        return ["net", "uts"].map { "/proc/\(process)/ns/\($0)" }
    }
}
