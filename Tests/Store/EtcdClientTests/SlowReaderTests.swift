import Primitives
import StoreModel
import Testing
import Transport

@testable import EtcdClient
@testable import EtcdServer

/// A watch of another process's store that nobody reads for a while.
@Suite struct `A slow reader` {
    @Test(.timeLimit(.minutes(15)))
    func `gets no more than fits when its connection is lost, and all of it later`() async throws {
        try await withFolder { folder in
            let node = makeNode(folder) {
                $0.listenClientURLs = [ServerURL(host: "127.0.0.1", port: 0)]
            }
            try await node.start()
            try await withClient(node.clientPorts) { client in
                let bench = Workbench(client: client, prefix: "/a")
                let watch = RemoteWatch(client.link, WatchRequest(bench.everything))
                let opened = try #require(try await watch.next())
                while !watch.session.mailbox.isFull { try await bench.put("k") }
                Self.loseConnection(of: client)
                while !Task.isCancelled, await !Self.awaitsRoom(watch) {}
                let last = try await bench.put("k")
                let all = opened.revision.next.rawValue...last.rawValue
                let events = try await watch.events(all.count)
                #expect(events.map(\.keyValue.modRevision.rawValue) == Array(all))
            }
            await node.stop()
        }
    }

    private static func loseConnection(of client: RemoteClient) {
        let link = client.link
        let isIn = link.gate.enter {
            link.connect { connected in
                if case .success(let connection) = connected { connection.close() }
            }
        }
        #expect(isIn)
    }

    private static func awaitsRoom(_ watch: RemoteWatch) async -> Bool {
        await withCheckedContinuation { continuation in
            watch.session.onLoop { continuation.resume(returning: $0.awaitsRoom) }
        }
    }
}
