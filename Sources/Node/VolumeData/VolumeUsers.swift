internal import HostSystem
internal import PodModel
internal import Primitives
internal import ResourceModel
internal import Runtimes
internal import VolumeProtocol

/// The pods of this node that use one claim.
struct VolumeUsers: Sendable {
    private static let timeoutSecondsDefault: Int = 60

    let namespace: String
    let claim: String
    let runtime: any ContainerRuntime
    /// All pods of this node.
    let all: @Sendable () async -> [JSON]

    func pods() async -> [JSON] {
        await all().filter {
            $0["metadata"]["namespace"].stringValue == namespace
                && PodReferences.claims(of: $0).contains(claim)
        }
    }

    func containers(of pod: JSON) async throws -> [ContainerRecord] {
        var records: [ContainerRecord] = []
        for sandbox in try await runtime.sandboxes(ofPod: pod["metadata"]["uid"].stringValue ?? "")
        {
            records += try await runtime.containers(in: sandbox.id)
        }
        return records
    }

    func containers() async throws -> [ContainerRecord] {
        var records: [ContainerRecord] = []
        for pod in await pods() { records += try await containers(of: pod) }
        return records
    }

    /// How long a pod may be frozen, and each of its commands may run.
    static func timeout(of pod: JSON) throws -> Duration {
        guard let text = VolumeKeys.annotation(VolumeKeys.timeoutSeconds, of: pod) else {
            return .seconds(timeoutSecondsDefault)
        }
        guard let seconds = Int(text), (1...600).contains(seconds) else {
            throw VolumeError(
                "pod \(name(pod)): invalid \(VolumeKeys.timeoutSeconds) \(GoText.quoted(text)): "
                    + "expected 1 to 600")
        }
        return .seconds(seconds)
    }

    static func hasCommands(_ pod: JSON) -> Bool {
        [VolumeKeys.preCommand, VolumeKeys.postCommand].contains {
            VolumeKeys.annotation($0, of: pod) != nil
        }
    }

    /// Runs the command of an annotation in a pod, if it has one and is running.
    func run(_ annotation: String, in pod: JSON) async throws {
        guard let text = VolumeKeys.annotation(annotation, of: pod),
            pod["status"]["phase"] == "Running"
        else { return }
        let label: String = "\(BytePath(annotation).name) of pod \(Self.name(pod))"
        let name: String =
            VolumeKeys.annotation(VolumeKeys.container, of: pod)
            ?? pod["spec"]["containers"][0]["name"].stringValue ?? ""
        let running: [ContainerRecord] = try await containers(of: pod).filter(\.state.isRunning)
        guard !running.isEmpty else { return }
        guard let container = running.first(where: { $0.spec.name == name }) else {
            throw VolumeError("\(label): container \(GoText.quoted(name)) is not running")
        }
        // What is not a JSON array of words is for the shell.
        let words: [String] =
            (try? JSON(parsing: Bytes(text.utf8))).arrayValue?.compactMap(\.stringValue) ?? []
        var spec: ExecSpec = ExecSpec(words.isEmpty ? ["sh", "-c", text] : words)
        let timeout: Duration = try Self.timeout(of: pod)
        spec.timeout = timeout
        do {
            try await Self.finish(
                try await runtime.execute(spec, in: container.id), within: timeout)
        } catch {
            throw VolumeError("\(label) failed: \(error)")
        }
    }

    private static func finish(_ process: any ExecStream, within timeout: Duration) async throws {
        defer { process.end() }
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask {
                try await Task.sleep(for: timeout)
                throw VolumeError("it did not end within \(timeout.components.seconds)s")
            }
            group.addTask {
                async let output: Bytes = start(of: .stdout, process)
                let errors: Bytes = try await start(of: .stderr, process) + output
                let code: Int32 = try await process.exitCode()
                guard code != 0 else { return }
                let text: Substring? = String(decoding: errors, as: UTF8.self)
                    .split(separator: "\n").first
                throw VolumeError(
                    "exit code \(code)" + (text.map { ": " + GoText.quoted(String($0)) } ?? ""))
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

    private static func name(_ pod: JSON) -> String { pod["metadata"]["name"].stringValue ?? "" }
}
