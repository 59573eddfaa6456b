internal import BackupCatalog
internal import BackupPlan
internal import BackupScheduling
internal import Messages
internal import Objects
internal import ResourceModel
internal import VolumeProtocol

/// All that decides what happens to a volume. Pure.
struct VolumeBackupState: Sendable {
    /// Where a restore reads.
    struct Source: Equatable {
        var claim: ClaimIdentity
        var seconds: Int64?
    }

    /// On a volume, from a restore until its next backup. Later backups may be of another history,
    /// so the restored state soon needs one of its own.
    static let restoredAt: String = "backup.keelson.dev/restored-at"

    /// On a volume whose latest backups are restore points: the time of the first of them.
    static let restorePointsSince: String = "backup.keelson.dev/restore-points-since"

    /// On a volume: `LOCATION-MARK/DIRECTORY` of its last backup, and the time of its first one there.
    static let place: String = "backup.keelson.dev/place"
    static let firstBackup: String = "backup.keelson.dev/first-backup"

    /// On a CSI or NFS volume: the one node that may reach its backups. Nodes cannot write these volumes.
    static let backupNode: String = "backup.keelson.dev/node"

    /// On a volume: the `BackupMethod` of its last backup, and the UID of the claim that has that backup.
    static let method: String = "backup.keelson.dev/method"
    static let claimUID: String = "backup.keelson.dev/claim-uid"
    /// From a recorder: when a volume's backups last passed the drill, or why they did not.
    static let lastDrill: String = "backup.keelson.dev/last-drill"
    static let drillError: String = "backup.keelson.dev/drill-error"
    /// On a volume: the time of its last backup, if the location no longer has that.
    static let lostBackup: String = "backup.keelson.dev/lost-backup"
    /// On a restored volume, until its next backup: the last backup of the data that it has got.
    static let restoredFrom: String = "backup.keelson.dev/restored-from"

    /// A volume whose run has not asked for it so long after it was due goes on by itself.
    private static let runGraceSeconds: Int64 = 60
    /// A new volume gets time to fill before its first backup.
    private static let firstBackupSeconds: Int64 = 300
    private static let overdueSeconds: Int64 = 900

    var volume: PersistentVolume
    var identity: ClaimIdentity
    /// Nil if it is gone.
    var claim: PersistentVolumeClaim?
    var namespace: CoreV1.Namespace?
    var policy: BackupPolicy?
    var request: VolumeRequest?
    var nowSeconds: Int64
    var recorder: RecorderSettings?
    /// On a stock Kubernetes, the restore that holds the claim.
    var restore: VolumeRun?
    /// Whether the annotation of a pod keeps it out of Velero's backups.
    var isExcludedByPod: Bool = false
    /// The first of the claims that share a pod with it; empty if no pod uses it. Only a backup's record needs it.
    var group: String = ""

    /// The node of a volume that is a directory of Keelson's; nil for other storage.
    static func node(of volume: PersistentVolume) -> String? {
        guard volume.spec.local?.path == LocalStorage.path(ofVolume: volume.name) else {
            return nil
        }
        return volume.spec.nodeAffinity?.required?.nodeSelectorTerms.first?.matchExpressions.first?
            .values.first
    }

    var name: String { volume.name }
    var isMounted: Bool { VolumeKeys.isMounted(volume.json) }
    var isSupported: Bool {
        recorder == nil
            ? isMounted || Self.node(of: volume) != nil
            : volume.spec.volumeMode != "Block"
    }
    /// Whether release 5a81f3e4 has begun a restore and not finished it.
    private var hasFillingMark: Bool {
        recorder != nil && claim?.annotation(VolumeKeys.filling) != nil
    }
    var isFilling: Bool { restore != nil || hasFillingMark }
    /// A restore saves what it replaces, also after another one that has stalled.
    var allowsBackup: Bool {
        !isFilling
            || (request?.isRestorePoint == true
                && [nil, .saving, .stalled].contains(restore?.phase))
    }
    /// What the backup that is being taken is to an overwrite. Files that are half replaced undo nothing.
    var safetyRole: SafetyMark.Role? {
        guard let request, request.precedesRestore, restore?.backup == nil else { return nil }
        guard request.action == .restore else { return restore?.phase == .saving ? .final : .point }
        // A backup that was under way when the request came has been taken while the pods ran.
        return annotation(VolumeKeys.hold) == nil ? nil : .final
    }
    /// Whether the last look at the location has not found its last backup.
    var isBackupLost: Bool {
        annotation(Self.lostBackup).map { $0 == annotation(VolumeKeys.lastBackup) } == true
            && !isLeftBehind
    }
    private var reader: String { recorder == nil ? "node \(node)" : "the recorder" }
    var node: String { (isMounted ? annotation(Self.backupNode) : Self.node(of: volume)) ?? "" }
    var namespaceUID: String { namespace?.uid ?? "" }
    var isNew: Bool { annotation(LocalStorage.stateAnnotation) == "new" }

