internal import HostSystem
internal import PodModel
package import Runtimes

extension CRIRuntime {
    package func makeContainer(_ spec: ContainerSpec) async throws(RuntimeFailure) -> String {
        do throws(RuntimeFailure) {
            return try await createContainer(spec)
        } catch {
            // A sandbox whose pause program is damaged starts, and exits at once.
            if case .engine = error {
                for image in [PauseImage.name, spec.image] where !image.isEmpty {
                    await library.suspect(image)
                }
            }
            throw error
        }
    }

    private func createContainer(_ spec: ContainerSpec) async throws(RuntimeFailure) -> String {
        guard var sandbox = spec.sandbox else { throw .invalid("the container has no sandbox") }
        let cgroup: String? = try await cgroup(of: spec.sandboxID, sandbox)
        if spec.image.isEmpty {
            var process: ContainerSpec = spec
            sandbox.cgroupParent = cgroup ?? ""
            process.sandbox = sandbox
            process.namespaces = try await namespaces(of: spec.sandboxID)
            _ = try await hosts.makeSandbox(sandbox, id: spec.sandboxID)
            return try await hosts.makeContainer(process)
        }
        sandbox.isolation.firstHostID = try await details(of: spec.sandboxID).firstHostID
        let legacy: String = try await legacyCgroup()
        let requests: CRIRequests = try await engine().requests
        try host { () throws(HostFailure) in
            try HostFiles.makeFolder(sandbox.logDirectory + "/" + spec.name)
        }
        try await library.prepare()
        let supported: ContainerSpec = try await fitted(spec, handler: sandbox.runtimeHandler)
        let id: String = try await client.call(CRI.CreateContainerRequest.self) {
            $0.podSandboxID = spec.sandboxID
            $0.config = requests.config(of: supported, in: sandbox)
            $0.sandboxConfig = requests.config(of: sandbox, cgroup: cgroup ?? legacy)
        }.containerID
        if let cgroup { watchOOMKills(of: id, in: cgroup) }
        return id
    }

    package func startContainer(_ id: String) async throws(RuntimeFailure) {
        if await hosts.has(id) { return try await hosts.startContainer(id) }
        try await client.call(CRI.StartContainerRequest.self, about: id) { $0.containerID = id }
    }

    package func stopContainer(_ id: String, grace: Duration) async throws(RuntimeFailure) {
        if await hosts.has(id) { return try await hosts.stopContainer(id, grace: grace) }
        // A SIGKILL from now on may be ours.
        oomWatches[id] = nil
        let seconds: Int64 = (grace + .milliseconds(900)).components.seconds
        try await client.dispose(
            CRI.StopContainerRequest.self, id, timeout: grace + CRIClient.timeout
        ) {
            $0.containerID = id
            $0.timeout = seconds
        }
    }

    package func resize(_ id: String, to limits: CgroupLimits, in pod: SandboxSpec)
        async throws(RuntimeFailure)
    {
        let sandbox: String = try await container(id).spec.sandboxID
        // On cgroup v1 a pod's CPU quota cannot be below a container's, so it is set before and after.
        _ = try await cgroup(of: sandbox, pod)
        if await hosts.has(id) {
            try await hosts.resize(id, to: limits, in: pod)
        } else {
            try await client.call(CRI.UpdateContainerResourcesRequest.self, about: id) {
                $0.containerID = id
                $0.linux = CRIRequests.resources(limits)
            }
        }
        _ = try await cgroup(of: sandbox, pod)
    }

    package func removeContainer(_ id: String) async throws(RuntimeFailure) {
        if await hosts.has(id) { return try await hosts.removeContainer(id) }
        oomWatches[id] = nil
        try await client.dispose(CRI.RemoveContainerRequest.self, id) { $0.containerID = id }
    }

    package func containers() async throws(RuntimeFailure) -> [ContainerRecord] {
        try await records(listContainers()) + hosts.containers()
    }

