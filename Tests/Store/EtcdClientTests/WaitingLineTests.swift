import NIOCore
import Primitives
import ReplicatedStore
import StoreModel
import Testing
import Transport
import Wire

@testable import EtcdClient
@testable import EtcdServer

/// Clients that wait for a lock, whose places are keys.
@Suite struct `A waiting line` {
    /// Requests that may wait at once.
    private static let requestsMax = 10_000

    // The key stayed as long as its lease, and whoever came later waited behind it.
    @Test(.timeLimit(.minutes(15)))
    func `who is told that there is no lock has left the line`() async throws {
        try await withFolder { folder in
            let node = makeNode(folder)
            try await node.start()
            let bench = Workbench(client: node.client, prefix: "lock")
            let lease = try await bench.client.grantLease(ttlSeconds: 600)
            let refusal = await Self.refusal(of: node, lease)
            #expect(refusal?.message == "etcdserver: too many requests")
            try await bench.put("last")
            let range = RangeRequest(bench.everything)
            let found = try await bench.client.range(range, isSerializable: false).answer
            #expect(found.keyValues.map(\.key) == [bench.key("last")])
            await node.stop()
        }
    }

    // The store waited three seconds for such calls, and then hung up on them.
    @Test(.timeLimit(.minutes(15)))
    func `who waits for a lock is told that the store stops`() async throws {
        try await withFolder { folder in
            let node = makeNode(folder) {
                $0.listenClientURLs = [ServerURL(host: "127.0.0.1", port: 0)]
            }
            try await node.start()
            try await withClient(node.clientPorts) { client in
                #expect(await Self.lock(client) == nil)
                async let refusal = Self.lock(client)
                let range = RangeRequest(Workbench(client: client, prefix: "lock").everything)
                var places = 0
                while places < 2 {
                    places = try await client.range(range, isSerializable: false)
                        .answer.keyValues.count
                }
                await node.stop()
                let told = await refusal
                #expect(told == EtcdError.stopped)
            }
        }
    }

    /// Waits for the lock, as long as it takes; answers with what is wrong, nil for the lock.
    private static func lock(_ client: RemoteClient) async -> GRPCStatus? {
        let link = client.link
        return await withCheckedContinuation { continuation in
            let isIn = link.gate.enter {
                var writer = GRPCCall.messageWriter()
                writer.write(1, "lock")
                link.attempt("/v3lockpb.Lock/Lock", writer, timeout: .minutes(2)) { answer in
                    switch answer {
                    case .success: continuation.resume(returning: nil)
                    case .failure(let ending): continuation.resume(returning: ending.status)
                    }
                }
            }
            if !isIn { continuation.resume(returning: GRPCStatus(.unavailable, "closed")) }
        }
    }

    /// Takes a place while nothing else may wait any more; answers with what the client is told.
    private static func refusal(of node: StoreNode, _ lease: LeaseID) async -> GRPCStatus? {
        await withCheckedContinuation { continuation in
            node.loop.execute {
                // Done in the same turn as the key is made, and before it.
                node.ask(.command(.deleteRange(DeleteRangeRequest(KeyRange(key: [1]))))) { _ in
                    for _ in 0..<Self.requestsMax { node.ask(.readBarrier) { _ in } }
                }
                let name = Bytes("lock".utf8)
                let place = WaitingLine(node, name: name, lease: lease, value: []) { result in
                    switch result {
                    case .success: continuation.resume(returning: nil)
                    case .failure(let status): continuation.resume(returning: status)
                    }
                }
                place.start()
            }
        }
    }
}
