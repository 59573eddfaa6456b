internal import Dispatch
internal import GatewayModel
internal import NIOCore
internal import Primitives

/// How an exchange reaches the backend of an Ingress that has options.
final class IngressBackend {
    let options: IngressOptions
    let tls: BackendTLS?
    let affinity: CookieAffinity?
    /// The target before a rewrite.
    var originalTarget: String?
    /// Whether the gateway has taken a password out of the request.
    var hadPassword: Bool = false

    init(options: IngressOptions, tls: BackendTLS?, affinity: CookieAffinity? = nil) {
        self.affinity = affinity
        self.options = options
        self.tls = tls
    }
}

/// Finds the Ingress rule of a request, and applies that Ingress's restrictions and options.
final class IngressRouter {
    typealias Forward = (MessageHead, any MessageStream, GatewayListener.Target) -> Void

    /// As in nginx. Capturing groups takes much longer than matching.
    private static let rewrittenTargetBytesMax: Int = 8 << 10
    private static let unusableSecret = Refusal(
        status: 503, message: "a Secret of the Ingress is missing or invalid")

    private let loop: any EventLoop
    private var table = IngressTable()
    private var matcher = IngressMatcher(IngressTable())
    /// By path, which changes with the Secret.
    private var passwordFiles: [String: PasswordFile] = [:]
    /// By namespace, so that a tenant's slow hashes take one processor and delay no other tenant.
    private var passwordQueues: [String: DispatchQueue] = [:]
    /// By the index of the options and the Service's name.
    private var backendTLS: [String: BackendTLS] = [:]

    init(loop: any EventLoop) {
        self.loop = loop
    }

    func update(_ new: IngressTable) {
        guard new != table else { return }
        if new.options != table.options || new.secretFiles != table.secretFiles { backendTLS = [:] }
        table = new
        matcher = IngressMatcher(new)
        let files = Set((new.secretFiles ?? [:]).values)
        let namespaces = Set(new.rules.map(\.namespace))
        passwordFiles = passwordFiles.filter { files.contains($0.key) }
        passwordQueues = passwordQueues.filter { namespaces.contains($0.key) }
    }

    /// - Throws: also for a redirect.
    func rule(for request: MessageHead, host named: String, from client: IngressClient)
        throws(Refusal) -> IngressTable.Rule
    {
        if let other = table.hostRedirects?[IngressTable.patterns(of: named)[0]],
            request.target != "*"
        {
            throw Refusal(
                status: 308, message: "", location: "\(client.scheme)://\(other)\(request.target)")
        }
        let host: String = table.canonical(named)
        let path: RequestPath = try Self.path(of: request)
        if path.bytes.count == 1, let root = matcher.appRoot(host: host) {
            throw Refusal(
                status: 302, message: "",
                location: client.host.isEmpty ? root : "\(client.scheme)://\(client.host)\(root)")
        }
        guard let rule = matcher.rule(host: host, path: path, client: client.address) else {
            throw Refusal(status: 404, message: "no Ingress rule matches")
        }
        guard rule.sources?.admits(client.address) != false else {
            throw Refusal(status: 403, message: "the Ingress does not admit this client's address")
        }
        guard !rule.refuses else {
            throw Refusal(
                status: 403,
                message: "the Ingress restricts access in a way that cannot be enforced")
        }
        guard !client.usesTLS, let handling = rule.plainHTTP else { return rule }
        guard handling == .redirected, !host.isEmpty, request.target != "*", !request.isGRPC else {
            throw Refusal(status: 403, message: "the Ingress is served only over HTTPS")
        }
        throw Refusal(
            status: 308, message: "",
            location: "https://" + IngressTable.patterns(of: client.host)[0] + request.target)
    }

