internal import BackupPlan
internal import BackupScheduling
internal import Messages
internal import Primitives
internal import ResourceModel
internal import StoreModel
internal import VolumeProtocol

/// What a server does while the directory of another has the volume backups.
extension VolumeService {
    /// Nil if this process reaches the volume backups itself.
    func otherVolumeServer() async throws -> VolumeServer? {
        guard let server, let policy = try await BackupPolicy.read(from: store, isLocal: true)
        else { return nil }
        return try await server.otherVolumeServer(under: policy, in: store)
    }

    /// - Returns: nil if this server is to respond. Without the other it can still note a failure, or name the cause.
    func relay(_ call: VolumeCall) async throws -> Bytes? {
        guard let server, let (target, headers) = call.relay,
            Self.needsLocation(call.method, call.path), call.query(VolumeServer.relayMark) == nil,
            let other = try await otherVolumeServer()
        else { return nil }
        do {
            return try await other.send(
                call.method, target, headers: headers, body: call.body, over: server.connections,
                in: store)
        } catch is VolumeServer.Silence {
            return nil
        }
    }

    /// Pods start, and `keelson status` answers, without the location.
    static func needsLocation(_ method: String, _ path: [String]) -> Bool {
        switch path.first {
        case "node": !["order", "activity", "release"].contains(path.dropFirst(2).first ?? "")
        case "claims": method != "GET" || path.count > 3
        case "images": true
        default: false
        }
    }

    /// `history/NAMESPACE/NAME/UID`: what decides a claim's data at the query's `seconds`.
    func history(_ call: VolumeCall) async throws -> KeelsonV1.BackupList {
        guard let claim = ClaimIdentity(parsing: call.path.dropFirst().joined(separator: "/"))
        else { throw APIFailure.badRequest("expected NAMESPACE/NAME/UID") }
        let found: ClaimHistory = try await locations().history(
            of: claim, at: call.query("seconds").flatMap { Int64($0) }
        ).history
        return KeelsonV1.BackupList(
            items: found.backups.map(\.backup.name), claimUIDs: found.backups.map(\.claim.uid),
            branches: found.branches.map(\.name), branchUIDs: found.branches.map(\.claim.uid))
    }
}

extension VolumeServer {
    /// For the plan of a restore, which any server or a command may make.
    func history(of claim: ClaimIdentity, at seconds: Int64?, in store: any KeyValueClient)
        async throws -> ClaimHistory
    {
        let target: String =
            "\(VolumeKeys.route)/history/\(claim)" + (seconds.map { "?seconds=\($0)" } ?? "")
        let list: KeelsonV1.BackupList
        do {
            list = KeelsonV1.BackupList(
                try JSON(parsing: await send("GET", target, over: Connections(), in: store)))
        } catch is Silence {
            throw VolumeError(absence)
        }
        var history = ClaimHistory(
            zip(list.items, list.claimUIDs).compactMap { name, uid in
                guard let backup = VolumeBackup(name: name) else { return nil }
                return claim.with(uid: uid).map { ClaimHistory.Backup(backup, of: $0) }
            })
        history.branches = zip(list.branches, list.branchUIDs).compactMap { name, uid in
            claim.with(uid: uid).flatMap { ClaimHistory.Branch(name: name, of: $0) }
        }
        return history
    }
}
