import CTLS
import NIOCore
import Testing

@testable import Transport

/// Clients that go on with handshakes behind the first one.
@Suite struct TLSSessionTests {
    /// Both ends with their hands shaken. The client's greeting is longer than one of its records.
    private static func pair(_ version: Int32) throws -> (client: TLSSession, server: TLSSession) {
        let papers = try Papers()
        let names = (0..<5).map { String(repeating: "\($0)", count: 200) }
        let context = try TLSContext(client: nil, protocols: names, authorities: papers.path("ca"))
        SSL_CTX_ctrl(context.pointer, SSL_CTRL_SET_MAX_PROTO_VERSION, Int(version), nil)
        // SSL_OP_NO_RENEGOTIATION, which Swift does not see: ours would not even ask.
        SSL_CTX_clear_options(context.pointer, 1 << 30)
        let client = try TLSSession(client: context, host: "localhost")
        SSL_ctrl(client.ssl, SSL_CTRL_SET_MAX_SEND_FRAGMENT, 512, nil)
        let server = TLSSession(server: try TLSContext(server: papers["server"]))
        while try !client.shakeHands() {
            carry(client, server)
            _ = try server.shakeHands()
            carry(server, client)
        }
        carry(client, server)
        let isDone = try server.shakeHands()
        try #require(isDone)
        return (client, server)
    }

    private static func carry(
        _ sender: TLSSession, _ receiver: TLSSession, recordsMax: Int = .max
    ) {
        var all = ByteBuffer()
        sender.takeLeaving(into: &all)
        var count = 0
        while count < recordsMax,
            let length = all.getInteger(at: all.readerIndex + 3, as: UInt16.self),
            var record = all.readSlice(length: 5 + Int(length))
        {
            receiver.feed(&record)
            count += 1
        }
    }

    /// OpenSSL would keep what they say as long as the connection.
    @Test(arguments: [1, Int.max])
    func `who begins another handshake is hung up on`(recordsMax: Int) throws {
        let (client, server) = try Self.pair(TLS1_2_VERSION)
        try #require(SSL_renegotiate(client.ssl) == 1)
        SSL_do_handshake(client.ssl)
        Self.carry(client, server, recordsMax: recordsMax)
        var heard = ByteBuffer()
        #expect(throws: TLSError.failed("TLS renegotiation is not supported")) {
            try server.read(into: &heard)
        }
    }

    /// Each change takes the client 27 bytes, and the server some microseconds.
    @Test func `keys may be changed a thousand times, and the other end's with them`() throws {
        let (client, server) = try Self.pair(TLS1_3_VERSION)
        var heard = ByteBuffer()
        var answers = 0
        for _ in 0..<1_000 {
            Self.changeKeys(client)
            Self.carry(client, server)
            let goesOn = try server.read(into: &heard)
            try #require(goesOn)
            if server.leavingBytes > 0 { answers += 1 }
            Self.carry(server, client)
            _ = try client.read(into: &heard)
        }
        // Which is no wish for another handshake.
        #expect(answers > 0)
        Self.changeKeys(client)
        Self.carry(client, server)
        #expect(throws: TLSError.stalled) { try server.read(into: &heard) }
    }

    private static func changeKeys(_ client: TLSSession) {
        SSL_key_update(client.ssl, SSL_KEY_UPDATE_REQUESTED)
        SSL_do_handshake(client.ssl)
    }
}
