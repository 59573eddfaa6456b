package import GatewayModel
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

    private let connections: ConnectionSet
    private var idle: [Place: [HTTP1Link]] = [:]
    private var shared: [Place: HTTP2Link] = [:]
    private var waiting: [Place: [Opened]] = [:]

    init(_ connections: ConnectionSet) {
        self.connections = connections
    }

    /// A failure means that nothing was sent.
    package func open(_ choice: RouteBalancer.Choice, usesHTTP2: Bool, _ opened: @escaping Opened) {
        let place: Place = Place(address: choice.address, port: choice.port)
        guard !usesHTTP2 else { return openStream(at: place, opened) }
        while let link = idle[place]?.popLast() {
            if link.canBeReused { return opened(.success(link)) }
        }
        let link: HTTP1Link = HTTP1Link(
            .client { [unowned self] in idle[place, default: []].append($0) }, in: connections)
        connect(link, to: place) { error in opened(error.map { .failure($0) } ?? .success(link)) }
    }

    private func openStream(at place: Place, _ opened: @escaping Opened) {
        if let link = shared[place], link.takesRequests {
            return opened(.success(HTTP2Stream(on: link)))
        }
        waiting[place, default: []].append(opened)
        guard waiting[place]?.count == 1 else { return }
        let link: HTTP2Link = HTTP2Link(in: connections, accept: nil)
        connect(link, to: place) { error in
            if error == nil { self.shared[place] = link }
            for opened in self.waiting.removeValue(forKey: place) ?? [] {
                opened(error.map { .failure($0) } ?? .success(HTTP2Stream(on: link)))
            }
        }
    }

    private func connect(
        _ handler: any ChannelHandler, to place: Place, _ done: @escaping ((any Error)?) -> Void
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
            .connectTimeout(Self.connectTime)
            .channelOption(.tcpOption(.tcp_nodelay), value: 1)
            .channelOption(.socketOption(.so_keepalive), value: 1)
            .channelOption(.recvAllocator, value: Self.allocator)
            .connect(to: address).assumeIsolated().whenComplete { result in
                do {
                    try result.get().pipeline.syncOperations.addHandler(handler)
                } catch {
                    return done(error)
                }
                done(nil)
            }
    }

    static var allocator: AdaptiveRecvByteBufferAllocator {
        AdaptiveRecvByteBufferAllocator(minimum: 2_048, initial: 4_096, maximum: 128 << 10)
    }

    func forgetClosed() {
        idle = idle.mapValues { $0.filter(\.canBeReused) }.filter { !$0.value.isEmpty }
        shared = shared.filter { $0.value.takesRequests }
    }
}