    func annotation(_ key: String) -> String? { volume.annotation(key) }

    var runMark: RunMark? { RunMark(on: volume) }

    /// The kind of the node's present error.
    var failure: VolumeResult? {
        guard annotation(VolumeKeys.error) != nil else { return nil }
        return annotation(VolumeKeys.failure).flatMap(VolumeResult.init)
    }

    /// Whether the directory that a restore should have made is still missing.
    var lacksDirectory: Bool {
        request == nil && !settlement.isEmpty && !isMounted && failure?.isFailedRestore == true
    }

    /// The moment that "the last backup" means; nil for now. A restore point has the data that a user
    /// wanted replaced, so a repeated restore must not choose it.
    var lastRegularSeconds: Int64? {
        annotation(Self.restorePointsSince).flatMap(Timestamp.seconds).map { $0 - 1 }
    }

    private var createdSeconds: Int64 { volume.creation.seconds }

    /// Why it is not backed up on schedule; nil if it is.
    var exemption: String? {
        if policy?.isRehearsal == true { return "a rehearsal takes no backups" }
        guard policy?.backsUpVolumes == true else {
            return policy?.awaitsUpgrade == true
                ? "volume backups resume after the upgrade" : "volume backups are off"
        }
        if isFilling { return "it is being restored" }
        return reasonToOptOut
    }

    /// Whether its data is not wanted in any backup.
    var isOptedOut: Bool { reasonToOptOut != nil }

    private var reasonToOptOut: String? {
        if recorder?.includes(identity.namespace) == false { return "its claim is not recorded" }
        if choice == "false" { return "opted out" }
        guard claim?.annotation(VolumeKeys.enabled) != "true" else { return nil }
        if [claim?.json, namespace?.json, volume.json].contains(where: {
            Resource($0 ?? .null).isExcludedFromBackup
        }
        ) {
            return "excluded by the label " + Resource.backupExclusion
        }
        if isExcludedByPod { return "excluded by its pod's backup-volumes-excludes" }
        return recorder != nil && claim?.controller?.kind?.kind == "Pod"
            ? "it goes with its pod" : nil
    }

    private var choice: String? {
        claim?.annotation(VolumeKeys.enabled)
            ?? namespace?.annotation(VolumeKeys.enabled)
    }

    /// Whether its backups are in a location that the policy no longer names, or are those of an earlier claim.
    var isLeftBehind: Bool {
        guard let policy, !policy.isRehearsal, let place = annotation(Self.place) else {
            return false
        }
        return
            (!place.hasPrefix(policy.locationMark)
            || annotation(Self.claimUID) ?? identity.uid != identity.uid)
            && annotation(Self.restoredAt) == nil
    }

    /// Whether a backup is to be taken now.
    var isDue: Bool {
        exemption == nil && (runMark != nil || dueSeconds ?? .max <= nowSeconds)
    }

