internal import APIClient
internal import Primitives
internal import ResourceModel
internal import Transport

/// Channels over SPDY/3.1: the client opens a stream for each, and names it in `streamType`.
struct SPDYExecConnection: ExecConnection {
    static let subprotocols: [String] =
        ["v4", "v3", "v2"].map { $0 + ".channel.k8s.io" } + ["channel.k8s.io"]

    private static let channels: [String: CommandChannel] = [
        "stdin": .input, "stdout": .output, "stderr": .errors, "error": .status,
        "resize": .terminalSize,
    ]
    /// For a client to open its streams, as in Kubernetes.
    private static let timeout: Duration = .seconds(30)
    /// Of what a client sends before its streams are open.
    private static let earlyEventsMax: Int = 64

    let socket: WebSocket
    private var streams: [CommandChannel: UInt32] = [:]
    /// Hands over the reader of the connection, with what it has read ahead.
    private let incoming: Incoming = Incoming()

    private actor Incoming {
        private var decoder: SPDYDecoder = SPDYDecoder()
        private var waiting: [SPDYEvent] = []

        func putBack(_ events: [SPDYEvent]) { waiting = events + waiting }

        /// Answers pings. Nil once the client has gone or has broken the protocol.
        func next(from socket: WebSocket) async -> SPDYEvent? {
            while true {
                while waiting.isEmpty {
                    guard let piece = try? await socket.next(),
                        let events = try? decoder.take(piece.bytes[...])
                    else { return nil }
                    waiting = events
                }
                let event: SPDYEvent = waiting.removeFirst()
                guard case .ping(let number) = event else { return event }
                // A closed socket shows at the next read.
                try? await socket.send(SPDYEncoder.ping(number))
            }
        }
    }

    /// Nil if the client does not open the streams that it has asked for.
    static func accept(_ wanted: PodStreamSet, on socket: WebSocket, _ clock: Clockwork)
        async -> SPDYExecConnection?
    {
        await withTaskGroup(of: SPDYExecConnection?.self) { group in
            group.addTask {
                var link: SPDYExecConnection = SPDYExecConnection(socket: socket)
                return await link.open(wanted) ? link : nil
            }
            group.addTask {
                try? await clock.sleep(for: timeout)
                return nil
            }
            defer { group.cancelAll() }
            return await group.next() ?? nil
        }
    }

    private mutating func open(_ wanted: PodStreamSet) async -> Bool {
        let resizes: Bool =
            wanted.hasTerminal && ["v3", "v4"].contains(socket.subprotocol.prefix(2))
        let count: Int = [true, wanted.hasInput, wanted.hasOutput, wanted.hasErrors, resizes]
            .count { $0 }
        var encoder: SPDYEncoder = SPDYEncoder()
        var early: [SPDYEvent] = []
        while streams.count < count {
            guard let event = await incoming.next(from: socket), early.count < Self.earlyEventsMax
            else { return false }
            guard case .open(let stream, let headers, let ends) = event else {
                early.append(event)
                continue
            }
            let type: String? = headers.first { $0.key.lowercased() == "streamtype" }?.value
            guard let channel = Self.channels[type ?? ""], streams[channel] == nil,
                (try? await socket.send(encoder.reply(stream))) != nil
            else { return false }
            streams[channel] = stream
            if ends { early.append(.data(stream: stream, [], ends: true)) }
        }
        await incoming.putBack(early)
        return true
    }

    func send(_ bytes: Bytes, on channel: CommandChannel) async throws {
        guard let stream = streams[channel], !bytes.isEmpty else { return }
        try await socket.send(SPDYEncoder.data(stream, bytes))
    }

    func finish(_ status: JSON) async {
        // A client that has gone does not mind.
        try? await send(encode(status), on: .status)
        for stream in streams.values.sorted(by: >) {
            try? await socket.send(SPDYEncoder.data(stream, [], ends: true))
        }
        socket.close(.normal)
    }

    func listen(_ take: (CommandInput) async -> Void) async {
        var size: Bytes = []
        while let event = await incoming.next(from: socket) {
            switch event {
            case .data(streams[.input], let bytes, let ends):
                if !bytes.isEmpty { await take(.bytes(bytes)) }
                if ends { await take(.end) }
            case .reset(streams[.input]): await take(.end)
            case .data(streams[.terminalSize], let bytes, _):
                for byte in bytes {
                    if size.count < Self.sizeBytesMax { size.append(byte) }
                    if byte == UInt8(ascii: "}") {
                        await take(.terminalSize(exchange(&size, with: [])))
                    }
                }
            default: break
            }
        }
    }
}

extension WebSocketHandshake {
    /// Nil if the request does not ask for SPDY.
    /// - Throws: 403, as Kubernetes does, if it offers none of the `known` protocols.
    static func spdy(_ head: RequestHead, speaking known: [String]) throws(APIFailure)
        -> WebSocketHandshake?
    {
        guard head.version == 1, head.header("upgrade")?.lowercased() == "spdy/3.1" else {
            return nil
        }
        let name: String = "x-stream-protocol-version"
        guard let chosen = head.words(name).first(where: known.contains) else {
            throw APIFailure(
                403, .forbidden,
                "unable to upgrade: X-Stream-Protocol-Version must offer one of "
                    + known.joined(separator: ", "))
        }
        return WebSocketHandshake(
            unframed: "SPDY/3.1", subprotocol: chosen, headers: [(name, chosen)])
    }
}
