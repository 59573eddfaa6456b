import NIOCore
import NIOEmbedded
import Primitives
import Testing
import Wire

@testable import Transport

/// A client's end of a connection, without a network and in a time that the test lets pass.
@Suite struct GRPCClientConnectionTests {
    /// Empty settings: a server's greeting.
    private static let greeting: Bytes = [0, 0, 0, 4, 0, 0, 0, 0, 0]
    /// The answer to a ping.
    private static let pong: Bytes = [0, 0, 8, 6, 1, 0, 0, 0, 0] + Bytes(repeating: 0, count: 8)

    @Test(arguments: [
        (0, "1m"), (120, "120000m"), (604_800, "604800S"), (2_147_483_647, "35791395M"),
        (9_000_000_000, "2500000H"),
    ] as [(Int64, String)])
    func `a timeout has at most eight digits`(seconds: Int64, text: String) {
        #expect(GRPCTimeout.text(.seconds(seconds)) == text)
    }

    @Test func `a server that answers no ping is hung up on`() throws {
        let channel = EmbeddedChannel()
        let loop = channel.embeddedEventLoop
        let connection = GRPCClientConnection(authority: "a", isSecure: false)
        var hasRetired = false
        connection.retired = { hasRetired = true }
        try channel.pipeline.syncOperations.addHandler(connection)
        try channel.writeInbound(ByteBuffer(bytes: Self.greeting))
        for _ in 0..<3 {
            loop.advanceTime(by: .seconds(30))
            try channel.writeInbound(ByteBuffer(bytes: Self.pong))
        }
        loop.advanceTime(by: .seconds(30))
        #expect(!hasRetired)
        // Its process is stopped, or waits for its disk.
        loop.advanceTime(by: .seconds(30))
        #expect(hasRetired)
        _ = try channel.finish(acceptAlreadyClosed: true)
    }

    // Over TLS it stays for up to five seconds, and what was asked meanwhile was lost.
    @Test func `a connection that is closed takes no more calls`() throws {
        let channel = EmbeddedChannel()
        let connection = GRPCClientConnection(authority: "a", isSecure: true)
        try channel.pipeline.syncOperations.addHandler(connection)
        try channel.writeInbound(ByteBuffer(bytes: Self.greeting))
        #expect(connection.isUsable)
        connection.close("gone")
        #expect(!connection.isUsable)
        let ending = Ending()
        let call = connection.start("/a/b", metadata: [], ending)
        #expect(call.isOver && ending.mayHaveRun == [false])
        _ = try channel.finish(acceptAlreadyClosed: true)
    }

    /// It may go on talking, so that it does not look silent.
    @Test func `a server that breaks a rule of the protocol is hung up on`() throws {
        let channel = EmbeddedChannel()
        let connection = GRPCClientConnection(authority: "a", isSecure: false)
        try channel.pipeline.syncOperations.addHandler(connection)
        try channel.writeInbound(ByteBuffer(bytes: Self.greeting))
        let ending = Ending()
        let call = connection.start("/a/b", metadata: [], ending)
        channel.embeddedEventLoop.run()
        #expect(!call.isOver)
        // DATA that belongs to no stream.
        try channel.writeInbound(ByteBuffer(bytes: Bytes(repeating: 0, count: 9)))
        channel.embeddedEventLoop.run()
        #expect(ending.codes == [.unavailable])
        _ = try channel.finish(acceptAlreadyClosed: true)
    }

    /// Not every server resets the stream as well.
    @Test func `a call that is answered is over, though it could say more`() throws {
        let channel = EmbeddedChannel()
        let connection = GRPCClientConnection(authority: "a", isSecure: false)
        try channel.pipeline.syncOperations.addHandler(connection)
        try channel.writeInbound(ByteBuffer(bytes: Self.greeting))
        let ending = Ending()
        let call = connection.start("/a/b", metadata: [], ending)
        channel.embeddedEventLoop.run()
        // HEADERS that end stream 1: status 200, grpc-status 14.
        let fields: Bytes = [0x88, 0, 11] + Bytes("grpc-status".utf8) + [2] + Bytes("14".utf8)
        let head: Bytes = [0, 0, UInt8(fields.count), 1, 5, 0, 0, 0, 1]
        try channel.writeInbound(ByteBuffer(bytes: head + fields))
        #expect(ending.codes == [.unavailable])
        #expect(call.isOver)
        _ = try channel.finish(acceptAlreadyClosed: true)
        #expect(ending.codes.count == 1)
    }

    /// Notes how a call ends.
    private final class Ending: GRPCAnswerReceiver {
        private(set) var codes: [GRPCStatus.Code] = []
        private(set) var mayHaveRun: [Bool] = []

        func received(_ message: ProtobufReader) {}

        func ended(_ ending: GRPCEnding) {
            codes.append(ending.status.code)
            mayHaveRun.append(ending.mayHaveRun)
        }
    }
}
