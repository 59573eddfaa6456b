internal import EtcdAPI
internal import Primitives
internal import ReplicatedStore
internal import StoreModel
internal import Transport
internal import Wire

/// One stream of etcd's Watch service, with any number of watches.
final class WatchCall: StreamHandler, WatchSink {
    private let id: WatchStreamID
    private var isBlocked = false
    /// Requests behind one that waits for this member to catch up; nil while none waits.
    private var held: [ProtobufReader]?
    private static let heldMax: Int = 10_000

    override init(_ node: StoreNode, _ call: GRPCCall) {
        id = node.nextSink()
        super.init(node, call)
        node.sinks[id] = self
    }

    override func received(_ message: ProtobufReader) {
        guard held == nil else {
            held?.append(message)
            if held?.count == Self.heldMax { finish(RequestError.tooManyRequests.status) }
            return
        }
        do {
            switch try WireWatchRequest.decode(message) {
            case .create(var request):
                // An empty key means from the beginning (etcd).
                if request.range.key.isEmpty { request.range.key = [0] }
                request.wantsEncoding = true
                create(request, isCurrent: false)
            case .cancel(let watchID): node.member.receive(.cancelWatch(id, watchID: watchID))
            case .progress: node.member.receive(.requestProgress(id))
            case nil: break
            }
            node.turn.schedule()
        } catch {
            finish(for: error)
        }
    }

    /// Opens a watch if its keys may be read. A refusal counts only once this member is current.
    private func create(_ request: WatchRequest, isCurrent: Bool) {
        let read: ClientRequest = .range(RangeRequest(request.range), isSerializable: false)
        guard let error = node.refusal(read, for: .client(call), isCurrent: isCurrent) else {
            return node.member.receive(.watch(id, request))
        }
        guard !isCurrent else {
            // Clients match the text that grpc-go gives the error.
            let status: GRPCStatus = StoreError.auth(error).status
            let reason: String = "rpc error: code = \(status.code.goName) desc = \(status.message)"
            return node.member.enqueue(
                WatchDelivery(
                    stream: id, watchID: -1, revision: node.member.revision,
                    body: .cancelled(compactRevision: .zero, reason: reason)))
        }
        held = []
        node.ask(.readBarrier) { [self] result in
            guard !call.isOver else { return }
            if case .failure(let error) = result { return finish(error.status) }
            let waiting: [ProtobufReader] = held ?? []
            held = nil
            create(request, isCurrent: true)
            node.turn.schedule()
            for message in waiting where !call.isOver { received(message) }
        }
    }

    func deliver(_ delivery: WatchDelivery) {
        guard !call.isOver else { return }
        var writer: ProtobufWriter = GRPCCall.messageWriter(capacity: 64 + delivery.encodedEvents.count)
        delivery.encode(node.header, into: &writer)
        call.send(writer)
        if !call.isOver, !call.isWritable, !isBlocked {
            isBlocked = true
            node.member.receive(.watchOutlet(id, isWritable: false))
        }
    }

    override func becameWritable() {
        guard isBlocked else { return }
        isBlocked = false
        node.member.receive(.watchOutlet(id, isWritable: true))
        node.turn.schedule()
    }

    override func left() {
        node.sinks[id] = nil
        guard !node.hasEnded else { return }
        node.member.receive(.closeWatchStream(id))
    }
}

extension StoreNode {
    func registerWatch() {
        registerStream("etcdserverpb.Watch", "Watch") { WatchCall($0, $1) }
    }

    /// A name for a watch stream.
    func nextSink() -> WatchStreamID {
        lastSink += 1
        return WatchStreamID(lastSink)
    }
}
