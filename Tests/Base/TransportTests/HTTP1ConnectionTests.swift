import NIOCore
import NIOEmbedded
import NIOHTTP1
import Testing

@testable import Transport

/// A server's end of HTTP/1.1 connections, above a socket that the test plays.
@Suite struct HTTP1ConnectionTests {
    /// The second request comes when the server is about to stop.
    @Test(arguments: [1, 2])
    func `a server that stops hangs up behind answers that are being written`(
        requests: Int
    ) throws {
        let channel = EmbeddedChannel()
        let connection = HTTP1Connection(
            router: HTTP2ConnectionTests.Service(), turn: LoopTurn(loop: channel.embeddedEventLoop),
            peerCertificate: nil, onRequest: {}, onClose: {})
        let socket = HTTP2ConnectionTests.Socket()
        try channel.pipeline.syncOperations.addHandlers([socket, connection])
        socket.isFull = true
        for number in 1...requests {
            let head = HTTPRequestHead(version: .http1_1, method: .GET, uri: "/")
            try channel.writeInbound(HTTPServerRequestPart.head(head))
            try channel.writeInbound(HTTPServerRequestPart.end(nil))
            if number == 1 { connection.shutDown() }
        }
        #expect(socket.closings == 0)
        socket.drain()
        #expect(socket.closings == 1)
        _ = try channel.finish(acceptAlreadyClosed: true)
    }
}
