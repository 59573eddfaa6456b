package import NIOCore
internal import NIOPosix
internal import Synchronization

/// Where the parts of a cluster get their event loops: NIO's threads, or the simulator's loops.
package enum EventLoops {
    /// A bare closure in a Mutex gains two thunks with each read.
    private struct Factory { let make: @Sendable () -> any VirtualEventLoop }

    private static let factory: Mutex<Factory?> = Mutex(nil)

    /// One loop on a thread of its own, which the caller shuts down.
    package static func dedicated() -> any EventLoopGroup {
        if let virtual { virtual } else { MultiThreadedEventLoopGroup(numberOfThreads: 1) }
    }

    package static func shared() -> any EventLoop {
        if let virtual { virtual } else { MultiThreadedEventLoopGroup.singleton.any() }
    }

    package static func virtualize(_ make: @escaping @Sendable () -> any VirtualEventLoop) {
        factory.withLock { $0 = Factory(make: make) }
    }

    private static var virtual: (any VirtualEventLoop)? { factory.withLock { $0?.make }?() }
}

/// A loop with a simulated network in place of sockets. An address is `HOST:PORT` or a path.
package protocol VirtualEventLoop: EventLoop {
    typealias Initializer = @Sendable (any Channel) throws -> Void

    func listen(at address: String, _ initializer: @escaping Initializer)
    func connect(to address: String, timeout: TimeAmount, _ initializer: @escaping Initializer)
        -> EventLoopFuture<any Channel>
    /// Takes HTTP requests as values, without their encoding.
    func serve(at address: String, _ connection: LocalConnection, tls: TLSFiles?)
}
