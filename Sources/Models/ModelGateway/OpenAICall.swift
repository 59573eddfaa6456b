internal import Gateway
internal import GatewayModel
internal import ModelRouting
internal import NIOCore

/// One request of the OpenAI protocol on its way: routes it by its prompt, and counts its tokens.
final class OpenAICall: ExchangeFilter {
    /// Of an estimate. A body may be mostly an image.
    private static let promptTokensMax: Int = 32_768
    private static let bytesPerToken: Int = 4

    var prompt: PromptPrefixes?
    /// The size of the request, for an estimate; nil unless tokens are counted.
    var promptBytes: Int?
    var hidesUsage: Bool = false

    private let client: OpenAIClient
    private let key: APIKey?
    private let handler: ModelHandler
    private var revision: String?
    private var status: Int?
    private var meter: TokenMeter?
    private var isText: Bool = false
    private var start: NIODeadline = .distantPast
    private var firstEvent: NIODeadline?

    init(_ client: OpenAIClient, key: APIKey?, of handler: ModelHandler) {
        (self.client, self.key, self.handler) = (client, key, handler)
    }

    func rank(_ replicas: [Replica]) -> [String] {
        prompt.map { handler.prefixes.rank(replicas.map(\.address), for: $0) } ?? []
    }

    func sent(to choice: RouteBalancer.Choice) {
        (revision, start) = (choice.revision, .now())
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
        guard let piece else { return ByteBuffer(bytes: meter?.finish() ?? []) }
        guard meter != nil else { return piece }
        let replaced: [UInt8]? = meter?.take(Array(buffer: piece))
        if firstEvent == nil, meter?.events ?? 0 > 0 { firstEvent = .now() }
        return replaced.map { ByteBuffer(bytes: $0) } ?? piece
    }

    func refuse(on _: any MessageStream, status code: Int, _ message: String) {
        status = code
        client.refuse(
            code, code == 504 ? "timeout" : code == 403 ? "forbidden" : "unavailable", message,
            type: code >= 500 ? "server_error" : "invalid_request_error")
    }

    func end() {
        guard let promptBytes, let revision, status ?? 200 == 200 else { return }
        let events: Int = meter?.events ?? 0
        // A client must not escape its limit by leaving early, or by a path that has no `usage`.
        guard meter?.usage != nil || events > 0 || key?.tokensPerMinute != nil else { return }
        let tokens: TokenMeter.Tokens =
            meter?.usage
            ?? TokenMeter.Tokens(
                prompt: min(promptBytes / Self.bytesPerToken, Self.promptTokensMax),
                completion: isText ? (meter?.bytes ?? 0) / Self.bytesPerToken : events)
        let times: (first: Int, rest: Int)? = firstEvent.map {
            (
                Int(($0 - start).nanoseconds / 1_000),
                Int((NIODeadline.now() - $0).nanoseconds / 1_000)
            )
        }
        handler.record(tokens, of: key, at: revision, times: times)
    }
}
