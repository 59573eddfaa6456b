import Primitives
import TestThreads
import Testing

/// Pings in both directions; RELIABILITY D, keepalive.
@Suite(.ownThreads) struct Pings {
    private static let ping = Frame(Frame.Kind.ping, Bytes(repeating: 7, count: 8))
    private static let watch = Call("/etcdserverpb.Watch/Watch", body: [], ends: false)

    @Test func `without a call are too many when the fourth comes at once`() throws {
        let store = try StoreProcess()
        let client = try Conversation(port: store.port)
        for _ in 0..<3 { client.send(Self.ping) }
        #expect(client.answer(1, patience: 300) == .silence)
        client.send(Self.ping)
        #expect(client.ending() == .goAway(11))
        #expect(client.farewell == "too_many_pings")
        store.expectServesOthers("too many pings")
    }

    @Test func `of a client that waits on a watch may come at the least distance`() throws {
        let store = try StoreProcess(["--grpc-keepalive-min-time", "100ms"])
        let client = try Conversation(port: store.port)
        client.open(Self.watch)
        for _ in 0..<10 {
            client.send(Self.ping)
            // However late the store reads it, the next one comes at a distance from that.
            while let frame = client.frame(), frame.kind != Frame.Kind.ping {}
            #expect(client.answer(1, patience: 150) == .silence)
        }
        #expect(!client.isClosed)
        // All at once, so that nothing comes between them.
        client.send(Self.ping, Self.ping, Self.ping, Self.ping)
        #expect(client.ending() == .goAway(11))
    }

    /// grpc-go sends one with the first bytes of each answer to measure the connection.
    @Test func `that measure the connection are carried`() throws {
        let store = try StoreProcess()
        let client = try Conversation(port: store.port)
        for _ in 0..<100 {
            #expect(client.call(Call()) == .served)
            client.send(Self.ping)
        }
        #expect(client.call(Call()) == .served)
    }

    /// A store that asks soon whether a client is there, and waits so long for the answer.
    private static func makeImpatient(milliseconds: Int) throws -> StoreProcess {
        try StoreProcess([
            "--grpc-keepalive-interval", "200ms", "--grpc-keepalive-timeout", "\(milliseconds)ms",
        ])
    }

    @Test func `are sent to a silent client, which is hung up on if it stays so`() throws {
        // Who is served below answers no pings either, and may be held up by the machine.
        let store = try Self.makeImpatient(milliseconds: 3_000)
        let silent = try Conversation(port: store.port)
        silent.open(Self.watch)
        #expect(silent.ending() == .closed)
        // One, unless the machine held it up between the first things that it said.
        #expect((1...3).contains(silent.pings))
        store.expectServesOthers("a silent client")
    }

    @Test func `that are answered keep a silent client connected`() throws {
        // Who is held up by the machine for so long is hung up on, and may try with more time.
        let isKept = try [300, 3_000, 15_000].contains { try Self.isKept(milliseconds: $0) }
        #expect(isKept)
    }

    /// Whether a client is served that has answered pings for longer than each answer may take.
    private static func isKept(milliseconds: Int) throws -> Bool {
        let store = try makeImpatient(milliseconds: milliseconds)
        let client = try Conversation(port: store.port)
        client.open(watch)
        // There is one in 200 ms at most.
        let wanted = milliseconds / 200 + 4
        var answered = 0
        while answered < wanted, let frame = client.frame() {
            guard frame.kind == Frame.Kind.ping else { continue }
            client.send(
                Frame(
                    Frame.Kind.ping, flags: Frame.Flag.acknowledgement, frame.payload))
            answered += 1
        }
        return answered == wanted && client.call(Call()) == .served
    }
}
