internal import APIClient
internal import Primitives
internal import ResourceModel

/// A response that the cache gives itself.
final class CachedResponse: APIAnswer {
    let status: Int
    private let pieces: AsyncStream<Bytes>
    private let end: AsyncStream<Bytes>.Continuation

    init(_ pieces: AsyncStream<Bytes>, _ end: AsyncStream<Bytes>.Continuation, status: Int = 200) {
        (self.pieces, self.end, self.status) = (pieces, end, status)
    }

    convenience init(_ body: Bytes, status: Int = 200) {
        let (pieces, piece) = AsyncStream<Bytes>.makeStream()
        piece.yield(body)
        piece.finish()
        self.init(pieces, piece, status: status)
    }

    deinit { close() }

    func next() async -> Bytes? { await pieces.first { _ in true } }

    func close() { end.finish() }
}

/// A server's watch, which tells when it has ended.
struct UpstreamWatch: APIAnswer {
    let answer: any APIAnswer
    let ended: @Sendable (_ isOrderly: Bool) async -> Void

    var status: Int { answer.status }

    func next() async throws(APIFailure) -> Bytes? {
        do throws(APIFailure) {
            if let piece = try await answer.next() { return piece }
        } catch {
            await ended(false)
            throw error
        }
        await ended(true)
        return nil
    }

    func close() { answer.close() }
}

extension APIFailure {
    /// Whether it says nothing about the objects that were asked for.
    var isOutage: Bool { code >= 500 || code == 429 || code == 401 }
}
