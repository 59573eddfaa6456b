internal import Glibc
internal import HostSystem
internal import NIOCore
internal import NIOPosix

/// The program in the container of `keelson doctor`: `keelson doctor-server WORD ADDRESS [SERVICE]`
/// sends WORD to each client, and prints whether it reaches itself under the name SERVICE.
package enum SmokeTestServer {
    /// The hidden first argument of the program.
    package static let verb: String = "doctor-server"
    package static let port: Int = 28_080
    package static let success: String = "reached"

    /// Does not return if the arguments ask for it.
    package static func runIfAsked(_ arguments: [String]) {
        guard arguments.count > 3, arguments[1] == verb else { return }
        let word: String = arguments[2]
        do {
            let server: any Channel = try ServerBootstrap(
                group: MultiThreadedEventLoopGroup.singleton
            )
            .childChannelInitializer { client in
                client.eventLoop.execute {
                    client.writeAndFlush(ByteBuffer(string: word)).whenComplete { _ in
                        client.close(promise: nil)
                    }
                }
                return client.eventLoop.makeSucceededVoidFuture()
            }.bind(host: arguments[3], port: port).wait()
            if arguments.count > 4 {
                while let reason = failure(toReach: arguments[4], expecting: word) {
                    Standard.complain(reason)
                    Standard.pause(.milliseconds(500))
                }
                Standard.complain(success)
            }
            try server.closeFuture.wait()
        } catch {
            Standard.complain("cannot listen on \(arguments[3]):\(port): \(error)")
        }
        exit(1)
    }

    /// Nil if a server at this name or address sends the word.
    package static func failure(toReach host: String, expecting word: String) -> String? {
        guard let address = try? SocketAddress.makeAddressResolvingHost(host, port: port) else {
            return "the cluster's DNS does not resolve \(host)"
        }
        let loop: any EventLoop = MultiThreadedEventLoopGroup.singleton.any()
        let response: EventLoopPromise<String> = loop.makePromise()
        let connection: EventLoopFuture<any Channel> = ClientBootstrap(group: loop)
            .connectTimeout(.seconds(2))
            .channelInitializer { $0.pipeline.addHandler(FirstRead(response: response)) }
            .connect(to: address)
        connection.cascadeFailure(to: response)
        loop.scheduleTask(in: .seconds(3)) {
            response.fail(ChannelError.connectTimeout(.seconds(3)))
        }
        defer { connection.whenSuccess { $0.close(promise: nil) } }
        do {
            return try response.futureResult.wait() == word ? nil : "another server responds"
        } catch ChannelError.connectTimeout {
            return "the connection timed out"
        } catch {
            return "\(error)"
        }
    }
}

private final class FirstRead: ChannelInboundHandler, Sendable {
    typealias InboundIn = ByteBuffer

    private let response: EventLoopPromise<String>

    init(response: EventLoopPromise<String>) { self.response = response }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        response.succeed(String(buffer: unwrapInboundIn(data)))
    }
}
