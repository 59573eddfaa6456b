internal import Glibc
internal import HostNetwork
internal import HostSystem
internal import NIOCore
internal import NIOPosix
internal import Primitives
internal import Runtimes

/// The program in the container of `keelson doctor`: `keelson doctor-server WORD ADDRESS [SERVICE]`
/// sends WORD to each client, and prints whether it reaches itself under the name SERVICE.
/// With the verb `doctor-check`, its exit code says that, after at most `checkSeconds`.
package enum SmokeTestServer {
    /// The hidden first argument of the program.
    package static let verb: String = "doctor-server"
    package static let checkVerb: String = "doctor-check"
    private static let checkSeconds: Int = 40
    package static let port: Int = 28_080
    package static let success: String = "reached"

    /// Does not return if the arguments ask for it.
    package static func runIfAsked(_ arguments: [String]) {
        guard arguments.count > 3, [verb, checkVerb].contains(arguments[1]) else { return }
        let deadline: ContinuousClock.Instant? =
            arguments[1] == checkVerb ? .now + .seconds(checkSeconds) : nil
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
                    if let deadline, deadline < .now { exit(1) }
                    Standard.pause(.milliseconds(500))
                }
                Standard.complain(success)
                if deadline != nil { exit(0) }
            }
            try server.closeFuture.wait()
        } catch {
            Standard.complain("cannot listen on \(arguments[3]):\(port): \(error)")
        }
        exit(1)
    }

    /// A program, its loader and its libraries, each as `TARGET=SOURCE` for a mount in the container.
    package static func files(of program: String) -> [String] {
        // Without the list the container fails, and says which file it lacks.
        let listing: String =
            (try? HostCommand.run(["env", "LD_TRACE_LOADED_OBJECTS=1", program])) ?? ""
        // The archive's binary finds all three by its own path.
        if let directory = Distribution.directory, listing.contains("/lib/keelson/libc.so") {
            return ["/keelson=" + program, "/lib/keelson=" + directory]
        }
        return ["/keelson=" + program]
            + listing.split(separator: "\n").compactMap { line in
                // `NAME => PATH (ADDRESS)`, or `PATH (ADDRESS)` for the loader.
                let parts: [Substring] = line.dropFirst().prefix { $0 != "(" }.dropLast().split(
                    separator: " => ")
                guard let name = parts.first, let path = parts.last, BytePath(path).isAbsolute,
                    let source = HostMounts.canonical(String(path))
                else { return nil }
                return (BytePath(name).isAbsolute ? String(name) : "/libraries/" + name) + "="
                    + source
            }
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
