internal import EtcdAPI
internal import Primitives
internal import ReplicatedStore
internal import StoreModel
internal import Transport
internal import Wire

/// What all services share: admission, decoding, asking the member, answering.
extension StoreNode {
    /// Writes the part of an answer behind the header.
    typealias Encoder = (ClientResponse, inout ProtobufWriter) -> Void

    /// Adds all methods to the router.
    func registerServices() {
        registerKeyValue()
        registerWatch()
        registerLease()
        registerCluster()
        registerMaintenance()
        registerAuthentication()
        registerLock()
        registerElection()
        registerHealth()
    }

    /// Adds a method with one request. Unless `access` says otherwise, only root may call it.
    func register(
        _ service: String, _ name: String, _ access: Access = .root, servesLearner: Bool = false,
        _ handle: @escaping (StoreNode, GRPCCall, ProtobufReader) throws -> Void
    ) {
        let serve: (GRPCCall, ProtobufReader) -> Void = { [unowned self] call, message in
            if let refusal = self.objection(to: call, servesLearner: servesLearner) {
                call.finish(refusal)
                return
            }
            guard access == .byRequest || !self.member.usesAuth else {
                return self.require(access, of: call) { try handle($0, call, message) }
            }
            do {
                try handle(self, call, message)
            } catch {
                call.finish(Self.status(of: error))
            }
        }
        guard name == "Authenticate" else { return router.register(service, name, .unary(serve)) }
        // Clients give a watch up after any failed login. etcd accepts none before its first leader.
        router.register(
            service, name,
            .unary { [unowned self] call, message in
                self.wait { [unowned self] in
                    guard call.isOver || isReady || isStopping || member.leader != .zero else {
                        return false
                    }
                    if !call.isOver { serve(call, message) }
                    turn.schedule()
                    return true
                }
            })
    }

    /// Adds a method with a stream of answers, and perhaps of requests.
    func registerStream(
        _ service: String, _ name: String, servesLearner: Bool = false,
        _ open: @escaping (StoreNode, GRPCCall) -> StreamHandler
    ) {
        router.register(
            service, name,
            .streaming { [unowned self] call in
                if let refusal = self.objection(to: call, servesLearner: servesLearner) {
                    // Clients give a watch up after "no leader", and repeat it after other errors.
                    call.finish(
                        refusal == EtcdError.noLeader && !self.isReady
                            ? EtcdError.starting : refusal)
                    return NoMessages()
                }
                return open(self, call)
            })
    }

    /// Why a call is not served now, whatever it asks for.
    private func objection(to call: GRPCCall, servesLearner: Bool) -> GRPCStatus? {
        if isStopping || hasEnded { return EtcdError.stopped }
        if !servesLearner, isLearner { return EtcdError.notSupportedForLearner }
        if !member.expectsLeader || member.isAside, call.metadata("hasleader") == "true" {
            return EtcdError.noLeader
        }
        return nil
    }

    /// What a client is told of an error that a decoder has thrown.
    static func status(of error: any Error) -> GRPCStatus {
        switch error {
        case let status as GRPCStatus: status
        case let error as ProtobufError: EtcdError.malformed(error)
        case let error as StoreError: error.status
        case let error as RequestError: error.status
        case let error as AuthError: StoreError.auth(error).status
        default: GRPCStatus(.internal, "\(error)")
        }
    }

    /// Asks the member for the client, answers it, and forgets the request when the client does.
    func relay(
        _ call: GRPCCall, _ request: ClientRequest, _ encode: @escaping Encoder
    ) {
        let isChecked: Bool = member.usesAuth
        let isUncheckedRead: Bool = !isChecked && request.isRead
        let done: MemberService.Completion = { [unowned self] result in
            finish(call, result, isUncheckedRead: isUncheckedRead, encode)
        }
        let id: RequestID =
            isChecked
            ? submit(request, for: .client(call), done) : member.submit(request, completion: done)
        call.ticket = id.rawValue
    }

    /// The same for a request of the KV service. Unless it may be refused, it needs no closure.
    func relayKeyValue(_ call: GRPCCall, _ request: ClientRequest) {
        guard let id = member.usesAuth ? submitAsUser(request, of: call) : member.submit(request)
        else {
            return relay(call, request, Self.encodeKeyValue)
        }
        let ticket: UInt64 = id.rawValue
        relayedCalls[CounterKey(ticket)] = call
        call.ticket = ticket
    }

    /// Answers a call of `relayKeyValue`, unless its client has left.
    func respond(to id: RequestID, with result: Result<ClientResponse, RequestError>) {
        guard let call = relayedCalls.removeValue(forKey: CounterKey(id.rawValue)) else { return }
        guard !authorizedReads.isEmpty,
            let read = authorizedReads.removeValue(forKey: CounterKey(id.rawValue))
        else {
            return finish(call, result, isUncheckedRead: call.isReadOnly, Self.encodeKeyValue)
        }
        finish(
            call, rechecked(result, of: read.request, by: read.caller), isUncheckedRead: false,
            Self.encodeKeyValue)
    }

    @inline(__always)
    private func finish(
        _ call: GRPCCall, _ result: Result<ClientResponse, RequestError>, isUncheckedRead: Bool,
        _ encode: Encoder
    ) {
        call.ticket = 0
        switch result {
        case .failure(let error): call.finish(status(of: error))
        case .success where isUncheckedRead && member.usesAuth && isAuthEnabled:
            // This member has only now caught up. Clients authenticate and try again.
            call.finish(Self.status(of: AuthError.userEmpty))
        case .success(let response): answer(call, response, encode)
        }
    }

    /// Answers with the response's header and what `encode` writes.
    func answer(_ call: GRPCCall, _ response: ClientResponse, _ encode: Encoder) {
        guard !call.isOver else { return }
        if !response.ranges.isEmpty, let transaction = response.transaction {
            return begin(
                SlicedRange(
                    self, call, response.ranges, in: .transaction(transaction),
                    header: WireHeader(response.header)))
        }
        var capacity = 64
        if case .range(let range) = response.body {
            capacity = range.estimatedBytes
            metrics.rangeTimes.observe(nanoseconds: call.elapsedNanoseconds)
        }
        var writer = call.responseWriter(capacity: capacity)
        WireHeader(response.header).encode(into: &writer)
        encode(response, &writer)
        call.answer(consume writer)
    }

    /// Answers with a header made now and what `encode` writes. `revision` is that of the answer
    /// where it is not the present one.
    func answerNow(
        _ call: GRPCCall, at revision: Revision? = nil,
        _ encode: (inout ProtobufWriter) -> Void = { _ in }
    ) {
        var header = self.header
        if let revision { header.revision = revision.rawValue }
        var writer = GRPCCall.messageWriter()
        header.encode(into: &writer)
        encode(&writer)
        call.answer(consume writer)
    }
}

/// Takes the messages of a stream that was refused.
private final class NoMessages: GRPCMessageReceiver {
    func received(_ message: ProtobufReader) {}
    func requestsEnded() {}
    func cancelled() {}
    func becameWritable() {}
}

extension ClientResponse {
    /// The response to a transaction, whether it went through the log or not.
    var transaction: TransactionResponse? {
        switch body {
        case .transaction(let response), .command(.transaction(let response)): response
        default: nil
        }
    }
}
