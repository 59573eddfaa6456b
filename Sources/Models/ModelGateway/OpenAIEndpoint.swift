internal import Gateway
internal import GatewayModel
internal import JSONModel
internal import ModelRouting
internal import NIOCore

/// One address for all models of a namespace, as OpenAI clients expect it: `/v1/models` lists
/// them, and any other request goes to the one that its body names.
struct OpenAIEndpoint {
    /// The body must be read before it can be routed.
    private static let bodyBytesMax: Int = 64 << 20

    /// The namespace's models, sorted by name.
    let models: () -> [LiveRoute]

    func serve(_ request: MessageHead, on client: any MessageStream) {
        guard !request.isOpaque else { return client.abort() }
        if request.method == "GET" || request.method == "HEAD" {
            return describe(request.path, to: client)
        }
        let tooLarge: String = "the body exceeds 64 MiB"
        guard request["content-length"].flatMap({ Int($0) }) ?? 0 <= Self.bodyBytesMax else {
            return refuse(client, 413, "request_too_large", tooLarge)
        }
        var body: ByteBuffer = ByteBuffer()
        let room: BodyBudget.Share? = request.origin?.body
        room?.beginReading(at: .now()) { reason in
            switch reason {
            case .noRoom: refuse(client, 503, "overloaded", "too many large bodies are under way")
            case .timedOut:
                refuse(client, 408, "request_timeout", "the body did not arrive in time")
            }
        }
        client.onEvent = { event in
            switch event {
            case .body(let piece):
                body.writeImmutableBuffer(piece)
                guard body.readableBytes <= Self.bodyBytesMax else {
                    room?.endReading()
                    return refuse(client, 413, "request_too_large", tooLarge)
                }
                room?.read(body.readableBytes, at: .now())
            case .end:
                room?.endReading()
                forward(request, body, from: client)
            case .broken:
                room?.endReading()
                client.onEvent = nil
            case .head, .writable: break
            }
        }
    }

    /// A deployment's own name wins over the name of the model that another one serves.
    private func route(named name: String) -> LiveRoute? {
        let all: [LiveRoute] = models()
        return all.first { $0.balancer.route.deployment == name }
            ?? all.first { $0.balancer.route.model == name }
    }

    private func describe(_ path: Substring, to client: any MessageStream) {
        func entry(_ live: LiveRoute) -> String {
            let route: Route = live.balancer.route
            return
                "{\"id\":\(JSON.string(route.deployment).encodedText),\"object\":\"model\",\"created\":0,"
                + "\"owned_by\":\(JSON.string(route.namespace).encodedText)}"
        }
        let prefix: String = "/v1/models/"
        if path == "/v1/models" || path == prefix {
            let list: String = models().map(entry).joined(separator: ",")
            client.respond(
                status: 200, type: "application/json", "{\"object\":\"list\",\"data\":[\(list)]}\n")
        } else if path.hasPrefix(prefix),
            let live = route(named: String(path.dropFirst(prefix.count)))
        {
            client.respond(status: 200, type: "application/json", entry(live) + "\n")
        } else {
            refuse(client, 404, "model_not_found", "not found; GET /v1/models lists the models")
        }
    }

    private func forward(_ request: MessageHead, _ body: ByteBuffer, from client: any MessageStream)
    {
        guard let text = JSONMembers.value(of: "model", in: Array(body.readableBytesView)),
            let name = (try? JSON(parsing: Array(text))).stringValue
        else {
            return refuse(
                client, 400, "missing_model",
                "the body must be a JSON object with a \"model\" string")
        }
        guard let live = route(named: name) else {
            return refuse(
                client, 404, "model_not_found",
                "model \"\(name.prefix(253))\" does not exist; GET /v1/models lists the models")
        }
        Exchange(request, from: client, to: live, port: live.balancer.route.mainPort, body: body)
            .begin()
    }

    private func refuse(_ client: any MessageStream, _ status: Int, _ code: String, _ text: String)
    {
        client.respond(
            status: status, type: "application/json",
            "{\"error\":{\"message\":\(JSON.string(text).encodedText),\"type\":\"invalid_request_error\","
                + "\"param\":null,\"code\":\"\(code)\"}}\n",
            fields: status == 503 ? [HeaderField("retry-after", "1")] : [])
    }
}
