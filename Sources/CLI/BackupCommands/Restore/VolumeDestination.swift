internal import BackupCatalog
internal import BackupPlan
internal import BackupRecorder
internal import BackupRestore
internal import BackupVolumes
internal import ClusterAccess
internal import CommandSupport
internal import HostSystem
internal import Messages
internal import Objects
internal import Primitives
internal import ResourceModel
internal import VolumeProtocol

/// Restores the data of claims from their own backups, for `volume restore` and for an undo.
final class VolumeDestination: RestoreDestination {
    /// The objects that go back together with the data.
    var objects: (any RestoreDestination)?
    var overwrites: Bool = true
    /// Whether the moments are those of a restore point, so that no other backup will do.
    var isExact: Bool = false
    var allowsDataLoss: Bool = false
    var isQuiet: Bool = false
    /// What the plan has chosen.
    private(set) var backups: [ObjectName: VolumeBackup] = [:]
    private let session: Session
    private let moments: [ObjectName: Int64?]
    private var requests: [KeelsonV1.RestoredVolume] = []
    /// On a stock Kubernetes.
    private var filler: ClaimFiller?

    /// - Parameter moments: by claim, in seconds since 1970; nil for its last backup.
    init(_ moments: [ObjectName: Int64?], _ session: Session) {
        (self.moments, self.session) = (moments, session)
    }

    var volumes: [KeelsonV1.RestoredVolume] {
        (filler?.volumes ?? requests) + (objects?.volumes ?? [])
    }

    func run(_ pass: RestorePass, report: (RestoreRecord) -> Void) async throws {
        var sources: [ObjectName: String] = [:]
        requests = []
        // The node's outcome is the read-back of a volume.
        for (name, given) in moments where pass != .readBack {
            var moment: Int64? = given
            if isExact, let given {
                moment =
                    try backups[name]?.seconds
                    ?? SafetyMark.undoSeconds(
                        ofPoint: given,
                        ClaimVolume(session, name).backups().safetyMarks.compactMap(
                            SafetyMark.init(name:)))
            }
            let body = KeelsonV1.ClaimRequest(
                overwrite: overwrites, dryRun: pass != .write,
                seconds: backups[name]?.seconds ?? moment)
            let accepted: KeelsonV1.ClaimResponse =
                try await planFill(of: name, at: moment)
                ?? ClaimVolume(session, name).post("/restore", body)
            guard let backup = VolumeBackup(name: accepted.backup),
                !isExact || backup.seconds == moment
            else {
                throw CommandFailure(
                    "the restore point's backup of \(name) has expired: see keelson volume list \(name.name), and keelson restore --to"
                )
            }
            backups[name] = backup
            sources[name] =
                accepted.warning
                ?? "volume \(name.namespace ?? "")/\(name.name): from \(backup.summary(nowSeconds: Standard.nowSeconds))"
            requests.append(
                KeelsonV1.RestoredVolume(
                    namespace: name.namespace ?? "", name: name.name, id: accepted.request ?? "",
                    overwrites: overwrites))
        }
        let held: Set<ObjectName> = (objects as? APIDestination)?.changedTemplates ?? []
        if pass == .write,
            let (name, error) = await filler?.fill(Array(moments.keys), holding: held).first
        {
            throw CommandFailure(PlainText.line("\(name): \(error)"))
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

    /// Nil unless the cluster has a recorder.
    private func planFill(of name: ObjectName, at seconds: Int64?) async throws -> KeelsonV1
        .ClaimResponse?
    {
        filler =
            try filler
            ?? session.recorder().map {
                ClaimFiller(
                    SavedClaims(ObjectList([]), isCopy: false, overwrites: true),
                    ClaimFiller.Settings(
                        source: .recorder, endpoint: session.client.endpoint,
                        image: RecorderImage($0) ?? RecorderImage(),
                        allowsDataLoss: allowsDataLoss, timeout: .seconds(600), isQuiet: isQuiet))
            }
        guard let filler else { return nil }
        guard overwrites else {
            throw CommandFailure(
                "the volume is restored in place: give --overwrite-volumes to replace its data")
        }
        let claim: JSON = try session.client.call(
            "GET", ClusterClient.path(ObjectName.claims, in: name.namespace, name.name))
        // The backup may be of an earlier claim of this name.
        let list: KeelsonV1.BackupList = try ClaimVolume(session, name).backups()
        var saved = PersistentVolumeClaim(claim)
        let history = ClaimHistory(
            zip(list.items, list.claimUIDs).compactMap { item, uid in
                guard let backup = VolumeBackup(name: item),
                    let owner = ClaimIdentity(saved)?.with(uid: uid)
                else { return nil }
                return ClaimHistory.Backup(backup, of: owner)
            })
        saved.metadata.uid = history.owner(at: seconds)?.uid ?? saved.uid
        var record = RestoreRecord(name, .same)
        filler.claims.goal = DataGoal(seconds: seconds)
        _ = try await filler.plan(
            &record, saved: saved.json, present: claim, isRetained: false, isWriting: false)
        guard let backup = filler.claims.chosen[name]?.backup else {
            throw CommandFailure("claim \(name.name) has no backup at or before that time")
        }
        return KeelsonV1.ClaimResponse(warning: record.volume, backup: backup.name)
    }

    func read(_ names: [ObjectName]) async throws -> [ObjectName: Bytes?] {
        try await objects?.read(names) ?? [:]
    }

    func backUp(_ claim: ObjectName, isRestorePoint: Bool) throws -> String? {
        try session.backUp(claim, isRestorePoint: isRestorePoint, isQuiet: isQuiet)
    }
}