    /// When the next backup is due if no run asks for it; nil for never.
    var dueSeconds: Int64? {
        guard exemption == nil, let policy, let schedule = try? BackupSchedule(policy.settings)
        else { return nil }
        if isLeftBehind { return nowSeconds }
        func next(after seconds: Int64) -> Int64 {
            schedule.next(after: [seconds * 1_000], now: nowSeconds * 1_000) / 1_000
        }
        if let restored = annotation(Self.restoredAt).flatMap(Timestamp.seconds) {
            return min(next(after: restored), restored + 60)
        }
        // A volume goes on by itself while the cluster's snapshots fail, and repeats a backup that has failed.
        let grace: Int64 = annotation(VolumeKeys.error) == nil ? Self.runGraceSeconds : 0
        let run: Int64? = Timestamp.seconds(policy.object.status.lastSnapshotTime).map(next(after:))
        func due(after seconds: Int64) -> Int64 {
            (run.flatMap { $0 > seconds ? $0 : nil } ?? next(after: seconds)) + grace
        }
        guard let last = annotation(VolumeKeys.lastBackup).flatMap(Timestamp.seconds) else {
            return min(due(after: createdSeconds), createdSeconds + Self.firstBackupSeconds)
        }
        return due(after: last)
    }

    /// What an operator has to act on.
    var problem: String? {
        if restore?.phase == .stalled || hasFillingMark {
            return "its restore has not finished, and its workload may be scaled to zero. "
                + VolumeKeys.overwriteAdvice
        }
        if isBackupLost, exemption == nil {
            return
                "its last backup is missing from the location. Put the files back, or run: keelson volume backup \(identity.name) -n \(identity.namespace)"
                + (annotation(VolumeKeys.error).map { ". The last " + $0 } ?? "")
        }
        // A node clears the error of a volume that has become exempt.
        if recorder == nil || exemption == nil,
            let error = annotation(VolumeKeys.error) ?? annotation(Self.drillError)
        {
            return error
        }
        if let choice, !["true", "false"].contains(choice) {
            return "invalid \(VolumeKeys.enabled) \(GoText.quoted(choice)): expected true or false"
        }
        if exemption == nil, !isSupported {
            return
                "nothing backs up its volume, which is no local-path, CSI or NFS file system. Back it up by other "
                + "means, then run: keelson annotate pvc \(identity.name) -n \(identity.namespace) "
                + "\(VolumeKeys.enabled)=false"
        }
        if exemption == nil, isLeftBehind {
            return "the backup location has changed, and has no backup of it yet: "
                + (annotation(VolumeKeys.activity) ?? "\(reader) is about to take one")
        }
        guard !isNew, let due = dueSeconds, nowSeconds - due > Self.overdueSeconds else {
            return nil
        }
        return "its backup is overdue by \(HumanDuration.text(seconds: nowSeconds - due)): "
            + (annotation(VolumeKeys.activity)
                ?? (isMounted && recorder == nil
                    ? "it is backed up only while a pod mounts it" : "check \(reader)"))
    }

    /// The marks of the last restores. They stay on the policy and the claim for ever, so the
    /// volume notes the ones that it has seen: a disk that is not mounted a year later must not be
    /// replaced by that day's backup.
    private var clusterMark: String? {
        policy?.object.annotation(BackupPolicy.restoredToAnnotation)
    }

    var claimMark: String? { VolumeKeys.mark(of: claim?.json) }

    /// Mounted storage is outside the cluster, and has outlived it.
    private var isClusterRestored: Bool {
        !isMounted && clusterMark != nil && clusterMark != annotation(VolumeKeys.settledCluster)
            && createdSeconds <= (policy?.restoredToMilliseconds ?? 0) / 1_000
    }

    private var isClaimRestored: Bool {
        claimMark != nil && claimMark != annotation(VolumeKeys.settledClaim)
    }

    var isRestorePending: Bool { request?.action == .restore || isClaimRestored }

    /// The annotations that end the pending restores; empty if there are none.
    var settlement: [String: String?] {
        guard isClusterRestored || isClaimRestored else { return [:] }
        return [
            VolumeKeys.settledCluster: clusterMark, VolumeKeys.settledClaim: claimMark,
            VolumeKeys.error: nil, VolumeKeys.activity: nil,
        ]
    }

    /// A request that is void on a volume with data: it does not allow overwriting, or it came
    /// back with the cluster's backup and was done long ago.
    var isRequestVoid: Bool {
        guard let request, request.action == .restore, request.target == nil else { return false }
        return (!request.overwrites && request.path == nil) || request.isCancelled
            || isClusterRestored
    }

