internal import APIClient
internal import ClusterAccess
internal import Messages
internal import Objects
internal import Primitives
internal import ResourceModel
internal import VolumeProtocol

/// How a worker reaches one claim's repository.
struct RepositoryAccess: Sendable {
    let password: String
    /// The recorder's `url`, `name` and `authority`, which the worker tries first.
    let relay: KeelsonV1.Relay?
    /// Serves what comes over the exec stream instead.
    let files: any APITransport
}

/// A running worker, and the exec stream that commands it. Every call blocks.
final class WorkerPod {
    private static let silenceMax: Duration = .seconds(120)

    let pod: Pod
    var onProgress: (String) -> Void = { _ in }
    private var shown: ContinuousClock.Instant = .now
    private let client: ClusterClient
    private let check: () throws -> Void
    private let stream: RemoteCommand
    private var files: (any APITransport)?
    private var buffer: Bytes = []

    var user: Int? {
        pod.spec.containers.first?.securityContext?.runAsUser ?? pod.spec.securityContext?.runAsUser
    }

    /// - Parameters:
    ///   - check: ends any wait by throwing.
    ///   - onDelay: hears once why the pod is slow to start.
    init(
        _ spec: WorkerPodSpec, _ client: ClusterClient, timeout: Duration?,
        check: @escaping () throws -> Void = {}, onDelay: (String) -> Void = { _ in }
    ) throws {
        var pod: Pod = try Self.create(spec, client)
        let created: Pod = pod
        var hasStarted: Bool = false
        defer {
            // The recorder removes one that stays.
            if !hasStarted {
                _ = try? client.call(
                    "DELETE", ClusterClient.path("pods", in: pod.namespace, pod.name))
            }
        }
        do {
            try Blocking.poll(for: timeout) { _ in
                onDelay("waiting for pod \(created.name)" + Self.lastWarning(of: created, client))
            } _: {
                try check()
                pod = Pod(
                    try client.call("GET", ClusterClient.path("pods", in: pod.namespace, pod.name)))
                let waiting: CoreV1.ContainerStateWaiting? = pod.status.containerStatuses.first?
                    .state.waiting
                if ["ImagePullBackOff", "InvalidImageName"].contains(waiting?.reason) {
                    throw Blocking.FinalError(
                        description:
                            "its node cannot pull \(spec.image.name): name Keelson's image with --image"
                    )
                }
                guard !pod.isFinished else {
                    throw VolumeError(
                        "pod \(pod.name) has ended \(pod.status[optional: \.message] ?? "at once")"
                    )
                }
                return pod.status.phase == .running ? nil : "pod \(pod.name) has not started"
            }
        } catch let error as Blocking.FinalError {
            throw Blocking.FinalError(description: "\(error)" + Self.lastWarning(of: pod, client))
        }
        (self.pod, self.client, self.check) = (pod, client, check)
        stream = try client.exec(
            ["/usr/local/bin/keelson", WorkerFrame.verb, "serve"], in: WorkerPodSpec.container,
            of: pod, hasInput: true)
        hasStarted = true
    }

    /// In brackets; empty if there is none, or none can be read.
    private static func lastWarning(of pod: Pod, _ client: ClusterClient) -> String {
        let events: JSON? = try? client.call(
            "GET",
            ClusterClient.path("events", in: pod.namespace)
                + "?fieldSelector=type%3DWarning,involvedObject.name%3D" + pod.name)
        return events["items"].arrayValue?.last.flatMap { CoreV1.Event($0)[optional: \.message] }
            .map { " (\($0))" } ?? ""
    }

    private static func create(_ spec: WorkerPodSpec, _ client: ClusterClient) throws -> Pod {
        var created: JSON = .null
        // A new namespace gets its account, and a new quota its status, a moment later.
        try Blocking.poll(for: .seconds(30)) {
            var refusal: String = ""
            for candidate in try spec.candidates() {
                do {
                    created = try client.call(
                        "POST", ClusterClient.path("pods", in: spec.namespace), candidate)
                    return nil
                } catch let failure as APIFailure where [400, 403, 422].contains(failure.code) {
                    refusal = failure.message
                }
            }
            guard refusal.contains("service account") || refusal.contains("status unknown") else {
                throw VolumeError(refusal)
            }
            return refusal
        }
        return Pod(created)
    }

