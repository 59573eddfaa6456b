internal import APIServer
internal import NIOCore
internal import Primitives
internal import ResourceModel
internal import Transport

extension PodConnections {
    /// `pods/NAME/log` over a WebSocket: each message is a piece of the log.
    func log(of pod: JSON, _ query: PodLogQuery, overWebSocket exchange: Exchange)
        async throws(APIFailure)
    {
        // After the upgrade there is no way to say why a log is missing.
        var probe: PodLogQuery = query
        (probe.isFollowing, probe.tailLines) = (false, 0)
        do {
            try await podStreams.readLog(of: pod, probe) { _ in }
        } catch {
            throw error as? APIFailure ?? .internalError("\(error)")
        }
        let known: [String] = ["binary.k8s.io", "base64.binary.k8s.io", ""]
        guard let socket = try await upgrade(exchange, speaking: known) else { return }
        defer { loop.execute { [inlet = exchange.inlet] in inlet.value.conversationEnded() } }
        let isText: Bool = socket.subprotocol.hasPrefix("base64.")
        await withTaskGroup(of: WebSocketCloseCode.self) { group in
            group.addTask {
                let read: Void? = try? await podStreams.readLog(of: pod, query) { bytes in
                    guard !bytes.isEmpty else { return }
                    try await socket.send(
                        isText ? Bytes(Base64.encode(bytes).utf8) : bytes, isText: isText)
                }
                return read == nil ? .goingAway : .normal
            }
            group.addTask {
                while (try? await socket.next()) != nil {}
                return .goingAway
            }
            socket.close(await group.next() ?? .goingAway)
            group.cancelAll()
        }
    }
}
