internal import ClusterRecords
internal import Primitives
internal import ResourceModel
package import ServiceModel
package import StoreModel
internal import Synchronization

/// The cluster network as the store keeps it (docs/internals/formats/registry.md). A cluster
/// without the record is in loopback mode.
package struct NetworkRecord: Equatable {
    static let key: Bytes = Bytes(RecordKey.network.utf8)

    var network: ClusterNetwork
    /// Set until all Services and Nodes fit `network`, so that an interrupted migration resumes.
    var isMigrating: Bool

    init(_ network: ClusterNetwork, isMigrating: Bool) {
        self.network = network
        self.isMigrating = isMigrating
    }

    init?(_ bytes: Bytes) {
        guard let json = try? JSON(parsing: bytes), json["version"].integerValue == 1,
            let mode = ClusterNetwork.Mode(rawValue: json["mode"].stringValue ?? ""),
            let pods = IPv4Range(cidr: json["pods"].stringValue ?? ""),
            let services = IPv4Range(cidr: json["services"].stringValue ?? ""),
            let bits = json["nodePrefixBits"].integerValue, (8...30).contains(bits)
        else { return nil }
        network = ClusterNetwork(
            mode: mode, pods: pods, services: services, nodePrefixBits: Int(bits))
        isMigrating = json["migrating"] == true
    }

    var stored: VersionedObject {
        let json: JSON = [
            "version": 1, "mode": .string(network.mode.rawValue),
            "pods": .string("\(network.pods)"), "services": .string("\(network.services)"),
            "nodePrefixBits": .integer(Int64(network.nodePrefixBits)),
            "migrating": .bool(isMigrating),
        ]
        return VersionedObject(bytes: json.encoded, revision: .zero)
    }

    /// What the local member has, which needs no quorum but may be outdated.
    package static func peek(in store: any KeyValueClient) async -> ClusterNetwork? {
        let found: Revised<RangeResponse>? = try? await store.range(
            RangeRequest(KeyRange(key: key)), isSerializable: true)
        return found?.answer.keyValues.first.flatMap { NetworkRecord($0.value)?.network }
    }
}

/// The outcome of comparing a server's network flags with the store. It is settled before the
/// first request is served.
package final class ResolvedNetwork: Sendable {
    private let outcome: Mutex<Result<ClusterNetwork, NetworkConflict>> = Mutex(.success(.loopback))

    package var network: ClusterNetwork { (try? get()) ?? .loopback }

    package func get() throws(NetworkConflict) -> ClusterNetwork {
        try outcome.withLock { $0 }.get()
    }

    func set(_ new: Result<ClusterNetwork, NetworkConflict>) { outcome.withLock { $0 = new } }
}
