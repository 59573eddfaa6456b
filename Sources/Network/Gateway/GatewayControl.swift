internal import FoundationEssentials
package import GatewayModel
internal import Glibc
internal import NIOCore
internal import NIOPosix
internal import Transport

/// What a gateway tells its node agent: when something changes, at most once a second unless it
/// is urgent, and every five seconds as a sign of life.
package struct GatewayStatus: Codable, Equatable, Sendable {
    /// Identifies the program file that it runs.
    package var build: String = ""
    package var routes: [String: RouteReport] = [:]
    /// Replicas that get requests or still have some.
    package var addressesInUse: Set<String> = []
    /// Why a listener cannot be bound, by `ADDRESS:PORT`.
    package var problems: [String: String] = [:]
    package var failingHosts: [FailingHost]?
    /// When each host began to work here, in seconds since 1970.
    package var workingHosts: [String: Int64]?
}

/// What a node agent tells its gateway.
package enum GatewayCommand: Codable, Sendable {
    case apply(GatewayConfiguration)
    /// Make way for a successor, finish the requests under way, and exit.
    case retire
}

/// A node agent's connection to its gateway: lines of JSON over a Unix socket in the gateway's
/// directory, which only the agent's user can enter.
package struct GatewayControl: Sendable {
    static let socketName: String = "control.sock"
    static let routesName: String = "routes.json"

    /// Ends when the gateway hangs up. A slow reader gets only the newest.
    package let statuses: AsyncStream<GatewayStatus>
    private let channel: any Channel

    /// - Throws: if no gateway runs there.
    package init(directory: String) async throws {
        let (stream, sink) = AsyncStream<GatewayStatus>.makeStream(
            bufferingPolicy: .bufferingNewest(1))
        statuses = stream
        let bootstrap: ClientBootstrap = ClientBootstrap(
            group: MultiThreadedEventLoopGroup.singleton
        )
        .channelInitializer { channel in
            channel.eventLoop.makeCompletedFuture {
                try channel.pipeline.syncOperations.addHandler(
                    JSONLines<GatewayStatus> { sink.yield($0) })
            }
        }
        channel = try await Self.connect(to: Self.socketName, in: directory) { bootstrap }
        channel.closeFuture.whenComplete { _ in sink.finish() }
    }

    static func connect(to socket: String, in directory: String, _ bootstrap: () -> ClientBootstrap)
        async throws -> any Channel
    {
        // SAFETY: the path outlives the call. A socket's path holds 107 bytes, so the directory is
        // named through a descriptor.
        let descriptor: Int32 = unsafe open(directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
        guard descriptor >= 0 else { throw IOError(errnoCode: errno, reason: directory) }
        defer { Glibc.close(descriptor) }
        return try await bootstrap()
            .connect(unixDomainSocketPath: "/proc/self/fd/\(descriptor)/\(socket)").get()
    }

    /// What the gateway of a directory serves, or served last.
    package static func storedConfiguration(in directory: String) -> GatewayConfiguration? {
        FileManager.default.contents(atPath: directory + "/" + routesName).flatMap {
            try? JSONDecoder().decode(GatewayConfiguration.self, from: $0)
        }
    }

    /// Whether a PEM file has a certificate and its key.
    package static func isCertificate(_ path: String) -> Bool {
        (try? TLSContext(server: TLSContext.Identity(certificate: path, key: path))) != nil
    }

    /// Whether a PEM file has CA certificates.
    package static func isAuthority(_ path: String) -> Bool {
        (try? TLSContext(client: nil, authorities: path)) != nil
    }

    package func send(_ command: GatewayCommand) { channel.writeLine(command) }

    package func close() { channel.close(promise: nil) }

    /// Changes when the running program's file is replaced by another.
    package static var build: String {
        var status: stat = stat()
        _ = unsafe stat("/proc/self/exe", &status)
        return "\(status.st_size)-\(status.st_mtim.tv_sec)"
    }
}

final class JSONLines<Message: Decodable>: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer

    private let receive: (Message) -> Void
    private var pending: [UInt8] = []

    init(receive: @escaping (Message) -> Void) {
        self.receive = receive
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        var bytes: ByteBufferView = unwrapInboundIn(data).readableBytesView
        while let end = bytes.firstIndex(of: 0x0A) {
            let line: Data = Data(pending + bytes[..<end])
            (pending, bytes) = ([], bytes[(end + 1)...])
            guard let message = try? JSONDecoder().decode(Message.self, from: line) else {
                return context.close(promise: nil)
            }
            receive(message)
        }
        pending += bytes
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        context.close(promise: nil)
    }
}

extension Channel {
    func writeLine(_ message: some Encodable) {
        // The messages hold nothing that JSON cannot.
        guard let data = try? JSONEncoder().encode(message) else { return }
        writeAndFlush(ByteBuffer(bytes: Array(data) + [0x0A]), promise: nil)
    }
}
