internal import MVCC
internal import Primitives
internal import ReplicatedStore
internal import StoreModel
internal import Transport
internal import Wire

/// Who may call a method while authentication is enabled.
enum Access {
    /// The method decides, through `relay` or `submit`.
    case byRequest
    /// Any authenticated user.
    case user
    case root
}

/// For whom a request is made.
enum Principal {
    /// Whoever the call's token or certificate names.
    case client(GRPCCall)
    case known(Caller)
}

/// Authorization of clients. This member may lag behind the one that issued a token or granted a
/// permission, so a refusal is final only after a read barrier.
extension StoreNode {
    var isAuthEnabled: Bool { member.auth.isEnabled }

    /// - Parameter isCurrent: a barrier has just been passed.
    func caller(_ principal: Principal, isCurrent: Bool) throws(AuthError) -> Caller {
        switch principal {
        case .known(let caller): return caller
        case .client where isCurrent && !isAuthEnabled: return .anonymous
        case .client(let call): return try credentials.caller(of: call, member)
        }
    }

    /// Why a request is not allowed under the applied state; nil if it is.
    func refusal(
        _ request: ClientRequest, for principal: Principal, isCurrent: Bool = false
    ) -> AuthError? {
        guard member.usesAuth else { return nil }
        do throws(AuthError) {
            try member.authorize(request, by: caller(principal, isCurrent: isCurrent))
            return nil
        } catch {
            return error
        }
    }

    /// Takes a client's request in, if the client may make it. `done` is called once, in a turn.
    @discardableResult
    func submit(
        _ request: ClientRequest, for principal: Principal,
        _ done: @escaping MemberService.Completion
    ) -> RequestID {
        do throws(AuthError) {
            return try submitIfAllowed(request, principal, isCurrent: false, done)
        } catch {
            // A serializable read needs no leader, also to be refused.
            let isLocal: Bool = request.isSerializable && member.leader == .zero
            return ask(isLocal ? .status : .readBarrier) { [unowned self] result in
                if case .failure = result { return done(result) }
                do throws(AuthError) {
                    _ = try submitIfAllowed(request, principal, isCurrent: true, done)
                } catch {
                    done(.failure(.store(.auth(error))))
                }
            }
        }
    }

    private func submitIfAllowed(
        _ request: ClientRequest, _ principal: Principal, isCurrent: Bool,
        _ done: @escaping MemberService.Completion
    ) throws(AuthError) -> RequestID {
        let caller: Caller =
            member.usesAuth ? try caller(principal, isCurrent: isCurrent) : .anonymous
        try member.authorize(request, by: caller)
        turn.schedule()
        if case .command(let command) = request, caller != .anonymous {
            return member.submit(.command(.onBehalf(caller, command)), completion: done)
        }
        guard request.isRead else { return member.submit(request, completion: done) }
        return member.submit(request) { [unowned self] result in
            done(rechecked(result, of: request, by: caller))
        }
    }

    /// Submits a request whose result goes to `respond(to:with:)`.
    /// - Returns: nil if the client is anonymous or may be refused, which `submit` then decides.
    func submitAsUser(_ request: ClientRequest, of call: GRPCCall) -> RequestID? {
        guard let caller = try? credentials.caller(of: call, member), caller != .anonymous,
            refusal(request, for: .known(caller)) == nil
        else { return nil }
        if case .command(let command) = request {
            return member.submit(.command(.onBehalf(caller, command)))
        }
        let id: RequestID = member.submit(request)
        authorizedReads[CounterKey(id.rawValue)] = (request, caller)
        return id
    }

    /// A read is answered from a later state than the one that allowed it.
    func rechecked(
        _ result: Result<ClientResponse, RequestError>, of request: ClientRequest, by caller: Caller
    )
        -> Result<ClientResponse, RequestError>
    {
        if case .failure(.stopped) = result { return result }
        return refusal(request, for: .known(caller)).map { .failure(.store(.auth($0))) } ?? result
    }

    /// Tells `done` why a call lacks `access`, or nil; at once if it has it.
    func check(_ access: Access, of call: GRPCCall, _ done: @escaping (GRPCStatus?) -> Void) {
        guard let error = lack(of: access, call, isCurrent: false) else { return done(nil) }
        guard member.expectsLeader else {
            return done(isAuthEnabled ? Self.status(of: error) : nil)
        }
        ask(.readBarrier) { [unowned self] result in
            guard !call.isOver else { return }
            if case .failure(let error) = result { return done(status(of: error)) }
            done(lack(of: access, call, isCurrent: true).map(Self.status(of:)))
            turn.schedule()
        }
    }

    /// Runs `body` if a call has `access`, and ends the call with the refusal or with what `body`
    /// throws.
    func require(_ access: Access, of call: GRPCCall, _ body: @escaping (StoreNode) throws -> Void)
    {
        check(access, of: call) { [unowned self] refusal in
            if let refusal { return call.finish(refusal) }
            do { try body(self) } catch { call.finish(Self.status(of: error)) }
        }
    }

    private func lack(of access: Access, _ call: GRPCCall, isCurrent: Bool) -> AuthError? {
        guard member.usesAuth else { return nil }
        do throws(AuthError) {
            let rights: Rights = try Rights(
                of: caller(.client(call), isCurrent: isCurrent), in: member.auth)
            if access == .root { try rights.checkRoot() }
            return nil
        } catch {
            return error
        }
    }
}

extension ClientRequest {
    /// Whether its answer shows stored data.
    var isRead: Bool {
        switch self {
        case .range, .readTransaction, .leaseTimeToLive, .leases, .members, .hashKV: true
        default: false
        }
    }

    fileprivate var isSerializable: Bool {
        switch self {
        case .range(_, let isSerializable), .readTransaction(_, let isSerializable): isSerializable
        default: false
        }
    }
}
