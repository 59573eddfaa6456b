internal import EtcdAPI
internal import Primitives
internal import Transport
internal import Wire

/// One request to the JSON gateway, served by the gRPC method behind its path.
///
/// SAFETY: the bytes of the body are copied during the call.
final class GatewayCall: StreamReceiver, GRPCAnswerReceiver {
    private let node: StoreNode
    private let stream: HTTPStream
    private let route: GatewayRoute
    private var call: InProcessCall?
    private var splitter: JSONSplitter
    /// Of a method with one request, which runs only when the body is whole.
    private var request: Bytes?
    private var response: Bytes = []

    /// Serves a request to a path under `/v3/`.
    static func accept(_ stream: HTTPStream, _ node: StoreNode) {
        let headers: [(name: String, value: String)] = headers(for: stream, node)
        guard stream.head.method != "OPTIONS" else {
            return stream.finishWithoutBody(status: 200, headers: headers)
        }
        guard let route = GatewayRoute.find(stream.head.path), stream.head.method == "POST" else {
            let isKnown: Bool = GatewayRoute.find(stream.head.path) != nil
            let refusal: GRPCStatus =
                isKnown
                ? GRPCStatus(.unimplemented, "Method Not Allowed")
                : GRPCStatus(.notFound, "Not Found")
            return stream.respond(
                status: isKnown ? 405 : 404, headers: headers,
                body: GatewayRoute.body(of: refusal, inStream: false))
        }
        let call: GatewayCall = GatewayCall(node, stream, route)
        stream.receiver = call
        if route.streamsRequests { call.open() }
    }

    private init(_ node: StoreNode, _ stream: HTTPStream, _ route: GatewayRoute) {
        self.node = node
        self.stream = stream
        self.route = route
        splitter = JSONSplitter(bytesMax: 2 * node.router.messageBytesMax)
    }

    private static func headers(
        for stream: HTTPStream, _ node: StoreNode
    ) -> [(name: String, value: String)] {
        [("content-type", "application/json")] + node.settings.corsHeaders(for: stream.head)
    }

    private func open() {
        let prefix: String = "grpc-metadata-"
        let metadata: [(name: String, value: String)] = stream.head.headers.compactMap {
            if $0.name.hasPrefix(prefix) {
                return (String($0.name.dropFirst(prefix.count)), $0.value)
            }
            return ["authorization", "grpc-timeout"].contains($0.name) && !$0.value.isEmpty
                ? $0 : nil
        }
        let call: InProcessCall = InProcessCall(for: stream, receiver: self)
        self.call = call
        call.open(route.method, metadata: metadata, at: node.router)
    }

    func received(_ bytes: UnsafeRawBufferPointer) {
        do throws(JSONProblem) {
            for object in try splitter.take(unsafe Bytes(bytes)) {
                if route.streamsRequests {
                    call?.send(try route.encode(object))
                } else if request == nil {
                    request = try route.encode(object)
                }
            }
        } catch {
            fail(GRPCStatus(.invalidArgument, error.description))
        }
    }

    func requestEnded() {
        guard !splitter.isInObject else {
            return fail(GRPCStatus(.invalidArgument, "unexpected EOF"))
        }
        if !route.streamsRequests {
            open()
            call?.send(request ?? [])
        }
        call?.endRequests()
    }

    func cancelled() {
        call?.cancel()
    }

    func becameWritable() {
        call?.resume()
    }

    func received(_ message: ProtobufReader) {
        do throws(ProtobufError) {
            let json: Bytes = try route.decode(message)
            guard route.streamsResponses else {
                response = json
                return
            }
            stream.start(status: 200, headers: Self.headers(for: stream, node))
            stream.send(json)
        } catch {
            fail(GRPCStatus(.internal, "\(error)"))
        }
    }

    func ended(_ ending: GRPCEnding) {
        let code: GRPCStatus.Code = ending.status.code
        let body: Bytes =
            code == .ok
            ? response : GatewayRoute.body(of: ending.status, inStream: route.streamsResponses)
        guard stream.isStarted else {
            return stream.respond(
                status: GatewayRoute.httpStatus(of: code),
                headers: Self.headers(for: stream, node) + [("content-length", "\(body.count)")],
                body: body)
        }
        stream.send(body)
        stream.finish()
    }

    private func fail(_ status: GRPCStatus) {
        call?.cancel()
        ended(GRPCEnding(status, mayHaveRun: false))
    }
}
