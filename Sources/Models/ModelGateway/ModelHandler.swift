internal import Gateway
internal import GatewayModel
internal import ModelRouting
internal import NIOCore

/// Admits a model's requests by their API keys, and prepares those of the OpenAI protocol.
final class ModelHandler: RouteHandler {
    /// The last part of the paths whose bodies are read on the model's own Service.
    private static let calls: Set<Substring> = [
        "completions", "embeddings", "responses", "messages", "rerank", "transcriptions",
        "translations", "speech",
    ]
    private static let privateRefusal: String = "this route is not for the model's clients"

    private(set) var settings: OpenAISettings = OpenAISettings(Route())
    private(set) var namespace: String = ""
    private(set) var deployment: String = ""
    private(set) var model: String?
    var prefixes: PrefixRouter = PrefixRouter()
    private var usage: ModelUsage = ModelUsage()
    /// Nil after `detach`. A weak reference would send each retain of it through a side table.
    private var route: LiveRoute?
    private let ledger: APIKeyUsageTracker
    private let scraper: EngineScraper = EngineScraper()

    init(_ route: LiveRoute, ledger: APIKeyUsageTracker) {
        (self.route, self.ledger) = (route, ledger)
    }

    func detach() { route = nil }

    func update(_ new: Route) {
        // A route that is being removed has lost its policy, and must not lose its keys.
        guard new.model != nil else { return }
        settings = OpenAISettings(new)
        (namespace, deployment, model) = (new.namespace, new.deployment, new.model)
        let names: Set<String> = Set(settings.keys?.names ?? [])
        usage.keys = usage.keys.filter { $0.key.isEmpty || names.contains($0.key) }
        usage.revisions = usage.revisions.filter {
            new.shares[$0.key] != nil || $0.key == new.trial?.stable
                || $0.key == new.trial?.candidate
        }
    }

    func tick() {
        ledger.tick()
        if let route { scraper.tick(route, metrics: settings.scaleMetrics) }
    }

    var measures: CodableJSON? {
        var all: ModelUsage = usage
        scraper.fill(&all)
        return all == ModelUsage() ? nil : CodableJSON(all.json)
    }

    /// What `/v1/models` has of it.
    var listedNames: [String] {
        (settings.names.isEmpty ? [deployment] : settings.names) + settings.adapters.map(\.name)
    }

    func admits(_ credential: APIKeys.Credential?) -> Bool {
        settings.keys.map { $0.key(for: credential) != nil } ?? true
    }

    private var isPlain: Bool { settings.speaks != true && settings.keys == nil }

    /// A request to the model's own Service, directly or through an Ingress.
    func serve(_ request: MessageHead, on stream: any MessageStream, port: String) {
        guard let route else { return stream.abort() }
        guard !Self.isPrivate(request) else {
            return stream.refuse(request, status: 403, Self.privateRefusal)
        }
        // A port of its own for metrics may serve the model too, so the path must fit.
        guard !isPlain, port != "metrics" || request.method != "GET" || request.target != "/metrics"
        else { return Exchange(request, from: stream, to: route, port: port).begin() }
        let client: OpenAIClient = OpenAIClient(request, on: stream)
        guard allowsOrigin(of: client) else { return }
        guard !client.isPreflight else { return client.answerPreflight() }
        let credential: APIKeys.Credential? = settings.keys == nil ? nil : client.credential
        guard admits(credential) else { return client.refuseKey() }
        let last: Substring? = request.path.utf8.split(separator: 0x2F).last.map(Substring.init)
        guard settings.speaks == true, request.method == "POST", !request.isGRPC,
            last.map(Self.calls.contains) == true
        else { return begin(client, with: credential, port: port, body: nil) }
        client.readBody { self.begin($0, with: credential, port: port, body: ($1, $2)) }
    }

    /// A request to the namespace's endpoint.
    func serve(
        _ client: OpenAIClient, with credential: APIKeys.Credential?, body: OpenAIBody,
        _ bytes: ByteBuffer
    ) {
        guard !Self.isPrivate(client.request) else {
            return client.refuse(403, "forbidden", Self.privateRefusal)
        }
        guard allowsOrigin(of: client) else { return }
        begin(
            client, with: credential, port: route?.balancer.route.mainPort ?? "",
            body: (body, bytes))
    }

    /// Whether it asks the Python server for rows of its example. A revision of an earlier release gives those
    /// without a token. The controller asks pods directly, and `model serve` uses the Service.
    private static func isPrivate(_ request: MessageHead) -> Bool {
        let initial: UInt8? = request.target.utf8.dropFirst().first
        // The server has no route for a path that is not valid.
        guard initial == UInt8(ascii: "k") || initial == UInt8(ascii: "%"),
            let path = try? RequestPath(request.path)
        else { return false }
        return path.bytes.elementsEqual("/keelson/baseline".utf8)
            || path.bytes.elementsEqual("/keelson/example".utf8)
                && request.origin?.ingressPort != nil
    }

    private func allowsOrigin(of client: OpenAIClient) -> Bool {
        guard let origin = client.origin, !settings.origins.isEmpty,
            !settings.origins.contains(origin)
        else { return true }
        client.refuse(403, "origin_not_allowed", "this origin is not among allowedOrigins")
        return false
    }

