internal import Glibc
internal import HostSystem
internal import NIOCore
internal import NIOPosix
internal import PodModel
internal import Transport
internal import Wire

/// Serves `v1beta1.Registration` on `kubelet.sock`, where device plugins announce themselves.
///
/// SAFETY: `listener` is touched on `loop` alone.
package final class DeviceRegistry: @unchecked Sendable {
    final class NoPages: HTTPResponder {
        func accept(_ stream: HTTPStream) { stream.finishWithoutBody(status: 404, headers: []) }
    }

    private static let version: String = "v1beta1"

    package let plugins: AsyncStream<DevicePlugin>
    private let sink: AsyncStream<DevicePlugin>.Continuation
    private let directory: String
    private let loop: any EventLoop = MultiThreadedEventLoopGroup.singleton.next()
    private var listener: Listener?

    package init(directory: String) {
        self.directory = directory
        (plugins, sink) = AsyncStream.makeStream(bufferingPolicy: .bufferingNewest(256))
    }

    /// Removes all sockets first, as the kubelet does: that tells plugins to register again.
    package func listen() async throws {
        try HostFiles.makeFolder(directory)
        for name in HostFiles.names(in: directory)
        where HostFiles.status(directory + "/" + name)?.st_mode.kind == S_IFSOCK {
            try HostFiles.remove(directory + "/" + name)
        }
        try await loop.submit { () throws -> EventLoopFuture<Void> in
            let router: GRPCRouter = GRPCRouter(http: NoPages(), messageBytesMax: 64 << 10)
            router.register(
                Self.version + ".Registration", "Register", .unary { self.register($1, on: $0) })
            let listener: Listener = try Listener(
                loop: self.loop, router: router, turn: LoopTurn(loop: self.loop), tls: nil)
            self.listener = listener
            return listener.bind(unixPath: self.directory + "/kubelet.sock")
        }.get().get()
    }

    package func close() {
        loop.execute { _ = self.listener.take()?.close(graceSeconds: 0) }
    }

    private func register(_ message: ProtobufReader, on call: GRPCCall) {
        func refuse(_ text: String) { call.finish(GRPCStatus(.invalidArgument, text)) }
        guard let request = try? ProtobufMessage<DevicePluginAPI.RegisterRequest>(decoding: message)
        else {
            return refuse("invalid RegisterRequest")
        }
        let (endpoint, resource): (String, String) = (request.endpoint, request.resourceName)
        guard request.version == Self.version else {
            return refuse("unsupported API version; this node supports \(Self.version)")
        }
        guard DeviceAllocations.isExtendedResource(resource) else {
            return refuse("the resource name must be an extended resource, such as example.com/gpu")
        }
        guard !endpoint.isEmpty, !endpoint.utf8.contains(UInt8(ascii: "/")) else {
            return refuse("the endpoint must be the name of a socket beside kubelet.sock")
        }
        sink.yield(DevicePlugin(resource: resource, socket: directory + "/" + endpoint))
        call.answer(GRPCCall.messageWriter())
    }
}
