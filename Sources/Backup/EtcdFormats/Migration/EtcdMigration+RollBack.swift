internal import Environment
internal import EtcdAPI
internal import EtcdClient
internal import EtcdServer
internal import FoundationEssentials
internal import HostSystem
internal import MVCC
internal import Primitives
internal import StoreModel
internal import Wire

/// etcd's own program for making a member's directory from a snapshot.
package struct EtcdRestorer {
    /// Converts a snapshot of the store to one of etcd, and returns its revision.
    let export: (_ from: String, _ to: String) throws -> Int64
    /// Runs `snapshot restore` with these arguments. It is nil if the machine has no such program.
    let restore: (([String]) throws -> Void)?
    /// Gives files the owner of etcd's directory.
    let adopt: (String) throws -> Void

    package init(
        export: @escaping (String, String) throws -> Int64, restore: (([String]) throws -> Void)?,
        adopt: @escaping (String) throws -> Void
    ) {
        (self.export, self.restore, self.adopt) = (export, restore, adopt)
    }
}

/// The way back from the store to etcd (docs/internals/decisions/0029-moving-from-etcd.md).
extension EtcdMigration {
    /// Says that a member has its new directory for etcd, with this revision.
    private static func signal(of member: UInt64, at revision: Int64) -> Alarm {
        Alarm(
            member: PeerID(member &+ UInt64(revision) &* MemberBarrier.Purpose.rollBack.rawValue),
            kind: .noSpace)
    }

    private var draftRevision: Int64? { HostFiles.text(revisionPath).flatMap { Int64($0) } }

    private var draftPath: String { source.path + "/.keelson-roll-back" }
    /// Says that the store's directory is empty on purpose.
    var rolledBackPath: String { targetPath + "/rolled-back-last" }
    /// Holds the revision of the draft, once that is complete.
    private var revisionPath: String { draftPath + "/revision" }

    /// Returns the member to etcd, with every write that the store has acknowledged.
    package func rollBack(through restorer: EtcdRestorer) async throws {
        try refuseMissingStore()
        guard let service, service.isPrepared else {
            if disk.exists(rolledBackPath), try !source.holdIfStopped() {
                return try await awaitEtcd(from: .zero)
            }
            throw EtcdFileError(
                "this command has not moved that member with these arguments, so there is nothing to roll back"
            )
        }
        guard target.hasKnownLeader else {
            try await returnToUnchangedEtcd(service)
            return try await awaitEtcd(from: .zero)
        }
        if disk.exists(source.databasePath), try !source.holdIfStopped() {
            throw EtcdFileError(
                "etcd runs on \(source.path) beside a store that may have taken writes: stop it first"
            )
        }
        source.release()
        let isResumed: Bool = try await !prepareDraft(restorer)
        guard
            let revision = draftRevision.map({ Revision($0) })
        else {
            throw EtcdFileError(
                "the store may have writes that etcd lacks, and does not serve at \(endpoint): "
                    + "start a majority of the stores, and run this command again")
        }
        report("Stopping the store.")
        try await stopStore(service)
        if isResumed { try await refuseOldDraft(of: revision, service) }
        try installDraft(restorer)
        try await finish(service)
        try await awaitEtcd(from: revision)
    }

    /// Starts etcd on its own directory, which is only right while the store has never had a leader.
    func returnToUnchangedEtcd(_ service: any EtcdService) async throws {
        source.release()
        try await stopStore(service)
        guard !target.hasKnownLeader else {
            try await service.startStore()
            throw EtcdFileError(
                "the store has elected a leader in the meantime, and is running again: repeat this command"
            )
        }
        try await finish(service)
    }

    private func finish(_ service: any EtcdService) async throws {
        if disk.exists(targetPath) { try HostFiles.replaceDurably(rolledBackPath, with: []) }
        if let aside = try target.setAside() { report("The store's data is kept in \(aside).") }
        if disk.exists(draftPath) { try disk.removeDirectory(draftPath) }
        try await service.startEtcd()
    }

    private func stopStore(_ service: any EtcdService) async throws {
        try await service.stopStore()
        let deadline: ContinuousClock.Instant = .now + Self.startTime
        while target.isServed {
            guard ContinuousClock.now < deadline else {
                throw EtcdFileError("the store does not stop")
            }
            try await Task.sleep(for: .milliseconds(50))
        }
    }

