import Primitives
import TestThreads
import Testing

/// Hashes of history, which take their time while others are served.
@Suite(.ownThreads) struct Hashes {
    /// What calls that were given up may add to the memory of the store: not the 48 MB of headers
    /// that came with them.
    private static let growthMax = 32 << 20

    private static let hash = Call("/etcdserverpb.Maintenance/Hash", [])

    /// A store with so many values of 1 MiB, each of which is hashed in a part of its own.
    private func makeStore(values: Int) throws -> StoreProcess {
        let store = try StoreProcess()
        let client = try Conversation(port: store.port)
        for number in 0..<values {
            let put = Message.put("k\(number)", String(repeating: "v", count: 1 << 20))
            #expect(client.call(Call("/etcdserverpb.KV/Put", put), patience: 60_000) == .served)
        }
        return store
    }

    /// `Hash` names the revision nowhere else.
    @Test func `come with the revision that they are of, whoever writes meanwhile`() throws {
        let store = try makeStore(values: 16)
        let client = try Conversation(port: store.port)
        let calm = client.open(Self.hash)
        #expect(client.answer(calm, patience: 60_000) == .served)
        let disturbed = client.open(Self.hash)
        let put = Call("/etcdserverpb.KV/Put", Message.put("k", "v"))
        #expect(client.call(put, patience: 60_000) == .served)
        #expect(client.answer(disturbed, patience: 60_000) == .served)
        #expect(client.messages[disturbed] == client.messages[calm])
    }

    @Test func `that clients gave up are forgotten while others are waited for`() throws {
        let store = try makeStore(values: 4)
        // Their hashes take seconds, and all others wait behind them.
        let patient = try Conversation(port: store.port)
        let streams = (0..<1_000).map { _ in patient.open(Self.hash) }
        let client = try Conversation(port: store.port)
        let call = Call(
            "/etcdserverpb.Maintenance/Hash",
            headers: [("grpc-timeout", "50m"), ("a", String(repeating: "a", count: 12_000))],
            body: Call.framed([]))
        func waitInVain() {
            // On a slow machine some are answered in time.
            for stream in (0..<500).map({ _ in client.open(call) }) {
                #expect(client.answer(stream, patience: 60_000) != .silence)
            }
        }
        waitInVain()
        let before = store.residentBytes
        for _ in 0..<8 { waitInVain() }
        let growth = store.residentBytes - before
        #expect(growth < Self.growthMax, "hashes waited for in vain took \(growth >> 20) MiB")
        #expect(patient.answer(streams[0], patience: 60_000) == .served)
        store.expectServesOthers("hashes waited for in vain")
    }
}
