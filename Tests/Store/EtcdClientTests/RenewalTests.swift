import NIOCore
import Primitives
import Testing
import Transport
import Wire

@testable import EtcdClient
@testable import EtcdServer

/// Renewals of leases, which share a stream.
@Suite struct `Renewals` {
    // All others on the stream were told that their time was over, and not tried again.
    @Test(.timeLimit(.minutes(15)))
    func `a renewal that is late fails alone`() async throws {
        try await withFolder { folder in
            let ports = try freePorts(3)
            func url(_ port: Int) -> ServerURL { ServerURL(host: "127.0.0.1", port: port) }
            // Alone it finds no leader, and renewals wait for one.
            let node = makeNode(folder) { settings in
                settings.name = "m1"
                settings.listenClientURLs = [url(ports[0])]
                settings.listenPeerURLs = [url(ports[1])]
                settings.advertisePeerURLs = settings.listenPeerURLs
                settings.initialCluster = (1...2).map {
                    InitialMember(name: "m\($0)", peerURLs: [url(ports[$0])])
                }
            }
            try await node.start()
            try await withClient([ports[0]], { $0.requiresLeader = false }) { client in
                let codes = try await Self.renewTwo(client)
                #expect(codes == [.deadlineExceeded, .unavailable])
            }
            await node.stop()
        }
    }

    /// What two attempts came to that began at the same time: when the first is late, the other one
    /// waits, however busy the machine is.
    private static func renewTwo(_ client: RemoteClient) async throws -> [GRPCStatus.Code] {
        let (loop, renewals) = (client.link.loop, LeaseRenewals(client.link))
        let times: [(LeaseID, TimeAmount)] = [
            (LeaseID(1), .milliseconds(200)), (LeaseID(2), .minutes(4)),
        ]
        return try await loop.flatSubmit {
            let now = NIODeadline.now()
            var codes: [EventLoopFuture<GRPCStatus.Code>] = []
            for (lease, time) in times {
                let code = loop.makePromise(of: GRPCStatus.Code.self)
                codes.append(code.futureResult)
                renewals.attempt(lease, until: now + time) { result in
                    switch result {
                    case .success: code.succeed(.ok)
                    case .failure(let ending): code.succeed(ending.status.code)
                    }
                }
            }
            return EventLoopFuture<GRPCStatus.Code>.whenAllSucceed(codes, on: loop)
        }.get()
    }
}