    /// - Returns: false if the store does not serve.
    private func prepareDraft(_ restorer: EtcdRestorer) async throws -> Bool {
        guard await endpoint.acceptsConnections() else { return false }
        let (alarms, list): ([Alarm], Answered<[WireMember]>)
        do throws(GRPCStatus) {
            alarms = try await client.alarms()
            list = try await client.members()
        } catch {
            guard [.unavailable, .deadlineExceeded].contains(error.code) else { throw error }
            return false
        }
        let (own, members): (UInt64, [WireMember]) = (list.header.memberID, list.body)
        guard try target.record()?.memberID == own, target.isServed else {
            throw EtcdFileError(
                "\(endpoint) is not the store on \(targetPath): give its URL with --endpoints")
        }
        // A user who may not take the snapshot must not stop the writes for it.
        _ = try await client.range(Self.probe, isSerializable: true)
        guard let restore = restorer.restore else {
            throw EtcdFileError("--roll-back needs etcd's etcdutl or etcdctl: install one of them")
        }
        if let other = members.first(where: { $0.isLearner || $0.attributes.name.isEmpty }) {
            throw EtcdFileError(
                "etcd restores only voters that have started: promote or remove \(other.title)")
        }
        if !alarms.contains(.freeze) {
            guard alarms.isEmpty else {
                throw EtcdFileError(
                    "the store has raised an alarm: remove its cause, and run: keelson alarm disarm"
                )
            }
            try await awaitRollBacks(of: members, own)
        }
        let revision: Int64 = try await client.status().header.revision
        let hasSignalled: Bool = alarms.contains(Self.signal(of: own, at: revision))
        if !hasSignalled || draftRevision != revision {
            report("The store takes no more writes. Copying it for etcd.")
            try await client.raise(.freeze)
            do {
                try await writeDraft(for: own, among: members, restorer.export, restore)
            } catch {
                // No other command goes on without this member's signal.
                if !hasSignalled { _ = try await client.disarm() }
                throw error
            }
        }
        try await client.raise(Self.signal(of: own, at: draftRevision ?? 0))
        try await awaitSignals(of: members, at: draftRevision ?? 0)
        return true
    }

    private func awaitRollBacks(of members: [WireMember], _ own: UInt64) async throws {
        let barrier = MemberBarrier(purpose: .rollBack, member: own, client: client)
        var awaited: String = ""
        // The first command that sees all leases freezes the store, which then grants no more.
        while try await !client.alarms().contains(.freeze) {
            if let missing = try? await barrier.missing(among: members) {
                guard !missing.isEmpty else { return }
                let names: String = missing.map(\.title).joined(separator: ", ")
                if exchange(&awaited, with: names) != names {
                    report(
                        "Waiting for this command on \(names). A member that is down or still runs etcd must be moved or removed first."
                    )
                }
            }
            try await Task.sleep(for: .milliseconds(200))
        }
    }

    private func writeDraft(
        for own: UInt64, among members: [WireMember], _ export: (String, String) throws -> Int64,
        _ restore: ([String]) throws -> Void
    ) async throws {
        if disk.exists(revisionPath) { try disk.remove(revisionPath) }
        if disk.exists(draftPath) { try disk.removeDirectory(draftPath) }
        try disk.createDirectory(draftPath)
        let (saved, exported): (String, String) = (
            draftPath + "/store.snapshot", draftPath + "/etcd.db"
        )
        let download = try Download(saved)
        try await client.snapshot { try download.append($0.blob) }
        let revision: Int64 = try export(saved, exported)
        try disk.remove(saved)
        let attributes: MemberAttributes? = members.first { $0.id == own }?.attributes
        let peers: [String] = members.flatMap { member in
            member.attributes.peerURLs.map { "\(member.attributes.name)=\($0)" }
        }
        try restore([
            exported, "--data-dir=\(draftPath)/new", "--name=\(attributes?.name ?? "")",
            "--initial-advertise-peer-urls=" + (attributes?.peerURLs ?? []).joined(separator: ","),
            "--initial-cluster=" + peers.joined(separator: ","),
            // A member that still has etcd's old directory must not take part.
            "--initial-cluster-token=keelson-roll-back-\(revision)",
        ])
        try disk.remove(exported)
        try HostFiles.syncFileSystem(of: draftPath)
        try HostFiles.replaceDurably(revisionPath, with: Bytes("\(revision)".utf8))
    }

