package import APIServer
package import Messages
package import ObjectHistory
package import ResourceModel
package import VolumeProtocol

/// The embedded store member, as far as joining and monitoring need it.
package protocol StoreAdministration: Sendable {
    /// The `certificate` and `key` of the CA for store peers; nil if flags configure the peers.
    var peerAuthority: KeelsonV1.KeyPair? { get }
    /// Replaces that CA and this member's certificate, unless the CA is neither this nor `previous`.
    func replacePeerAuthority(certificate: String, key: String, previous: String) async throws
    /// Needs no quorum.
    func status() async throws(APIFailure) -> MemberStatus
    func members() async throws(APIFailure) -> [StoreMember]
    /// Lets other members reach this one at `host`, if they cannot yet.
    func acceptPeers(at host: String) async throws(APIFailure)
    func addLearner(peerURLs: [String]) async throws(APIFailure)
    func promote(_ member: UInt64) async throws(APIFailure)
    func remove(_ member: UInt64) async throws(APIFailure)
    /// Whether the members that stay would lack a majority that runs.
    func refusesToRemove(_ member: UInt64) async -> Bool
    /// Makes one of the gRPC calls of `keelson endpoint` and `keelson defrag`.
    /// - Returns: the response message.
    func relay(_ method: String, _ request: [UInt8]) async throws(APIFailure) -> [UInt8]
}

package struct StoreMember: Sendable {
    package var id: UInt64
    /// Empty until it has started.
    package var name: String
    package var peerURLs: [String]
    package var isLearner: Bool

    package init(id: UInt64, name: String, peerURLs: [String], isLearner: Bool) {
        self.id = id
        self.name = name
        self.peerURLs = peerURLs
        self.isLearner = isLearner
    }

    var hexID: String { String(id, radix: 16) }
}

package struct MemberStatus: Sendable {
    package var id: UInt64 = 0
    /// 0 without a leader.
    package var leader: UInt64 = 0
    package var term: UInt64 = 0
    package var commitIndex: UInt64 = 0
    package var appliedIndex: UInt64 = 0
    package var sizeBytes: Int64 = 0
    /// Alarms and other faults, in the store's words.
    package var errors: [String] = []
    /// On the leader, the committed entries that each other voter lacks, by member name.
    package var followerLags: [String: UInt64] = [:]
    /// A peer URL of each voter, by member name.
    package var voterURLs: [String: String] = [:]
    /// A sentence for each member that a second machine claims.
    package var duplicates: [String] = []

    package init() {}

    var hexID: String { String(id, radix: 16) }
}

/// What a server needs to take part in a cluster, beyond its flags.
package struct ClusterHooks: Sendable {
    /// Nil with an external store.
    package var administration: (any StoreAdministration)?
    /// Identifies the key that encrypts Secrets; empty for none. Joining servers must have it.
    package var encryptionKey: String = ""
    /// Identify all the keys that this server can read.
    package var encryptionKeys: [String] = []
    /// The servers that lack a key with which this one is configured to write.
    package var serversWithoutKey: @Sendable () -> [String] = { [] }
    /// The embedded member's page for Prometheus, which has the process's own series too.
    package var storeMetrics: (@Sendable () async -> String)?
    package var problemMetrics: @Sendable () async -> String = { "" }
    /// The name of this server's store member.
    package var memberName: String?
    /// The continuous backup; nil with an external store.
    package var archive: (any HistoryArchive)?
    package var audit: (any AuditSink)?
    /// The background jobs of this process that keep failing, each with its last error.
    package var failingJobs: @Sendable () -> [String] = { [] }
    /// What is wrong with the child processes and theirs, and the objects in quarantine.
    package var componentProblems: @Sendable () -> [String] = { [] }
    /// The `address`, `token` and `authority` of the port of this server's node agent. It waits for
    /// one that is starting.
    package var ownNode: (@Sendable () async -> JSON?)?
    /// The fixed addresses that the machine lacks, each with its remedy.
    package var staleAddresses: @Sendable () -> [String] = { [] }
    /// The lowest port that this server's node may listen on; nil if it may use all.
    package var privilegedPorts: @Sendable () -> (lowest: Int, remedy: String)? = { nil }
    /// For a server on all addresses, the one at which other machines reach it now.
    package var outerAddress: (@Sendable () -> String)?
    /// For a server on loopback, the address at which its node relays pods to it.
    package var addressForPods: @Sendable () -> [UInt8]? = { nil }
    /// Whether the server runs as a systemd unit that will not start at boot.
    package var isUnitDisabled: @Sendable () -> Bool = { false }
    /// Serves volume backups, with an administrator's access to the API.
    package var volumes:
        (@Sendable (VolumeCall, LocalTransport) async throws(APIFailure) -> [UInt8])?
    /// Serves uploaded files in the same way.
    package var uploads:
        (@Sendable (VolumeCall, LocalTransport) async throws(APIFailure) -> [UInt8])?
    /// Serves the files of an upgrade in the same way.
    package var releases:
        (@Sendable (VolumeCall, LocalTransport) async throws(APIFailure) -> [UInt8])?
    /// What the upgrade asks of an agent that runs this release.
    package var upgradeOrder:
        @Sendable (_ node: String, KeelsonV1.Release) -> KeelsonV1.UpgradeOrder? = { _, _ in nil }
    /// Why the upgrade has stopped.
    package var upgradeProblem: @Sendable () -> String? = { nil }
    /// Those of ClusterSettings.
    package var registryMirrors: @Sendable () -> JSON? = { nil }
    /// What ClusterSettings ask and this server cannot do, each with its remedy.
    package var unmetSettings: @Sendable () -> [String] = { [] }
    /// The objects that uploads belong to. Their `spec.sizeBytes` counts as `requests.storage`.
    package var uploadResource: GroupName?
    /// Set in a rehearsal. `refusal` says why a pod may not be created.
    package var rehearsal: (allowsEgress: Bool, refusal: @Sendable (JSON) -> String?)?
    /// Restores objects into the store, with the same access.
    package var restore: (@Sendable (RestoreCall, LocalTransport) async throws(APIFailure) -> JSON)?

    package init() {}
}
