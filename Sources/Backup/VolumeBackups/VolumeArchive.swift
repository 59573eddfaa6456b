internal import BackupArchive
internal import BackupPolicies
internal import Backups
internal import Dispatch
internal import Primitives
internal import ResourceModel
internal import VolumeProtocol

/// The volumes in a backup location: a restic repository for each claim, with its own random
/// password, which is kept encrypted with the cluster's key
/// (docs/internals/formats/volume-backups.md).
struct VolumeArchive {
    let storage: any VolumeStorage
    private let location: VolumeLocation

    private var settings: ResolvedBackupPolicy { location.settings }

    /// Runs `body` outside the cooperative pool.
    /// - Throws: `VolumeError`, which names the location.
    static func with<Value: Sendable>(
        _ location: VolumeLocation,
        _ body: @escaping @Sendable (VolumeArchive) throws -> Value
    ) async throws -> Value {
        let result: Result<Value, any Error> = await withCheckedContinuation { continuation in
            DispatchQueue(label: "keelson.volume-archive").async {
                continuation.resume(
                    returning: Result {
                        try body(
                            VolumeArchive(
                                storage: try openVolumeStorage(location), location: location))
                    })
            }
        }
        return try result.mapError { VolumeError("\(location.settings.policy.location): \($0)") }
            .get()
    }

    /// The oldest first. Needs no key.
    func backups(of claim: ClaimIdentity) throws -> [VolumeBackup] {
        try storage.list(claim.repository + "/backups").compactMap { VolumeBackup(name: $0.name) }
            .sorted { $0.milliseconds < $1.milliseconds }
    }

    /// The password of a claim's repository, for a restore. Earlier releases recorded no namespace.
    func access(to claim: ClaimIdentity) throws -> (password: String, namespaceUID: String?) {
        let json: JSON? = try record(claim.repository)?.json
        guard let password = json["password"].stringValue else {
            throw VolumeError("\(location.directory)/claims/\(claim.repository) is missing")
        }
        return (password, json["namespaceUID"].stringValue)
    }

    /// The password for a backup: made at the first, and encrypted again after a change of the key.
    func preparedPassword(of claim: ClaimIdentity, cluster: String, namespaceUID: String) throws
        -> String
    {
        let found: (json: JSON, isCurrent: Bool)? = try record(claim.repository)
        if found == nil, try storage.size(of: claim.repository + "/config") != nil {
            return try access(to: claim).password
        }
        let password: String =
            found?.json["password"].stringValue
            ?? Base64.encode((0..<33).map { _ in UInt8.random(in: 0...255) })
        let wanted: JSON = [
            "claim": .string(claim.description), "cluster": .string(cluster),
            "namespaceUID": .string(namespaceUID), "password": .string(password),
        ]
        if found?.json != wanted || found?.isCurrent != true { try save(wanted, claim.repository) }
        return password
    }

    /// Whether `restic init` has finished. What an interrupted one has left would stop the next, and
    /// so would the files of a backup that began in another repository.
    func isInitialized(_ claim: ClaimIdentity) throws -> Bool {
        let root: String = claim.repository
        guard try storage.size(of: root + "/config") == nil else { return true }
        guard try storage.list(root + "/snapshots").isEmpty else {
            throw VolumeError("\(location.directory)/\(root)/config is missing")
        }
        for file in try storage.list(root) { try storage.remove("\(root)/\(file.name)") }
        return false
    }