    func remove() throws {
        try client.callIfFound("DELETE", ClusterClient.path("pods", in: pod.namespace, pod.name))
    }

    /// Asks the volume what it holds, and whether a backup fits.
    func inspect(for backup: VolumeBackup?, changesWithin age: Duration?) throws
        -> KeelsonV1.WorkerResult
    {
        let arguments = KeelsonV1.WorkerMessage(
            path: WorkerPodSpec.mountPath(0), backup: backup?.name,
            ageMilliseconds: age.map { Int64($0 / .milliseconds(1)) })
        return try KeelsonV1.WorkerResult(perform("open", arguments))
    }

    /// Chooses the repository of the next commands.
    func open(_ access: RepositoryAccess) throws -> KeelsonV1.WorkerResult {
        files = access.files
        let arguments = KeelsonV1.WorkerMessage(
            path: WorkerPodSpec.mountPath(0), password: access.password, relay: access.relay)
        return try KeelsonV1.WorkerResult(perform("open", arguments))
    }

    @discardableResult
    func perform(_ verb: String, _ arguments: KeelsonV1.WorkerMessage = .init()) throws -> JSON {
        var command: KeelsonV1.WorkerMessage = arguments
        command.do = verb
        send(WorkerFrame(command))
        var (heard, errors): (ContinuousClock.Instant, Bytes) = (.now, [])
        while heard.duration(to: .now) < Self.silenceMax {
            try check()
            for event in try stream.nextEvents() {
                switch event {
                case .output(let bytes): buffer += bytes
                case .errors(let bytes): errors += bytes.prefix(300 - errors.count)
                case .exited(let code):
                    throw VolumeError(
                        "pod \(pod.name) was interrupted: \(BackupHook.error(code: code, output: errors))"
                    )
                case .failed(let reason):
                    throw VolumeError("pod \(pod.name) was interrupted: \(reason)")
                }
            }
            while let frame = try WorkerFrame(taking: &buffer) {
                if let result = frame.head.result { return result }
                if let error = frame.head.error {
                    throw VolumeError(
                        error, cause: frame.head.cause.flatMap(VolumeError.Cause.init))
                }
                if let bytes = frame.head.transferred, shown.duration(to: .now) > .seconds(10) {
                    shown = .now
                    onProgress("\(VolumeKeys.size(bytes)) transferred")
                }
                if let id = frame.head.id, let files {
                    send(try Self.relay(frame, id, to: files))
                }
                heard = .now
            }
        }
        throw VolumeError("pod \(pod.name) does not respond")
    }

    private static func relay(_ frame: WorkerFrame, _ id: Int64, to files: any APITransport) throws
        -> WorkerFrame
    {
        let target: String = frame.head.target
        // Any user who may exec in the namespace can speak for the pod, and the request may carry the user's credentials.
        guard target.hasPrefix("/"),
            target.allSatisfy({ $0.isASCII && ($0.isLetter || $0.isNumber || "/?&=".contains($0)) }
            ),
            let method = frame.head.method,
            ["GET", "POST", "DELETE"].contains(method)
        else { throw VolumeError("the worker pod requested a path outside its repository") }
        return try Blocking.wait {
            do throws(APIFailure) {
                let answer: any APIAnswer = try await files.send(
                    APIRequest(method, target, contentType: "", body: frame.body))
                return WorkerFrame(
                    KeelsonV1.WorkerMessage(id: id, status: answer.status),
                    body: try await answer.body())
            } catch {
                return WorkerFrame(
                    KeelsonV1.WorkerMessage(id: id, status: error.code), body: error.status.encoded)
            }
        }
    }

    private func send(_ frame: WorkerFrame) {
        let bytes: Bytes = frame.encoded
        for start in stride(from: 0, to: bytes.count, by: 1 << 15) {
            stream.send(input: Bytes(bytes[start..<min(bytes.count, start + 1 << 15)]))
        }
    }
}