    private func awaitSignals(of members: [WireMember], at revision: Int64) async throws {
        var (awaited, began): (String, ContinuousClock.Instant) = ("", .now)
        var answered: ContinuousClock.Instant = .now
        // The store stops serving when the others have gone on. It is frozen, so the draft stays current.
        while answered.duration(to: .now) < .seconds(30) {
            guard let alarms = try? await client.alarms(),
                let current = try? await client.status().header.revision
            else {
                try await Task.sleep(for: .milliseconds(200))
                continue
            }
            answered = .now
            guard alarms.contains(.freeze), current == revision else {
                try disk.remove(revisionPath)
                try disk.removeDirectory(draftPath)
                _ = try await client.disarm()
                throw EtcdFileError(
                    "the rollback was cancelled on another member, and the store accepts writes again"
                )
            }
            let names: String = members.filter {
                !alarms.contains(Self.signal(of: $0.id, at: revision))
            }
            .map(\.title).joined(separator: ", ")
            guard !names.isEmpty else {
                // The other commands need a moment to see the last signal.
                return try await Task.sleep(for: .seconds(members.count > 1 ? 1 : 0))
            }
            if began.duration(to: .now) > .seconds(10), exchange(&awaited, with: names) != names {
                report(
                    "Waiting for the copy on \(names). To call the way back off, run: keelson alarm disarm"
                )
                began = .now
            }
            try await Task.sleep(for: .milliseconds(100))
        }
    }

    /// The draft of an interrupted command is out of date if the store has taken writes since.
    private func refuseOldDraft(of revision: Revision, _ service: any EtcdService) async throws {
        let backend: any Backend = try target.servedBackend(onFault: onFault)
        let store = try StateMachine(limits: StoreLimits(), backend: backend)
        let isCurrent: Bool = store.revision == revision && store.alarms.contains(.freeze)
        backend.close()
        guard !isCurrent else { return }
        try await service.startStore()
        throw EtcdFileError(
            "the store has accepted writes since the rollback was interrupted, and is running again: repeat this command once it serves"
        )
    }

    /// etcd's old files are kept beside the new ones.
    private func installDraft(_ restorer: EtcdRestorer) throws {
        let (member, new): (String, String) = (source.path + "/member", draftPath + "/new/member")
        guard disk.exists(new) else { return }
        let aside: String = "/before-keelson-\(HostClock.unixSeconds)"
        if source.logPath != member + "/wal", disk.exists(new + "/wal") {
            let names: [String] = try EtcdLog.names(in: source.logPath, disk)
            try disk.createDirectory(source.logPath + aside)
            for name in names {
                try disk.rename(
                    source.logPath + "/" + name, to: source.logPath + aside + "/" + name)
            }
            for name in try EtcdLog.names(in: new + "/wal", disk) {
                try FileManager.default.copyItem(
                    atPath: new + "/wal/" + name, toPath: source.logPath + "/" + name)
            }
            try restorer.adopt(source.logPath)
            try HostFiles.syncFileSystem(of: source.logPath)
            try disk.removeDirectory(new + "/wal")
        }
        try restorer.adopt(new)
        if disk.exists(member) { try disk.rename(member, to: source.path + aside) }
        try disk.rename(new, to: member)
        try disk.syncDirectory(source.path)
    }

    private func awaitEtcd(from revision: Revision) async throws {
        let began: ContinuousClock.Instant = .now
        report("Waiting for etcd, which serves once a majority of the members is back.")
        while true {
            do throws(KeyValueFailure) {
                let served: Revision = try await client.range(Self.probe, isSerializable: false)
                    .revision
                guard served < revision else { return report("etcd serves at revision \(served).") }
                break
            } catch {
                if began.duration(to: .now) > Self.startTime {
                    throw EtcdFileError(
                        "etcd was started, but does not serve: \(error). See its log")
                }
            }
            try await Task.sleep(for: .milliseconds(200))
        }
        throw EtcdFileError("etcd serves an earlier revision than the store's \(revision)")
    }
}
