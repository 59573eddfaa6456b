internal import ClusterRecords
internal import Primitives
internal import ResourceModel
internal import ServiceModel
internal import StoreModel
internal import Synchronization

/// A server's part in its cluster.
final class ClusterState: Sendable {
    struct Changing: Sendable {
        /// How other machines reach this server; known once its port is bound.
        var way: NodeEndpoint = NodeEndpoint(address: "", authority: "", token: "")
        var transport: LocalTransport?
        /// The CAs that nothing is to trust any more.
        var retiredAuthorities: [String] = []
        /// Why the members' CA could not be replaced.
        var peerAuthorityFailure: String?
        /// Until then the agents' reports need not be read. Seconds since 1970.
        var firstAgentExpiry: Int64 = 0
        /// The reasons of the problems that the last check found.
        var problems: [String] = []
        /// By agent, its last check-in at this server.
        var checkIns: [String: CheckIn] = [:]
        /// By node, a second machine that claims it, and when that last checked in.
        var duplicates: [String: (problem: String, nanoseconds: Int64)] = [:]
        /// The agents that know this server only by an address that it had before.
        var strandedAgents: [String] = []
        /// The other API servers that respond, on the same port.
        var otherServers: [IPv4Address] = []
    }

    struct CheckIn: Sendable {
        /// Monotonic.
        var nanoseconds: Int64
        var staleAddresses: [String]
        var componentProblems: [String]
        /// The hash of the last body that the store was found to agree with, and when.
        var recorded: (digest: Int, nanoseconds: Int64, needsTunnel: Bool)?
    }

    let certificates: ServerCertificates
    let hooks: ClusterHooks
    let settings: APIServerSettings
    let changing: Mutex<Changing> = Mutex(Changing())
    /// By agent.
    let tunnels = Mutex<[String: [PodConnections.Parked]]>([:])

    init(certificates: ServerCertificates, hooks: ClusterHooks, settings: APIServerSettings) {
        self.certificates = certificates
        self.hooks = hooks
        self.settings = settings
    }

    var way: NodeEndpoint { changing.withLock { $0.way } }
    var url: String { "https://" + way.address }
    /// Nil unless Keelson manages the CA of the store's members.
    var peerCertificate: String? { hooks.administration?.peerAuthority["certificate"].stringValue }

    /// Agrees on the cluster CA. Needs a quorum.
    func settle(_ store: ObjectStore) async throws(APIFailure) {
        do {
            try await certificates.settle(
                store.client, replacesClusterCA: settings.replacesClusterCA)
        } catch {
            throw (error as? KeyValueFailure).map { APIFailure($0) } ?? .internalError("\(error)")
        }
        await noteAuthorities()
    }

    func noteAuthorities() async {
        let authority: String = await certificates.local.identity.certificate
        let record: AuthorityRecord = await certificates.record
        let retired: [String] = Array(record.retired.dropFirst(record.isRotating ? 1 : 0))
        changing.withLock { ($0.way.authority, $0.retiredAuthorities) = (authority, retired) }
    }
}

/// The JSON records under `/keelson/KIND/` (docs/internals/formats/registry.md).
struct RecordTable<Record: ClusterRecord>: Sendable {
    let store: ObjectStore
    let kind: RecordKind<Record>

    func key(_ name: String) -> Bytes { Bytes(kind.key(name).utf8) }

    /// - Parameter isLocal: reads what this member has, which needs no quorum but may be outdated.
    func get(_ name: String, isLocal: Bool = false) async throws(APIFailure) -> Record? {
        try await read(KeyRange(key: key(name)), isLocal: isLocal).first?.record
    }

    func all(isLocal: Bool = false) async throws(APIFailure) -> [(name: String, record: Record)] {
        try await read(KeyRange(key: key(""), end: key("").dropLast() + [0x30]), isLocal: isLocal)
    }

    /// - Returns: false if the name is taken.
    func create(_ name: String, _ record: Record) async throws(APIFailure) -> Bool {
        let value: VersionedObject = VersionedObject(bytes: record.json.encoded, revision: .zero)
        guard case .done = try await store.write(value, to: key(name), expecting: .zero) else {
            return false
        }
        return true
    }

    func set(_ name: String, _ record: Record) async throws(APIFailure) {
        guard try await get(name) != record else { return }
        try await store.commit(.put(PutRequest(key: key(name), value: record.json.encoded)))
    }

    func delete(_ name: String) async throws(APIFailure) {
        try await store.deleteRecord(kind.key(name))
    }

    private func read(
        _ range: KeyRange, isLocal: Bool
    ) async throws(APIFailure) -> [(name: String, record: Record)] {
        let found: RangeResponse
        do throws(KeyValueFailure) {
            found = try await store.client.range(RangeRequest(range), isSerializable: isLocal)
                .answer
        } catch {
            throw APIFailure(error)
        }
        let start: Int = key("").count
        return found.keyValues.compactMap { entry in
            Record(stored: entry.value).map {
                (String(decoding: entry.key.dropFirst(start), as: UTF8.self), $0)
            }
        }
    }
}

extension ObjectStore {
    func records<Record>(_ kind: RecordKind<Record>) -> RecordTable<Record> {
        RecordTable(store: self, kind: kind)
    }

    func deleteRecord(_ key: String) async throws(APIFailure) {
        try await commit(.deleteRange(DeleteRangeRequest(KeyRange(key: Bytes(key.utf8)))))
    }

    fileprivate func commit(_ operation: TransactionOperation) async throws(APIFailure) {
        do throws(KeyValueFailure) {
            _ = try await client.transaction(TransactionRequest(success: [operation]))
        } catch {
            throw APIFailure(error)
        }
    }
}
