internal import Authorization
internal import Logging
internal import NIOCore
internal import Primitives
internal import ResourceModel
internal import StoreModel

/// Answers requests: everything that a handler needs, as one value. Its extensions hold a verb
/// each.
struct APIService: Sendable {
    var store: ObjectStore
    let registry: ResourceRegistry
    let authentication: Authentication
    let authorizer: Authorizer
    let accounts: AccountTokens
    let loop: any EventLoop
    let caches: NIOLoopBound<CacheDirectory>
    let surroundings: Surroundings
    let facts: ServerFacts
    let metrics: APIMetrics
    let eventLeases: EventLeases
    let podStreams: any PodStreams
    let wakeHousekeeper: @Sendable () -> Void
    let webhooks: WebhookClient
    let log: Logger
    let settledNetwork: SettledNetwork = SettledNetwork()
    let admission: AdmissionState = AdmissionState()
    let aggregator: Aggregator = Aggregator()
    let nodePods: NodePods = NodePods()
    let writeQueues: WriteQueues = WriteQueues()

    /// Answers a request, whatever becomes of it.
    func answer(_ exchange: Exchange) async {
        let start = surroundings.monotonic()
        let request = exchange.request
        let entry: AuditEntry? = facts.cluster?.hooks.audit.map {
            AuditEntry(receivedAtMicroseconds: $0.nowMicroseconds)
        }
        func count(_ code: Int) {
            metrics.addInFlight(request, -1)
            metrics.count(
                APIMetrics.Labels(request, served: registry.contents), code,
                nanoseconds: surroundings.monotonic() - start)
        }
        metrics.addInFlight(request, 1)
        do throws(APIFailure) {
            switch try await outcome(of: exchange, entry) {
            case .answer(let answer):
                audit(entry, request, status: answer.status)
                count(answer.status)
                exchange.answer(answer)
            case .stream:
                // A streamed list is complete by now.
                let isList = APIMetrics.Labels(request, served: registry.contents).verb == "LIST"
                audit(entry, request, status: 200, isStream: !isList)
                count(200)
            }
        } catch {
            if error.code >= 500 {
                log.warning(
                    "request failed",
                    metadata: [
                        "method": "\(request.method)", "path": "\(request.path)",
                        "reason": "\(error.message)",
                    ])
            }
            audit(entry, request, status: error.code, failure: error)
            count(error.code)
            exchange.answer(Answer(error))
        }
    }

    /// What a handler has made of a request.
    enum Outcome {
        case answer(Answer)
        /// Somebody writes to the stream from now on.
        case stream
    }

    private func outcome(
        of exchange: Exchange, _ entry: AuditEntry?
    ) async throws(APIFailure) -> Outcome {
        let request = exchange.request
        let sender = try await client(of: request)
        entry?.authenticated(as: sender)
        try await checkRegistration(of: sender)
        let user = try await actor(of: request, sender)
        entry?.acts(as: user)
        if let answer = try await clusterAnswer(to: request, from: user) { return .answer(answer) }
        guard case .resource(let address) = ResourcePath(request.segments) else {
            try await authorize(
                AccessAttributes(verb: request.method.lowercased(), path: request.path), user)
            if try await proxy(exchange, for: user) { return .stream }
            return .answer(try await page(request))
        }
        // The query of a proxied request is the backend's.
        let isWatch = address.isOfProxy ? false : try request.query.flag("watch") ?? false
        guard let verb = address.verb(method: request.method, isWatch: isWatch) else {
            throw .methodNotAllowed(
                GroupName(address.resource, group: address.group), request.method)
        }
        let attributes = Self.attributes(of: address, verb, request)
        entry?.addresses(attributes)
        try await authorize(attributes, user, request)
        if try await proxy(exchange, for: user) { return .stream }
        if address.group == ResourceMetrics.group {
            return .answer(try await resourceMetrics(address, verb, request, user))
        }
        let resource = registry.contents.resource(
            group: address.group, version: address.version, resource: address.resource)
        guard let resource, address.remainder.isEmpty || address.isOfProxy else { throw .pageNotFound }
        // Also `namespaces/NAME/namespaces`: rights in one namespace are none to all of them.
        guard resource.kind.isNamespaced || address.namespace == nil else { throw .pageNotFound }
        let call = ResourceCall(address: address, resource: resource, request: request, user: user)
        if let deprecation = resource.deprecation { call.warnings.add([deprecation]) }
        var answer: Answer
        do throws(APIFailure) {
            let service = converting(resource)
            guard case .answer(let found) = try await service.outcome(of: call, verb, exchange)
            else {
                return .stream
            }
            answer = found
        } catch {
            guard error.code < 500, !call.warnings.headers.isEmpty else { throw error }
            answer = Answer(error)
        }
        answer.headers += call.warnings.headers
        return .answer(answer)
    }

