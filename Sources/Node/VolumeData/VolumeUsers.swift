internal import HostSystem
internal import Objects
internal import PodModel
internal import Primitives
internal import ResourceModel
internal import Runtimes
internal import VolumeProtocol

/// The pods of this node that use a claim, or one of its partners.
struct VolumeUsers: Sendable {

    let namespace: String
    let claim: String
    let runtime: any ContainerRuntime
    /// All pods of this node.
    let all: @Sendable () async -> [JSON]
    /// The claims that are backed up together with it.
    var partners: [String] = []

    func pods() async -> [JSON] {
        await all().filter {
            Pod($0).namespace == namespace
                && PodReferences.claims(of: $0).contains { $0 == claim || partners.contains($0) }
        }
    }

    func containers(of pod: JSON) async throws -> [ContainerRecord] {
        var records: [ContainerRecord] = []
        for sandbox in try await runtime.sandboxes(ofPod: Pod(pod).uid) {
            records += try await runtime.containers(in: sandbox.id)
        }
        return records
    }

    func containers() async throws -> [ContainerRecord] {
        var records: [ContainerRecord] = []
        for pod in await pods() { records += try await containers(of: pod) }
        return records
    }

    func areRunning() async throws -> Bool {
        try await containers().contains(where: \.state.isRunning)
    }

    /// - Parameter tolerated: gets the failure of an optional hook.
    /// - Returns: false if it did not run, or failed and is optional.
    @discardableResult
    func run(_ hook: BackupHook, in pod: JSON, tolerated: inout Set<String>) async throws -> Bool {
        let running: [ContainerRecord] = try await containers(of: pod).filter(\.state.isRunning)
        // The freeze of the pods takes its place: on a node's directory it would stop the node's disk.
        guard !running.isEmpty,
            !hook.command.contains(where: { $0.firstRange(of: "fsfreeze") != nil })
        else { return false }
        do {
            guard let container = running.first(where: { $0.spec.name == hook.container }) else {
                throw VolumeError("container \(GoText.quoted(hook.container)) is not running")
            }
            var spec = ExecSpec(hook.command)
            spec.timeout = hook.timeout
            try await Self.finish(try await runtime.execute(spec, in: container.id), hook)
            return true
        } catch {
            let failure: String = "\(hook.label) failed: \(error)"
            guard hook.isOptional else { throw VolumeError(failure) }
            tolerated.insert(failure)
            return false
        }
    }

    private static func finish(_ process: any ExecStream, _ hook: BackupHook) async throws {
        defer { process.end() }
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask {
                try await Task.sleep(for: hook.timeout)
                throw hook.timeoutError
            }
            group.addTask {
                async let output: Bytes = start(of: .stdout, process)
                let errors: Bytes = try await start(of: .stderr, process) + output
                let code: Int32 = try await process.exitCode()
                guard code == 0 else { throw BackupHook.error(code: code, output: errors) }
            }
            defer {
                process.end()
                group.cancelAll()
            }
            try await group.next()
        }
    }

    private static func start(of output: ExecOutput, _ process: any ExecStream) async throws
        -> Bytes
    {
        var bytes: Bytes = []
        while let more = try await process.read(output) { bytes += more.prefix(300 - bytes.count) }
        return bytes
    }
}
