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
    private var idle: [Place: [HTTP1Link]] = [:]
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
        let time: TimeAmount = isHurried ? Self.hurriedConnectTime : Self.connectTime
        let place: Place = Place(address: choice.address, port: choice.port)
        guard !usesHTTP2 else { return openStream(at: place, time, opened) }
        while let link = idle[place]?.popLast() {
            if link.canBeReused { return opened(.success(link)) }
        }
        let link: HTTP1Link = HTTP1Link(
            .client { [unowned self] in idle[place, default: []].append($0) }, in: connections)
        connect(link, to: place, time) { error in
            opened(error.map { .failure($0) } ?? .success(link))
        }
    }

    private func openStream(at place: Place, _ time: TimeAmount, _ opened: @escaping Opened) {
        if let link = shared[place], link.takesRequests {
            return opened(.success(HTTP2Stream(on: link)))
        }
        waiting[place, default: []].append(opened)
        guard waiting[place]?.count == 1 else { return }
        let link: HTTP2Link = HTTP2Link(in: connections, accept: nil)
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
                do {
                    let channel: any Channel = try result.get()
                    Self.probeOften(channel)
                    try channel.pipeline.syncOperations.addHandler(handler)
                    self.channels.append((place.address, channel))
                } catch {
                    return done(error)
                }
                done(nil)
            }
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
        idle = idle.mapValues { $0.filter(\.canBeReused) }.filter { !$0.value.isEmpty }
        shared = shared.filter { $0.value.takesRequests }
    }
}
