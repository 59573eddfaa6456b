package import ClusterRecords
package import NIOCore
internal import Primitives
package import ResourceModel
package import Transport

extension Exchange {
    /// Marks a request that another server has passed on: it goes no further.
    package static let mark: String = "keelson-passed-on"
    /// The headers that describe this connection or its client.
    private static let ownHeaders: Set<String> = [
        "host", "authorization", "content-length", "transfer-encoding", mark, LeaseFence.header,
    ]

    package static func relayedHeaders(of request: HTTPRequest) -> [(name: String, value: String)] {
        request.headers.filter {
            !ownHeaders.contains($0.name) && !$0.name.hasPrefix("impersonate-")
        }
    }

    /// Has another server answer a request.
    /// - Parameter failure: begins the message if it does not.
    package func relay(
        to target: RequestRelay.Target,
        headers: [(name: String, value: String)], failure: String,
        takeTunnel: () async -> NIOLoopBound<IdleTunnel>? = { nil }
    ) async throws(APIFailure) {
        let loop: any EventLoop = inlet.eventLoop
        let relay: NIOLoopBound<RequestRelay>?
        do {
            relay = try await loop.submit { [loop, inlet] in
                try inlet.value.converse { RequestRelay($0, loop: loop) }
                    .map { NIOLoopBound($0, eventLoop: loop) }
            }.get()
        } catch {
            throw error as? APIFailure ?? .stopping
        }
        guard let relay else { return }
        defer { loop.execute { [inlet] in inlet.value.conversationEnded() } }
        let tunnel: NIOLoopBound<IdleTunnel>? = await takeTunnel()
        do {
            try await withTaskCancellationHandler {
                try await loop.flatSubmit {
                    relay.value.run(to: target, through: tunnel?.value, headers: headers)
                }.get()
            } onCancel: {
                loop.execute { relay.value.giveUp() }
            }
        } catch {
            throw .serviceUnavailable("\(failure): \(error)")
        }
    }
}

extension NodeEndpoint {
    /// Where requests are to go.
    package var target: RequestRelay.Target {
        let colon = address.lastIndex(of: ":") ?? address.endIndex
        var target = RequestRelay.Target(
            host: String(address[..<colon]), port: Int(address[colon...].dropFirst()) ?? 0,
            authorities: Bytes(authority.utf8))
        target.tunnel = tunnel
        return target
    }

    /// Lets the other servers know.
    package func publish(for node: String, _ store: ObjectStore) async throws(APIFailure) {
        try await store.records(.endpoints).set(node, self)
    }

    /// The way to a node; nil if none is known.
    package static func find(_ node: String, _ store: ObjectStore) async throws(APIFailure)
        -> NodeEndpoint?
    {
        try await store.records(.endpoints).get(node)
    }
}
