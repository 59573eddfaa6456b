internal import HostSystem
internal import PodModel
internal import ResourceModel
package import Runtimes

/// Sandboxes, and the cgroups of their pods.
extension CRIRuntime {
    package func makeSandbox(_ spec: SandboxSpec) async throws(RuntimeFailure) -> String {
        guard spec.isolation.hasUserNamespace else { return try await runSandbox(spec) }
        let first: Int64 = try await reserveHostIDs(handler: spec.runtimeHandler)
        defer { reservedHostIDs.remove(first) }
        var mapped: SandboxSpec = spec
        mapped.isolation.firstHostID = first
        return try await runSandbox(mapped)
    }

    private func runSandbox(_ spec: SandboxSpec) async throws(RuntimeFailure) -> String {
        let engine: Engine = try await engine()
        let handler: String = spec.runtimeHandler
        guard handler.isEmpty || engine.handlers.isEmpty || engine.handlers.contains(handler) else {
            throw .unsupported(
                "this node has no runtime handler \(GoText.quoted(handler)), only "
                    + engine.handlers.joined(separator: ", ")
                    + ": install that runtime and restart Keelson, or choose another node")
        }
        // A sandbox that fails for lack of a network cannot be torn down either.
        if !spec.isolation.hasHostNetwork, let problem = try await unmetCondition() {
            throw .unavailable("the pod network is not ready: \(problem)")
        }
        try await library.prepare()
        if spec.attempt > 0 { await library.suspect(PauseImage.name) }
        try host { () throws(HostFailure) in try HostFiles.makeFolder(spec.logDirectory) }
        let cgroup: String = try await runBlocking { () throws(RuntimeFailure) in
            try engine.cgroups.create(pod: spec.uid, spec.resources)
        }
        let isSteering: Bool = try await steerAddress(to: spec)
        defer { if isSteering { isSteeringAddress = false } }
        do throws(RuntimeFailure) {
            return try await client.call(CRI.RunPodSandboxRequest.self, timeout: .seconds(240)) {
                $0.config = engine.requests.config(of: spec, cgroup: cgroup)
                $0.runtimeHandler = handler
            }.podSandboxID
        } catch {
            if case .engine = error {
                await library.suspect(PauseImage.name)
                // The failure to report is the sandbox's.
                try? await removeCgroup(cgroup, ofPod: spec.uid)
            }
            throw error
        }
    }

    /// Has the next sandbox get the address of `spec` if that is free. CRI cannot ask for one, but
    /// host-local hands out the first free address after the one that it has noted.
    /// - Returns: whether this call holds `isSteeringAddress`.
    private func steerAddress(to spec: SandboxSpec) async throws(RuntimeFailure) -> Bool {
        let octets: [Substring] = spec.address.split(separator: ".")
        guard let paths = daemon?.paths, !spec.isolation.hasHostNetwork, octets.count == 4,
            let last = UInt8(octets[3]), last > 0
        else { return false }
        while isSteeringAddress {
            guard (try? await Task.sleep(for: .milliseconds(20))) != nil else { throw .cancelled }
        }
        isSteeringAddress = true
        let previous: String = (octets.prefix(3) + ["\(last - 1)"]).joined(separator: ".")
        // If this fails the pod gets another address, as it would from a kubelet.
        try? HostFiles.replace(
            paths.node + "/ipam/keelson/last_reserved_ip.0", with: Array(previous.utf8))
        return true
    }

    package func stopSandbox(_ id: String) async throws(RuntimeFailure) {
        stoppingSandboxes.insert(id)
        defer { stoppingSandboxes.remove(id) }
        try await hosts.stopSandbox(id)
        guard let sandbox = try await listSandboxes(id: id).first else { return }
        try await client.dispose(CRI.StopPodSandboxRequest.self, id) { $0.podSandboxID = id }
        guard let cgroup = sandbox.labels[CRIRequests.cgroupLabel] else { return }
        try await removeCgroup(cgroup, ofPod: sandbox.metadata.uid)
    }

    package func removeSandbox(_ id: String) async throws(RuntimeFailure) {
        try await hosts.removeSandbox(id)
        try await stopSandbox(id)
        try await client.dispose(CRI.RemovePodSandboxRequest.self, id) { $0.podSandboxID = id }
    }

    /// A later sandbox of the pod has the same cgroup.
    private func removeCgroup(_ name: String, ofPod uid: String) async throws(RuntimeFailure) {
        let others: [ProtobufMessage<CRI.PodSandbox>] = try await listSandboxes(
            labels: [CRIRequests.uidLabel: uid])
        guard !others.contains(where: { $0.state == .ready }) else { return }
        // What the kernel still counts as in use must not keep a pod from being deleted.
        try? await runBlocking { () throws(RuntimeFailure) in
            try PodCgroups(owning: name).remove(name)
        }
    }

