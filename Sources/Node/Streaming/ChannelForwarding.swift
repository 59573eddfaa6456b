internal import APIServer
internal import Primitives
internal import ResourceModel
internal import Transport

/// Port forwarding as the Python and JavaScript clients speak it: one connection to each port that
/// the query names. Port N has channel 2N for data and 2N + 1 for errors, and the first message on
/// each is the port's number.
struct ChannelForwarding: Sendable {
    static let subprotocol: String = "v4.channel.k8s.io"
    /// A channel's number is one byte.
    private static let portsMax: Int = 128

    let socket: WebSocket
    let ports: [UInt16]
    /// Says which pod it is, for failures.
    let pod: String
    let connect: @Sendable (_ port: Int) async throws -> any PodConnection

    /// The ports of a request; none for one that opens streams instead.
    static func ports(in query: QueryParameters) throws(APIFailure) -> [UInt16] {
        var ports: [UInt16] = []
        for text in query.all("ports").flatMap({ $0.split(separator: ",") }) {
            guard let port = UInt16(text), port > 0 else {
                throw .badRequest(
                    "invalid port \(GoText.quoted(String(text))): expected 1 to 65535")
            }
            ports.append(port)
        }
        guard ports.count <= portsMax else { throw .badRequest("at most \(portsMax) ports") }
        return ports
    }

    /// Runs until the client has gone or all connections have ended.
    func run() async {
        var opened: [UInt8: any PodConnection] = [:]
        for (index, port) in ports.enumerated() {
            let channel: UInt8 = UInt8(2 * index)
            // A client that has gone is noticed below.
            for number in [channel, channel + 1] {
                try? await socket.send([number, UInt8(port & 0xFF), UInt8(port >> 8)])
            }
            do {
                opened[channel] = try await connect(Int(port))
            } catch {
                let text: String = "error forwarding port \(port) to pod \(pod): \(error)"
                // It fails only if the client has gone.
                try? await socket.send([channel + 1] + text.utf8)
            }
        }
        let connections: [UInt8: any PodConnection] = opened
        // A failed copy means that one side has closed, which ends that direction.
        await withTaskGroup { group in
            group.addTask { _ = try? await listen(connections) }
            group.addTask { await socket.ended() }
            group.addTask {
                await withDiscardingTaskGroup { group in
                    for (channel, connection) in connections {
                        group.addTask { _ = try? await tell(connection, on: channel) }
                    }
                }
            }
            await group.next()
            socket.close(.normal)
            group.cancelAll()
        }
        for connection in connections.values { connection.hangUp() }
    }

    private func tell(_ connection: any PodConnection, on channel: UInt8) async throws {
        while let bytes = try await connection.read() { try await socket.send([channel] + bytes) }
    }

    private func listen(_ connections: [UInt8: any PodConnection]) async throws {
        var channel: UInt8?
        while var piece = try await socket.next() {
            if piece.begins { channel = nil }
            if channel == nil, !piece.bytes.isEmpty { channel = piece.bytes.removeFirst() }
            // What the pod does not take any more is dropped.
            if let channel { try? await connections[channel]?.write(piece.bytes) }
        }
    }
}
