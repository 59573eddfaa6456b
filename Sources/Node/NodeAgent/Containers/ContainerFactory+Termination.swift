internal import HostSystem
internal import Objects
internal import PodModel
internal import Primitives
internal import ResourceModel
internal import Runtimes

/// Termination messages.
extension ContainerFactory {
    private func terminationPath(_ container: String, _ attempt: Int) -> String {
        "\(folder)/termination/\(container).\(attempt)"
    }

    /// The file behind `terminationMessagePath`, which any user of the container may write.
    func terminationFile(of container: JSON, _ attempt: Int) throws(HostFailure) -> Mount? {
        let target: String = Container(container).terminationMessagePath
        guard BytePath(target).isAbsolute else { return nil }
        let name: String = Container(container).name
        try HostFiles.makeFolder(folder + "/termination")
        try HostFiles.remove(terminationPath(name, attempt - 2))
        try HostFiles.write([], at: terminationPath(name, attempt), mode: 0o666)
        return Mount(source: terminationPath(name, attempt), target: target)
    }

    func withTerminationMessages(_ records: [ContainerRecord]) async -> [ContainerRecord] {
        var records: [ContainerRecord] = records
        var messages: [String: String] = [:]
        for (index, record) in records.enumerated() {
            guard var exit = record.state.exit, exit.message.isEmpty else { continue }
            if let known = terminationMessages[record.id] {
                exit.message = known
            } else {
                exit.message = await terminationMessage(of: record, hasFailed: exit.code != 0)
            }
            messages[record.id] = exit.message
            records[index].state = .exited(exit)
        }
        terminationMessages = messages
        return records
    }

    /// The kubelet's limits: 4096 bytes of the file, or 80 lines and 2048 bytes of the log.
    private func terminationMessage(of record: ContainerRecord, hasFailed: Bool) async -> String {
        let path: String = terminationPath(record.spec.name, record.spec.attempt)
        // No file, no message.
        var bytes: [UInt8] = ((try? HostFiles.read(path)) ?? []).suffix(4_096)
        let container: Container? = PodContainers.includingEphemeral(of: pod).map(Container.init)
            .first {
                $0.name == record.spec.name
            }
        if bytes.isEmpty, hasFailed,
            container?.terminationMessagePolicy == "FallbackToLogsOnError"
        {
            bytes = await Self.logTail(of: record.id, runtime)
        }
        return String(decoding: bytes, as: UTF8.self)
    }

    private static func logTail(of id: String, _ runtime: any ContainerRuntime) async -> [UInt8] {
        var query: LogQuery = LogQuery()
        query.tailLines = 80
        var bytes: [UInt8] = []
        // No log, no message.
        try? await runtime.readLog(of: id, query) { bytes = (bytes + $0).suffix(2_048) }
        return bytes
    }
}
