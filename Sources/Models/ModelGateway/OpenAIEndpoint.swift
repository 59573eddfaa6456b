internal import Gateway
internal import GatewayModel
internal import JSONModel
internal import ModelRouting
internal import NIOCore

/// One address for all models of a namespace, as OpenAI clients expect it: `/v1/models` lists
/// them, and any other request goes to the one that its body names.
struct OpenAIEndpoint {
    /// The namespace's models, sorted by name.
    let routes: () -> [LiveRoute]

    private var models: [ModelHandler] { routes().compactMap { $0.handler as? ModelHandler } }

    func serve(_ request: MessageHead, on stream: any MessageStream) {
        guard !request.isOpaque else { return stream.abort() }
        let client: OpenAIClient = OpenAIClient(request, on: stream)
        guard !client.isPreflight else { return client.answerPreflight() }
        let all: [ModelHandler] = models
        let credential: APIKeys.Credential? =
            all.contains { $0.settings.keys != nil } ? client.credential : nil
        // Where every model needs a key, a client without one has no body read and learns no name.
        guard all.isEmpty || all.contains(where: { $0.admits(credential) }) else {
            return client.refuseKey()
        }
        if request.method == "GET" || request.method == "HEAD" {
            return describe(all.filter { $0.admits(credential) }, to: client)
        }
        client.readBody { forward($1, $2, from: $0, with: credential) }
    }

    /// A deployment's own name wins over another's served names, and those over a model's name.
    private func model(named name: String, among all: [ModelHandler]) -> ModelHandler? {
        all.first { $0.deployment == name }
            ?? all.first {
                $0.settings.isServed(as: name) || $0.settings.adapter(named: name) != nil
            }
            ?? all.first { $0.model == name }
    }

    private func describe(_ usable: [ModelHandler], to client: OpenAIClient) {
        func entry(_ name: String, of model: ModelHandler) -> JSON {
            var entry: JSON = [
                "id": .string(name), "object": "model", "created": 0,
                "owned_by": .string(model.namespace),
            ]
            if model.settings.adapter(named: name) != nil {
                entry["parent"] = .string(model.listedNames[0])
            }
            return entry
        }
        let listed: [ModelHandler] = usable.filter { $0.settings.speaks != false }
        let (path, prefix): (Substring, String) = (client.request.path, "/v1/models/")
        if path == "/v1/models" || path == prefix {
            let entries: [JSON] = listed.flatMap { model in
                model.listedNames.filter { self.model(named: $0, among: listed) === model }
                    .map { entry($0, of: model) }
            }
            let list: JSON = ["object": "list", "data": .array(entries)]
            return client.respond(200, list.encodedText + "\n")
        }
        let name: String = Self.unescaped(path.utf8.dropFirst(prefix.utf8.count))
        guard path.utf8.starts(with: prefix.utf8), let found = model(named: name, among: listed)
        else {
            return client.refuse(
                404, "model_not_found", "not found; GET /v1/models lists the models")
        }
        client.respond(200, entry(name, of: found).encodedText + "\n")
    }

    private static func unescaped(_ text: Substring.UTF8View) -> String {
        var (bytes, rest): ([UInt8], Substring.UTF8View) = ([], text)
        while let byte = rest.popFirst() {
            let digits: String = String(decoding: rest.prefix(2), as: UTF8.self)
            let escaped: UInt8? = byte == 0x25 ? UInt8(digits, radix: 16) : nil
            if escaped != nil { rest = rest.dropFirst(2) }
            bytes.append(escaped ?? byte)
        }
        return String(decoding: bytes, as: UTF8.self)
    }

    private func forward(
        _ body: OpenAIBody, _ bytes: ByteBuffer, from client: OpenAIClient,
        with credential: APIKeys.Credential?
    ) {
        guard let name = body.model else {
            return client.refuse(
                400, "missing_model",
                body.isForm
                    ? "the form must have a field \"model\""
                    : "the body must be a JSON object with a \"model\" string")
        }
        let all: [ModelHandler] = models
        guard let found = model(named: name, among: all) else {
            return client.refuse(
                404, "model_not_found",
                "model \"\(name.prefix(253))\" does not exist; GET /v1/models lists the models")
        }
        if !found.admits(credential),
            all.contains(where: { $0.settings.keys?.key(for: credential) != nil })
        {
            return client.refuse(
                403, "model_not_allowed", "the API key may not use the model \"\(name)\"")
        }
        found.serve(client, with: credential, body: body, bytes)
    }
}
