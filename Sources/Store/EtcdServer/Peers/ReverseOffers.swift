internal import Environment
internal import NIOCore
internal import Primitives
internal import Transport

/// Offers a second connection to a peer that takes this member's messages and sends none, as when a
/// firewall or an address translation lets connections pass in one direction only. Belongs to the event loop.
final class ReverseOffers {
    /// The peer has so long to connect by itself, and one offer follows another after as long.
    private static let patienceSeconds: Int64 = 2

    private var lastOffers: [PeerID: MonotonicInstant] = [:]

    /// To be called at each tick for the links whose peers have no connection to this member.
    func offerIfDue(on link: PeerLink, by links: PeerLinks) {
        guard link.acceptsReverse, link.retiresAt == nil, let url = link.openURL,
            let since = link.openSince,
            max(since, lastOffers[link.peer] ?? since).adding(seconds: Self.patienceSeconds)
                <= links.now
        else { return }
        lastOffers[link.peer] = links.now
        var greeting: PeerGreeting = links.greeting(to: link.peer)
        greeting.purpose = .reverse
        let attempt: EventLoopFuture<FrameConnection> = links.port.connect(
            host: url.host, port: url.port, usesTLS: url.isSecure,
            timeoutSeconds: Self.patienceSeconds,
            unixPath: url.socketPath
        ) { [weak links] connection in links?.accept(connection, isDialled: true) }
        // The link reports a peer that cannot be dialled, and a later tick makes the offer again.
        attempt.assumeIsolated().whenSuccess { [greeting] connection in
            connection.send(greeting.encoded)
            connection.flush()
        }
    }
}
