internal import Dispatch
internal import EtcdClient
internal import Glibc
internal import NIOCore
internal import Primitives
internal import StoreModel
internal import Verification

/// `history ENDPOINT...`: writes, reads and watches a store until standard input ends, then has
/// the checkers judge what it saw. Each line of input says that the leader has just failed.
@main
struct History {
    static func main() async throws {
        let endpoints: [EtcdEndpoint] = try CommandLine.arguments.dropFirst().map {
            try EtcdEndpoint($0)
        }
        guard !endpoints.isEmpty else {
            print("usage: history ENDPOINT...")
            exit(2)
        }
        let recorder: Recorder = Recorder()
        let (faults, fault) = AsyncStream<Int64>.makeStream()
        DispatchQueue(label: "input").async {
            while readLine() != nil { fault.yield(Recorder.now) }
            fault.finish()
        }
        let any: RemoteClient = client(endpoints, timeout: .seconds(30))
        let start: Revision = try await any.range(
            RangeRequest(Recorder.keys, isCountOnly: true), isSerializable: false
        ).revision.next
        let last: Revision? = try await withThrowingTaskGroup(of: Void.self) { watchers in
            for index in endpoints.indices {
                let store: RemoteClient = client(
                    Array(endpoints[index...] + endpoints[..<index]), timeout: .seconds(10))
                watchers.addTask { await recorder.watch(store, as: index, from: start) }
            }
            await write(to: endpoints, recorder, during: faults)
            var last: Revision?
            for _ in 0..<10 where last == nil { last = await recorder.put(any, as: 99) }
            for _ in 0..<1_200 where await !recorder.allHaveSeen(last, count: endpoints.count) {
                try await Task.sleep(for: .milliseconds(100))
            }
            watchers.cancelAll()
            return last
        }
        exit(await recorder.judge(through: last) ? 0 : 1)
    }

    private static func write(
        to endpoints: [EtcdEndpoint], _ recorder: Recorder, during faults: AsyncStream<Int64>
    ) async {
        await withDiscardingTaskGroup { group in
            for (index, endpoint) in endpoints.enumerated() {
                let steady: RemoteClient = client([endpoint], timeout: .seconds(3))
                group.addTask {
                    while (try? await Task.sleep(for: .milliseconds(25))) != nil {
                        await recorder.put(steady, as: index)
                        await recorder.get(steady, as: index)
                    }
                }
                // Gives up quickly, to see the first moment at which a write succeeds again.
                let hasty: RemoteClient = client([endpoint], timeout: .milliseconds(100))
                group.addTask {
                    while (try? await Task.sleep(for: .milliseconds(10))) != nil {
                        if await recorder.awaitsRecovery {
                            await recorder.put(hasty, as: 10 + index)
                        }
                    }
                }
            }
            for await time in faults { await recorder.leaderFailed(at: time) }
            group.cancelAll()
        }
    }

    private static func client(_ endpoints: [EtcdEndpoint], timeout: TimeAmount) -> RemoteClient {
        var settings: RemoteSettings = RemoteSettings(endpoints: endpoints)
        settings.callTimeout = timeout
        return RemoteClient(settings)
    }
}
