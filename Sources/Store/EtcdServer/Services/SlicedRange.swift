internal import Environment
internal import EtcdAPI
internal import HostSystem
internal import Primitives
internal import ReplicatedStore
internal import StoreModel
internal import Transport
internal import Wire

/// The response to a Range, RangeStream or Txn call that reads many keys.
///
/// A gRPC message begins with its length. So a unary response is read twice: once to measure it,
/// keeping the first slices, and the rest again as the client takes it.
final class SlicedRange: SlicedRead, GRPCMessageReceiver {
    /// What the ranges are sent in.
    enum Frame {
        case range
        case stream
        case transaction(TransactionResponse)
    }

    private struct Source {
        /// Its place among the ranges of a transaction.
        let ordinal: Int
        var range: MemberRange
        var measuredBytes: Int = 0
        var kept: [Bytes] = []
        /// Where the slices begin that were measured but not kept.
        var firstDropped: MemberRange?
    }

    private static let keptBytesMax: Int = 16 << 20

    private unowned let node: StoreNode
    private let call: GRPCCall
    private let frame: Frame
    private let header: WireHeader
    private var sources: [Source]
    private var measuredCount: Int = 0
    private var totalBytes: Int = 0
    /// What is left to send once all is measured, the next last.
    private var unsent: [ResponseSegment]?
    private(set) var blockedSince: MonotonicInstant?
    let revision: Revision

    /// - Parameter ranges: by their place among the ranges of the response.
    init(
        _ node: StoreNode, _ call: GRPCCall, _ ranges: [Int: MemberRange], in frame: Frame,
        header: WireHeader
    ) {
        self.node = node
        self.call = call
        self.frame = frame
        self.header = header
        sources = ranges.sorted { $0.key < $1.key }.map { Source(ordinal: $0.key, range: $0.value) }
        revision = ranges.values.map(\.revision).min() ?? .zero
        call.attach(self)
    }

    var isOver: Bool { call.isOver }

    func advance() {
        var budget: SliceBudget = SliceBudget()
        do throws(StoreError) {
            if case .stream = frame { return try stream(&budget) }
            repeat {
                if unsent == nil { try measure(&budget) } else { try send(&budget) }
            } while !isOver && !budget.isSpent
            if unsent != nil { noteRoom() }
        } catch {
            call.finish(error.status)
        }
    }

    /// The next fields of a RangeResponse. They may come in any order, so `more` and `count` are
    /// the last.
    private func read(_ source: Int, _ budget: inout SliceBudget) throws(StoreError) -> Bytes {
        var writer: ProtobufWriter = ProtobufWriter(capacity: 4_096)
        let wasSelecting: Bool = sources[source].range.isSelecting
        while !sources[source].range.isComplete {
            let piece: KeyValueList = try node.member.nextPiece(&sources[source].range)
            RangeResponse(keyValues: piece).encode(into: &writer)
            budget.bytes += piece.byteCount
            if budget.isSpent || wasSelecting != sources[source].range.isSelecting { break }
        }
        if sources[source].range.isComplete {
            RangeResponse(
                hasMore: sources[source].range.hasMore, count: sources[source].range.count
            )
            .encode(into: &writer)
        }
        return writer.takeBytes()
    }

    private func stream(_ budget: inout SliceBudget) throws(StoreError) {
        let slice: Bytes = try read(0, &budget)
        let isLast: Bool = sources[0].range.isComplete
        guard isLast || !slice.isEmpty else { return }
        var message: ProtobufWriter = GRPCCall.messageWriter(capacity: slice.count + 64)
        message.message(1, estimate: slice.count) { writer in
            writer.bytes += slice
            if isLast { header.encode(into: &writer) }
        }
        call.send(message)
        if isLast { call.finish(.ok) } else { noteRoom() }
    }

    private func measure(_ budget: inout SliceBudget) throws(StoreError) {
        let source: Int = measuredCount
        if totalBytes >= Self.keptBytesMax, sources[source].firstDropped == nil,
            !sources[source].range.isSelecting
        {
            sources[source].firstDropped = sources[source].range
        }
        let slice: Bytes = try read(source, &budget)
        totalBytes += slice.count
        sources[source].measuredBytes += slice.count
        if sources[source].firstDropped == nil, !slice.isEmpty {
            sources[source].kept.append(slice)
        }
        guard fits(totalBytes), sources[source].range.isComplete else { return }
        if let rest = sources[source].firstDropped { sources[source].range = rest }
        measuredCount += 1
        guard measuredCount == sources.count else { return }
        var layout: ResponseLayout = ResponseLayout(
            header: header, ranges: sources.map { ($0.ordinal, $0.measuredBytes) })
        var transaction: TransactionResponse?
        if case .transaction(let response) = frame { transaction = response }
        let segments: [ResponseSegment] = layout.segments(of: transaction)
        let count: Int = segments.reduce(0) { $0 + $1.count }
        guard fits(count) else { return }
        call.beginMessage(count: count)
        unsent = segments.reversed()
    }

    private func fits(_ count: Int) -> Bool {
        guard count > Int32.max else { return true }
        call.finish(
            GRPCStatus(
                .resourceExhausted,
                "grpc: trying to send message larger than max (\(Int32.max)): "
                    + "use a limit or RangeStream"))
        return false
    }

    private func send(_ budget: inout SliceBudget) throws(StoreError) {
        switch unsent?.last {
        case .bytes(let bytes): call.sendPart(bytes)
        case .range(let source, _):
            for slice in sources[source].kept {
                call.sendPart(slice)
                budget.bytes += slice.count
            }
            sources[source].kept = []
            if sources[source].firstDropped != nil {
                call.sendPart(try read(source, &budget))
                guard sources[source].range.isComplete else { return }
            }
        case nil: break
        }
        _ = unsent?.popLast()
        if unsent?.isEmpty == true { call.finish(.ok) }
    }

    private func noteRoom() {
        if !isOver, !call.isWritable { blockedSince = HostClock.instant }
    }

    func abort() {
        call.stream.reset()
        call.cancelled()
    }

    func becameWritable() {
        blockedSince = nil
        node.scheduleSlice()
    }

    func cancelled() {}
    func received(_ message: ProtobufReader) {}
    func requestsEnded() {}
}
