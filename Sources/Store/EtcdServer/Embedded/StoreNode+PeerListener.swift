internal import NIOCore
internal import Transport

extension StoreNode {
    /// Opens a TLS port for other members while the node runs, so that a single server needs none
    /// until a second one joins.
    /// - Returns: the port that was bound.
    package func listenForPeers(host: String, port: Int) async throws -> Int {
        try await loop.flatSubmit { self.links.port.bind(host: host, port: port, usesTLS: true) }
            .get()
    }
}
