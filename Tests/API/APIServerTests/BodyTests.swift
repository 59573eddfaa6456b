import NIOCore
import Primitives
import Testing

@testable import APIServer
@testable import Transport

/// How much of what clients send is kept.
@Suite(.timeLimit(.minutes(15))) struct BodyTests {
    @Test func `bodies that do not end are kept up to a bound for each connection`() async throws {
        try await TestServer.run { server in
            let router = server.parts.router
            // Streams begin with 0; one more than there is room for.
            let last = Int32(APIRouter.bodyBytesMax / RequestInlet.bodyBytesMax)
            let statuses = try await server.loop.submit { () -> [[Int32: Int]] in
                let greedy = SilentConnection()
                let streams = (0...last).map { greedy.begin($0, router.value) }
                let other = SilentConnection()
                let stream = other.begin(0, router.value)
                // What is given up makes room for another.
                streams[0].vanish()
                let next = greedy.begin(last + 1, router.value)
                for stream in streams + [stream, next] { stream.vanish() }
                return [greedy.statuses, other.statuses]
            }.get()
            #expect(statuses == [[last: 429], [:]])
        }
    }

    @Test(arguments: [("GET", 200), ("HEAD", 200), ("DELETE", 413)])
    func `the body of a question is not kept`(method: String, status: Int) async throws {
        try await TestServer.run { server in
            // One that is kept is refused as too large.
            let body = Bytes(repeating: 0x20, count: RequestInlet.bodyBytesMax + 1)
            let answer = try await server.send(method, ObjectTests.configMaps, body)
            #expect(answer.status == status, "\(answer.text)")
        }
    }
}

/// A connection with requests whose bodies are as long as they may be, and do not end.
private final class SilentConnection: StreamCarrier {
    let peerCertificate: Bytes? = nil
    /// The answers, by stream.
    private(set) var statuses: [Int32: Int] = [:]

    func begin(_ id: Int32, _ router: APIRouter) -> HTTPStream {
        let head = RequestHead(
            method: "POST", target: ObjectTests.configMaps,
            headers: [("authorization", "Bearer user-token")], version: 2)
        let stream = HTTPStream(id: id, head: head, carrier: self)
        router.accept(stream)
        let body = Bytes(repeating: 0x20, count: RequestInlet.bodyBytesMax)
        body.withUnsafeBytes { bytes in stream.receiver?.received(bytes) }
        return stream
    }

    func start(_ stream: HTTPStream, status: Int, headers: [(name: String, value: String)]) {
        statuses[stream.id] = status
    }

    func startWithoutBody(
        _ stream: HTTPStream, status: Int, headers: [(name: String, value: String)]
    ) {
        start(stream, status: status, headers: headers)
    }

    func hasRoom(for stream: HTTPStream) -> Bool { true }
    func remember(waiting stream: HTTPStream) {}
    func outgoingChanged(_ stream: HTTPStream) {}
    func reset(_ stream: HTTPStream, _ reason: ResetReason) {}
}