    /// Nil if no restore is pending.
    func source() throws(VolumeError) -> Source? {
        if let request, request.action == .restore {
            if request.isCancelled { throw VolumeError(VolumeKeys.cancelled) }
            let limit: Int64? = isClusterRestored ? policy?.restoredToMilliseconds : nil
            return Source(
                claim: request.source ?? identity,
                seconds: request.seconds ?? limit.map { $0 / 1_000 })
        }
        guard isClaimRestored else {
            guard isClusterRestored else { return nil }
            return Source(
                claim: identity, seconds: policy?.restoredToMilliseconds.map { $0 / 1_000 })
        }
        let text: String =
            claim?.annotation(VolumeKeys.restoreSource) ?? identity.description
        guard let source = ClaimIdentity(parsing: text) else {
            throw VolumeError("invalid \(VolumeKeys.restoreSource): expected NAMESPACE/NAME/UID")
        }
        guard source.namespace == identity.namespace else {
            throw VolumeError(
                "\(VolumeKeys.restoreSource) names another namespace, whose data only keelson "
                    + "restore --to-namespace copies")
        }
        guard let time = claim?.annotation(VolumeKeys.restoreTime) else {
            let limit: Int64? = policy?.isRehearsal == true ? policy?.restoredToMilliseconds : nil
            return Source(claim: source, seconds: limit.map { $0 / 1_000 })
        }
        guard let seconds = Timestamp.seconds(time) else {
            throw VolumeError("invalid \(VolumeKeys.restoreTime): expected an RFC 3339 time")
        }
        return Source(claim: source, seconds: seconds)
    }

    /// A claim's annotation reaches only the backups of its own namespace, not those of an earlier
    /// one of the same name, which may have been another tenant's.
    /// - Parameter namespaceUID: that of the backup; where it is unknown, the backup's time decides.
    func mayRestore(_ backup: VolumeBackup, of source: Source, namespaceUID: String?) -> Bool {
        guard request?.action != .restore, source.claim != identity else { return true }
        if let namespaceUID { return namespaceUID == self.namespaceUID }
        return backup.seconds > namespace?.metadata.creationTimestamp?.seconds ?? .max
    }

    func order(hasData: Bool) -> VolumeTask {
        var order: VolumeTask = VolumeTask()
        // Its first pod is about to make the directory, or a restore to bring its claim.
        if !hasData { order.checkSeconds = 5 }
        guard claim != nil else { return order }
        if let request, hasData ? !isRequestVoid : request.action == .restore && request.path == nil
        {
            order.action = request.action
            order.request = request.id
            order.prefersKept = request.action == .restore && !request.overwrites
            order.mayStartEmpty = request.source != nil && (isNew || isMounted) && !hasData
            (order.kept, order.path) = (request.kept, request.path)
            // The last request was for the restore point. If that has failed, the user has given --allow-data-loss.
            // A scheduled backup that has failed since then shows no such thing.
            let allowsDataLoss: Bool =
                volume.lastOutcome.error != nil && annotation(VolumeKeys.error) != nil
            // The target of a move has at most an outdated copy.
            order.savesFirst =
                request.overwrites && policy?.backsUpVolumes == true
                && request.target == nil
                && (annotation(Self.restorePointsSince) != nil || exemption == nil)
                && !allowsDataLoss
        } else if !hasData, isClaimRestored || isClusterRestored {
            order.action = .restore
            order.prefersKept = true
            order.mayStartEmpty = isNew || isMounted
        } else if hasData, let due = dueSeconds {
            order.action = isDue ? .backup : .idle
            order.checkSeconds = max(1, min(order.checkSeconds, due - nowSeconds))
        }
        return order
    }
}

extension PersistentVolume {
    /// How the last request ended. A damaged annotation reads as absent.
    var lastOutcome: KeelsonV1.VolumeOutcome {
        .init(annotation(VolumeKeys.outcome).flatMap { try? JSON(parsing: $0) } ?? .null)
    }
}
