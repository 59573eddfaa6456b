internal import NIOCore
internal import Primitives

/// Answers queries that are one datagram each.
final class DNSDatagrams: ChannelInboundHandler {
    typealias InboundIn = AddressedEnvelope<ByteBuffer>
    typealias OutboundOut = AddressedEnvelope<ByteBuffer>

    /// Bytes of one query; of a longer one the rest is lost, so that it is malformed.
    static let bytesMax = 4_096

    private let respond: (Bytes) -> DNSReply

    init(respond: @escaping (Bytes) -> DNSReply) {
        self.respond = respond
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        let query = unwrapInboundIn(data)
        // Who asks faster than the answers can leave loses some, as UDP may at any place.
        guard context.channel.isWritable else { return }
        let channel: any Channel = context.channel
        let client: SocketAddress = query.remoteAddress
        switch respond(Bytes(query.data.readableBytesView)) {
        case .now(nil): break
        case .now(let response?):
            let answer = AddressedEnvelope(remoteAddress: client, data: ByteBuffer(bytes: response))
            context.write(wrapOutboundOut(answer), promise: nil)
        case .later(let response):
            response.whenSuccess { response in
                channel.writeAndFlush(
                    AddressedEnvelope(remoteAddress: client, data: ByteBuffer(bytes: response)),
                    promise: nil)
            }
        }
    }

    func channelReadComplete(context: ChannelHandlerContext) {
        context.flush()
    }

    /// What went wrong with one datagram is no reason to end the others.
    func errorCaught(context: ChannelHandlerContext, error: any Error) {}
}
