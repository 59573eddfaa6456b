internal import Gateway
internal import GatewayModel
internal import ModelRouting
internal import NIOCore

/// One request of the OpenAI protocol on its way: routes it by its prompt, and counts its tokens.
final class OpenAICall: ExchangeFilter {
    /// Of an estimate. A body may be mostly an image.
    private static let promptTokensMax: Int = 32_768
    private static let bytesPerToken: Int = 4

    /// Reserved for a request that names no limit.
    private static let usualCompletionTokens: Int = 1_024

    var prompt: PromptPrefixes?
    var pinnedReplica: String?
    /// What it holds of its key's limit.
    var reserved: TokenMeter.Tokens?
    /// Whether the ID of the response is still to be read: only its replica can continue it.
    var storesResponse: Bool = false
    /// The size of the request, for an estimate; nil unless tokens are counted.
    var promptBytes: Int?
    var hidesUsage: Bool = false

    private let client: OpenAIClient
    private let key: APIKey?
    private let handler: ModelHandler
    private var revision: String?
    private var replica: String = ""
    private var opening: [UInt8] = []
    private var isComplete: Bool = false
    private var status: Int?
    private var meter: TokenMeter?
    private var isText: Bool = false
    private var start: NIODeadline = .distantPast
    private var firstEvent: NIODeadline?

    init(_ client: OpenAIClient, key: APIKey?, of handler: ModelHandler) {
        (self.client, self.key, self.handler) = (client, key, handler)
    }

    static func estimate(_ request: MessageHead, _ body: OpenAIBody?) -> TokenMeter.Tokens {
        let bytes: Int =
            body.map { $0.isForm ? 0 : $0.bytes.count } ?? request["content-length"].flatMap {
                Int($0)
            } ?? 0
        let generates: Bool = !["/embeddings", "/rerank"].contains { request.path.hasSuffix($0) }
        return TokenMeter.Tokens(
            prompt: min(max(0, bytes) / bytesPerToken, promptTokensMax),
            completion: generates ? body?.completionTokensMax ?? usualCompletionTokens : 0)
    }

    func rank(_ replicas: [Replica]) -> [String] {
        prompt.map { handler.prefixes.rank(replicas.map(\.address), for: $0) } ?? []
    }

    func sent(to choice: RouteBalancer.Choice) {
        (revision, replica, start) = (choice.revision, choice.address, .now())
        if let prompt { handler.prefixes.learn(prompt, at: choice.address) }
    }

    func edit(response: inout MessageHead) {
        status = response.status
        if client.origin != nil, response["access-control-allow-origin"] == nil {
            response.fields += OpenAIClient.corsFields
        }
        guard promptBytes != nil, response.status == 200 else { return }
        let type: String = response["content-type"] ?? ""
        let isStream: Bool = type.hasPrefix("text/event-stream")
        isText = !isStream && (type.hasPrefix("application/json") || type.hasPrefix("text/"))
        if isStream, hidesUsage { response.remove(["content-length"]) }
        meter = TokenMeter(isStream: isStream, hidesUsage: hidesUsage)
    }

    func pass(_ piece: ByteBuffer?) -> ByteBuffer {
        guard let piece else {
            isComplete = true
            return ByteBuffer(bytes: meter?.finish() ?? [])
        }
        if storesResponse, status == 200 { readID(piece) }
        guard meter != nil else { return piece }
        let replaced: [UInt8]? = meter?.take(Array(buffer: piece))
        if firstEvent == nil, meter?.events ?? 0 > 0 { firstEvent = .now() }
        return replaced.map { ByteBuffer(bytes: $0) } ?? piece
    }

    private func readID(_ piece: ByteBuffer) {
        opening += piece.readableBytesView
        let id: String? = InferenceResponse.responseID(in: opening)
        if let id { handler.announce(response: id, at: replica) }
        if id != nil || opening.count > 1 << 20 { (storesResponse, opening) = (false, []) }
    }

    func refuse(on _: any MessageStream, status code: Int, _ message: String) {
        status = code
        client.refuse(
            code, code == 504 ? "timeout" : code == 403 ? "forbidden" : "unavailable", message,
            type: code >= 500 ? "server_error" : "invalid_request_error")
    }

    func end() {
        var spent: Int = 0
        defer { if let key { handler.settle(spent, releasing: reserved?.total ?? 0, of: key) } }
        guard let promptBytes, let revision, status ?? 200 == 200 else { return }
        let events: Int = meter?.events ?? 0
        // A client must not escape its limit by leaving early, or by a path that has no `usage`.
        guard meter?.usage != nil || events > 0 || key?.tokensPerMinute != nil else { return }
        var tokens: TokenMeter.Tokens =
            meter?.usage
            ?? TokenMeter.Tokens(
                prompt: min(promptBytes / Self.bytesPerToken, Self.promptTokensMax),
                completion: isText ? (meter?.bytes ?? 0) / Self.bytesPerToken : events)
        // Some streams begin with a `usage` of one token. Of a response that never began nothing is known.
        if !isComplete {
            tokens.completion = max(
                tokens.completion, status == nil ? reserved?.completion ?? 0 : events)
        }
        spent = tokens.total
        let times: (first: Int, rest: Int)? = firstEvent.map {
            (
                Int(($0 - start).nanoseconds / 1_000),
                Int((NIODeadline.now() - $0).nanoseconds / 1_000)
            )
        }
        handler.record(tokens, of: key, at: revision, times: times)
    }
}