    /// Serves a request whose rule has options. `forward` may be called after this has returned.
    func serve(
        _ original: MessageHead, on stream: any MessageStream, from client: IngressClient,
        by rule: IngressTable.Rule,
        forward: @escaping Forward
    ) throws(Refusal) {
        guard let index = rule.options, let all = table.options, all.indices.contains(index) else {
            throw Refusal(status: 503, message: "the gateway's stored routes are damaged")
        }
        let options: IngressOptions = all[index]
        if let limit = options.bodyBytesMax, Int(original["content-length"] ?? "") ?? 0 > limit {
            throw GuardedStream.tooLarge
        }
        var variables = IngressVariables(
            host: client.host, scheme: client.scheme, address: client.address,
            method: original.method, target: original.target, header: { original[$0] })
        if let location = options.redirect {
            throw Refusal(
                status: options.redirectStatus ?? 301, message: "",
                location: variables.expand(location))
        }
        var request: MessageHead = original
        try rewrite(&request, from: client, by: rule, options)
        request.origin?.backend = try backend(of: rule, for: original, from: client)
        if options.rewriteTarget != nil {
            request.origin?.backend?.originalTarget = original.target
        }
        var passwords: PasswordFile?
        if let authentication = options.authentication, !authentication.secret.isEmpty {
            request.origin?.backend?.hadPassword = original["authorization"] != nil
            request.remove(["authorization"])
            if authentication.exempt?.admits(client.address) != true {
                passwords = try passwordFile(authentication.secret, in: rule.namespace ?? "")
            }
        }
        let guarded = GuardedStream(stream, request: request, bodyBytesMax: options.bodyBytesMax)
        if let cors = options.cors, let origin = cors.allowedOrigin(original["origin"]) {
            guarded.responseHeaders = cors.headers.merging(["access-control-allow-origin": origin])
            { $1 }
            if origin != "*" { guarded.addedFields.append(HeaderField("vary", "Origin")) }
            // A browser sends no credentials with a preflight.
            guard original.method != "OPTIONS" else {
                return guarded.resume {
                    guarded.send(head: MessageHead(status: 204, hasBody: false))
                    guarded.finish(trailers: [])
                }
            }
        }
        func admit(_ vouched: [String: String]) {
            let headers: [String: String] = (options.requestHeaders ?? [:]).mapValues(
                variables.expand
            )
            .merging(vouched) { $1 }
            if !headers.isEmpty { request.replace(headers) }
            guarded.resume { forward(request, guarded, rule.target) }
        }
        func delegate() {
            guard let delegation = options.delegation else { return admit([:]) }
            ask(
                delegation, about: original, from: client, variables, on: guarded, forward,
                then: admit)
        }
        guard let passwords else { return delegate() }
        passwords.check(original["authorization"]) { verdict in
            guard verdict != .admitted else {
                variables.user = Self.user(in: original["authorization"])
                return delegate()
            }
            guarded.resume {
                guard verdict != .busy else {
                    return guarded.refuse(
                        request, status: 503, "too many passwords are being checked")
                }
                Self.challenge(request, on: guarded, realm: options.authentication?.realm ?? "")
            }
        }
    }

    /// As nginx's `auth_request`: 2xx admits, 401 and 403 reach the client, and anything else is an error.
    /// - Parameter admit: gets the headers that the service vouches for.
    private func ask(
        _ delegation: IngressOptions.Delegation, about original: MessageHead,
        from client: IngressClient, _ variables: IngressVariables, on guarded: GuardedStream,
        _ forward: Forward, then admit: @escaping ([String: String]) -> Void
    ) {
        var request: MessageHead = AuthenticationCheck.request(
            about: original, delegation, variables)
        func decide(_ response: MessageHead?) {
            let fields: [HeaderField] = response?.allFields ?? []
            guarded.addedFields += fields.filter { $0.name == "set-cookie" }
            if let response, (200..<300).contains(response.status) {
                return admit(
                    Dictionary(delegation.responseHeaders.map { ($0, response[$0] ?? "") }) { $1 })
            }
            guarded.resume {
                switch (response?.status, delegation.signIn) {
                case (401, let signIn?) where !original.isGRPC:
                    guarded.respond(
                        status: 302, type: "text/plain", "",
                        fields: [HeaderField("location", variables.expand(signIn))])
                case (let status?, _) where status == 401 || status == 403:
                    guarded.addedFields += fields.filter { $0.name == "www-authenticate" }
                    guarded.refuse(
                        original, status: status, "the authentication service refuses the request")
                default:
                    guarded.refuse(original, status: 500, "the authentication service has failed")
                }
            }
        }
        var target: GatewayListener.Target? = delegation.service
        // The check does not leave the gateway, so it needs no TLS. A rule that asks for a sign-in cannot answer it.
        let inner = IngressClient(address: client.address, host: client.host, usesTLS: true)
        if target == nil,
            let rule = try? self.rule(for: request, host: request["host"] ?? "", from: inner),
            rule.refusal == nil, rule.regex == nil || rule.options == nil
        {
            target = rule.target
            // Without the settings of its TLS, the service refuses the connection.
            let reached: IngressBackend? = try? backend(of: rule, for: request, from: client)
            request.origin?.backend = reached
        }
        guard let target else { return decide(nil) }
        let check = AuthenticationCheck()
        check.run(on: loop, forward: { forward(request, check, target) }, done: decide)
    }

