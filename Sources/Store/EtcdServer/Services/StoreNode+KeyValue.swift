internal import Environment
internal import EtcdAPI
internal import HostSystem
internal import Primitives
internal import ReplicatedStore
internal import StoreModel
internal import Transport
internal import Wire

/// etcd's KV service.
extension StoreNode {
    func registerKeyValue() {
        let service = "etcdserverpb.KV"
        register(service, "Range", .byRequest, servesLearner: true) {
            try $0.range($1, $2, isStream: false)
        }
        register(service, "RangeStream", .byRequest, servesLearner: true) {
            try $0.range($1, $2, isStream: true)
        }
        register(service, "Put", .byRequest) { try $0.put($1, $2) }
        register(service, "DeleteRange", .byRequest) { try $0.deleteRange($1, $2) }
        register(service, "Txn", .byRequest) { try $0.transaction($1, $2) }
        register(service, "Compact") { try $0.compact($1, $2) }
    }

    private func range(_ call: GRPCCall, _ message: ProtobufReader, isStream: Bool) throws {
        let (request, isSerializable) = try RangeRequest.decode(message)
        guard !request.range.key.isEmpty else { throw StoreError.emptyKey }
        guard isSerializable || !isLearner else { throw EtcdError.notSupportedForLearner }
        metrics.ranges += 1
        call.isReadOnly = true
        guard MemberRange.canServe(request) else {
            return rangeAtOnce(call, .range(request, isSerializable: isSerializable), isStream)
        }
        let begin: (StoreNode) throws -> Void = { node in
            let began: MonotonicInstant = HostClock.instant
            defer { node.metrics.rangeTimes.observe(nanoseconds: HostClock.instant.nanoseconds(since: began)) }
            let whole: ClientRequest = .range(request, isSerializable: isSerializable)
            // The other way has the waiting and the refusals.
            guard !node.member.isInstalling, node.refusal(whole, for: .client(call)) == nil else {
                return node.rangeAtOnce(call, whole, isStream)
            }
            node.begin(
                SlicedRange(
                    node, call, [0: try node.member.beginRange(request)],
                    in: isStream ? .stream : .range, header: node.header))
        }
        if isSerializable { try begin(self) } else { behindBarrier(call, begin) }
    }

    private func rangeAtOnce(_ call: GRPCCall, _ request: ClientRequest, _ isStream: Bool) {
        guard isStream else { return relayKeyValue(call, request) }
        submit(request, for: .client(call)) { [unowned self] result in
            switch result {
            case .failure(let error): call.finish(self.status(of: error))
            case .success(let answer):
                var writer: ProtobufWriter = GRPCCall.messageWriter()
                writer.message(1) { writer in
                    WireHeader(answer.header).encode(into: &writer)
                    if case .range(let response) = answer.body { response.encode(into: &writer) }
                }
                call.answer(writer)
            }
        }
    }

    /// A write goes into the log, whose entries are bounded.
    private func checkSize(_ message: ProtobufReader) throws {
        guard message.remaining <= settings.requestBytesMax else { throw RequestError.tooLarge }
    }

    private func put(_ call: GRPCCall, _ message: ProtobufReader) throws {
        metrics.puts += 1
        try checkSize(message)
        relayKeyValue(call, .command(.put(try PutRequest.decode(message))))
    }

    private func deleteRange(_ call: GRPCCall, _ message: ProtobufReader) throws {
        metrics.deletes += 1
        try checkSize(message)
        relayKeyValue(call, .command(.deleteRange(try DeleteRangeRequest.decode(message))))
    }

    private func transaction(_ call: GRPCCall, _ message: ProtobufReader) throws {
        metrics.transactions += 1
        try checkSize(message)
        let request = try TransactionRequest.decode(message)
        guard !request.isReadOnly else {
            // A read is answered without a trace in the log; what it asks for is checked alike.
            if let objection = member.objection(to: .transaction(request)) { throw objection }
            let isSerializable = try TransactionRequest.isSerializable(message)
            call.isReadOnly = true
            return relayKeyValue(call, .readTransaction(request, isSerializable: isSerializable))
        }
        relayKeyValue(call, .command(.transaction(request)))
    }

    static func encodeKeyValue(_ answer: ClientResponse, into writer: inout ProtobufWriter) {
        switch answer.body {
        case .range(let response): response.encode(into: &writer)
        case .command(.put(let previous)): WirePutResponse.encode(previous, into: &writer)
        case .command(.deleteRange(let response)): response.encode(into: &writer)
        case .transaction(let response), .command(.transaction(let response)):
            response.encode(into: &writer, revision: answer.header.revision.rawValue)
        default: break
        }
    }

    private func compact(_ call: GRPCCall, _ message: ProtobufReader) throws {
        let request = try WireCompactionRequest(decoding: message)
        guard request.isPhysical else {
            relay(call, .command(.compact(request.revision))) { _, _ in }
            return
        }
        let id = submit(.command(.compact(request.revision)), for: .client(call)) {
            [unowned self] result in
            call.ticket = 0
            switch result {
            case .failure(let error): call.finish(error.status)
            case .success(let response): self.answerOnceSwept(call, response)
            }
        }
        call.ticket = id.rawValue
    }

    /// Answers a compaction once the space is free: the sweep is through and its deletions are
    /// durable. On a full disk neither comes about before an operator makes room.
    private func answerOnceSwept(_ call: GRPCCall, _ response: ClientResponse) {
        var patience = BackendPatience(wanted: member.appliedIndex)
        member.receive(.commitSoon)
        wait { [unowned self] in
            if call.isOver { return true }
            let durable = self.member.isCompacting ? LogIndex.zero : self.member.durableIndex
            switch patience.verdict(
                durable: durable, waitsForSpace: self.member.waitsForSpace, HostClock.instant)
            {
            case .waits: return false
            case .isDurable: self.answer(call, response) { _, _ in }
            case .isHopeless: call.finish(EtcdError.noRoomForSweep)
            }
            return true
        }
    }
}
