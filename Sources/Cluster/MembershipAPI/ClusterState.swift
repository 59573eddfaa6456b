internal import APIServer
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
        /// By member, when this server first saw it as a learner. Monotonic.
        var learners: [UInt64: Int64] = [:]
        /// The other API servers that respond, on the same port.
        var otherServers: [IPv4Address] = []
    }

    struct CheckIn: Sendable {
        /// Monotonic.
        var nanoseconds: Int64
        var staleAddresses: [String]
        var componentProblems: [String]
        var isUnitDisabled: Bool = false
        /// The hash of the last body that the store was found to agree with, and when.
        var recorded: (digest: Int, nanoseconds: Int64, needsTunnel: Bool)?
    }

    let certificates: ServerCertificates
    let hooks: ClusterHooks
    let settings: APIServerSettings
    let changing: Mutex<Changing> = Mutex(Changing())

    init(certificates: ServerCertificates, hooks: ClusterHooks, settings: APIServerSettings) {
        self.certificates = certificates
        self.hooks = hooks
        self.settings = settings
    }

    var way: NodeEndpoint { changing.withLock { $0.way } }
    var url: String { "https://" + way.address }
    /// Nil unless Keelson manages the CA of the store's members.
    var peerCertificate: String? { hooks.administration?.peerAuthority?.certificate }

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
