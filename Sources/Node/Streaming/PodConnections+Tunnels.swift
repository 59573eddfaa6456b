internal import APIServer
internal import NIOCore
internal import ResourceModel
internal import Synchronization
internal import Transport

/// `GET /keelson/v1/tunnel`: the connections that agents without an open port keep waiting here.
extension PodConnections {
    struct Parked: Sendable {
        /// By which the agent knows this server; it may know several.
        let address: String?
        let tunnel: NIOLoopBound<IdleTunnel>
    }

    static let tunnelRoute: [String] = ["keelson", "v1", "tunnel"]
    private static let parkedMax: Int = 4

    func park(_ exchange: Exchange, of user: UserInfo) async throws(APIFailure) {
        guard let cluster, let node = user.node, user.registration != nil else {
            throw .unauthorized
        }
        guard exchange.request.header("upgrade") == ReverseTunnel.name else {
            throw .badRequest("expected an upgrade to \(ReverseTunnel.name)")
        }
        let address: String? = exchange.request.header("host")
        do {
            try await loop.submit { [loop, inlet = exchange.inlet] in
                guard let tunnel = try inlet.value.converse(IdleTunnel.init) else { return }
                // It is counted with the request that uses it.
                inlet.value.conversationEnded()
                let new = Parked(address: address, tunnel: NIOLoopBound(tunnel, eventLoop: loop))
                cluster.tunnels.withLock { all in
                    var own: [Parked] = all[node] ?? []
                    if let old = own.firstIndex(where: { $0.address == address })
                        ?? (own.count < Self.parkedMax ? nil : 0)
                    {
                        own.remove(at: old).tunnel.value.close()
                    }
                    all[node] = own + [new]
                }
            }.get()
        } catch {
            throw error as? APIFailure ?? .stopping
        }
    }

    /// Waits up to five seconds, since an agent opens the next connection only when one is taken.
    func takeTunnel(of node: String?) async -> NIOLoopBound<IdleTunnel>? {
        guard let node, let cluster else { return nil }
        for _ in 0..<250 {
            while let tunnel = cluster.tunnels.withLock({ $0[node]?.popLast() })?.tunnel {
                if (try? await loop.submit { tunnel.value.isGone }.get()) == false { return tunnel }
            }
            guard (try? await surroundings.clock.sleep(for: .milliseconds(20))) != nil else {
                break
            }
        }
        return nil
    }
}
