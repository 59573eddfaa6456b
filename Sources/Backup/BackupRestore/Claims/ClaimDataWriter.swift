internal import BackupCatalog
internal import BackupPlan
internal import BackupRecorder
internal import BackupVolumes
internal import ClusterAccess
internal import HostSystem
internal import Messages
internal import Objects
internal import Primitives
internal import ResourceModel
internal import VolumeProtocol

/// Gives existing claims the data of their own backups, alone or with the objects of an undo.
final class ClaimDataWriter: ObjectWriter {
    enum Wanted {
        case goal(DataGoal)
        /// What a restore has replaced, by the time in its restore point.
        case undo(time: String)
    }

    /// What the plan has chosen. It stays, because the restore point adds a backup.
    private(set) var backups: [ObjectName: VolumeBackup] = [:]
    private let wanted: [ObjectName: Wanted]
    private let path: String?
    private let objects: (any ObjectWriter)?
    private let spec: RestoreSpec
    private let connection: any RestoreConnection
    private var requests: [KeelsonV1.RestoredVolume] = []
    /// On a stock Kubernetes.
    private var filler: ClaimFiller?

    init(
        _ wanted: [ObjectName: Wanted], path: String? = nil,
        with objects: (any ObjectWriter)? = nil,
        _ spec: RestoreSpec, _ connection: any RestoreConnection
    ) throws {
        (self.wanted, self.path, self.objects) = (wanted, path, objects)
        (self.spec, self.connection) = (spec, connection)
        guard !wanted.isEmpty, let recorder = try connection.recorder() else { return }
        filler = ClaimFiller(
            SavedClaims(ObjectList([]), isCopy: false, overwrites: overwrites),
            ClaimFiller.Settings(
                source: .recorder, endpoint: connection.client.endpoint,
                image: RecorderImage(recorder) ?? RecorderImage(),
                allowsDataLoss: spec.options.allowsDataLoss, timeout: .seconds(600),
                isQuiet: spec.isQuiet), path: path)
    }

    /// An undo always does.
    private var overwrites: Bool { objects != nil || spec.overwritesVolumes }

    var volumes: [KeelsonV1.RestoredVolume] {
        (filler?.volumes ?? requests) + (objects?.volumes ?? [])
    }

    func run(_ pass: RestorePass, report: (RestoreRecord) -> Void) async throws {
        var sources: [ObjectName: String] = [:]
        requests = []
        // The node's outcome is the read-back of a volume.
        for (name, wanted) in wanted.sorted(by: { $0.key.key < $1.key.key }) where pass != .readBack
        {
            sources[name] = try await ask(for: name, wanted, isDryRun: pass != .write)
        }
        let held: Set<ObjectName> = (objects as? APIWriter)?.changedTemplates ?? []
        if pass == .write,
            let (name, error) = await filler?.fill(Array(wanted.keys), holding: held).first
        {
            throw BackupError(description: PlainText.line("\(name): \(error)"))
        }
        func annotate(_ given: RestoreRecord) {
            var record: RestoreRecord = given
            record.volume = sources.removeValue(forKey: record.name) ?? record.volume
            report(record)
        }
        try await objects?.run(pass, report: annotate)
        for name in sources.keys.sorted(by: { $0.key < $1.key }) {
            annotate(RestoreRecord(name, .same))
        }
    }

    /// - Returns: the plan's line about the volume.
    private func ask(for name: ObjectName, _ wanted: Wanted, isDryRun: Bool) async throws -> String?
    {
        let volume = try ClaimVolume(connection.client, name)
        let live = try PersistentVolumeClaim(
            connection.client.call(
                "GET", ClusterClient.path(ObjectName.claims, in: name.namespace, name.name)))
        guard let claim = ClaimIdentity(live) else {
            throw BackupError(description: "\(name) has no UID")
        }
        var goal: DataGoal
        switch wanted {
        case .goal(let given): goal = given
        case .undo(let time): goal = try volume.backups().undoGoal(ofPointAt: time)
        }
        goal.seconds = backups[name]?.seconds ?? goal.seconds
        goal.acceptsEarlierClaim = true
        if let filler { return try await plan(live, claim, goal, in: filler) }
        let body = KeelsonV1.ClaimRequest(
            overwrite: overwrites, dryRun: isDryRun, seconds: goal.seconds(of: claim), path: path)
        let accepted: KeelsonV1.ClaimResponse
        do {
            accepted = try volume.post(path == nil ? "/restore" : "/restore-path", body)
        } catch let failure as APIFailure where failure.code == 404 && path != nil {
            throw BackupError(
                description: "the server is too old to restore single files: upgrade it")
        }
        let found: ClaimHistory.Backup? = VolumeBackup(name: accepted.backup).map {
            ClaimHistory.Backup($0, of: claim)
        }
        guard let backup = try ClaimHistory.chooseBackup(for: claim, goal, found: found)?.backup
        else {
            throw Self.noBackup(name)
        }
        backups[name] = backup
        requests.append(
            KeelsonV1.RestoredVolume(
                namespace: claim.namespace, name: claim.name, id: accepted.request ?? "",
                overwrites: overwrites))
        return "volume \(claim.namespace)/\(claim.name): \(path.map { $0 + " " } ?? "")from "
            + backup.summary(nowSeconds: Standard.nowSeconds)
    }

    private func plan(
        _ live: PersistentVolumeClaim, _ claim: ClaimIdentity, _ goal: DataGoal,
        in filler: ClaimFiller
    ) async throws -> String? {
        guard overwrites || path != nil else {
            throw BackupError(
                description:
                    "the volume is restored in place: give --overwrite-volumes to replace its data")
        }
        let name = ObjectName(kind: ObjectName.claims, namespace: claim.namespace, name: claim.name)
        let list: KeelsonV1.BackupList = try ClaimVolume(connection.client, name).backups()
        let history = ClaimHistory(
            zip(list.items, list.claimUIDs).compactMap { item, uid in
                VolumeBackup(name: item).flatMap { backup in
                    claim.with(uid: uid).map { ClaimHistory.Backup(backup, of: $0) }
                }
            })
        // The backup may be of an earlier claim of this name.
        var saved: PersistentVolumeClaim = live
        saved.metadata.uid = try history.chooseBackup(for: claim, goal)?.claim.uid ?? claim.uid
        var record = RestoreRecord(name, .same)
        filler.claims.goal = goal
        _ = try await filler.plan(
            &record, saved: saved.json, present: live.json, isRetained: false, isWriting: false)
        guard let backup = filler.claims.chosen[name]?.backup else { throw Self.noBackup(name) }
        backups[name] = backup
        return record.volume
    }

    private static func noBackup(_ name: ObjectName) -> BackupError {
        BackupError(description: "claim \(name.name) has no backup at or before that time")
    }

    func read(_ names: [ObjectName]) async throws -> [ObjectName: Bytes?] {
        try await objects?.read(names) ?? [:]
    }
}