    /// Records a backup and applies the retention. One backup more is kept than of snapshots, so
    /// that the oldest snapshot has one from before it.
    /// - Returns: whether restic should prune.
    func commit(_ backup: VolumeBackup, of claim: ClaimIdentity) throws -> Bool {
        let root: String = claim.repository
        guard try storage.size(of: "\(root)/snapshots/\(backup.snapshot)") != nil else {
            throw VolumeError("snapshot \(backup.snapshot) was not stored")
        }
        try storage.write("\(root)/backups/\(backup.name)", [])
        let all: [VolumeBackup] = try backups(of: claim)
        let expired: Set<String> = Self.expired(all, settings.policy, nowSeconds: backup.seconds)
        for name in expired { try storage.remove("\(root)/backups/\(name)") }
        let kept: Set<String> = Set(all.filter { !expired.contains($0.name) }.map(\.snapshot))
        // This is all that `restic forget` does. It also takes first passes and interrupted runs.
        for file in try storage.list(root + "/snapshots") where !kept.contains(file.name) {
            try storage.remove("\(root)/snapshots/\(file.name)")
        }
        return !expired.isEmpty
    }

    /// - Parameter backups: the oldest first.
    static func expired(
        _ backups: [VolumeBackup], _ policy: BackupPolicy, nowSeconds: Int64
    ) -> Set<String> {
        var retention: BackupFolder.Retention = BackupFolder.Retention(
            count: policy.settings.count,
            ageSecondsMax: policy.settings.ageNanosecondsMax.map { $0 / 1_000_000_000 })
        retention.daily = policy.settings.daily
        retention.weekly = policy.settings.weekly
        retention.monthly = policy.settings.monthly
        let entries: [BackupFolder.Entry] = backups.reversed().map {
            BackupFolder.Entry(name: $0.name, state: .success(0), writtenSeconds: $0.seconds)
        }
        let plan: RetentionPlan = RetentionPlan(
            entries, segments: [], retention, nowSeconds: nowSeconds)
        return Set(plan.snapshots.dropFirst().map(\.name))
    }

    /// Removes the repositories of a cluster's deleted claims, once no snapshot is left that has
    /// the claim. The record goes last, so that an interrupted pass is continued.
    /// - Parameter live: the repositories of the claims and volumes that exist.
    func sweep(cluster: String, live: Set<String>, nowSeconds: Int64) throws {
        let names: [String] = try storage.list("claims").map(\.name).filter { !live.contains($0) }
        guard !names.isEmpty else { return }
        let times: [Int64] = try openBackupStore(
            settings.policy.location, s3: settings.s3Configuration
        ).list("", after: nil).compactMap { SnapshotName($0.name)?.milliseconds }
        let horizon: Int64 = min(
            (times.min() ?? 0) / 1_000, nowSeconds - settings.policy.keepDeletedMilliseconds / 1_000
        )
        for name in names {
            // One that has another key may be another cluster's.
            guard var json = (try? record(name))?.json, json["cluster"].stringValue == cluster
            else { continue }
            guard let gone = json["goneSeconds"].integerValue else {
                json["goneSeconds"] = .integer(nowSeconds)
                try save(json, name)
                continue
            }
            guard gone < horizon else { continue }
            for directory in [name + "/backups", name] {
                for file in try storage.list(directory) {
                    try storage.remove("\(directory)/\(file.name)")
                }
            }
            try storage.remove("claims/" + name)
        }
    }

    private func record(_ repository: String) throws -> (json: JSON, isCurrent: Bool)? {
        let name: String = "claims/" + repository
        guard let stored = try storage.read(name, offset: 0, count: nil) else { return nil }
        var content: Bytes = []
        var reader: PackReader = PackReader(
            path: "\(location.directory)/\(name)", keys: settings.keys
        ) {
            content += $0
        }
        do {
            try reader.write(stored)
            try reader.finish()
        } catch ArchiveError.wrongKey, ArchiveError.missingKey {
            throw VolumeError(
                "wrong encryption key: this volume's backups have a key that the Secret of "
                    + "backuppolicy/default lacks. Add it to encryptionKey as a further line")
        }
        return (try JSON(parsing: content), reader.header?.isCurrent(settings.keys) ?? false)
    }

    private func save(_ record: JSON, _ repository: String) throws {
        var stored: Bytes = []
        var writer: PackWriter = PackWriter(keys: settings.keys, compresses: false) { stored += $0 }
        try writer.write(record.encoded)
        try writer.finish()
        try storage.write("claims/" + repository, stored)
    }
}
