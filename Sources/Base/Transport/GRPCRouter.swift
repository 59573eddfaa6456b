package import NIOCore
internal import Primitives
package import Wire

/// What a gRPC method does with a call.
package enum GRPCMethod {
    /// One request, one answer: called once with the request.
    case unary((GRPCCall, ProtobufReader) -> Void)
    /// Any kind of stream: called when the call opens.
    case streaming((GRPCCall) -> any GRPCMessageReceiver)
}

/// What the handler of a streaming call is told.
package protocol GRPCMessageReceiver: AnyObject {
    /// A message has arrived.
    func received(_ message: ProtobufReader)
    /// The client will send no more.
    func requestsEnded()
    /// The call is over: cancelled by the client, its time is up, what came is no message, or its
    /// connection is gone.
    func cancelled()
    /// There is room for answers again.
    func becameWritable()
}

/// Answers requests that are not gRPC.
package protocol HTTPResponder: AnyObject {
    /// A request's head has arrived: set `stream.receiver`, or answer at once.
    func accept(_ stream: HTTPStream)
    /// Whether it takes an HTTP/2 request that is not gRPC.
    func serves(_ head: RequestHead) -> Bool
}

extension HTTPResponder {
    /// Pages only.
    package func serves(_ head: RequestHead) -> Bool { ["GET", "HEAD"].contains(head.method) }
}

/// Finds the method for each gRPC call and hands other requests on. Belongs to one event loop.
package final class GRPCRouter: StreamRouter {
    private var methods: [String: GRPCRoute] = [:]
    private var services: Set<String> = []
    private let http: any HTTPResponder
    /// Bytes of one request message (etcd: its request limit and 512 KiB).
    package let messageBytesMax: Int
    /// The empty buffer that the next request's message is read into.
    var spareBuffer: Bytes = []
    /// Calls that have a deadline.
    private var timed: [GRPCCall] = []
    /// Whether the routes count their calls by latency too.
    package var measuresLatency: Bool = false
    /// Bytes of all request messages.
    package internal(set) var receivedBytes: UInt64 = 0
    /// Bytes of all response messages.
    package internal(set) var sentBytes: UInt64 = 0
    /// The registered methods, by path. Other paths, which clients can make up, are not counted.
    package var routes: [GRPCRoute] { methods.sorted { $0.key < $1.key }.map(\.value) }
    /// Called with the ticket of a call that nobody waits for any more.
    package var dropped: (_ ticket: UInt64) -> Void = { _ in }

    /// A router without methods.
    package init(http: any HTTPResponder, messageBytesMax: Int) {
        self.http = http
        self.messageBytesMax = messageBytesMax
    }

    /// Adds a method, `service` with its package.
    package func register(_ service: String, _ name: String, _ method: GRPCMethod) {
        services.insert(service)
        methods["/\(service)/\(name)"] = GRPCRoute(service: service, name: name, method: method)
    }

    /// Takes a request in.
    package func accept(_ stream: HTTPStream) {
        guard let asked = stream.sharedHead?.call ?? readCall(stream) else { return }
        let call: GRPCCall =
            stream.call?.reopened(on: stream, route: asked.route)
            ?? GRPCCall(stream: stream, router: self, route: asked.route)
        if case .unary = asked.route.method, stream.isMultiplexed {
            if stream.call == nil { stream.call = call }
        } else {
            stream.call = nil
        }
        if let refusal = call.configure(timeout: asked.timeout, encoding: asked.encoding) {
            call.finish(refusal)
            return
        }
        call.begin()
    }

    /// - Returns: nil if the request was handed on or refused.
    private func readCall(_ stream: HTTPStream) -> SharedHead.Call? {
        let head: RequestHead = stream.head
        guard isCall(stream, head.header("content-type") ?? "") else { return nil }
        var timeout: GRPCTimeout?
        do throws(GRPCTimeoutError) {
            if let text = head.header("grpc-timeout") { timeout = try GRPCTimeout(text) }
        } catch {
            refuse(stream, 400, GRPCStatus(.internal, "malformed grpc-timeout: \(error.description)"))
            return nil
        }
        guard let route = methods[head.target] else {
            refuse(stream, 200, unknown(head.target))
            return nil
        }
        let call = SharedHead.Call(route: route, timeout: timeout, encoding: head.header("grpc-encoding"))
        stream.sharedHead?.call = call
        return call
    }

    /// Hands on, or refuses as grpc-go does, a request that is no gRPC call.
    private func isCall(_ stream: HTTPStream, _ type: String) -> Bool {
        let head = stream.head
        let isGRPC =
            type == "application/grpc" || type.hasPrefix("application/grpc+")
            || type.hasPrefix("application/grpc;")
        // gRPC needs HTTP/2; pages may be asked for in both versions (etcd).
        if head.version != 2 || (!isGRPC && http.serves(head)) {
            stream.call = nil
            http.accept(stream)
        } else if !isGRPC {
            let text = "invalid gRPC request content-type: \"\(type)\""
            refuse(stream, 415, GRPCStatus(.invalidArgument, text))
        } else if head.method != "POST" {
            let text =
                "Received a HEADERS frame with :method \"\(head.method)\" which should be POST"
            refuse(stream, 405, GRPCStatus(.internal, text))
        } else {
            return true
        }
        return false
    }

    private func refuse(_ stream: HTTPStream, _ status: Int, _ refusal: GRPCStatus) {
        stream.finishWithoutBody(
            status: status,
            headers: [
                ("content-type", "application/grpc"),
                ("grpc-status", "\(refusal.code.rawValue)"),
                ("grpc-message", refusal.encodedMessage),
            ])
    }

    /// grpc-go's texts.
    private func unknown(_ target: String) -> GRPCStatus {
        let name = target.dropFirst()
        guard target.hasPrefix("/"), let slash = name.lastIndex(of: "/") else {
            return GRPCStatus(.unimplemented, "malformed method name: \"\(target)\"")
        }
        let (service, method) = (name[..<slash], name[name.index(after: slash)...])
        guard services.contains(String(service)) else {
            return GRPCStatus(.unimplemented, "unknown service \(service)")
        }
        return GRPCStatus(.unimplemented, "unknown method \(method) for service \(service)")
    }

    /// Remembers a call that has a deadline.
    func watch(_ call: GRPCCall) {
        call.position = timed.count
        timed.append(call)
    }

    /// Forgets it.
    func unwatch(_ call: GRPCCall) {
        guard let position = call.position else { return }
        call.position = nil
        let last = timed.removeLast()
        guard last !== call else { return }
        timed[position] = last
        last.position = position
    }

    /// Ends the calls whose deadline has passed; to be called at every tick.
    package func expire(_ now: NIODeadline) {
        for call in timed where (call.deadline ?? .distantFuture) <= now {
            call.expire()
        }
    }
}
