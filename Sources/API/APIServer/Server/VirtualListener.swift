package import NIOCore
package import Transport

/// Takes the place of an API server's thread and listening socket.
package struct VirtualListener: Sendable {
    let loop: any EventLoop
    let accept: @Sendable (LocalConnection, TLSFiles) -> Void

    /// - Parameter accept: gets the way in for requests, and the files that TLS would use.
    package init(
        loop: any EventLoop, accept: @escaping @Sendable (LocalConnection, TLSFiles) -> Void
    ) {
        (self.loop, self.accept) = (loop, accept)
    }
}
