internal import APIServer
internal import EtcdAPI
internal import EtcdClient
internal import EtcdServer
internal import MembershipAPI
internal import Messages
internal import NIOCore
internal import ResourceModel
internal import ServiceModel
internal import StoreModel
internal import Synchronization
internal import Wire

/// Administers this server's member through its socket, as `keelson member` does.
actor EmbeddedAdministration: StoreAdministration {
    private let node: StoreNode
    private let settings: RemoteSettings
    /// Nil if flags configure the peers.
    private let peers: PeerIdentity?
    private var made: RemoteClient?
    private var isOpening: Bool = false
    private let hasPeerPort: Atomic<Bool> = Atomic(false)

    init(_ node: StoreNode, socketPath: String, peers: PeerIdentity?) throws {
        var settings: RemoteSettings = RemoteSettings(
            endpoints: [try EtcdEndpoint("unix://" + socketPath)])
        settings.requiresLeader = false
        self.node = node
        self.settings = settings
        self.peers = peers
    }

    nonisolated var peerAuthority: KeelsonV1.KeyPair? { peers?.authority }

    func replacePeerAuthority(certificate: String, key: String, previous: String) throws {
        try peers?.replaceAuthority(certificate: certificate, key: key, previous: previous)
    }

    /// Whether a server has asked to join since the start.
    nonisolated var acceptsPeers: Bool { hasPeerPort.load(ordering: .acquiring) }

    func status() async throws(APIFailure) -> MemberStatus {
        let answer: Answered<WireStatus> = try await call { try await $0.status() }
        var status: MemberStatus = MemberStatus()
        status.id = answer.header.memberID
        status.leader = answer.body.leader
        status.term = answer.body.raftTerm
        status.commitIndex = answer.body.raftIndex
        status.appliedIndex = answer.body.appliedIndex
        status.sizeBytes = answer.body.dbSizeBytes
        status.errors = answer.body.errors
        status.followerLags = (try? await node.followerLags()) ?? [:]
        status.voterURLs = (try? await node.voterURLs()) ?? [:]
        status.duplicates = (try? await node.duplicateMembers()) ?? []
        return status
    }

    func members() async throws(APIFailure) -> [StoreMember] {
        try await call { try await $0.members().body }.map {
            StoreMember(
                id: $0.id, name: $0.attributes.name, peerURLs: $0.attributes.peerURLs,
                isLearner: $0.isLearner)
        }
    }

    func acceptPeers(at host: String) async throws(APIFailure) {
        guard let peers else { return }
        guard !isOpening else { throw .serviceUnavailable("another server is joining") }
        isOpening = true
        hasPeerPort.store(true, ordering: .releasing)
        defer { isOpening = false }
        let url: String
        do {
            url = try await listen(peers, IPv4Address(host) ?? .localhost).description
        } catch {
            throw .badRequest("that server cannot accept store peers: \(error)")
        }
        let id: UInt64 = try await status().id
        guard try await members().first(where: { $0.id == id })?.peerURLs != [url] else { return }
        _ = try await call { try await $0.updateMember(id, peerURLs: [url]) }
    }

    func addLearner(peerURLs: [String]) async throws(APIFailure) {
        _ = try await call { try await $0.addMember(peerURLs: peerURLs, isLearner: true) }
    }

    func promote(_ member: UInt64) async throws(APIFailure) {
        _ = try await call { try await $0.promoteMember(member) }
    }

    func remove(_ member: UInt64) async throws(APIFailure) {
        _ = try await call { try await $0.removeMember(member) }
    }

    func refusesToRemove(_ member: UInt64) async -> Bool {
        // A store that has stopped removes nothing.
        (try? await node.refusesToRemove(member)) ?? true
    }

    func relay(_ method: String, _ request: [UInt8]) async throws(APIFailure) -> [UInt8] {
        var patient: RemoteSettings = settings
        // The caller has its own timeout, and defragmenting takes long.
        patient.callTimeout = .minutes(10)
        let client: RemoteClient = RemoteClient(patient)
        let result: Result<[UInt8], GRPCStatus>
        do throws(GRPCStatus) {
            result = .success(try await client.relay(method, request))
        } catch {
            result = .failure(error)
        }
        await client.close()
        return try result.mapError { status -> APIFailure in
            status.code == .unavailable
                ? .serviceUnavailable(status.message) : .badRequest(status.message)
        }.get()
    }

    func close() async { await made?.close() }

    private func listen(_ peers: PeerIdentity, _ host: IPv4Address) async throws -> ServerURL {
        var file: MembershipFile =
            try MembershipFile(in: peers.dataDirectory) ?? MembershipFile(peerURL: nil)
        if let url = file.peerURL { return url }
        try peers.issue(for: host)
        let port: Int = try await node.listenForPeers(
            host: "\(host)", port: try PeerIdentity.port(on: host))
        let url: ServerURL = ServerURL(isSecure: true, host: "\(host)", port: port)
        file.peerURL = url
        try file.write(in: peers.dataDirectory)
        return url
    }

    private func call<Value: Sendable>(
        _ body: @Sendable (RemoteClient) async throws -> Value
    ) async throws(APIFailure) -> Value {
        let client: RemoteClient = made ?? RemoteClient(settings)
        made = client
        do {
            return try await body(client)
        } catch let status as GRPCStatus where status.code == .invalidArgument {
            throw .badRequest(status.message)
        } catch {
            throw .serviceUnavailable((error as? GRPCStatus)?.message ?? "\(error)")
        }
    }
}
