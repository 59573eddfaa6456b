internal import Environment
internal import EtcdAPI
internal import EtcdClient
internal import EtcdServer
internal import FoundationEssentials
internal import MVCC
internal import Primitives
internal import Raft
internal import StoreModel
internal import Wire

/// The facts that a migration checks before it calls a member ready.
extension EtcdMigration {
    /// How long etcd may take from opening its port to locking its directory, or to log an entry.
    private static let lockTime: Duration = .seconds(10)
    /// For three segments of the store's log, and the room that it reserves.
    private static let spareBytes: Int = 3 * StoreSettings().segmentBytes + 32 << 20

    /// An empty directory does not prove that the store never ran, since its disk may not be mounted.
    func refuseMissingStore() throws {
        guard service?.hasSwitched == true,
            try !disk.exists(targetPath) || disk.list(targetPath).allSatisfy({ $0 == "lost+found" })
        else { return }
        throw EtcdFileError(
            "this member has moved to \(targetPath), which has no data now, and etcd's directory may lack later writes: "
                + "mount its disk. To give those writes up, create \(rolledBackPath), and repeat this command"
        )
    }

    /// An old copy of etcd's directory looks like that of a stopped member, but the member still listens.
    func refuseOtherDirectory() async throws {
        let deadline: ContinuousClock.Instant = .now + Self.lockTime
        let fingerprint: UInt32 = try MigrationRecord.fingerprint(
            of: source.databasePath, disk: disk)
        // A process that is killed closes its files and its port one after the other.
        for _ in 0..<3 {
            guard try source.holdIfStopped(), await endpoint.acceptsConnections() else { return }
            source.release()
            try await Task.sleep(for: .milliseconds(20))
        }
        report("A server listens at \(endpoint). Waiting for it to open \(source.path).")
        // It does not help if that server stops, since it may have taken writes.
        while try source.holdIfStopped(),
            try MigrationRecord.fingerprint(of: source.databasePath, disk: disk) == fingerprint
        {
            source.release()
            guard ContinuousClock.now < deadline else {
                throw EtcdFileError(
                    "a server listens at \(endpoint), but none runs on \(source.path), which may be an old copy: "
                        + "give the --data-dir of the running etcd, or this member's own URL with --endpoints"
                )
            }
            try await Task.sleep(for: .milliseconds(200))
        }
    }

    /// What the endpoint says of itself, if it has the IDs of the directory's member.
    func checkEndpoint() async throws -> Answered<WireStatus> {
        let status: Answered<WireStatus>
        do throws(GRPCStatus) {
            status = try await client.status()
        } catch {
            guard [.unavailable, .deadlineExceeded].contains(error.code) else { throw error }
            throw EtcdFileError(
                "etcd does not serve at \(endpoint): \(error.message). Check --endpoints, --cacert, --cert and --key. "
                    + "Only if the other members have moved already, stop this etcd and run the command again"
            )
        }
        var log: EtcdLog = try source.log(from: LogIndex(.max))
        _ = try log.read(isStopped: false)
        guard status.header.clusterID == log.clusterID,
            status.header.memberID == log.memberID.rawValue
        else {
            throw EtcdFileError(
                "the endpoint is member \(MemberRecord.hex(status.header.memberID)), but \(source.path) belongs to "
                    + "\(MemberRecord.hex(log.memberID.rawValue)): give that member's own URL with --endpoints"
            )
        }
        guard !status.body.isLearner else {
            throw EtcdFileError(
                "this member is a learner, which serves no snapshot: promote it, or run this command once etcd has stopped"
            )
        }
        return status
    }

    /// Clusters with equal flags have equal IDs. So a lease is granted at the endpoint, and must appear in the log.
    func checkLogFollowsEndpoint() async throws {
        var log: EtcdLog = try source.log(from: LogIndex(.max))
        let lease: LeaseID = try await client.grantLease(
            LeaseID(.random(in: 1 ... .max)), ttlSeconds: 5)
        try await client.revokeLease(lease)
        let deadline: ContinuousClock.Instant = .now + Self.lockTime
        while true {
            let hasMore: Bool = try log.read(isStopped: false)
            for entry in log.entries {
                if case .command(.leaseGrant(lease, _)) = entry.translation(under: AuthState()) {
                    return
                }
            }
            log.entries = ArraySlice(Array(log.entries.suffix(1_000)))
            guard !hasMore else { continue }
            guard ContinuousClock.now < deadline else {
                throw EtcdFileError(
                    "the etcd at \(endpoint) does not write to \(source.logPath), so another one runs there: "
                        + "give that one's URL with --endpoints")
            }
            try await Task.sleep(for: .milliseconds(50))
        }
    }

    /// Asks every other member for its ID, its members and its last entry.
    func checkOtherMembers(of replica: EtcdReplica) async throws {
        let (own, members): (UInt64, [WireMember]) = (replica.record.memberID, replica.members)
        let others: [WireMember] = members.filter { $0.id != own }
        let answers: [UInt64: MemberAnswer] = await MemberSurvey.ask(
            others, of: replica.record.clusterID, settings)
        // A change of members in the meantime ends the copy, so the voters are known up to the others' entries.
        let newest: UInt64 = answers.values.map(\.appliedIndex).max() ?? 0
        for _ in 0..<20 where try !source.holdIfStopped() {
            try replica.follow()
            if replica.store.appliedIndex.rawValue >= newest { break }
            try await Task.sleep(for: .milliseconds(50))
        }
        let index: UInt64 = replica.store.appliedIndex.rawValue
        let entries: ClosedRange<UInt64> = min(index, replica.record.copiedIndex)...index
        for member in others {
            guard let answer = answers[member.id] else {
                report(
                    "Member \(member.title) cannot be asked, so its view of the cluster is not compared."
                )
                continue
            }
            if let objection = answer.objection(toMoving: own, with: members, during: entries) {
                throw EtcdFileError(objection)
            }
            report(
                "Member \(member.title) is at entry \(answer.appliedIndex), and this one at \(index)."
            )
        }
    }

    /// A store that starts on a full disk takes no writes.
    func checkSpace() throws {
        let free: Int? =
            (try FileManager.default.attributesOfFileSystem(forPath: targetPath)[.systemFreeSize]
            as? any BinaryInteger).map { Int(clamping: $0) }
        guard let free, free < Self.spareBytes else { return }
        throw EtcdFileError(
            "after the copy, \(targetPath) has \(free >> 20) MiB free, and the store needs "
                + "\(Self.spareBytes >> 20) MiB to take writes: make room, and run this command again"
        )
    }

    func checkVersion2Data() throws {
        guard source.hasVersion2Data else { return }
        guard service == nil || dropsVersion2Data else {
            throw EtcdFileError(
                "etcd has keys of its v2 API, which the store does not serve: move their clients to v3, "
                    + "or give --drop-v2-data")
        }
        report("Warning: etcd has keys of its v2 API, and they are not moved.")
    }
}