    private func begin(
        _ client: OpenAIClient, with credential: APIKeys.Credential?, port: String,
        body: (parsed: OpenAIBody, bytes: ByteBuffer)?
    ) {
        guard let route else { return client.refuse(503, "unavailable", "the model was deleted") }
        var (request, bytes): (MessageHead, ByteBuffer?) = (client.request, body?.bytes)
        let key: APIKey? = settings.keys?.key(for: credential)
        guard key != nil || settings.keys == nil else { return client.refuseKey() }
        if let key, body != nil, ledger.mustWait(key, in: namespace) {
            // It is dropped if its client leaves meanwhile.
            let later: Scheduled<Void> = route.loop.assumeIsolated().scheduleTask(
                in: APIKeyUsageTracker.newsDelay
            ) {
                self.begin(client, with: credential, port: port, body: body)
            }
            client.stream.onEvent = { event in
                guard case .broken = event else { return }
                later.cancel()
                client.stream.onEvent = nil
            }
            return
        }
        let isCounted: Bool = request.method == "POST" && !request.isGRPC
        let reserved: TokenMeter.Tokens? =
            isCounted && key?.tokensPerMinute != nil
            ? OpenAICall.estimate(request, body?.parsed) : nil
        guard key.map({ isWithinLimits($0, client, reserving: reserved?.total ?? 0) }) != false
        else { return }
        // A model of another protocol gets no CORS headers: pages of any origin could use it.
        let call: OpenAICall? =
            isPlain && settings.speaks == false ? nil : OpenAICall(client, key: key, of: self)
        let counts: Bool = settings.countsTokens || key?.tokensPerMinute != nil
        if counts, isCounted { call?.promptBytes = 0 }
        call?.reserved = reserved
        // `/v1/responses/ID` reads, cancels or deletes one.
        let named: Substring? = request.path.firstRange(of: "/responses/").map {
            request.path[$0.upperBound...].prefix { $0 != "/" }
        }
        call?.pinnedReplica = (body?.parsed.previousResponse ?? named.map(String.init)).flatMap {
            ledger.replica(ofResponse: namespace + "/" + $0)
        }
        call?.storesResponse = request.method == "POST" && request.path.hasSuffix("/responses")
        if var parsed = body?.parsed {
            prepare(
                &parsed, for: call, path: request.path,
                hasChoice: route.balancer.route.replicas.count > 1)
            if let edited = parsed.edited {
                bytes = ByteBuffer(bytes: edited)
                request.remove(["content-length"])
            }
        } else if call?.promptBytes != nil {
            call?.promptBytes = request["content-length"].flatMap { Int($0) } ?? 0
        }
        if key != nil || call?.promptBytes != nil {
            // Keys end here, and `usage` must be readable.
            request.remove(
                (key == nil ? [] : ["authorization", "x-api-key"])
                    + (call?.promptBytes == nil ? [] : ["accept-encoding"]))
            usage.keys[key?.name ?? "", default: ModelUsage.Counts()].requests += 1
        }
        Exchange(request, from: client.stream, to: route, port: port, body: bytes, filter: call)
            .begin()
    }

    private func isWithinLimits(_ key: APIKey, _ client: OpenAIClient, reserving tokens: Int)
        -> Bool
    {
        guard let refusal = ledger.admit(key, in: namespace, reserving: tokens) else { return true }
        usage.keys[key.name, default: ModelUsage.Counts()].limited += 1
        client.refuse(
            429, "rate_limit_exceeded",
            "the API key \(key.name) has used \(refusal.used) of \(refusal.limit) \(refusal.unit) a "
                + "minute; try again in \(refusal.retryAfterSeconds) s",
            type: refusal.unit, retryAfterSeconds: refusal.retryAfterSeconds)
        return false
    }

    private func prepare(
        _ body: inout OpenAIBody, for call: OpenAICall?, path: Substring, hasChoice: Bool
    ) {
        let adapter: OpenAISettings.Adapter? = body.model.flatMap(settings.adapter(named:))
        if let name = body.model, settings.isServed(as: name), name != settings.engineName {
            body.setModel(settings.engineName)
        }
        let indices: [Int] = settings.adapters.compactMap(\.index)
        if !indices.isEmpty, adapter != nil || !body.selectsAdapters {
            body.selectAdapter(adapter?.index, among: indices)
        }
        guard let call else { return }
        if call.promptBytes != nil {
            call.promptBytes = body.isForm ? 0 : body.bytes.count
            call.hidesUsage = body.isStream && path.hasSuffix("/completions") && body.askForUsage()
        }
        if settings.routesByPrefix, hasChoice, let prompt = body.prompt {
            call.prompt = PromptPrefixes(
                prompt, cacheKey: body.cacheKey, adapter: adapter?.name ?? "")
        }
    }

    func settle(_ tokens: Int, releasing held: Int, of key: APIKey) {
        ledger.spend(tokens: tokens, releasing: held, of: key, in: namespace)
    }

    func announce(response id: String, at replica: String) {
        ledger.announce(response: namespace + "/" + id, at: replica)
    }

    /// - Parameter times: of a stream, the microseconds until its first event and from that to its last.
    func record(
        _ tokens: TokenMeter.Tokens, of key: APIKey?, at revision: String,
        times: (first: Int, rest: Int)?
    ) {
        usage.keys[key?.name ?? "", default: ModelUsage.Counts()].add(tokens)
        usage.revisions[revision, default: ModelUsage.Revision()].counts.add(tokens)
        guard let times else { return }
        usage.revisions[revision]?.firstToken.record(isError: false, microseconds: times.first)
        guard tokens.completion > 1 else { return }
        usage.revisions[revision]?.perToken
            .record(isError: false, microseconds: times.rest / (tokens.completion - 1))
    }
}
