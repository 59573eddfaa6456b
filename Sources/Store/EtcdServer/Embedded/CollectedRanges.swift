internal import Environment
internal import Primitives
internal import ReplicatedStore
internal import StoreModel

/// A response for a caller of this process, whose deferred ranges have been read into pieces.
struct CollectedResponse: Sendable {
    var response: ClientResponse
    /// By the place of the range among those of the transaction.
    var pieces: [Int: [KeyValueList]] = [:]

    /// The response with its ranges in place. This copies them, so it is not for the store's loop.
    mutating func joined() -> ClientResponse {
        guard !response.ranges.isEmpty else { return response }
        var ordinal: Int = 0
        switch response.body {
        case .transaction(let transaction):
            response.body = .transaction(filled(transaction, &ordinal))
        case .command(.transaction(let transaction)):
            response.body = .command(.transaction(filled(transaction, &ordinal)))
        default: break
        }
        response.ranges = [:]
        return response
    }

    private mutating func filled(_ transaction: TransactionResponse, _ ordinal: inout Int)
        -> TransactionResponse
    {
        var result: TransactionResponse = transaction
        for (position, part) in transaction.parts.enumerated() {
            switch part {
            case .transaction(let nested):
                result.parts[position] = .transaction(filled(nested, &ordinal))
            case .range:
                if let range = response.ranges[ordinal] {
                    result.parts[position] = .range(
                        RangeResponse(
                            keyValues: Self.join(pieces.removeValue(forKey: ordinal) ?? []),
                            hasMore: range.hasMore, count: range.count))
                }
                ordinal += 1
            case .put, .deleteRange: continue
            }
        }
        return result
    }

    private static func join(_ pieces: consuming [KeyValueList]) -> KeyValueList {
        guard pieces.count > 1 else { return pieces.first ?? [] }
        var packed: PackedKeyValues = PackedKeyValues(count: pieces.reduce(0) { $0 + $1.count })
        var next: Int = 0
        pieces.reverse()
        // Each piece is freed as soon as it is copied.
        while let piece = pieces.popLast() {
            for position in piece.indices {
                let version: KeyValueSlice = piece.slice(at: position)
                let (key, value): (ArraySlice<UInt8>, ArraySlice<UInt8>) = (
                    version.key, version.value
                )
                packed.set(key: key.span, value: value.span, version.numbers, at: next)
                next += 1
            }
        }
        return KeyValueList(packed)
    }
}

/// Reads the deferred ranges of a response for a caller of this process.
final class CollectedRanges: SlicedRead {
    typealias Completion = (Result<CollectedResponse, RequestError>) -> Void

    private unowned let node: StoreNode
    private var collected: CollectedResponse
    private var unread: [(key: Int, value: MemberRange)]
    private var done: Completion?
    let revision: Revision
    let blockedSince: MonotonicInstant? = nil

    init(_ node: StoreNode, _ response: ClientResponse, _ done: @escaping Completion) {
        self.node = node
        self.done = done
        collected = CollectedResponse(response: response)
        unread = Array(response.ranges)
        revision = response.ranges.values.map(\.revision).min() ?? .zero
    }

    var isOver: Bool { done == nil }

    func advance() {
        var budget: SliceBudget = SliceBudget()
        while !unread.isEmpty {
            let last: Int = unread.count - 1
            let ordinal: Int = unread[last].key
            if unread[last].value.isComplete {
                collected.response.ranges[ordinal] = unread.removeLast().value
                continue
            }
            do throws(StoreError) {
                let piece: KeyValueList = try node.member.nextPiece(&unread[last].value)
                if !piece.isEmpty { collected.pieces[ordinal, default: []].append(piece) }
                budget.bytes += piece.byteCount
            } catch {
                // An image has replaced the store; a transaction's writes have taken place.
                return finish(.failure(.leaderChanged))
            }
            if budget.isSpent { return }
        }
        finish(.success(collected))
    }

    func abort() { finish(.failure(.stopped)) }

    private func finish(_ result: Result<CollectedResponse, RequestError>) {
        collected.pieces = [:]
        done.take()?(result)
    }
}

extension StoreNode {
    /// Completes a response whose ranges may have been deferred. `done` is called once.
    func collect(
        _ result: Result<ClientResponse, RequestError>, _ done: @escaping CollectedRanges.Completion
    ) {
        guard case .success(let response) = result, !response.ranges.isEmpty else {
            return done(result.map { CollectedResponse(response: $0) })
        }
        begin(CollectedRanges(self, response, done))
    }
}