    private func backend(
        of rule: IngressTable.Rule, for request: MessageHead, from client: IngressClient
    )
        throws(Refusal) -> IngressBackend?
    {
        guard let index = rule.options, let all = table.options, all.indices.contains(index) else {
            return nil
        }
        let usesTLS: Bool = client.usesTLS || all[index].tls?.followsClient == false
        return IngressBackend(
            options: all[index],
            tls: usesTLS ? try tls(all[index].tls, index: index, to: rule.target) : nil,
            affinity: CookieAffinity(all[index], of: request, usesTLS: client.usesTLS))
    }

    private static func user(in authorization: String?) -> String {
        let credentials: [UInt8] =
            authorization?.split(separator: " ").last.flatMap { Base64.decode(String($0)) } ?? []
        return String(decoding: credentials.prefix { $0 != UInt8(ascii: ":") }, as: UTF8.self)
    }

    private static func challenge(
        _ request: MessageHead, on stream: any MessageStream, realm: String
    ) {
        let message: String = "the Ingress requires a user name and password"
        guard !request.isGRPC else { return stream.refuse(request, status: 401, message) }
        let escaped: String = realm.unicodeScalars.map {
            $0 == "\"" || $0 == "\\" ? "\\\($0)" : String($0)
        }.joined()
        stream.respond(
            status: 401, type: "text/plain", message + "\n",
            fields: [HeaderField("www-authenticate", "Basic realm=\"\(escaped)\"")])
    }

    private static func path(of request: MessageHead) throws(Refusal) -> RequestPath {
        do {
            return try RequestPath(request.target == "*" ? "/" : request.path)
        } catch {
            throw Refusal(message: error.rawValue)
        }
    }

    private func rewrite(
        _ request: inout MessageHead, from client: IngressClient, by rule: IngressTable.Rule,
        _ options: IngressOptions
    ) throws(Refusal) {
        guard options.rewriteTarget != nil || options.forwardedPrefix != nil else { return }
        guard request.target.utf8.count <= Self.rewrittenTargetBytesMax else {
            throw Refusal(status: 414, message: "the URL exceeds 8 KiB, so it cannot be rewritten")
        }
        let path: RequestPath = try Self.path(of: request)
        let rewrite = PathRewrite(
            groups: matcher.groups(of: rule, in: path) ?? [], path: path, target: request.target,
            host: client.host, scheme: client.scheme)
        if let prefix = options.forwardedPrefix {
            request.remove(["x-forwarded-prefix"])
            request.add("x-forwarded-prefix", rewrite.expand(prefix))
        }
        guard let template = options.rewriteTarget else { return }
        switch Result(catching: { () throws(RequestPath.Problem) in try rewrite.apply(template) }) {
        case .success(.forward(let target)): request.target = target
        case .success(.redirect(let location)):
            throw Refusal(status: 302, message: "", location: location)
        case .failure(let problem): throw Refusal(message: problem.rawValue)
        }
    }

    private func passwordFile(_ secret: String, in namespace: String) throws(Refusal)
        -> PasswordFile
    {
        guard let path = table.secretFiles?[secret] else { throw Self.unusableSecret }
        if let known = passwordFiles[path] { return known }
        let queue: DispatchQueue =
            passwordQueues[namespace] ?? DispatchQueue(label: "keelson.gateway.passwords")
        passwordQueues[namespace] = queue
        // The agent writes a lost file again.
        guard let file = try? PasswordFile(path: path, queue: queue, loop: loop) else {
            throw Self.unusableSecret
        }
        passwordFiles[path] = file
        return file
    }

    private func tls(
        _ settings: IngressOptions.BackendTLS?, index: Int, to target: GatewayListener.Target
    ) throws(Refusal) -> BackendTLS? {
        guard let settings else { return nil }
        var service: String = "svc"
        if case .route(let key, _) = target {
            service = key.split(separator: "/").reversed().joined(separator: ".") + ".svc"
        }
        if let known = backendTLS["\(index) \(service)"] { return known }
        let authority: String? = settings.secret.flatMap { table.secretFiles?[$0] }
        guard settings.secret == nil || authority != nil else { throw Self.unusableSecret }
        // The error names files of the node, which a client must not see.
        guard let made = try? BackendTLS(settings, authority: authority, serviceName: service)
        else {
            throw Refusal(
                status: 503,
                message: "the Ingress's proxy-ssl-ciphers or proxy-ssl-secret is invalid")
        }
        backendTLS["\(index) \(service)"] = made
        return made
    }
}