    package func containers(in sandbox: String) async throws(RuntimeFailure) -> [ContainerRecord] {
        try await records(listContainers(sandbox: sandbox)) + hosts.containers(in: sandbox)
    }

    package func container(_ id: String) async throws(RuntimeFailure) -> ContainerRecord {
        if await hosts.has(id) { return try await hosts.container(id) }
        guard let record = try await records(listContainers(id: id)).first else {
            throw .unknown(id: id)
        }
        return record
    }

    func listContainers(
        id: String = "", sandbox: String = ""
    ) async throws(RuntimeFailure) -> [ProtobufMessage<CRI.Container>] {
        let owner: String = nodeDirectory
        return try await client.call(CRI.ListContainersRequest.self) {
            $0.filter = ProtobufMessage {
                $0.id = id
                $0.podSandboxID = sandbox
                $0.labelSelector = [CRIRequests.ownerLabel: owner]
            }
        }.containers
    }

    private func records(_ items: [ProtobufMessage<CRI.Container>]) async throws(RuntimeFailure)
        -> [ContainerRecord]
    {
        var records: [ContainerRecord] = []
        for item in items {
            let id: String = item.id
            if let known = containerDetails[id], known.state == item.state {
                records.append(known.record)
                continue
            }
            do throws(RuntimeFailure) {
                let status: ProtobufMessage<CRI.ContainerStatus> = try await client.call(
                    CRI.ContainerStatusRequest.self, about: id
                ) { $0.containerID = id }.status
                var record: ContainerRecord = Self.record(status, sandbox: item.podSandboxID)
                correctOOMKill(&record)
                if record.state.exit?.suggestsDamagedImage == true {
                    await library.suspect(item.image.image)
                }
                record.runtimeName = try await engine().name
                // The engine may learn of an OOM kill just after the exit.
                let mayChange: Bool =
                    record.state.exit.map {
                        $0.reason == .error && $0.code == 137
                            && HostClock.now() - $0.finishedAt < 2_000_000_000
                    } ?? false
                if !mayChange { containerDetails[id] = (status.state, record) }
                records.append(record)
            } catch {
                guard case .unknown = error else { throw error }
            }
        }
        return records.sorted { $0.createdAt < $1.createdAt }
    }

    private static func record(_ status: ProtobufMessage<CRI.ContainerStatus>, sandbox: String)
        -> ContainerRecord
    {
        var spec: ContainerSpec = ContainerSpec(
            sandboxID: sandbox, name: status.metadata.name,
            attempt: Int(status.metadata.attempt), command: [],
            log: LogPolicy(path: status.logPath))
        spec.image = status.image.image
        spec.labels = status.labels
        spec.hasInput = spec.labels[CRIRequests.inputLabel] == "true"
        spec.hasTerminal = spec.labels[CRIRequests.terminalLabel] == "true"
        let code: Int32 = Int32(truncatingIfNeeded: status.exitCode)
        let state: ContainerState =
            switch status.state {
            case .created: .created
            case .exited:
                .exited(
                    ContainerExit(
                        code: code,
                        reason: ContainerExit.Reason(rawValue: status.reason)
                            ?? (code == 0 ? .completed : .unknown),
                        message: status.message, startedAt: status.startedAt,
                        finishedAt: status.finishedAt))
            // An unknown one may still run. Counted as running it is probed, and stopped before it is
            // replaced.
            case .running, .unknown: .running(process: 0, startedAt: status.startedAt)
            }
        var record: ContainerRecord = ContainerRecord(
            id: status.id, spec: spec, createdAt: status.createdAt, state: state)
        record.imageReference = status.imageRef
        // An engine that reports the user counts its primary group among these.
        if case let user = status.user.linux, !user.supplementalGroups.numbers.isEmpty {
            record.user = ContainerUser(
                uid: user.uid, gid: user.gid, groups: user.supplementalGroups.numbers)
        }
        return record
    }

