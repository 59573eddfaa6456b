internal import EtcdClient
internal import NIOCore
internal import NIOPosix

extension EtcdEndpoint {
    /// Whether a process listens here. Unlike a request, this needs no credentials, and finds a server that hangs.
    func acceptsConnections() async -> Bool {
        // Any failure means that no listener was found.
        guard let channel = try? await connect().get() else { return false }
        channel.close(promise: nil)
        return true
    }

    private func connect() -> EventLoopFuture<any Channel> {
        let bootstrap: ClientBootstrap = ClientBootstrap(
            group: MultiThreadedEventLoopGroup.singleton
        ).connectTimeout(.seconds(2))
        if let socketPath { return bootstrap.connect(unixDomainSocketPath: socketPath) }
        return bootstrap.connect(host: host, port: port)
    }
}
