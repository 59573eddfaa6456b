internal import APIClient
internal import Dispatch
internal import Glibc
internal import HostSystem
internal import Messages
internal import Primitives
internal import ResourceModel
internal import Synchronization
internal import VolumeProtocol

/// A worker's standard streams, which bring its commands and can carry restic's requests. The process ends with them.
final class WorkerStreams: APITransport {
    private let pending: Mutex<[Int64: AsyncStream<WorkerFrame>.Continuation]> = Mutex([:])
    private let output = DispatchQueue(label: "keelson.worker-output")

    /// To be called once.
    func commands() -> AsyncStream<KeelsonV1.WorkerMessage> {
        // The driver sends one at a time.
        let (commands, sink) = AsyncStream<KeelsonV1.WorkerMessage>.makeStream()
        DispatchQueue(label: "keelson.worker-input").async { [self] in
            var buffer: Bytes = []
            do {
                while case let more = try HostFiles.read(from: 0, path: "stdin", bytesMax: 1 << 16),
                    !more.isEmpty
                {
                    buffer += more
                    while let frame = try WorkerFrame(taking: &buffer) {
                        if let id = frame.head.id {
                            pending.withLock { $0[id] }?.yield(frame)
                        } else {
                            sink.yield(frame.head)
                        }
                    }
                }
                Self.exit(0)
            } catch {
                Self.exit(1)
            }
        }
        return commands
    }

    private static func exit(_ code: Int32) -> Never {
        // Otherwise the container ends two minutes later.
        try? HostFiles.remove(VolumeWorker.heartbeatFile)
        _exit(code)
    }

    func write(_ frame: WorkerFrame) {
        output.async {
            do { try HostFiles.write(frame.encoded, to: 1, path: "stdout") } catch { Self.exit(1) }
        }
    }

    func send(_ request: APIRequest) async throws(APIFailure) -> any APIAnswer {
        let id: Int64 = .random(in: 0...1 << 52)
        let (responses, sink) = AsyncStream<WorkerFrame>.makeStream()
        pending.withLock { $0[id] = sink }
        defer { pending.withLock { $0[id] = nil } }
        write(
            WorkerFrame(
                KeelsonV1.WorkerMessage(id: id, method: request.method, target: request.target),
                body: request.body))
        for await frame in responses {
            return BufferedResponse(
                status: frame.head.status ?? 500, frame.body)
        }
        throw .serviceUnavailable("the request was cancelled")
    }
}
