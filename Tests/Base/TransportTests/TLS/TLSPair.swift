import CTLS
import NIOCore
import NIOEmbedded
import NIOTLS
import Primitives
import Testing

@testable import Transport

/// A client and a server without a network: each in a channel that moves only when it is told to.
final class TLSPair {
    /// One of them.
    final class End {
        let channel = EmbeddedChannel()
        let listener = Listener()

        fileprivate init(_ handler: TLSHandler) throws {
            try channel.pipeline.syncOperations.addHandlers([handler, listener])
        }

        /// Sends bytes.
        func say(_ bytes: Bytes) {
            channel.writeAndFlush(ByteBuffer(bytes: bytes), promise: nil)
        }

        /// The records that wait to be sent, as one run of bytes.
        func takeRecords() throws -> ByteBuffer {
            var all = ByteBuffer()
            while var records = try channel.readOutbound(as: ByteBuffer.self) {
                all.writeBuffer(&records)
            }
            return all
        }
    }

    /// Who stands behind TLS and keeps what comes.
    final class Listener: ChannelInboundHandler {
        typealias InboundIn = ByteBuffer
        typealias OutboundOut = ByteBuffer

        fileprivate(set) var heard: Bytes = []
        /// Of each handshake.
        fileprivate(set) var protocols: [String?] = []
        fileprivate(set) var errors: [TLSError] = []
        fileprivate(set) var isOver = false
        /// Called with all that is heard.
        var onRead: (ChannelHandlerContext) -> Void = { _ in }

        func channelRead(context: ChannelHandlerContext, data: NIOAny) {
            #expect(!protocols.isEmpty, "heard before hands are shaken")
            heard += unwrapInboundIn(data).readableBytesView
            onRead(context)
        }

        func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
            if case .handshakeCompleted(let name)? = event as? TLSUserEvent {
                protocols.append(name)
            }
        }

        func errorCaught(context: ChannelHandlerContext, error: any Error) {
            if let error = error as? TLSError {
                errors.append(error)
            } else {
                Issue.record(error)
            }
        }

        func channelInactive(context: ChannelHandlerContext) {
            isOver = true
        }
    }

    let client: End
    let server: End

    /// Connects them. The client has said its first word, which has not arrived yet.
    init(client: TLSHandler, server: TLSHandler) throws {
        self.client = try End(client)
        self.server = try End(server)
        let address = try SocketAddress(ipAddress: "127.0.0.1", port: 0)
        self.client.channel.connect(to: address, promise: nil)
        self.server.channel.connect(to: address, promise: nil)
    }

    /// The same; `version` is the newest that the server speaks.
    convenience init(
        client: TLSContext, server: TLSContext, host: String = "localhost",
        version: Int32 = TLS1_3_VERSION
    ) throws {
        SSL_CTX_ctrl(server.pointer, SSL_CTRL_SET_MAX_PROTO_VERSION, Int(version), nil)
        try self.init(
            client: TLSHandler(client: client, host: host), server: TLSHandler(server: server))
    }

    /// A pair that trusts each other and has shaken hands.
    convenience init(_ papers: Papers, version: Int32 = TLS1_3_VERSION) throws {
        try self.init(
            client: TLSContext(client: nil, authorities: papers.path("ca")),
            server: TLSContext(server: papers["server"]), version: version)
        try carry()
        try #require(client.listener.protocols.count == 1 && server.listener.protocols.count == 1)
    }

    deinit {
        // What is left in them is of no interest, and they may be closed already.
        for end in [client, server] { _ = try? end.channel.finish(acceptAlreadyClosed: true) }
    }

    /// Carries records to and fro, in pieces of so many bytes at most, until both are silent.
    func carry(pieceBytesMax: Int = .max) throws {
        while true {
            let there = try carry(client, server, pieceBytesMax)
            let back = try carry(server, client, pieceBytesMax)
            if !there, !back { return }
        }
    }

    private func carry(_ sender: End, _ receiver: End, _ pieceBytesMax: Int) throws -> Bool {
        var records = try sender.takeRecords()
        guard records.readableBytes > 0 else { return false }
        while receiver.channel.isActive, records.readableBytes > 0,
            let part = records.readSlice(length: min(pieceBytesMax, records.readableBytes))
        {
            try receiver.channel.writeInbound(part)
        }
        return true
    }
}