    package func limitPods(to allocatable: CgroupLimits) async throws(RuntimeFailure) {
        self.allocatable = allocatable
        try await updateClassShares(listSandboxes())
    }

    func updateClassShares(_ sandboxes: [ProtobufMessage<CRI.PodSandbox>])
        async throws(RuntimeFailure)
    {
        guard let allocatable else { return }
        let burstable: Int64 = sandboxes.filter { $0.state == .ready }
            .compactMap { $0.labels[CRIRequests.burstableLabel].flatMap { Int64($0) } }
            .reduce(0) { $0 + min($1, 1 << 32) }
        guard appliedShares.map({ $0 != (allocatable, burstable) }) ?? true else { return }
        let cgroups: PodCgroups = try await engine().cgroups
        try await runBlocking { () throws(RuntimeFailure) in
            try cgroups.limitAll(to: allocatable, burstableCPUThousandths: burstable)
        }
        appliedShares = (allocatable, burstable)
    }

    /// The cgroup that a new container of a sandbox goes below, with the pod's present limits.
    func cgroup(of sandbox: String, _ spec: SandboxSpec) async throws(RuntimeFailure) -> String? {
        guard let name = try await details(of: sandbox).cgroup else { return nil }
        // It was made with the sandbox, and keeps those limits if it cannot take new ones.
        _ = try? await runBlocking { () throws(RuntimeFailure) in
            try PodCgroups(owning: name).create(pod: spec.uid, spec.resources)
        }
        return name
    }

    /// The common parent of containers in sandboxes that have no pod cgroup.
    func legacyCgroup() async throws(RuntimeFailure) -> String {
        try await engine().cgroups.driver == .systemd && daemon == nil
            ? "keelson.slice" : "/keelson-pods"
    }

    package func sandboxes() async throws(RuntimeFailure) -> [SandboxRecord] {
        try await sandboxes(labels: [:])
    }

    package func sandboxes(ofPod uid: String) async throws(RuntimeFailure) -> [SandboxRecord] {
        try await sandboxes(labels: [CRIRequests.uidLabel: uid])
    }

    func listSandboxes(
        id: String = "", labels: [String: String] = [:]
    ) async throws(RuntimeFailure) -> [ProtobufMessage<CRI.PodSandbox>] {
        var selector: [String: String] = labels
        selector[CRIRequests.ownerLabel] = nodeDirectory
        return try await client.call(CRI.ListPodSandboxRequest.self) {
            $0.filter.id = id
            $0.filter.labelSelector = selector
        }.items
    }

    private func sandboxes(labels: [String: String]) async throws(RuntimeFailure) -> [SandboxRecord]
    {
        var records: [SandboxRecord] = []
        for item in try await listSandboxes(labels: labels) {
            let metadata: ProtobufMessage<CRI.PodSandboxMetadata> = item.metadata
            var record: SandboxRecord = SandboxRecord(
                id: item.id,
                spec: SandboxSpec(
                    name: metadata.name, namespace: metadata.namespace, uid: metadata.uid,
                    attempt: Int(metadata.attempt), labels: item.labels),
                createdAt: item.createdAt, isReady: item.state == .ready)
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
        let response: ProtobufMessage<CRI.PodSandboxStatusResponse> = try await client.call(
            CRI.PodSandboxStatusRequest.self, about: sandbox
        ) {
            $0.podSandboxID = sandbox
            $0.verbose = true
        }
        let status: ProtobufMessage<CRI.PodSandboxStatus> = response.status
        // What is no JSON has no process.
        let info: JSON? = try? JSON(parsing: [UInt8]((response.info["info"] ?? "").utf8))
        let details: SandboxDetails = SandboxDetails(
            address: status.network.ip,
            process: info["pid"].integerValue.flatMap { $0 > 0 ? $0 : nil },
            hasHostNetwork: status.linux.namespaces.options.network == .node,
            cgroup: status.labels[CRIRequests.cgroupLabel],
            firstHostID: status.labels[CRIRequests.firstHostIDLabel].flatMap { Int64($0) })
        if status.state == .ready { sandboxDetails[sandbox] = details }
        return details
    }

    package func placement(of sandbox: String) async -> SandboxPlacement? {
        // The caller then asks for each container's stats.
        guard let details = try? await details(of: sandbox) else { return nil }
        return SandboxPlacement(
            cgroup: details.cgroup, networkProcess: details.hasHostNetwork ? nil : details.process)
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
