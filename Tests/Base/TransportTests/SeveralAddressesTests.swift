import NIOCore
import NIOPosix
import Primitives
import Testing

@testable import Transport

/// Names that stand for several addresses, of which the first may be of no use: so does `localhost`
/// on most machines, and the name of a service with several members.
@Suite struct SeveralAddressesTests {
    /// Every name stands for two addresses of this machine.
    private struct TwoAddresses: Resolver, Sendable {
        let loop: any EventLoop

        func initiateAQuery(host: String, port: Int) -> EventLoopFuture<[SocketAddress]> {
            loop.makeCompletedFuture {
                [
                    try SocketAddress(ipAddress: "127.0.0.2", port: port),
                    try SocketAddress(ipAddress: "127.0.0.1", port: port),
                ]
            }
        }

        func initiateAAAAQuery(host: String, port: Int) -> EventLoopFuture<[SocketAddress]> {
            loop.makeSucceededFuture([])
        }

        func cancelQueries() {}
    }

    /// Is asked for nothing.
    private final class Nobody: StreamRouter {
        func accept(_ stream: HTTPStream) {}
    }

    /// Runs `body` with a loop of its own.
    private func run(_ body: (any EventLoop) async throws -> Void) async throws {
        let group = MultiThreadedEventLoopGroup(numberOfThreads: 1)
        do {
            try await body(group.next())
        } catch {
            Issue.record(error)
        }
        try await group.shutdownGracefully()
    }

    @Test func `a client finds the address at which a store listens`() async throws {
        try await run { loop in
            let listener = try await loop.submit {
                try Listener(loop: loop, router: Nobody(), turn: LoopTurn(loop: loop), tls: nil)
            }.get()
            let port = try await listener.bind(host: "127.0.0.1", port: 0).get()
            let isUsable = try await loop.flatSubmit {
                let done = loop.makePromise(of: Bool.self)
                GRPCConnector.connect(
                    host: "store", port: port, tls: nil, timeout: .seconds(60), loop: loop,
                    resolver: TwoAddresses(loop: loop)
                ) { result in
                    switch result {
                    case .success(let connection): done.succeed(connection.isUsable)
                    case .failure(let failure): done.fail(failure)
                    }
                }
                // Who is told nothing would wait for good.
                loop.scheduleTask(in: .seconds(120)) { done.succeed(false) }
                return done.futureResult
            }.get()
            #expect(isUsable)
        }
    }

    @Test func `a member finds the address at which another listens`() async throws {
        try await run { loop in
            let port = try await loop.submit {
                try FramePort(loop: loop, tls: nil) { connection in
                    connection.received = { [weak connection] body in
                        connection?.send(body)
                        connection?.flush()
                    }
                }
            }.get()
            let number = try await port.bind(host: "127.0.0.1", port: 0, usesTLS: false).get()
            let answer = try await loop.flatSubmit {
                let answer = loop.makePromise(of: Bytes.self)
                let attempt = port.connect(
                    host: "member", port: number, usesTLS: false, timeoutSeconds: 60,
                    resolver: TwoAddresses(loop: loop)
                ) { connection in
                    connection.received = { answer.succeed($0) }
                    connection.closed = { _ in answer.fail(ChannelError.eof) }
                }
                attempt.assumeIsolated().whenComplete { result in
                    switch result {
                    case .success(let connection):
                        connection.send([1, 2, 3])
                        connection.flush()
                    case .failure(let error): answer.fail(error)
                    }
                }
                return answer.futureResult
            }.get()
            #expect(answer == [1, 2, 3])
        }
    }
}
