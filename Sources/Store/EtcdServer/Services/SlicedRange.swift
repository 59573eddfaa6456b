internal import Environment
internal import EtcdAPI
internal import NIOCore
internal import Primitives
internal import ReplicatedStore
internal import StoreModel
internal import Transport
internal import Wire

/// One Range or RangeStream call that reads many keys, a slice at a time, between which the loop
/// serves others.
///
/// A gRPC message begins with its length. So a unary response is read twice: once to measure it,
/// keeping the first slices, and the rest again as the client takes it.
final class SlicedRange: GRPCMessageReceiver {
    private static let sliceBytes: Int = 1 << 20
    /// Keys of a slice, for those that filters leave nothing of.
    private static let slicePieces: Int = 64
    private static let keptBytesMax: Int = 16 << 20
    /// A client that reads nothing for so long no longer holds a compaction back.
    private static let stallSeconds: Int64 = 60

    private unowned let node: StoreNode
    private let call: GRPCCall
    private let isStream: Bool
    private let header: WireHeader
    private(set) var range: MemberRange
    /// While measuring: the slices so far, their size, and where those that were not kept begin.
    private var kept: [Bytes] = []
    private var totalBytes: Int = 0
    private var firstDropped: MemberRange?
    private var isMeasuring: Bool
    private(set) var blockedSince: MonotonicInstant?

    init(_ node: StoreNode, _ call: GRPCCall, _ range: MemberRange, isStream: Bool) {
        self.node = node
        self.call = call
        self.range = range
        self.isStream = isStream
        header = node.header
        isMeasuring = !isStream
    }

    var isOver: Bool { call.isOver }

    /// Reads one slice and does with it what is due.
    func advance() {
        let start: MemberRange = range
        var writer: ProtobufWriter = ProtobufWriter(capacity: 4_096)
        do throws(StoreError) {
            var pieces: Int = 0
            while !range.isComplete, writer.bytes.count < Self.sliceBytes, pieces < Self.slicePieces
            {
                RangeResponse(keyValues: try node.member.nextPiece(&range)).encode(into: &writer)
                pieces += 1
            }
        } catch {
            return call.finish(error.status)
        }
        if range.isComplete {
            // Fields may come in any order, and RangeStream wants these in its last message.
            header.encode(into: &writer)
            RangeResponse(hasMore: range.hasMore, count: range.count).encode(into: &writer)
        }
        let slice: Bytes = writer.takeBytes()
        if isMeasuring { return measure(slice, from: start) }
        if isStream {
            var message: ProtobufWriter = GRPCCall.messageWriter(capacity: slice.count + 8)
            message.writeEvenIfEmpty(1, slice)
            call.send(message)
        } else {
            call.sendPart(slice)
        }
        if range.isComplete { call.finish(.ok) } else { noteRoom() }
    }

    private func measure(_ slice: Bytes, from start: MemberRange) {
        totalBytes += slice.count
        guard totalBytes <= Int32.max else {
            return call.finish(
                GRPCStatus(
                    .resourceExhausted,
                    "grpc: trying to send message larger than max (\(Int32.max)): "
                        + "use a limit or RangeStream"))
        }
        if totalBytes <= Self.keptBytesMax {
            kept.append(slice)
        } else if firstDropped == nil {
            firstDropped = start
        }
        guard range.isComplete else { return }
        isMeasuring = false
        call.beginMessage(count: totalBytes)
        for part in kept { call.sendPart(part) }
        kept = []
        guard let firstDropped else { return call.finish(.ok) }
        range = firstDropped
        noteRoom()
    }

    private func noteRoom() {
        if !call.isWritable { blockedSince = Clock.now() }
    }

    /// Ends the call if its client keeps a compaction waiting.
    func expire(_ now: MonotonicInstant) {
        guard let blockedSince, blockedSince.adding(seconds: Self.stallSeconds) <= now,
            range.revision < node.member.compactRevision
        else { return }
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

extension StoreNode {
    /// Answers a range from the applied state, in slices if it turns out to be large.
    func beginSlices(_ call: GRPCCall, _ request: RangeRequest, isStream: Bool) throws {
        let reader: SlicedRange = SlicedRange(
            self, call, try member.beginRange(request), isStream: isStream)
        reader.advance()
        guard !reader.isOver else { return }
        call.attach(reader)
        slicedRanges.append(reader)
        pinRanges()
        scheduleSlice()
    }

    /// Lets go of the ranges that are over; to be called at every tick.
    func expireRanges(_ now: MonotonicInstant) {
        guard !slicedRanges.isEmpty else { return }
        for reader in slicedRanges { reader.expire(now) }
        pinRanges()
    }

    private func pinRanges() {
        slicedRanges.removeAll { $0.isOver }
        member.pin(slicedRanges.map(\.range.revision).min())
    }

    fileprivate func scheduleSlice() {
        guard !isSliceScheduled else { return }
        isSliceScheduled = true
        // The loop looks at its sockets only when no task is due. So the timer is set behind the
        // flush of the last slice, and there is one timer for all ranges.
        loop.assumeIsolated().execute { [self] in
            loop.assumeIsolated().scheduleTask(in: .microseconds(100)) { [weak self] in
                self?.serveSlice()
            }
        }
    }

    private func serveSlice() {
        isSliceScheduled = false
        guard !hasEnded else { return }
        pinRanges()
        guard let next = slicedRanges.firstIndex(where: { $0.blockedSince == nil }) else { return }
        let reader: SlicedRange = slicedRanges.remove(at: next)
        slicedRanges.append(reader)
        if !member.isInstalling { reader.advance() }
        scheduleSlice()
    }
}
