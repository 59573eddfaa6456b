internal import HTTPClient
internal import Logging
internal import Objects
internal import Primitives
internal import ResourceModel

/// Requests for aggregated APIs. They are authenticated and authorized here; the other server
/// learns the user from headers, which it trusts because of our client certificate.
struct AggregatedAPIs: Sendable {
    let admission: AdmissionState
    let webhooks: WebhookClient
    let store: ObjectStore
    let registry: ResourceRegistry
    let surroundings: ServerEnvironment
    let log: Logger
    let aggregator: Aggregator = Aggregator()

    private static let proxiedHeaders: Set<String> = ["accept", "content-type", "user-agent"]
    private static let proxyTimeout: Duration = .seconds(60)

    /// The APIServices that name a Service. Their own group stays here, so that they can be removed.
    var remoteAPIServices: [JSON] { admission.objects(.apiServices).filter(Self.isRemote) }

    static func isRemote(_ service: JSON) -> Bool {
        let spec: ApiregistrationV1.APIServiceSpec = ApiregistrationV1.APIService(service).spec
        return spec.service?.name.isEmpty == false
            && !["", "apiregistration.k8s.io"].contains(spec.group)
    }

    /// Proxies a request that is authorized already.
    /// - Returns: false if it is not for an aggregated API.
    func proxy(_ exchange: Exchange, for user: UserInfo)
        async throws(APIFailure) -> Bool
    {
        let request: HTTPRequest = exchange.request
        let path: [String] = request.segments
        guard path.count >= 3, path[0] == "apis",
            let service = admission.object(.apiServices, named: "\(path[2]).\(path[1])"),
            Self.isRemote(service),
            ApiregistrationV1.APIService(service).spec.group == path[1]
        else { return false }

        // The other server must see the path and the user that were authorized.
        let hasOddName: Bool = ([user.name] + user.groups).contains {
            $0.hasPrefix(" ") || $0.hasSuffix(" ") || $0.utf8.contains { $0 < 0x20 || $0 == 0x7F }
        }
        guard !hasOddName,
            !path.contains(where: { $0 == "." || $0 == ".." || $0.utf8.contains(0x2F) })
        else {
            throw .badRequest(
                "the path or the user name cannot be passed to an aggregated API server")
        }
        let query: String = request.query.pairs.map { "\(Self.escaped($0))=\(Self.escaped($1))" }
            .joined(separator: "&")
        var outgoing: HTTPClient.HTTPRequest = HTTPClient.HTTPRequest(
            request.method,
            "/" + path.map(Self.escaped).joined(separator: "/")
                + (query.isEmpty ? "" : "?" + query),
            headers: request.headers.filter { Self.proxiedHeaders.contains($0.name) }.map {
                HTTPHeader($0, $1)
            },
            body: ["GET", "HEAD"].contains(request.method) ? nil : request.body)
        if request.header("upgrade") != nil {
            try await tunnel(exchange, to: service, path: outgoing.address, as: user)
            return true
        }
        let isEndless: Bool =
            request.query["watch"] != nil || request.query["follow"] != nil
            || path.contains("watch")
        // The other server has queues of its own, and may call back.
        exchange.seat?.release()
        if !isEndless { outgoing.timeout = Self.proxyTimeout }
        let answer: HTTPAnswer
        do {
            answer = try await send(outgoing, to: service, as: user)
        } catch {
            throw .serviceUnavailable("error trying to reach service: \(error)")
        }
        let headers: [(name: String, value: String)] = ["content-type", "warning", "retry-after"]
            .compactMap { name in
                answer.header(name).map { (name, $0) }
            }
        try await exchange.stream(status: answer.status, headers: headers) { give in
            try await give([])
            while let piece = try await answer.next() { try await give(piece) }
        }
        return true
    }

    /// - Parameter given: with only a path and query as its address.
    func send(_ given: HTTPClient.HTTPRequest, to service: JSON, as user: UserInfo)
        async throws(CallFailure) -> HTTPAnswer
    {
        let spec: ApiregistrationV1.APIServiceSpec = ApiregistrationV1.APIService(service).spec
        let endpoint: WebhookClient.Endpoint = try await webhooks.endpoint(of: spec.json)
        var identity: HTTPIdentity = WebhookClient.identity(spec.json)
        identity.trustsAnyone = spec.insecureSkipTLSVerify
        do throws(APIFailure) {
            let credentials: Aggregator.Credentials = try await proxyCredentials()
            identity.certificate = Bytes(credentials.certificate.utf8)
            identity.key = Bytes(credentials.key.utf8)
        } catch {
            throw CallFailure(error.message)
        }
        var request: HTTPClient.HTTPRequest = given
        request.address = endpoint.origin + given.address
        request.headers +=
            [HTTPHeader("X-Remote-User", user.name)]
            + user.groups.map { HTTPHeader("X-Remote-Group", $0) }
        do {
            return try await webhooks.send(request, to: endpoint, identity)
        } catch {
            throw CallFailure("\(endpoint.url): \(error.description)")
        }
    }

    static func escaped(_ text: String) -> String {
        text.utf8.map { byte -> String in
            let isPlain: Bool =
                byte &- 0x30 < 10 || (byte | 0x20) &- 0x61 < 26 || "-._~".utf8.contains(byte)
            return isPlain
                ? String(Unicode.Scalar(byte))
                : "%" + String(Int(byte) + 0x100, radix: 16, uppercase: true).dropFirst()
        }.joined()
    }
}
