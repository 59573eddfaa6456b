/// Takes replicas that keep failing out of the rotation for a while, as Envoy's outlier detection
/// does. One that comes back is ejected again by its first failure, for longer each time.
package struct OutlierDetector: Sendable {
    package static let consecutiveErrors: Int = 5
    private static let errorSeconds: Int = 30
    private static let unreachableSeconds: Int = 5
    private static let factorMax: Int = 10

    private struct Record {
        var errors: Int = 0
        var ejections: Int = 0
        var secondsLeft: Int = 0
    }

    /// By address; a replica whose last request succeeded has none.
    private var records: [String: Record] = [:]

    var isEmpty: Bool { records.isEmpty }

    package func isEjected(_ address: String) -> Bool { records[address]?.secondsLeft ?? 0 > 0 }

    mutating func succeeded(_ address: String) {
        if !records.isEmpty, !isEjected(address) { records[address] = nil }
    }

    /// Errors eject at most half of the replicas, and none while all of them fail: then the
    /// requests or the revision are at fault.
    /// - Parameter peers: the other replicas of its revision.
    mutating func failed(_ address: String, peers: [String]) {
        records[address, default: Record()].errors += 1
        guard records[address]?.errors ?? 0 >= Self.consecutiveErrors,
            peers.contains(where: { records[$0] == nil }),
            2 * (peers.count(where: isEjected) + 1) <= peers.count + 1
        else { return }
        eject(address, seconds: Self.errorSeconds)
    }

    mutating func lost(_ address: String) { eject(address, seconds: Self.unreachableSeconds) }

    private mutating func eject(_ address: String, seconds: Int) {
        guard !isEjected(address) else { return }
        var record: Record = records[address] ?? Record()
        record.ejections = min(record.ejections + 1, Self.factorMax)
        record.secondsLeft = seconds * record.ejections
        records[address] = record
    }

    /// Called every second.
    mutating func tick(keeping replicas: [Replica]) {
        for (address, record) in records {
            let stays: Bool = replicas.contains { $0.address == address }
            records[address]?.secondsLeft = max(0, record.secondsLeft - 1)
            if !stays { records[address] = nil }
        }
    }
}
