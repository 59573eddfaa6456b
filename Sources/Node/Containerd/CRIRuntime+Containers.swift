package import Runtimes
internal import Wire

extension CRIRuntime {
    package func makeContainer(_ spec: ContainerSpec) async throws(RuntimeFailure) -> String {
        guard let sandbox = spec.sandbox else { throw .invalid("the container has no sandbox") }
        if spec.image.isEmpty {
            var process: ContainerSpec = spec
            process.namespaces = try await namespaces(of: spec.sandboxID)
            _ = try await hosts.makeSandbox(sandbox, id: spec.sandboxID)
            return try await hosts.makeContainer(process)
        }
        let requests: CRIRequests = try await engine().requests
        try host { () throws(HostFailure) in
            try HostFiles.makeFolder(sandbox.logDirectory + "/" + spec.name)
        }
        return try await client.call("CreateContainer") {
            $0.write(1, spec.sandboxID)
            $0.message(2) { requests.write(spec, in: sandbox, to: &$0) }
            $0.message(3) { requests.write(sandbox, to: &$0) }
        }.text(1)
    }

    package func startContainer(_ id: String) async throws(RuntimeFailure) {
        if await hosts.has(id) { return try await hosts.startContainer(id) }
        try await client.call("StartContainer", about: id) { $0.write(1, id) }
    }

    package func stopContainer(_ id: String, grace: Duration) async throws(RuntimeFailure) {
        if await hosts.has(id) { return try await hosts.stopContainer(id, grace: grace) }
        let seconds: Int64 = (grace + .milliseconds(900)).components.seconds
        try await client.dispose("StopContainer", id, timeout: grace + CRIClient.timeout) {
            $0.write(2, seconds)
        }
    }

    package func removeContainer(_ id: String) async throws(RuntimeFailure) {
        if await hosts.has(id) { return try await hosts.removeContainer(id) }
        try await client.dispose("RemoveContainer", id)
    }

    package func containers() async throws(RuntimeFailure) -> [ContainerRecord] {
        try await records(listContainers()) + hosts.containers()
    }

    package func containers(in sandbox: String) async throws(RuntimeFailure) -> [ContainerRecord] {
        try await records(listContainers { $0.write(3, sandbox) }) + hosts.containers(in: sandbox)
    }

    package func container(_ id: String) async throws(RuntimeFailure) -> ContainerRecord {
        if await hosts.has(id) { return try await hosts.container(id) }
        guard let record = try await records(listContainers { $0.write(1, id) }).first else {
            throw .unknown(id: id)
        }
        return record
    }

    func listContainers(
        _ filter: (inout ProtobufWriter) -> Void = { _ in }
    ) async throws(RuntimeFailure) -> [CRIMessage] {
        var writer: ProtobufWriter = ProtobufWriter()
        filter(&writer)
        writer.map(4, [CRIRequests.ownerLabel: nodeDirectory])
        let bytes: [UInt8] = writer.bytes
        return try await client.call("ListContainers") { $0.write(1, bytes) }.messages(1)
    }

    private func records(_ items: [CRIMessage]) async throws(RuntimeFailure) -> [ContainerRecord] {
        var records: [ContainerRecord] = []
        for item in items {
            let id: String = item.text(1)
            if let known = containerDetails[id], known.state == item.number(6) {
                records.append(known.record)
                continue
            }
            do throws(RuntimeFailure) {
                let status: CRIMessage = try await client.call("ContainerStatus", about: id) {
                    $0.write(1, id)
                }.message(1)
                var record: ContainerRecord = Self.record(status, sandbox: item.text(2))
                record.runtimeName = try await engine().name
                // The engine may learn of an OOM kill just after the exit.
                let mayChange: Bool =
                    record.state.exit.map {
                        $0.reason == .error && $0.code == 137
                            && HostClock.now() - $0.finishedAt < 2_000_000_000
                    } ?? false
                if !mayChange { containerDetails[id] = (status.number(3), record) }
                records.append(record)
            } catch {
                guard case .unknown = error else { throw error }
            }
        }
        return records.sorted { $0.createdAt < $1.createdAt }
    }

    private static func record(_ status: CRIMessage, sandbox: String) -> ContainerRecord {
        var spec: ContainerSpec = ContainerSpec(
            sandboxID: sandbox, name: status.message(2).text(1),
            attempt: Int(status.message(2).number(2)), command: [],
            log: LogPolicy(path: status.text(15)))
        spec.image = status.message(8).text(1)
        spec.labels = status.map(12)
        spec.hasInput = spec.labels[CRIRequests.inputLabel] == "true"
        spec.hasTerminal = spec.labels[CRIRequests.terminalLabel] == "true"
        let code: Int32 = Int32(truncatingIfNeeded: status.number(7))
        let state: ContainerState =
            switch status.number(3) {
            case 0: .created
            case 1: .running(process: 0, startedAt: status.number(5))
            case 2:
                .exited(
                    ContainerExit(
                        code: code,
                        reason: ContainerExit.Reason(rawValue: status.text(10))
                            ?? (code == 0 ? .completed : .unknown),
                        message: status.text(11), startedAt: status.number(5),
                        finishedAt: status.number(6)))
            // It may still run. Counted as running it is probed, and stopped before it is replaced.
            default: .running(process: 0, startedAt: status.number(5))
            }
        var record: ContainerRecord = ContainerRecord(
            id: status.text(1), spec: spec, createdAt: status.number(4), state: state)
        record.imageReference = status.text(9)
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
                try await client.call("ExecSync", about: id, timeout: nil) {
                    $0.write(1, id)
                    $0.write(2, spec.command)
                    $0.write(3, seconds)
                })
        }
        let response: CRIMessage = try await client.call("Exec", about: id) {
            $0.write(1, id)
            $0.write(2, spec.command)
            $0.write(3, spec.hasTerminal)
            $0.write(4, spec.hasInput)
            $0.write(5, true)
            $0.write(6, !spec.hasTerminal)
        }
        return try await stream(response, hasInput: spec.hasInput, hasTerminal: spec.hasTerminal)
    }

    package func attach(
        to id: String, withInput: Bool
    ) async throws(RuntimeFailure) -> (any ExecStream)? {
        let spec: ContainerSpec = try await container(id).spec
        if spec.image.isEmpty { return nil }
        let hasInput: Bool = withInput && spec.hasInput
        let response: CRIMessage = try await client.call("Attach", about: id) {
            $0.write(1, id)
            $0.write(2, hasInput)
            $0.write(3, spec.hasTerminal)
            $0.write(4, true)
            $0.write(5, !spec.hasTerminal)
        }
        return try await stream(response, hasInput: hasInput, hasTerminal: spec.hasTerminal)
    }

    private func stream(
        _ response: CRIMessage, hasInput: Bool, hasTerminal: Bool
    ) async throws(RuntimeFailure) -> any ExecStream {
        do {
            return try await RemoteCommand(
                url: response.text(1), hasInput: hasInput, hasTerminal: hasTerminal)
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
        let stats: CRIMessage = try await client.call("ContainerStats", about: id) {
            $0.write(1, id)
        }.message(1)
        // CRI counts no processes of a container.
        return ContainerStats(
            cpuNanoseconds: stats.message(2).message(2).number(1),
            memoryBytes: stats.message(3).message(2).number(1), processes: 0)
    }

    package func stats(of ids: [String]) async -> [String: ContainerStats] {
        var all: [String: ContainerStats] = await hosts.stats(of: ids)
        for id in ids where all[id] == nil { all[id] = try? await stats(id) }
        return all
    }
}
