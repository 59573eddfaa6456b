internal import Gateway
internal import JSONModel
internal import ModelRouting
internal import NIOCore
internal import Transport

/// The client of one request, as the OpenAI protocol sees it: its key, its body, CORS, and errors in
/// the form that it understands.
struct OpenAIClient {
    /// The body must be read before it can be routed.
    private static let bodyBytesMax: Int = 64 << 20
    /// Unpacking holds up all other requests.
    private static let unpackedBytesMax: Int = 16 << 20
    private static let bearer: [UInt8] = Array("bearer ".utf8)

    let stream: any MessageStream
    var request: MessageHead
    /// The page that a browser sends it for.
    let origin: String?

    init(_ request: MessageHead, on stream: any MessageStream) {
        (self.request, self.stream, origin) = (request, stream, request["origin"])
    }

    var credential: APIKeys.Credential? {
        let value: [UInt8] = Array((request["authorization"] ?? "").utf8)
        guard value.count >= 7, zip(value, Self.bearer).allSatisfy({ $0 | 0x20 == $1 }) else {
            return request["x-api-key"].map { APIKeys.Credential($0) }
        }
        return APIKeys.Credential(bytes: Array(value[7...].drop { $0 == 0x20 }))
    }

    // MARK: CORS

    /// Keys are sent as headers, so browsers need not send cookies, and are not allowed to.
    static let corsFields: [HeaderField] = [
        HeaderField("access-control-allow-origin", "*"),
        HeaderField("access-control-expose-headers", "*"),
    ]

    var isPreflight: Bool {
        origin != nil && request.method == "OPTIONS"
            && request["access-control-request-method"] != nil
    }

    func answerPreflight() {
        // The wildcard does not cover Authorization.
        let headers: String = request["access-control-request-headers"] ?? "authorization"
        respond(
            200, "",
            fields: [
                HeaderField("access-control-allow-methods", "GET, POST, DELETE"),
                HeaderField("access-control-allow-headers", headers),
                HeaderField("access-control-max-age", "600"),
            ])
    }

    // MARK: Responding

    func respond(_ status: Int, _ json: String, fields: [HeaderField] = []) {
        stream.respond(
            status: status, type: "application/json", json,
            fields: origin == nil ? fields : fields + Self.corsFields)
    }

    func refuse(
        _ status: Int, _ code: String, _ message: String, type: String = "invalid_request_error",
        retryAfterSeconds: Int? = nil
    ) {
        guard !request.isOpaque, !request.isGRPC else {
            return stream.refuse(request, status: status, message)
        }
        let error: JSON = [
            "error": [
                "message": .string(message), "type": .string(type), "param": .null,
                "code": .string(code),
            ]
        ]
        var fields: [HeaderField] = status == 401 ? [HeaderField("www-authenticate", "Bearer")] : []
        if let seconds = retryAfterSeconds ?? (status == 503 ? 1 : nil) {
            fields.append(HeaderField("retry-after", String(seconds)))
        }
        respond(status, error.encodedText + "\n", fields: fields)
    }

    func refuseKey() {
        refuse(
            401, "invalid_api_key",
            credential == nil
                ? "an API key is needed; send it as \"Authorization: Bearer KEY\""
                : "the API key is not valid for this model")
    }

    // MARK: The body

    /// Reads the whole body and unpacks it, or refuses the request.
    func readBody(_ done: @escaping (OpenAIClient, OpenAIBody, ByteBuffer) -> Void) {
        let tooLarge: String = "the body exceeds 64 MiB"
        guard request["content-length"].flatMap({ Int($0) }) ?? 0 <= Self.bodyBytesMax else {
            return refuse(413, "request_too_large", tooLarge)
        }
        var body: ByteBuffer = ByteBuffer()
        var isEvicted: Bool = false
        let room: BodyBudget.Share? = request.origin?.body
        room?.beginReading(at: .now()) { reason in
            isEvicted = true
            switch reason {
            case .noRoom: refuse(503, "overloaded", "too many large bodies are under way")
            case .timedOut: refuse(408, "request_timeout", "the body did not arrive in time")
            }
        }
        stream.onEvent = { event in
            switch event {
            case .body(let piece):
                if body.readableBytes == 0 {
                    body = piece
                } else {
                    body.writeImmutableBuffer(piece)
                }
                guard body.readableBytes <= Self.bodyBytesMax else {
                    room?.endReading()
                    return refuse(413, "request_too_large", tooLarge)
                }
                room?.read(body.readableBytes, at: .now())
            case .end:
                var client: OpenAIClient = self
                let plain: ByteBuffer? = client.unpacked(body)
                room?.read(plain?.readableBytes ?? 0, at: .now())
                room?.endReading()
                guard let plain, !isEvicted else { return }
                let parsed: OpenAIBody = OpenAIBody(
                    Array(buffer: plain), contentType: request["content-type"])
                done(client, parsed, plain)
            case .broken:
                room?.endReading()
                stream.onEvent = nil
            case .head, .writable: break
            }
        }
    }

    /// Model servers read no compressed bodies, so they get the plain one.
    private mutating func unpacked(_ body: ByteBuffer) -> ByteBuffer? {
        guard let encoding = request["content-encoding"]?.lowercased(), encoding != "identity"
        else { return body }
        guard encoding == "gzip" || encoding == "x-gzip" else {
            refuse(415, "unsupported_encoding", "the only Content-Encoding of requests is gzip")
            return nil
        }
        request.remove(["content-encoding", "content-length"])
        do {
            return ByteBuffer(
                bytes: try GZIP.unpack(Array(buffer: body)[...], bytesMax: Self.unpackedBytesMax))
        } catch {
            if error == .tooLarge {
                refuse(413, "request_too_large", "the unpacked body exceeds 16 MiB")
            } else {
                refuse(400, "invalid_body", "the body is not valid gzip data")
            }
            return nil
        }
    }
}
