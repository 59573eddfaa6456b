package import NIOCore
internal import Primitives
internal import Transport

/// A request that waits for its answer, for use from any task: what concerns the connection is
/// done on its event loop.
package struct Exchange: Sendable {
    /// What was asked.
    package let request: HTTPRequest
    /// The loop of the connection.
    package let loop: any EventLoop
    /// Its end of the connection, for use on the loop.
    package let inlet: NIOLoopBound<RequestInlet>
    /// Nil before the stage that limits, and for an exempt request.
    var seat: RequestLimiter.Seat?
    /// Name the request's FlowSchema and priority level.
    var flowHeaders: [(name: String, value: String)] = []

    var acceptsGZIP: Bool { request.header("accept-encoding")?.contains("gzip") == true }

    /// Sends the answer, unless the client has gone, and then releases the seat.
    package func answer(_ answer: Answer) {
        var packed = packed(answer)
        packed.headers += flowHeaders
        loop.execute { [packed] in
            inlet.value.finish(packed)
            seat?.release()
        }
    }

    /// Packs a large body for a client that accepts it.
    private func packed(_ answer: Answer) -> Answer {
        guard answer.body.count >= Answer.packedBytesMin, acceptsGZIP,
            let body = GZIP.packed(answer.body)
        else { return answer }
        var packed = answer
        packed.body = body
        packed.headers.append(("content-encoding", "gzip"))
        packed.headers.append(("vary", "Accept-Encoding"))
        return packed
    }
}
