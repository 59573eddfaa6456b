import EtcdAPI
import NIOCore
import Primitives
import StoreModel
import Testing
import Transport
import Wire

@testable import EtcdServer

/// How a watch of a remote store finds out how far it is.
@Suite struct `Progress of remote watches` {
    // Whoever read a part of the history in which nothing had happened waited for good.
    @Test(.timeLimit(.minutes(15)))
    func `a watch asks how far it is until it is told`() async throws {
        try await withFolder { folder in
            let node = makeNode(folder) { settings in
                settings.listenClientURLs = [ServerURL(host: "127.0.0.1", port: 0)]
            }
            try await node.start()
            try await node.loop.submit {
                node.router.register(
                    "etcdserverpb.Watch", "Watch",
                    .streaming { [unowned node] call in BusyWatch(WatchCall(node, call)) })
            }.get()
            try await withClient(node.clientPorts) { client in
                let bench = Workbench(client: client, prefix: "/a")
                let written = try await bench.put("k")
                let watch = client.watch(
                    WatchRequest(KeyRange(key: bench.key("quiet")), startRevision: Revision(1)))
                watch.requestProgress()
                #expect(try await watch.next() == WatchBatch(revision: .zero, events: []))
                #expect(try await watch.next() == WatchBatch(revision: written, events: []))
            }
            await node.stop()
        }
    }
}

/// Passes over the first questions, as etcd does while a watch is catching up.
private final class BusyWatch: GRPCMessageReceiver {
    private static let ignoredMax = 2

    private let watch: WatchCall
    private var ignored = 0

    init(_ watch: WatchCall) {
        self.watch = watch
    }

    func received(_ message: ProtobufReader) {
        // What cannot be read is refused by the watch itself.
        let request = try? WireWatchRequest.decode(message)
        if request == .progress, ignored < Self.ignoredMax {
            ignored += 1
        } else {
            watch.received(message)
        }
    }

    func requestsEnded() { watch.requestsEnded() }

    func cancelled() { watch.cancelled() }

    func becameWritable() { watch.becameWritable() }
}
