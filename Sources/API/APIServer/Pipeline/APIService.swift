internal import Authorization
package import Logging
package import NIOCore
internal import ObjectHistory
internal import Primitives
internal import ResourceModel
internal import StoreModel

/// The path of a request. `APIRouter` limits how many are in flight; then each passes the stages
/// in `outcome(of:_:)`: authenticate, limit, authorize, route to a handler. `ObjectWriter` has the further
/// stages of a write.
package final class APIService: Sendable {
    package let store: ObjectStore
    package let registry: ResourceRegistry
    package let caches: NIOLoopBound<CacheDirectory>
    package let surroundings: ServerEnvironment
    package let facts: ServerFacts
    package let metrics: APIMetrics
    let eventLeases: EventLeases
    package let webhooks: WebhookClient
    package let settledNetwork: ResolvedNetwork
    package let log: Logger
    package let authenticator: Authenticator
    let limiter: RequestLimiter
    package let access: RequestAuthorizer
    package let external: AdmissionHooks
    let committer: ObjectCommitter
    package let observer: WriteObserver
    package let reader: ObjectReader
    let writer: ObjectWriter
    let deleter: ObjectDeleter
    let usage: ResourceUsage
    let heartbeats: NodeHeartbeats
    let subresources: Subresources
    let reviews: Reviews
    let aggregation: AggregatedAPIs
    package let tokens: TokenIssuer
    let pages: Pages
    let bootstrap: Bootstrap
    let feed: AdmissionFeed
    private let fence = LeaseFence()

    /// Gives each stage its inputs.
    init(
        store: ObjectStore, authentication: Authentication, accounts: AccountTokens,
        caches: NIOLoopBound<CacheDirectory>, surroundings: ServerEnvironment, facts: ServerFacts,
        added: KindExtension,
        wakeHousekeeper: @escaping @Sendable () -> Void, log: Logger
    ) {
        (self.store, self.caches, self.surroundings) = (store, caches, surroundings)
        (self.facts, self.log, webhooks) = (facts, log, caches.value.webhooks)
        (registry, metrics, settledNetwork) = (
            .builtIn(adding: added.kinds, of: facts.release), APIMetrics(), ResolvedNetwork()
        )
        eventLeases = EventLeases(
            client: store.client, ttlSeconds: ObjectCommitter.eventSeconds, now: surroundings.now)
        let loop: any EventLoop = caches.eventLoop
        let authorizer: Authorizer = Authorizer(loop: loop, caches: caches)
        let (admission, writeQueues): (AdmissionState, WriteQueues) = (
            AdmissionState(), WriteQueues()
        )
        let encoder: ResponseEncoder = ResponseEncoder(surroundings: surroundings)
        let decoder: RequestDecoder = RequestDecoder(registry: registry)
        authenticator = Authenticator(
            authentication: authentication, accounts: accounts, authorizer: authorizer,
            store: store, registry: registry, caches: caches, surroundings: surroundings)
        limiter = RequestLimiter(objects: admission, loop: loop, surroundings: surroundings)
        access = RequestAuthorizer(
            authorizer: authorizer, store: store, caches: caches, decoder: decoder, added: added)
        external = AdmissionHooks(
            admission: admission, store: store, registry: registry, decoder: decoder,
            authorizer: authorizer, webhooks: webhooks, surroundings: surroundings, log: log)
        let mutation: MutatingAdmission = MutatingAdmission(
            external: external, added: added,
            admitsServiceAccounts: facts.features.contains(.serviceAccountAdmission),
            builtInIngressClass: surroundings.builtInIngressClass)
        let validation: ValidatingAdmission = ValidatingAdmission(
            external: external, settledNetwork: settledNetwork, added: added,
            podRefusal: facts.podRefusal, hasNode: facts.nodeName != nil)
        committer = ObjectCommitter(
            admission: admission, registry: registry, store: store, writeQueues: writeQueues,
            loop: loop, eventLeases: eventLeases,
            split: (store.client as? SplitStore).map { [eventLeases] in ($0, eventLeases.leases(in: $0.events)) },
            surroundings: surroundings, log: log, uploadResource: facts.uploadResource)
        observer = WriteObserver(
            admission: admission, registry: registry, store: store, caches: caches,
            wakeHousekeeper: wakeHousekeeper)
        reader = ObjectReader(
            registry: registry, caches: caches, encoder: encoder, surroundings: surroundings,
            writeQueues: writeQueues)
        let allocator: ServiceAllocator = ServiceAllocator(
            store: store, reader: reader, caches: caches, settledNetwork: settledNetwork,
            writeQueues: writeQueues)
        writer = ObjectWriter(
            decoder: decoder, mutation: mutation, access: access, allocator: allocator,
            validation: validation, committer: committer, observer: observer, encoder: encoder,
            registry: registry, surroundings: surroundings)
        deleter = ObjectDeleter(
            store: store, registry: registry, decoder: decoder, encoder: encoder, reader: reader,
            external: external, observer: observer, surroundings: surroundings)
        tokens = TokenIssuer(
            accounts: accounts, store: store, registry: registry, decoder: decoder,
            surroundings: surroundings)
        usage = ResourceUsage(
            store: store, registry: registry, reader: reader, decoder: decoder,
            surroundings: surroundings)
        heartbeats = NodeHeartbeats(
            store: store, caches: caches, external: external, surroundings: surroundings, log: log)
        subresources = Subresources(
            store: store, registry: registry, decoder: decoder, access: access, reader: reader,
            writer: writer, deleter: deleter, tokens: tokens, usage: usage,
            surroundings: surroundings)
        reviews = Reviews(decoder: decoder, authorizer: authorizer, authenticator: authenticator)
        aggregation = AggregatedAPIs(
            admission: admission, webhooks: webhooks, store: store, registry: registry,
            surroundings: surroundings, log: log)
        pages = Pages(
            limiter: limiter, registry: registry, facts: facts, metrics: metrics, caches: caches,
            store: store, surroundings: surroundings, aggregation: aggregation, accounts: accounts)
        bootstrap = Bootstrap(
            store: store, registry: registry, tokens: tokens, facts: facts,
            settledNetwork: settledNetwork, added: added, surroundings: surroundings, log: log)
        feed = AdmissionFeed(admission: admission, store: store, surroundings: surroundings)
    }

    /// Answers a request, whatever becomes of it.
    func answer(_ given: Exchange, _ routes: [any APIRoutes] = []) async {
        var exchange: Exchange = given
        let start = surroundings.monotonic()
        let request = exchange.request
        let entry: AuditEntry? = facts.audit.map {
            AuditEntry(
                request, id: surroundings.uid(), policy: facts.settings?.auditPolicy,
                sink: $0, decoder: access.decoder)
        }
        func count(_ code: Int) {
            metrics.addInFlight(request, -1)
            metrics.count(
                APIMetrics.Labels(request, served: registry.contents), code,
                nanoseconds: surroundings.monotonic() - start)
        }
        metrics.addInFlight(request, 1)
        do throws(APIFailure) {
            switch try await outcome(of: &exchange, entry, routes) {
            case .answer(let answer):
                entry?.responded(status: answer.status, body: answer.body)
                count(answer.status)
                exchange.answer(ResponseEncoder.negotiated(answer, for: request))
            case .stream:
                exchange.seat?.release()
                // A streamed list is complete by now.
                let isList = APIMetrics.Labels(request, served: registry.contents).verb == "LIST"
                entry?.responded(status: 200, isStream: !isList)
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
            entry?.responded(status: error.code, failure: error)
            count(error.code)
            exchange.answer(ResponseEncoder.negotiated(Answer(error), for: request))
        }
    }

    private func outcome(of exchange: inout Exchange, _ entry: AuditEntry?, _ routes: [any APIRoutes])
        async throws(APIFailure) -> Outcome
    {
        let request: HTTPRequest = exchange.request
        let user: UserInfo = try await authenticator.user(of: request, entry)
        let (attributes, address): (AccessAttributes, ResourceAddress?) = try Self.subject(
            of: request)
        entry?.received(attributes)

        exchange.seat = try await limiter.admit(
            attributes, of: user, bodyBytes: request.decodedBodyBytes
        ) { exchange.flowHeaders = $0 }

        guard let address else {
            for added in routes {
                if let outcome = try await added.serve(exchange, for: user) { return outcome }
            }
            try await access.authorizer.require(attributes, user)
            if try await aggregation.proxy(exchange, for: user) { return .stream }
            return .answer(try await pages.page(request, routes))
        }
        try await access.authorize(attributes, user, request)
        entry?.authorized()
        if try await aggregation.proxy(exchange, for: user) { return .stream }
        return try await outcome(at: address, attributes.verb, exchange, user, routes)
    }

    /// What a request asks for; the address is nil for a path that names no resource.
    static func subject(of request: HTTPRequest) throws(APIFailure)
        -> (AccessAttributes, ResourceAddress?)
    {
        guard case .resource(let address) = ResourcePath(request.segments) else {
            return (AccessAttributes(verb: request.method.lowercased(), path: request.path), nil)
        }
        // The query of a proxied request is the backend's.
        let isWatch = address.isOfProxy ? false : try request.query.flag("watch") ?? false
        guard let verb = address.verb(method: request.method, isWatch: isWatch) else {
            throw .methodNotAllowed(
                GroupName(address.resource, group: address.group), request.method)
        }
        return (RequestAuthorizer.attributes(of: address, verb, request), address)
    }

    /// The store of a request, which records the user of a write, and fences the controllers. Events and Leases are left out.
    private func store(for request: HTTPRequest, of user: UserInfo, on resource: ServedResource) -> ObjectStore {
        guard request.method != "GET",
            resource.isCustom || resource.kind.resource != "events" && resource.kind.resource != "leases"
        else { return self.store }
        var store: ObjectStore = self.store
        if let holder = request.header(LeaseFence.header) {
            store = ObjectStore(client: FencedClient(base: store.client, fence: fence, holder: holder))
        }
        let impersonator: UserInfo? =
            request.header("impersonate-user") == nil ? nil : request.sender ?? authenticator.authentication.user(of: request)
        guard impersonator != nil || AuthorRecordingClient.records(user.name) else { return store }
        let author: String = impersonator.map { "\($0.name) as \(user.name)" } ?? user.name
        return ObjectStore(client: AuthorRecordingClient(store.client, user: author))
    }

    private func outcome(
        at address: ResourceAddress, _ verb: String, _ exchange: Exchange, _ user: UserInfo,
        _ routes: [any APIRoutes]
    ) async throws(APIFailure) -> Outcome {
        let request: HTTPRequest = exchange.request
        if address.group == ResourceMetrics.group {
            return .answer(try await usage.resourceMetrics(address, verb, request, user))
        }
        let resource = registry.contents.resource(
            group: address.group, version: address.version, resource: address.resource)
        guard let resource, address.remainder.isEmpty || address.isOfProxy else {
            throw .pageNotFound
        }
        // Also `namespaces/NAME/namespaces`: rights in one namespace are none to all of them.
        guard resource.kind.isNamespaced || address.namespace == nil else { throw .pageNotFound }
        let call = ResourceCall(
            address: address, resource: resource, request: request, user: user,
            store: store(for: request, of: user, on: resource).converting(resource, webhooks))
        if let deprecation = resource.deprecation { call.warnings.add([deprecation]) }
        var answer: Answer
        do throws(APIFailure) {
            guard case .answer(let found) = try await outcome(of: call, verb, exchange, routes)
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
        of call: ResourceCall, _ verb: String, _ exchange: Exchange,
        _ routes: [any APIRoutes]
    ) async throws(APIFailure) -> Outcome {
        if call.address.isOfProxy { return try await outcome(of: "proxy", call, verb, exchange, routes) }
        if call.resource.isComponentStatuses {
            return .answer(try await reader.componentStatuses(call, verb))
        }
        if call.resource.isAPIService, let answer = try await reader.localAPIServices(call, verb) {
            return .answer(answer)
        }
        if call.resource.isVirtual {
            guard verb == "create" else { throw .methodNotAllowed(call.kind, verb) }
            guard call.kind.kind == "Binding" else {
                return .answer(try await reviews.review(call))
            }
            try await external.admit(subresource: "", call, verb)
            return .answer(try await subresources.bind(call))
        }
        if let subresource = call.address.subresource {
            try await external.admit(subresource: subresource, call, verb)
            return try await outcome(of: subresource, call, verb, exchange, routes)
        }
        guard call.address.name != nil || !["update", "patch"].contains(verb) else {
            throw .methodNotAllowed(call.kind, verb)
        }
        let needsNamespace = call.resource.kind.isNamespaced && call.address.namespace == nil
        if needsNamespace, call.resource.isCustom, !["list", "watch"].contains(verb) { throw .pageNotFound }
        if needsNamespace, !["list", "watch", "create"].contains(verb) {
            throw verb == "deletecollection"
                ? .methodNotAllowed(call.kind, verb) : .pageNotFound
        }
        switch verb {
        case "get": return .answer(try await reader.get(call))
        case "list": return try await reader.list(call, exchange)
        case "watch":
            guard !Negotiation(call.request.header("accept")).prefersYAML else {
                throw .notAcceptable(["application/json"])
            }
            try await reader.watch(call, exchange)
            return .stream
        case "create": return .answer(try await writer.create(call))
        case "update": return .answer(try await writer.update(call))
        case "patch":
            if let answer = try await heartbeats.answer(call) { return .answer(answer) }
            return .answer(try await writer.patch(call))
        case "delete": return .answer(try await deleter.delete(call))
        case "deletecollection" where call.resource.verbs.contains(verb):
            return .answer(try await deleter.deleteCollection(call))
        default: throw .methodNotAllowed(call.kind, verb)
        }
    }

    private func outcome(
        of subresource: String, _ call: ResourceCall, _ verb: String, _ exchange: Exchange,
        _ routes: [any APIRoutes]
    ) async throws(APIFailure) -> Outcome {
        for added in routes {
            if let outcome = try await added.serve(subresource: call, verb, exchange) { return outcome }
        }
        return .answer(try await subresources.answer(subresource: subresource, call, verb))
    }
}
