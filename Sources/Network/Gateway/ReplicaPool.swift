package import GatewayModel
internal import Glibc
internal import NIOCore
internal import NIOPosix

/// Connections to replicas: idle HTTP/1.1 connections are reused, and all HTTP/2 streams to one
/// port share a connection.
package final class ReplicaPool {
    package typealias Opened = (Result<any MessageStream, any Error>) -> Void

    private struct Place: Hashable {
        var address: String
        var port: Int
        var tls: BackendTLS?
    }

    /// The idle connections to one place. Each returns itself here without a lookup.
    private final class IdleLinks {
        let place: Place
        var links: [HTTP1Link] = []

        init(_ place: Place) {
            self.place = place
        }
    }

    private static let connectTime: TimeAmount = .seconds(20)
    /// Where another replica could take the request. It allows for one lost SYN.
    private static let hurriedConnectTime: TimeAmount = .milliseconds(2_500)
    /// TCP's retransmissions in a row, which begin after 0.2 s and double: a replica is suspected
    /// after about 1.5 s of silence, and given up after about 6 s.
    private static let retransmissions: (suspect: UInt8, lost: UInt8) = (3, 5)

    /// Told the address of a replica whose node does not answer.
    var onUnreachable: (String) -> Void = { _ in }
    private var channels: [(address: String, channel: any Channel)] = []

    private let connections: ConnectionSet
    private var idle: [Place: IdleLinks] = [:]
    private var recent: IdleLinks?
    private var shared: [Place: HTTP2Link] = [:]
    private var waiting: [Place: [Opened]] = [:]

    init(_ connections: ConnectionSet) {
        self.connections = connections
    }

    /// A failure means that nothing was sent.
    package func open(
        _ choice: RouteBalancer.Choice, usesHTTP2: Bool, isHurried: Bool = false,
        _ opened: @escaping Opened
    ) {
        open(choice, usesHTTP2: usesHTTP2, isHurried: isHurried, backend: nil, opened)
    }

    func open(
        _ choice: RouteBalancer.Choice, usesHTTP2: Bool, isHurried: Bool, backend: IngressBackend?,
        _ opened: @escaping Opened
    ) {
        let time: TimeAmount =
            backend?.options.connectSeconds.map { .seconds(Int64($0)) }
            ?? (isHurried ? Self.hurriedConnectTime : Self.connectTime)
        let place = Place(address: choice.address, port: choice.port, tls: backend?.tls)
        guard !usesHTTP2 else { return openStream(at: place, time, opened) }
        let pool: IdleLinks = idleLinks(at: place)
        while let link = pool.links.popLast() {
            if link.canBeReused { return opened(.success(link)) }
        }
        let link = HTTP1Link(
            .client { [weak pool] in pool?.links.append($0) }, in: connections,
            usesTLS: place.tls != nil)
        connect(link, to: place, time) { error in
            opened(error.map { .failure($0) } ?? .success(link))
        }
    }

    private func idleLinks(at place: Place) -> IdleLinks {
        if let recent, recent.place == place { return recent }
        let found: IdleLinks = idle[place] ?? IdleLinks(place)
        idle[place] = found
        recent = found
        return found
    }

    private func openStream(at place: Place, _ time: TimeAmount, _ opened: @escaping Opened) {
        if let link = shared[place], link.takesRequests {
            return opened(.success(HTTP2Stream(on: link)))
        }
        waiting[place, default: []].append(opened)
        guard waiting[place]?.count == 1 else { return }
        let link: HTTP2Link = HTTP2Link(in: connections, accept: nil)
        if place.tls != nil { link.scheme = "https" }
        connect(link, to: place, time) { error in
            if error == nil { self.shared[place] = link }
            for opened in self.waiting.removeValue(forKey: place) ?? [] {
                opened(error.map { .failure($0) } ?? .success(HTTP2Stream(on: link)))
            }
        }
    }

    private func connect(
        _ handler: any ChannelHandler, to place: Place, _ time: TimeAmount,
        _ done: @escaping ((any Error)?) -> Void
    ) {
        let address: SocketAddress
        do {
            address = try SocketAddress(ipAddress: place.address, port: place.port)
        } catch {
            return done(error)
        }
        var bootstrap: ClientBootstrap = ClientBootstrap(group: connections.loop)
        if let source = connections.sourceAddress(place.address),
            let local = try? SocketAddress(ipAddress: source, port: 0)
        {
            // IP_BIND_ADDRESS_NO_PORT: a port then serves one connection to each replica.
            bootstrap = bootstrap.channelOption(.ipOption(.init(rawValue: 24)), value: 1)
                .bind(to: local)
        }
        bootstrap
            .connectTimeout(time)
            .channelOption(.tcpOption(.tcp_nodelay), value: 1)
            .channelOption(.socketOption(.so_keepalive), value: 1)
            .channelOption(.recvAllocator, value: Self.allocator)
            .connect(to: address).assumeIsolated().whenComplete { result in
                switch result {
                case .failure(let error): done(error)
                case .success(let channel):
                    guard let tls = place.tls else {
                        return done(self.adopt(channel, with: handler, at: place))
                    }
                    tls.start(on: channel, usesHTTP2: handler is HTTP2Link, timeout: time) {
                        done($0 ?? self.adopt(channel, with: handler, at: place))
                    }
                }
            }
    }

    private func adopt(_ channel: any Channel, with handler: any ChannelHandler, at place: Place)
        -> (any Error)?
    {
        Self.probeOften(channel)
        do {
            try channel.pipeline.syncOperations.addHandler(handler)
        } catch {
            return error
        }
        channels.append((place.address, channel))
        return nil
    }

    /// A connection on which both sides wait learns of a lost node within 11 s.
    /// - Parameter losesUnacknowledged: so does one with data under way. Only for a peer that
    ///   always reads.
    static func probeOften(_ channel: any Channel, losesUnacknowledged: Bool = false) {
        var options: [(Int32, Int)] = [(TCP_KEEPIDLE, 3), (TCP_KEEPINTVL, 2), (TCP_KEEPCNT, 4)]
        if losesUnacknowledged { options.append((TCP_USER_TIMEOUT, 11_000)) }
        for (name, value) in options {
            // It fails only on a closed connection.
            try? channel.syncOptions?.setOption(.tcpOption(.init(rawValue: name)), value: value)
        }
    }

    static var allocator: AdaptiveRecvByteBufferAllocator {
        AdaptiveRecvByteBufferAllocator(minimum: 2_048, initial: 4_096, maximum: 128 << 10)
    }

    /// Called every second. A replica's node learns from closed connections that this gateway is
    /// done with it.
    func sweep(keeping addresses: Set<String>) {
        channels.removeAll { !$0.channel.isActive }
        for (address, channel) in channels {
            guard addresses.contains(address) else {
                channel.close(promise: nil)
                continue
            }
            // TCP_USER_TIMEOUT would also end requests whose body a busy replica does not read yet.
            (channel as? any SocketOptionProvider)?.getTCPInfo().assumeIsolated().whenSuccess {
                if $0.tcpi_retransmits >= Self.retransmissions.suspect {
                    self.onUnreachable(address)
                }
                if $0.tcpi_retransmits >= Self.retransmissions.lost { channel.close(promise: nil) }
            }
        }
        for pool in idle.values { pool.links.removeAll { !$0.canBeReused } }
        // A pool stays while a busy connection may still return to it.
        let connected = Set(channels.lazy.map(\.address))
        idle = idle.filter {
            $0.key.tls == nil && addresses.contains($0.key.address)
                || connected.contains($0.key.address)
        }
        recent = nil
        shared = shared.filter { $0.value.takesRequests }
    }
}
