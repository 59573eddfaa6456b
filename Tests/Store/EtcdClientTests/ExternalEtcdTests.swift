import Primitives
import StoreModel
import Synchronization
import Testing

@testable import EtcdClient
@testable import EtcdServer

@Suite struct ProgressCheckTests {
    private let second: UInt64 = 1_000_000_000

    @Test func `a revision counts after two further responses without events`() {
        var check = ProgressCheck(start: Revision(6), current: Revision(5), now: 0)
        #expect([check.mayAsk(now: 0), check.mayAsk(now: 1)] == [true, false])
        #expect(check.noteProgress(Revision(8), now: 2) == nil)
        check.noteEvents(through: Revision(7))
        let believed = [9, 10, 11].map { check.noteProgress(Revision($0), now: 3) }
        #expect(believed == [nil, nil, Revision(9)] && check.nextEvent == Revision(8))
    }

    @Test func `a watch that is catching up waits, and a lost request is repeated`() {
        var check = ProgressCheck(start: Revision(2), current: Revision(5), now: 0)
        let believed = (0..<5).map { check.noteProgress(Revision(5), now: UInt64($0)) }
        #expect(believed.allSatisfy { $0 == nil })
        let asks = [5, second, second + 1, 2 * second].map { check.mayAsk(now: $0) }
        #expect(asks == [false, true, false, true])
    }
}

@Suite(.timeLimit(.minutes(15))) struct RetryingClientTests {
    struct Case: Sendable {
        var exists: Bool
        /// Whether the first attempt takes effect before its response is lost.
        var arrives: Bool
        /// What another client writes before the repetition.
        var meanwhile: [String] = []
        /// Nil for an unknown outcome.
        var succeeds: Bool?
        var versions: Int64
    }

    @Test(arguments: [
        Case(exists: false, arrives: false, succeeds: true, versions: 1),
        Case(exists: false, arrives: true, succeeds: true, versions: 1),
        Case(exists: false, arrives: true, meanwhile: ["b", "c"], succeeds: true, versions: 3),
        Case(exists: false, arrives: false, meanwhile: ["b", "c"], succeeds: false, versions: 2),
        Case(exists: true, arrives: false, succeeds: true, versions: 2),
        Case(exists: true, arrives: false, meanwhile: ["b", "c"], succeeds: false, versions: 3),
        Case(exists: true, arrives: true, meanwhile: ["b"], succeeds: nil, versions: 3),
        Case(exists: true, arrives: false, meanwhile: ["ours"], succeeds: nil, versions: 2),
    ])
    func `a write without a response takes effect once, and no outcome is guessed`(_ given: Case)
        async throws
    {
        try await withFolder { folder in
            let node = makeNode(folder) { settings in
                settings.listenClientURLs = [ServerURL(host: "127.0.0.1", port: 0)]
            }
            try await node.start()
            try await withClient(node.clientPorts) { client in
                let bench = Workbench(client: client, prefix: "/a")
                let expected = given.exists ? try await bench.put("k", "a") : .zero
                let request = TransactionRequest(
                    compares: [Compare(KeyRange(key: bench.key("k")), .equal, .mod(expected))],
                    success: [.put(PutRequest(key: bench.key("k"), value: Bytes("ours".utf8)))])
                let lossy = LossyClient(client) {
                    if given.arrives { _ = try await client.transaction(request) }
                    for value in given.meanwhile { try await bench.put("k", value) }
                }
                let response = try? await RetryingClient(lossy).transaction(request)
                #expect(response?.answer.succeeded == given.succeeds)
                #expect(try await bench.get("k")?.version == given.versions)
                guard let response, response.answer.succeeded else { return }
                let written = try await bench.get("k", at: response.revision)
                #expect(written?.value == Bytes("ours".utf8))
            }
            await node.stop()
        }
    }
}

/// Answers its first transaction with an unknown outcome, after doing something else instead.
private final class LossyClient: KeyValueClient {
    private let store: RemoteClient
    private let instead: @Sendable () async throws -> Void
    private let isFirst = Atomic(true)

    init(_ store: RemoteClient, instead: @escaping @Sendable () async throws -> Void) {
        self.store = store
        self.instead = instead
    }

    func transaction(
        _ request: TransactionRequest
    ) async throws(KeyValueFailure) -> Revised<TransactionResponse> {
        guard isFirst.exchange(false, ordering: .relaxed) else {
            return try await store.transaction(request)
        }
        do { try await instead() } catch { Issue.record(error) }
        throw .unknownOutcome("etcdserver: request timed out")
    }

    func range(
        _ request: RangeRequest, isSerializable: Bool
    ) async throws(KeyValueFailure) -> Revised<RangeResponse> {
        try await store.range(request, isSerializable: isSerializable)
    }

    func watch(_ request: WatchRequest) -> any KeyValueWatch { store.watch(request) }
    func compact(_ revision: Revision) throws(KeyValueFailure) { throw .refused("unused") }
    func grantLease(ttlSeconds: Int64) throws(KeyValueFailure) -> LeaseID {
        throw .refused("unused")
    }
    func keepAlive(_ lease: LeaseID) throws(KeyValueFailure) -> Int64 { throw .refused("unused") }
    func revokeLease(_ lease: LeaseID) throws(KeyValueFailure) { throw .refused("unused") }
}
