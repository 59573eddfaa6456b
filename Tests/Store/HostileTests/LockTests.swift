import Primitives
import TestThreads
import Testing

/// Clients that ask for what others have.
@Suite(.ownThreads) struct Locks {
    /// What waiting in vain may add to the memory of the store: 4,000 leases and their keys, but
    /// not the 48 MB of headers that came with the calls.
    private static let growthMax = 24 << 20

    @Test func `that are waited for in vain leave nothing behind`() throws {
        let store = try StoreProcess()
        let client = try Conversation(port: store.port)
        let message = Message.key("n")
        let lease = Message.numbers([(1, 6_000), (2, 7)])
        #expect(client.call(Call("/etcdserverpb.Lease/LeaseGrant", lease)) == .served)
        let owner = message + Message.numbers([(2, 7)])
        #expect(client.call(Call("/v3lockpb.Lock/Lock", owner)) == .served)
        let call = Call(
            "/v3lockpb.Lock/Lock",
            headers: [("grpc-timeout", "50m"), ("a", String(repeating: "a", count: 12_000))],
            body: Call.framed(message))
        func waitInVain() {
            for stream in (0..<500).map({ _ in client.open(call) }) {
                let answer = client.answer(stream, patience: 60_000)
                #expect(answer == .status(4, "context deadline exceeded"))
            }
        }
        waitInVain()
        let before = store.residentBytes
        for _ in 0..<8 { waitInVain() }
        let growth = store.residentBytes - before
        #expect(growth < Self.growthMax, "locks waited for in vain took \(growth >> 20) MiB")
        store.expectServesOthers("locks waited for in vain")
    }
}