    package func execute(
        _ spec: ExecSpec, in id: String
    ) async throws(RuntimeFailure) -> any ExecStream {
        if await hosts.has(id) { return try await hosts.execute(spec, in: id) }
        if let timeout = spec.timeout {
            // The caller's timer ends first, and words the failure.
            let seconds: Int64 = timeout.components.seconds + 1
            return FinishedCommand(
                try await client.call(CRI.ExecSyncRequest.self, about: id, timeout: nil) {
                    $0.containerID = id
                    $0.cmd = spec.command
                    $0.timeout = seconds
                })
        }
        let url: String = try await client.call(CRI.ExecRequest.self, about: id) {
            $0.containerID = id
            $0.cmd = spec.command
            $0.tty = spec.hasTerminal
            $0.stdin = spec.hasInput
            $0.stdout = true
            $0.stderr = !spec.hasTerminal
        }.url
        return try await stream(url, hasInput: spec.hasInput, hasTerminal: spec.hasTerminal)
    }

    package func attach(
        to id: String, withInput: Bool
    ) async throws(RuntimeFailure) -> (any ExecStream)? {
        let spec: ContainerSpec = try await container(id).spec
        if spec.image.isEmpty { return nil }
        let hasInput: Bool = withInput && spec.hasInput
        let url: String = try await client.call(CRI.AttachRequest.self, about: id) {
            $0.containerID = id
            $0.stdin = hasInput
            $0.tty = spec.hasTerminal
            $0.stdout = true
            $0.stderr = !spec.hasTerminal
        }.url
        return try await stream(url, hasInput: hasInput, hasTerminal: spec.hasTerminal)
    }

    private func stream(
        _ url: String, hasInput: Bool, hasTerminal: Bool
    ) async throws(RuntimeFailure) -> any ExecStream {
        do {
            return try await RemoteCommand(
                url: url, hasInput: hasInput, hasTerminal: hasTerminal)
        } catch {
            throw error as? RuntimeFailure ?? .engine("cannot open the runtime's stream: \(error)")
        }
    }

    package nonisolated func readLog(
        of id: String, _ query: LogQuery, _ give: ([UInt8]) async throws -> Void
    ) async throws {
        if await hosts.has(id) { return try await hosts.readLog(of: id, query, give) }
        let record: ContainerRecord = try await container(id)
        // One that could not be started has no file.
        guard HostFiles.status(record.spec.log.path) != nil else { return }
        var reader: LogReader = try LogReader(record.spec.log.path, query)
        try await reader.read(isOver: { await self.hasEnded(id) }, give)
    }

    /// As the last poll has it; asks the engine only when the poll has seen a change.
    private func hasEnded(_ id: String) async -> Bool {
        if let known = containerDetails[id] { return known.record.state.exit != nil }
        do throws(RuntimeFailure) {
            return try await container(id).state.exit != nil
        } catch {
            return error == .unknown(id: id)
        }
    }

    package func stats(_ id: String) async throws(RuntimeFailure) -> ContainerStats {
        if await hosts.has(id) { return try await hosts.stats(id) }
        let given: ProtobufMessage<CRI.ContainerStats> = try await client.call(
            CRI.ContainerStatsRequest.self, about: id
        ) { $0.containerID = id }.stats
        // CRI counts no processes of a container.
        var stats: ContainerStats = ContainerStats(
            cpuNanoseconds: given.cpu.usageCoreNanoSeconds.value,
            memoryBytes: given.memory.workingSetBytes.value, processes: 0)
        stats.writableLayerBytes = given.writableLayer.usedBytes.value
        return stats
    }

    package func stats(of ids: [String]) async -> [String: ContainerStats] {
        var all: [String: ContainerStats] = await hosts.stats(of: ids)
        for id in ids where all[id] == nil { all[id] = try? await stats(id) }
        return all
    }
}

extension ContainerExit {
    /// An empty or truncated program or library fails at once.
    fileprivate var suggestsDamagedImage: Bool {
        reason == .startError
            || reason == .error && code != 137 && code != 143
                && finishedAt - startedAt < 10_000_000_000
    }
}
