internal import NIOCore
internal import NIOHTTP1
internal import ResourceModel

/// The response to a browser's request.
struct Response: Sendable {
    private static let policy: String =
        "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; "
        + "connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'; "
        + "require-trusted-types-for 'script'; trusted-types 'none'"

    let writer: NIOAsyncChannelOutboundWriter<HTTPServerResponsePart>
    let channel: any Channel

    /// - Parameter type: never the cluster's own, which a pod could choose.
    func start(status: Int = 200, type: String) async throws {
        let headers: HTTPHeaders = [
            "content-type": type, "content-security-policy": Self.policy, "connection": "close",
            "x-content-type-options": "nosniff", "referrer-policy": "no-referrer",
            "cross-origin-opener-policy": "same-origin", "cache-control": "no-store",
            "cross-origin-resource-policy": "same-origin",
        ]
        try await writer.write(
            .head(
                HTTPResponseHead(
                    version: .http1_1, status: HTTPResponseStatus(statusCode: status),
                    headers: headers)))
    }

    /// Waits while the browser does not read.
    func write(_ bytes: [UInt8]) async throws {
        try await writer.write(.body(.byteBuffer(ByteBuffer(bytes: bytes))))
    }

    /// Returns when all has been sent: closing drops what has not.
    func finish() async throws {
        try await channel.writeAndFlush(HTTPServerResponsePart.end(nil))
    }

    func send(_ bytes: [UInt8], status: Int = 200, type: String = "application/json") async throws {
        try await start(status: status, type: type)
        try await write(bytes)
        try await finish()
    }

    func send(_ failure: APIFailure) async throws {
        try await send(failure.status.encoded, status: failure.code)
    }
}
