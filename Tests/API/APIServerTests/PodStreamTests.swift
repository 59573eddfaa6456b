import ClusterRecords
import NIOCore
import Primitives
import ResourceModel
import Testing

@testable import APIServer
@testable import Streaming
@testable import Transport

/// Clients that talk to what runs in pods.
@Suite(.timeLimit(.minutes(15))) struct PodStreamTests {
    private static let pods = "/api/v1/namespaces/default/pods"
    private static let exec = pods + "/p/exec?container=c&stdin=1&stdout=1&stderr=1&command="

    /// Runs `body` with a server that has a pod.
    private static func run(
        _ body: @escaping @Sendable (TestServer, TestPods) async throws -> Void
    ) async throws {
        let pods = TestPods()
        try await TestServer.run(pods: pods) { server in
            let pod: JSON = [
                "metadata": ["name": "p"],
                "spec": ["nodeName": "n", "containers": [["name": "c", "image": "host"]]],
            ]
            #expect(try await server.send("POST", Self.pods, pod).status == 201)
            try await body(server, pods)
        }
    }

    private static func upgrade(
        _ server: TestServer, _ target: String, _ subprotocol: String = "v5.channel.k8s.io",
        userAgent: String = "test", to router: NIOLoopBound<APIRouter>? = nil
    ) async throws -> TestStream {
        try await server.open(
            "GET", target,
            headers: [
                ("upgrade", "websocket"), ("connection", "Upgrade"),
                ("sec-websocket-version", "13"),
                ("sec-websocket-key", "dGhlIHNhbXBsZSBub25jZQ=="),
                ("sec-websocket-protocol", subprotocol), ("user-agent", userAgent),
            ], version: 1, to: router)
    }

    /// A client's frame, with a mask that changes nothing.
    private static func frame(_ text: String, channel: UInt8? = nil) -> Bytes {
        part((channel.map { [$0] } ?? []) + Bytes(text.utf8), opcode: 2, isFinal: true)
    }

    private static func part(_ payload: Bytes, opcode: UInt8, isFinal: Bool) -> Bytes {
        [(isFinal ? 0x80 : 0) | opcode, 0x80 | UInt8(payload.count), 0, 0, 0, 0] + payload
    }

    /// The messages of a server: frames that are whole in each piece.
    private struct Messages {
        var pieces: AsyncStream<Bytes>.Iterator

        /// The next message; nil at the end, and for Close.
        mutating func next() async -> Bytes? {
            guard let frame = await pieces.next(), frame[0] & 0x0F == 2 else { return nil }
            return Bytes(frame.dropFirst(frame[1] == 126 ? 4 : 2))
        }

        /// Puts what comes on each channel together until all is there.
        mutating func expect(_ wanted: [UInt8: String]) async {
            var said: [UInt8: String] = [:]
            while said != wanted, let message = await next() {
                let text = String(decoding: message.dropFirst(), as: UTF8.self)
                said[message[0], default: ""] += text
            }
            #expect(said == wanted)
        }
    }

    @Test(arguments: CommandChannel.subprotocols)
    func `a client and a command talk on channels`(subprotocol: String) async throws {
        try await Self.run { server, _ in
            let client = try await Self.upgrade(server, Self.exec + "cat", subprotocol)
            var messages = Messages(pieces: client.pieces.makeAsyncIterator())
            await messages.expect([2: "listening"])
            // A message in four parts, the first without a byte.
            try await client.say(
                Self.part([], opcode: 2, isFinal: false) + Self.part([0], opcode: 0, isFinal: false)
                    + Self.part(Bytes("hel".utf8), opcode: 0, isFinal: false)
                    + Self.part(Bytes("lo".utf8), opcode: 0, isFinal: true))
            await messages.expect([1: "hello"])
            for message in [
                // What is no size, no channel, no channel of the client's, and no message at all.
                Self.frame("{\"Width\":80}", channel: 4), Self.frame("wide", channel: 4),
                Self.frame("{\"Width\":70000,\"Height\":1}", channel: 4),
                Self.frame("what", channel: 9), Self.frame("what", channel: 1), Self.frame(""),
                Self.frame(String(repeating: " ", count: 100), channel: 255),
                Self.frame("{\"Width\":80,\"Height\":24}", channel: 4),
            ] { try await client.say(message) }
            await messages.expect([1: "80x24"])
            try await client.say(Self.frame("\0", channel: 255))
            await messages.expect([3: "{\"metadata\":{},\"status\":\"Success\"}"])
            #expect(await messages.next() == nil)
        }
    }

    /// What a server says next; told to `order` as well.
    private static func next(
        of client: TestStream, _ order: AsyncStream<String>.Continuation
    ) async -> Bytes {
        for await piece in client.pieces {
            order.yield("heard")
            return piece
        }
        return [0, 0]
    }

    @Test func `an old kubectl hears nothing before it has its streams`() async throws {
        try await Self.run { server, _ in
            for (command, channel) in [("cat", UInt8(2)), ("nonsense", 3)] {
                let client = try await Self.upgrade(
                    server, Self.exec + command,
                    userAgent: "kubectl/v1.32.4 (linux/amd64) kubernetes/59526cd")
                let (events, order) = AsyncStream<String>.makeStream()
                let ping = await Self.next(of: client, order)
                #expect(ping == [0x89, 0])
                async let next = Self.next(of: client, order)
                // Long enough for a command that is not held back.
                for _ in 0..<20 {
                    #expect(try await server.send("GET", Self.pods).status == 200)
                }
                order.yield("answered")
                try await client.say(Self.part([], opcode: 10, isFinal: true))
                let message = await next
                #expect(message.dropFirst(message[1] == 126 ? 4 : 2).first == channel)
                order.finish()
                #expect(await events.reduce(into: []) { $0.append($1) }
                    == ["heard", "answered", "heard"])
                try await client.hangUp()
            }
        }
    }

    @Test func `a server stops though an old kubectl does not answer it`() async throws {
        try await Self.run { server, _ in
            let client = try await Self.upgrade(
                server, Self.exec + "cat",
                userAgent: "kubectl/v1.32.4 (linux/amd64) kubernetes/59526cd")
            // The server, which is stopped behind this, waits for all requests.
            await client.started()
        }
    }

    @Test func `clients that have their streams in time are not kept waiting`() {
        let tail = " (linux/amd64) kubernetes/59526cd"
        for calm in [
            nil, "", "keelson", "OpenAPI-Generator/35.0.0/python", "kubectl/v1.34.0" + tail,
            "kubectl/v1.100.1" + tail,
        ] { #expect(HastyListener(userAgent: calm) == nil, "\(calm ?? "")") }
        for hasty in [
            "kubectl/v1.32.4-dispatcher" + tail, "kubectl/v1.9.1" + tail, "kubectl/v1." + tail,
            "operator/v0.0.0" + tail,
        ] { #expect(HastyListener(userAgent: hasty) != nil, "\(hasty)") }
    }

    @Test func `a command that cannot be started says why on the channel of its end`()
        async throws
    {
        try await Self.run { server, _ in
            let client = try await Self.upgrade(server, Self.exec + "nonsense")
            var messages = Messages(pieces: client.pieces.makeAsyncIterator())
            let message = try #require(await messages.next())
            let status = try JSON(parsing: Bytes(message.dropFirst()))
            #expect(message[0] == 3 && status["reason"] == "InternalError")
            #expect(
                status["message"] == .string(
                    "Internal error occurred: error executing command in container: "
                        + "there is no such thing"))
        }
    }

    @Test func `ends have names`() {
        let status = CommandConversation.status(exitCode: 7)
        #expect(status["reason"] == "NonZeroExitCode" && status["status"] == "Failure")
        #expect(status["details"]["causes"] == [["reason": "ExitCode", "message": "7"]])
    }

    @Test func `a command ends when its client goes, or says that it does`() async throws {
        try await Self.run { server, pods in
            var kills = pods.kills.makeAsyncIterator()
            for saysSo in [false, true] {
                let client = try await Self.upgrade(server, Self.exec + "cat")
                var messages = Messages(pieces: client.pieces.makeAsyncIterator())
                await messages.expect([2: "listening"])
                if saysSo {
                    try await client.say(Self.part([0x03, 0xE8], opcode: 8, isFinal: true))
                } else {
                    try await client.hangUp()
                }
                await kills.next()
            }
        }
    }

    @Test func `who writes a log just when its client breaks off is told so`() async throws {
        try await Self.run { server, pods in
            let client = try await server.open("GET", Self.pods + "/p/log?follow=true")
            await client.started()
            try await client.breakOff()
            for await _ in pods.kills { break }
        }
    }

    @Test func `only so many talk at a time`() async throws {
        try await Self.run { server, pods in
            var clients: [TestStream] = []
            for _ in 0..<APIRouter.conversationsMax {
                let client = try await Self.upgrade(server, Self.exec + "cat")
                var messages = Messages(pieces: client.pieces.makeAsyncIterator())
                await messages.expect([2: "listening"])
                clients.append(client)
            }
            let late = try await Self.upgrade(server, Self.exec + "cat").answer()
            #expect(late.status == 429)
            // Others are served as ever.
            #expect(try await server.send("GET", Self.pods).status == 200)
            for client in clients { try await client.hangUp() }
        }
    }

    @Test func `who hangs up before the talk begins is no longer in flight`() async throws {
        try await Self.run { server, _ in
            let loop = server.loop
            let service = server.parts.service
            // The test answers what this one takes, and only after the client has gone.
            let router = try await loop.submit {
                NIOLoopBound(
                    APIRouter(loop: loop, authentication: service.authenticator.authentication), eventLoop: loop)
            }.get()
            let incoming = try await loop.submit { router.value.incoming }.get()
            var exchanges = incoming.makeAsyncIterator()
            for target in [Self.exec + "cat", Self.pods + "/p/log"] {
                let client = try await Self.upgrade(server, target, to: router)
                try await client.hangUp()
                let exchange = try #require(await exchanges.next())
                await service.answer(exchange, server.parts.routes)
                let inFlight = try await loop.submit { router.value.inFlight }.get()
                #expect(inFlight == 0)
            }
        }
    }

    /// As with `kubectl logs --follow` before a pager.
    @Test func `a server stops though somebody does not read a log to its end`() async throws {
        try await Self.run { server, _ in
            let client = try await server.open("GET", Self.pods + "/p/log?follow=true")
            await client.started()
            try await client.setReading(false)
        }
    }

    /// A full store takes none, and the server with its member is needed to mend it.
    @Test func `a server starts on a store that takes no writes, and tells the way to it later`()
        async throws
    {
        try await TestServer.run { server in
            let store = FleetingStore(server.store)
            store.interrupt { throw APIFailure.stopping }
            let way = NodeEndpoint(address: "there", authority: "a", token: "t")
            try await TestServer.run(on: store, server.parts.service.log, way: way) { other in
                #expect(try await other.send("GET", Self.pods).status == 200)
                while try await NodeEndpoint.find("n", other.parts.service.store) != way {}
            }
        }
    }

    /// SPDY's frames in a WebSocket's.
    private static func tunnelled(_ frame: Bytes) -> Bytes {
        part(frame, opcode: 2, isFinal: true)
    }

    /// SYN_STREAM with headers in a stored block of zlib's.
    private static func open(_ stream: UInt8, _ kind: String, port: String) -> Bytes {
        let words = ["port", port, "requestid", "1", "streamtype", kind]
        let block: Bytes =
            [0, 0, 0, 3] + words.flatMap { [0, 0, 0, UInt8($0.utf8.count)] + Bytes($0.utf8) }
        let size = UInt8(block.count)
        let packed = (stream == 1 ? [0x78, 0x01] : []) + [0, size, 0, ~size, 0xFF] + block
        return tunnelled(
            [0x80, 3, 0, 1, 0, 0, 0, UInt8(10 + packed.count), 0, 0, 0, stream, 0, 0, 0, 0, 0, 0]
                + packed)
    }

    @Test func `ports of a pod are reached through a tunnel`() async throws {
        try await Self.run { server, _ in
            let client = try await Self.upgrade(
                server, Self.pods + "/p/portforward", PortForwarding.subprotocols[0])
            await client.started()
            var messages = Messages(pieces: client.pieces.makeAsyncIterator())
            var encoder = SPDYEncoder()
            try await client.say(
                Self.open(1, "error", port: "7") + Self.open(3, "data", port: "7")
                    + Self.tunnelled(SPDYEncoder.ping(9)))
            #expect(await messages.next() == encoder.reply(1))
            #expect(await messages.next() == encoder.reply(3))
            #expect(await messages.next() == SPDYEncoder.ping(9))
            let hello = SPDYEncoder.data(3, Bytes("hello".utf8))
            try await client.say(Self.tunnelled(hello))
            #expect(await messages.next() == hello)
            try await client.say(Self.tunnelled(SPDYEncoder.data(3, [], ends: true)))
            #expect(await messages.next() == SPDYEncoder.data(3, [], ends: true))
            #expect(await messages.next() == SPDYEncoder.data(1, [], ends: true))
            // A stream whose other one is not there, and no port.
            try await client.say(
                Self.open(5, "data", port: "7") + Self.open(7, "error", port: "70000"))
            #expect(await messages.next() == SPDYEncoder.reset(5, .refused))
            #expect(await messages.next() == SPDYEncoder.reset(7, .refused))
            try await client.say(
                Self.open(9, "error", port: "8") + Self.open(11, "data", port: "8"))
            #expect(await messages.next() == encoder.reply(9))
            #expect(await messages.next() == encoder.reply(11))
            let failure = try #require(await messages.next())
            let text = String(decoding: failure.dropFirst(8), as: UTF8.self)
            #expect(text.hasPrefix("error forwarding port 8 to pod p, uid "), "\(text)")
            #expect(text.hasSuffix(": there is no such thing"), "\(text)")
            #expect(await messages.next() == SPDYEncoder.data(11, [], ends: true))
            // Nonsense ends all of it.
            try await client.say(Self.tunnelled([0x80, 2, 0, 1, 0, 0, 0, 0]))
            #expect(await messages.next() == nil)
        }
    }
}
