internal import Primitives
internal import StoreModel

/// Leases under which objects that go back vanish by themselves. One serves many objects, so that
/// there are few.
actor RestoredLeases {
    /// Few enough to be written in a small part of any time to live.
    private static let objectsMax = 100

    private let client: any KeyValueClient
    private var current: [Int64: (lease: LeaseID, objectCount: Int)] = [:]

    init(client: any KeyValueClient) {
        self.client = client
    }

    /// A lease that was granted for so long, not long ago.
    func lease(ttlSeconds: Int64) async throws(KeyValueFailure) -> LeaseID {
        if let known = current[ttlSeconds], known.objectCount < Self.objectsMax {
            current[ttlSeconds] = (known.lease, known.objectCount + 1)
            return known.lease
        }
        let lease = try await client.grantLease(ttlSeconds: ttlSeconds)
        current[ttlSeconds] = (lease, 1)
        return lease
    }
}
