internal import Primitives
internal import ResourceModel
internal import Runtimes
internal import Transport

/// An exec or attach session at the engine's streaming server: `v4.channel.k8s.io` over SPDY/3.1,
/// since its WebSocket variant cannot close the input. The task that needs data reads the socket
/// for all.
actor RemoteCommand: ExecStream {
    private enum Stream: UInt32 {
        case error = 1
        case stdin = 3
        case stdout = 5
        case stderr = 7
        case resize = 9
    }

    /// The socket is not read while an output holds so much.
    private static let bufferBytesMax: Int = 1 << 20

    private let connection: Connection
    private let hasInput: Bool
    private let hasTerminal: Bool
    private var decoder: SPDYDecoder = SPDYDecoder()
    private var buffers: [Stream: Bytes] = [:]
    private var ended: Set<Stream> = []
    private var isClosed: Bool = false
    private var isReading: Bool = false
    private var waiters: [CheckedContinuation<Void, Never>] = []
    /// Frames that wait for the one that is being written.
    private var unsent: [Bytes] = []
    private var isWriting: Bool = false

    /// Connects to the URL that `Exec` or `Attach` returned.
    init(url: String, hasInput: Bool, hasTerminal: Bool) async throws {
        let rest: Substring = url.trimmingPrefix("http://")
        let authority: Substring = rest.prefix { $0 != "/" }
        guard url.hasPrefix("http://"), let colon = authority.lastIndex(of: ":"),
            let port = Int(authority[colon...].dropFirst())
        else { throw RuntimeFailure.engine("unsupported streaming URL \(GoText.quoted(url))") }
        self.hasInput = hasInput
        self.hasTerminal = hasTerminal
        connection = try await ConnectionMaker().connect(
            to: authority[..<colon].filter { $0 != "[" && $0 != "]" }, port: port)
        let request: [String] = [
            "POST \(rest.dropFirst(authority.count)) HTTP/1.1", "Host: \(authority)",
            "Connection: Upgrade", "Upgrade: SPDY/3.1", "Content-Length: 0",
            "X-Stream-Protocol-Version: v4.channel.k8s.io", "", "",
        ]
        try await connection.write(Bytes(request.joined(separator: "\r\n").utf8))
        var head: Bytes = []
        while !head.contains([13, 10, 13, 10]), let more = try await connection.read() {
            head += more
        }
        guard head.starts(with: "HTTP/1.1 101".utf8),
            let end = head.firstRange(of: [13, 10, 13, 10])
        else {
            let line: String = String(decoding: head.prefix { $0 != 13 }, as: UTF8.self)
            throw RuntimeFailure.engine("the runtime refused the stream: \(line)")
        }
        _ = try decoder.take(head[end.upperBound...])
        var streams: [Stream] = hasInput ? [.error, .stdin, .stdout] : [.error, .stdout]
        streams.append(hasTerminal ? .resize : .stderr)
        if hasTerminal { ended = [.stderr] }
        var encoder: SPDYEncoder = SPDYEncoder()
        try await connection.write(
            streams.flatMap { encoder.open($0.rawValue, headers: [("streamtype", "\($0)")]) })
    }

    func read(_ output: ExecOutput) async throws -> [UInt8]? {
        let stream: Stream = output == .stdout ? .stdout : .stderr
        while true {
            if let bytes = buffers.removeValue(forKey: stream) { return bytes }
            if isClosed || ended.contains(stream) { return nil }
            try await receive()
        }
    }

    func exitCode() async throws -> Int32 {
        while !isClosed, !ended.contains(.error) { try await receive() }
        guard let status = try? JSON(parsing: buffers[.error] ?? []) else {
            throw RuntimeFailure.unavailable("the container runtime closed the stream")
        }
        if status["status"].stringValue == "Success" { return 0 }
        let cause: JSON? = (status["details"]["causes"].arrayValue ?? [])
            .first { $0["reason"].stringValue == "ExitCode" }
        if let code = cause["message"].stringValue.flatMap({ Int32($0) }) { return code }
        let message: String = status["message"].stringValue ?? ""
        throw RuntimeFailure.engine(String(message.trimmingPrefix("Internal error occurred: ")))
    }

    func write(_ bytes: [UInt8]) async throws {
        guard hasInput else { return }
        for start in stride(from: 0, to: bytes.count, by: 1 << 16) {
            let piece: Bytes = Bytes(bytes[start...].prefix(1 << 16))
            try await send(SPDYEncoder.data(Stream.stdin.rawValue, piece))
        }
    }

    func closeInput() async throws {
        if hasInput { try await send(SPDYEncoder.data(Stream.stdin.rawValue, [], ends: true)) }
    }

    func resize(columns: UInt16, rows: UInt16) async {
        guard hasTerminal else { return }
        let size: Bytes = Bytes("{\"Width\":\(columns),\"Height\":\(rows)}\n".utf8)
        // A lost connection shows in the outputs.
        try? await send(SPDYEncoder.data(Stream.resize.rawValue, size))
    }

    nonisolated func end() { connection.hangUp() }

    private func send(_ frame: Bytes) async throws {
        unsent.append(frame)
        guard !isWriting else { return }
        isWriting = true
        defer { isWriting = false }
        while !unsent.isEmpty { try await connection.write(unsent.removeFirst()) }
    }

    /// Returns when something may have changed.
    private func receive() async throws {
        try Task.checkCancellation()
        if isReading {
            return await withTaskCancellationHandler {
                await withCheckedContinuation { waiters.append($0) }
            } onCancel: {
                end()
            }
        }
        if buffers.values.contains(where: { $0.count > Self.bufferBytesMax }) {
            return try await Task.sleep(for: .milliseconds(2))
        }
        isReading = true
        defer {
            isReading = false
            for waiter in waiters { waiter.resume() }
            waiters = []
        }
        // A reset connection ends like a closed one: without a status it is a failure.
        guard let bytes = try? await connection.read() else {
            try Task.checkCancellation()
            isClosed = true
            return
        }
        for event in try decoder.take(bytes[...]) {
            switch event {
            case .data(let id, let payload, let ends):
                guard let stream = Stream(rawValue: id) else { continue }
                if !payload.isEmpty { buffers[stream, default: []] += payload }
                if ends { ended.insert(stream) }
            case .reset(let id): if let stream = Stream(rawValue: id) { ended.insert(stream) }
            case .open, .reply, .ping, .goAway: break
            }
        }
    }
}

/// A process that `ExecSync` has run to its end.
actor FinishedCommand: ExecStream {
    private var outputs: [ExecOutput: Bytes]
    private let code: Int32

    init(_ response: ProtobufMessage<CRI.ExecSyncResponse>) {
        outputs = [.stdout: response.stdout.run, .stderr: response.stderr.run]
        code = Int32(truncatingIfNeeded: response.exitCode)
    }

    func read(_ stream: ExecOutput) -> [UInt8]? { outputs.removeValue(forKey: stream) }
    func exitCode() -> Int32 { code }
    func write(_ bytes: [UInt8]) {}
    func closeInput() {}
    func resize(columns: UInt16, rows: UInt16) {}
    nonisolated func end() {}
}