    private func outcome(
        of call: ResourceCall, _ verb: String, _ exchange: Exchange
    ) async throws(APIFailure) -> Outcome {
        if call.address.isOfProxy { return try await proxySubresource(call, exchange) }
        if call.resource.isComponentStatuses {
            return .answer(try await componentStatuses(call, verb))
        }
        if call.resource.isVirtual {
            guard verb == "create" else { throw .methodNotAllowed(call.kind, verb) }
            guard call.kind.kind == "Binding" else { return .answer(try await review(call)) }
            try await admit(subresource: "", call, verb)
            return .answer(try await bind(call))
        }
        if let subresource = call.address.subresource {
            try await admit(subresource: subresource, call, verb)
            return try await outcome(of: subresource, call, verb, exchange)
        }
        guard call.address.name != nil || !["update", "patch"].contains(verb) else {
            throw .methodNotAllowed(call.kind, verb)
        }
        let needsNamespace = call.resource.kind.isNamespaced && call.address.namespace == nil
        if needsNamespace, !["list", "watch", "create"].contains(verb) {
            throw verb == "deletecollection"
                ? .methodNotAllowed(call.kind, verb) : .pageNotFound
        }
        switch verb {
        case "get": return .answer(try await get(call))
        case "list": return try await list(call, exchange)
        case "watch":
            try await watch(call, exchange)
            return .stream
        case "create": return .answer(try await create(call))
        case "update": return .answer(try await update(call))
        case "patch": return .answer(try await patch(call))
        case "delete": return .answer(try await delete(call))
        case "deletecollection" where call.resource.verbs.contains(verb):
            return .answer(try await deleteCollection(call))
        default: throw .methodNotAllowed(call.kind, verb)
        }
    }

    private func outcome(
        of subresource: String, _ call: ResourceCall, _ verb: String, _ exchange: Exchange
    ) async throws(APIFailure) -> Outcome {
        let isOfPod = call.kind.kind == "Pod" && call.kind.group.isEmpty
        switch subresource {
        case "log" where isOfPod: try await log(call, verb, exchange)
        case "exec" where isOfPod: try await exec(call, verb, exchange)
        case "attach" where isOfPod: try await attach(call, verb, exchange)
        case "portforward" where isOfPod: try await forwardPorts(call, verb, exchange)
        default: return .answer(try await answer(subresource: subresource, call, verb))
        }
        return .stream
    }

    /// Lets a request through or says that it is forbidden, as Kubernetes words it.
    func authorize(
        _ attributes: AccessAttributes, _ user: UserInfo
    ) async throws(APIFailure) {
        let decision = try await authorizer.decide(attributes, by: user)
        guard !decision.isAllowed else { return }
        var message = "User \(GoText.quoted(user.name)) cannot "
        guard !attributes.resource.isEmpty else {
            message += "\(attributes.verb) path \(GoText.quoted(attributes.path))"
            throw .forbidden(GroupName("", group: ""), "", message)
        }
        var qualified = attributes.resource
        if !attributes.subresource.isEmpty { qualified += "/\(attributes.subresource)" }
        message += "\(attributes.verb) resource \(GoText.quoted(qualified)) in API group "
        message += GoText.quoted(attributes.group)
        message +=
            attributes.namespace.isEmpty
            ? " at the cluster scope" : " in the namespace \(GoText.quoted(attributes.namespace))"
        if !decision.reason.isEmpty { message += ": \(decision.reason)" }
        throw .forbidden(
            GroupName(attributes.resource, group: attributes.group), attributes.name, message)
    }
}

/// A request for a resource.
struct ResourceCall: Sendable {
    /// What is addressed.
    let address: ResourceAddress
    /// The resource there.
    let resource: ServedResource
    /// The request.
    let request: HTTPRequest
    /// Who makes it.
    let user: UserInfo
    let warnings: ResponseWarnings = ResponseWarnings()

    /// Its kind.
    var kind: KindDefinition { resource.kind }
    /// The name in the address; empty for the collection.
    var name: String { address.name ?? "" }
    /// The key of the object in the address.
    var key: Bytes { resource.keys.key(namespace: address.namespace, name: name) }
}

/// What the server takes from the world around it.
package struct Surroundings: Sendable {
    /// Seconds since 1970.
    package var now: @Sendable () -> Int64
    /// Nanoseconds of a clock that never goes back.
    package var monotonic: @Sendable () -> Int64
    /// Bits that nobody can guess.
    package var random: @Sendable () -> UInt64
    /// What passes between attempts is measured by it.
    package var clock: any Clock<Duration>
    /// Watchers that wish it are told so often how far things are known.
    package var bookmarkMilliseconds: Int64 = 5_000
    /// Why the store of this process lacks space, if it does; /readyz fails meanwhile.
    package var storeSpaceProblem: @Sendable () -> String? = { nil }

    /// Names them.
    package init(
        now: @escaping @Sendable () -> Int64, monotonic: @escaping @Sendable () -> Int64,
        random: @escaping @Sendable () -> UInt64, clock: any Clock<Duration>
    ) {
        self.now = now
        self.monotonic = monotonic
        self.random = random
        self.clock = clock
    }
}

extension Answer {
    /// A refusal as a Status.
    init(_ failure: APIFailure) {
        self.init(status: failure.code, body: failure.status.encoded + [UInt8(ascii: "\n")])
        if let seconds = failure.details?.retryAfterSeconds, seconds > 0 {
            headers.append(("retry-after", "\(seconds)"))
        }
    }
}
