internal import APIClient
internal import ClusterConnection
internal import HTTPClient
internal import NIOHTTP1
internal import ResourceModel

/// What the page may ask for, once `RequestGate` has let it in.
struct Routes: Sendable {
    private static let watchesMax: Int = 32
    private static let readOnly: APIFailure = APIFailure(
        403, .forbidden, "this dashboard was started with --read-only")

    private let settings: DashboardSettings
    private let cluster: ClusterRelay

    init(_ settings: DashboardSettings) {
        (self.settings, cluster) = (settings, ClusterRelay(settings.endpoint))
    }

    func respond(to head: HTTPRequestHead, _ body: [UInt8], _ response: Response) async throws {
        do {
            switch head.method {
            case .GET: try await get(head, response)
            case .POST:
                guard let request = try? JSON(parsing: body) else {
                    throw APIFailure.badRequest("the body is not JSON")
                }
                try await post(head.uri, request, response)
            default: throw APIFailure.pageNotFound
            }
        } catch let failure as APIFailure {
            try await response.send(failure)
        }
    }

    private func get(_ head: HTTPRequestHead, _ response: Response) async throws {
        if let file = PageFile(target: head.uri) {
            return try await response.send(file.bytes, type: file.type)
        }
        if head.uri == "/session" {
            let session: JSON = [
                "server": .string(settings.backup ?? settings.endpoint.place),
                "isBackup": .bool(settings.backup != nil),
                "namespace": .string(settings.endpoint.namespace),
                "startsInNamespace": .bool(settings.startsInNamespace),
                "isReadOnly": .bool(settings.isReadOnly),
            ]
            return try await response.send(session.encoded)
        }
        guard head.uri.hasPrefix("/cluster/") else { throw APIFailure.pageNotFound }
        let target: String = try Self.readable(String(head.uri.dropFirst("/cluster".count)))
        let accept: String = head.headers.first(name: "accept") ?? "application/json"
        try await relay(try await cluster.send("GET", target, accept: accept), to: response)
    }

    private func post(_ route: String, _ request: JSON, _ response: Response) async throws {
        switch route {
        case "/watch":
            let watches: [JSON] = request.arrayValue ?? []
            guard (1...Self.watchesMax).contains(watches.count) else {
                throw APIFailure.badRequest("expected 1 to \(Self.watchesMax) watches")
            }
            try await cluster.merge(
                try watches.map {
                    (
                        try Self.readable($0["target"].stringValue ?? ""),
                        $0["isTable"] == true
                            ? "application/json;as=Table;v=v1;g=meta.k8s.io" : "application/json"
                    )
                }, into: response)
        case "/access":
            let review: JSON = [
                "apiVersion": "authorization.k8s.io/v1", "kind": "SelfSubjectAccessReview",
                "spec": ["resourceAttributes": request],
            ]
            let target: String = "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews"
            try await relay(
                try await cluster.send("POST", target, body: review.encoded), to: response)
        case "/command", "/run":
            let command: PageCommand = try PageCommand(request)
            // A command would reach the kubeconfig's cluster, and not the backup.
            if settings.isReadOnly, command.changesCluster || settings.backup != nil {
                throw Self.readOnly
            }
            var result: JSON =
                route == "/run" ? try await command.run(settings.connectionFlags) : .emptyObject
            result["command"] = .string(command.text(settings.connectionFlags))
            try await response.send(result.encoded)
        case "/request": try await ask(request, response)
        default: throw APIFailure.pageNotFound
        }
    }

    /// Sends a request to port 80 of a Service. The first line of the response is its status code.
    private func ask(_ request: JSON, _ response: Response) async throws {
        guard !settings.isReadOnly else { throw Self.readOnly }
        func text(_ field: String) -> String { request[field].stringValue ?? "" }
        let (method, path): (String, String) = (text("method"), text("path"))
        let service: String =
            "/api/v1/namespaces/\(ObjectClient.escaped(text("namespace")))/services/"
            + ObjectClient.escaped(text("service"))
        let headers: [HTTPHeader] = [
            HTTPHeader("x-keelson-revision", text("revision")),
            HTTPHeader("x-api-key", text("key")),
        ].filter { !$0.value.isEmpty }
        guard ["GET", "POST"].contains(method), text("namespace") != "", text("service") != "",
            ClusterRelay.onlyReads(service), ClusterRelay.segments(of: path) != nil,
            headers.allSatisfy({ $0.value.utf8.allSatisfy { (0x21...0x7E).contains($0) } })
        else {
            throw APIFailure.badRequest(
                "expected GET or POST, a Service, a path without spaces or .., and a key in ASCII")
        }
        let answer: HTTPAnswer = try await cluster.send(
            method, "\(service):80/proxy\(path)", accept: "*/*",
            body: method == "POST" ? Array(text("body").utf8) : nil, headers: headers)
        try await response.start(type: "application/octet-stream")
        try await response.write(Array("\(answer.status)\n".utf8))
        while let piece = try await answer.next() { try await response.write(piece) }
        try await response.finish()
    }

    private func relay(_ answer: HTTPAnswer, to response: Response) async throws {
        // To the page, 401 means that its own token is wrong.
        guard answer.status != 401 else {
            throw APIFailure(502, .unknown, "the cluster has refused the kubeconfig's credentials")
        }
        try await response.start(status: answer.status, type: "application/json")
        while let piece = try await answer.next() { try await response.write(piece) }
        try await response.finish()
    }

    private static func readable(_ target: String) throws(APIFailure) -> String {
        guard ClusterRelay.onlyReads(target) else {
            throw APIFailure(403, .forbidden, "the dashboard reads only objects, logs and history")
        }
        return target
    }
}
