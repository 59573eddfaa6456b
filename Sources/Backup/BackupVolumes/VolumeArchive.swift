internal import BackupArchive
internal import BackupCatalog
internal import BackupPlan
internal import BackupScheduling
internal import HostSystem
internal import Messages
internal import Primitives
internal import ResourceModel
internal import Synchronization
internal import VolumeData
internal import VolumeProtocol

/// The volumes in a backup location: a restic repository for each claim, with its own random
/// password, which is kept encrypted with the cluster's key
/// (docs/internals/formats/volume-backups.md).
struct VolumeArchive {
    /// By repository, whose name is the digest of its claim's identity.
    private static let identities = Mutex<[String: ClaimIdentity]>([:])

    let storage: any VolumeStorage
    let location: VolumeLocation
    var isStopped: () -> Bool = { false }

    private var settings: ResolvedBackupPolicy { location.settings }

    /// Runs `body` outside the cooperative pool. After a cancellation it has five seconds to finish, and
    /// then its requests fail, so that a stalled bucket does not hold up a shutdown.
    /// - Throws: `VolumeError`, which names the location.
    static func with<Value: Sendable>(
        _ location: VolumeLocation,
        _ body: @escaping @Sendable (VolumeArchive) throws -> Value
    ) async throws -> Value {
        let deadline = Mutex<ContinuousClock.Instant?>(nil)
        let isStopped: @Sendable () -> Bool = {
            deadline.withLock { $0.map { $0 < .now } ?? false }
        }
        let work: @Sendable () throws -> Value = {
            let storage: any VolumeStorage = try openVolumeStorage(location, isStopped: isStopped)
            return try body(
                VolumeArchive(storage: storage, location: location, isStopped: isStopped))
        }
        let result: Result<Value, any Error> = await withTaskCancellationHandler {
            await runBlocking { Result(catching: work) }
        } onCancel: {
            deadline.withLock { $0 = .now + .seconds(5) }
        }
        return try result.mapError { VolumeError("\(location.settings.policy.directory): \($0)") }
            .get()
    }

    /// The oldest first. Needs no key.
    func backups(of claim: ClaimIdentity) throws -> [VolumeBackup] {
        try storage.list(claim.repository + "/backups").compactMap { VolumeBackup(name: $0.name) }
            .sorted { $0.milliseconds < $1.milliseconds }
    }

    /// Needs no key.
    func history(of claim: ClaimIdentity) throws -> ClaimHistory {
        var history = ClaimHistory(
            try backups(of: claim).filter { $0.seconds <= location.untilSeconds }.map {
                ClaimHistory.Backup($0, of: claim)
            })
        history.branches = try storage.list(claim.repository + "/branches").compactMap {
            ClaimHistory.Branch(name: $0.name, of: claim)
        }
        .filter { $0.milliseconds / 1_000 <= location.untilSeconds }
        return history
    }

    /// The earlier claims of the same name. Those of an earlier namespace of the same name are left
    /// out, since it may have been another tenant's.
    /// - Parameter namespaceUID: nil includes those.
    func predecessors(of claim: ClaimIdentity, namespaceUID: String?) throws -> [ClaimIdentity] {
        try storage.list("claims").filter { $0.name != claim.repository }.compactMap { file in
            let known: ClaimIdentity? = Self.identities.withLock { $0[file.name] }
            if let known, known.key != claim.key { return nil }
            // A record that has another key or is damaged opens no backup; a drill reports it.
            let record = StoredV1.RepositoryRecord(
                (try? document("claims/" + file.name))?.json ?? .null)
            guard let other = ClaimIdentity(parsing: record.claim), other.repository == file.name
            else { return nil }
            Self.identities.withLock { if $0.count < 100_000 { $0[file.name] = other } }
            return other.key == claim.key
                && (namespaceUID == nil || record.namespaceUID == namespaceUID) ? other : nil
        }
    }

    /// The password of a claim's repository, for a restore. Earlier releases recorded no namespace.
    func access(to claim: ClaimIdentity) throws -> (password: String, namespaceUID: String?) {
        let record = StoredV1.RepositoryRecord(
            try document("claims/" + claim.repository)?.json ?? .null)
        guard let password = record.password else {
            throw VolumeError("\(location.directory)/claims/\(claim.repository) is missing")
        }
        return (password, record.namespaceUID)
    }

    /// The password for a backup: made at the first, and encrypted again after a change of the key.
    func preparedPassword(of claim: ClaimIdentity, cluster: String, namespaceUID: String) throws
        -> String
    {
        if settings.needsKey { try settings.checkPlainFiles(in: openCatalog()) }
        let found: (json: JSON, isCurrent: Bool)? = try document("claims/" + claim.repository)
        if found == nil, try storage.size(of: claim.repository + "/config") != nil {
            return try access(to: claim).password
        }
        let password: String =
            StoredV1.RepositoryRecord(found?.json ?? .null).password
            ?? Base64.encode((0..<33).map { _ in UInt8.random(in: 0...255) })
        let wanted = StoredV1.RepositoryRecord(
            claim: claim.description, cluster: cluster, namespaceUID: namespaceUID,
            password: password)
        if found?.json != wanted.json || found?.isCurrent != true {
            try save(wanted.json, as: "claims/" + claim.repository)
        }
        return password
    }

    /// Encrypts the passwords of a cluster's repositories with the first key, so that the others can be dropped.
    func reencrypt(cluster: String) throws {
        for name in try storage.list("claims").map({ "claims/" + $0.name }) {
            // One that has another key may be another cluster's.
            guard let found = try? document(name), !found.isCurrent,
                StoredV1.RepositoryRecord(found.json).cluster == cluster
            else { continue }
            try save(found.json, as: name)
        }
    }

    /// Whether the repository has been created. What an interrupted attempt has left would stop the next, and
    /// so would the files of a backup that began in another repository.
    func isInitialized(_ claim: ClaimIdentity) throws -> Bool {
        let root: String = claim.repository
        if try storage.size(of: root + "/config") != nil, try isOpenable(claim) { return true }
        // One listing decides and names what goes, so that a request that has stalled removes no later file.
        let files: [(name: String, bytes: Int)] = try storage.list(root)
        let kinds = Set(files.filter { $0.bytes > 0 }.map { BytePath($0.name).head })
        if kinds.contains("config") {
            if try isOpenable(claim) { return true }
        } else if kinds.contains("snapshots") {
            throw VolumeError("\(location.directory)/\(root)/config is missing")
        }
        // The config goes last, so that an interrupted pass is continued.
        let names: [String] = files.map(\.name).filter { BytePath($0).head != "branches" }
        for name in names.filter({ $0 != "config" }) + names.filter({ $0 == "config" }) {
            try storage.discard("\(root)/\(name)")
        }
        return false
    }

    /// False for a repository without a backup whose password, key and config do not belong together. A server can
    /// still write one of them after the node has begun again with another. From the first backup on, the inventory
    /// puts them back.
    private func isOpenable(_ claim: ClaimIdentity) throws -> Bool {
        let root: String = claim.repository
        guard try storage.size(of: root + "/inventory") == nil, try backups(of: claim).isEmpty
        else { return true }
        func content(_ name: String) throws -> Bytes {
            try storage.read("\(root)/\(name)", offset: 0, count: nil) ?? []
        }
        return try NewRepository.opens(
            keys: storage.list(root + "/keys").map { try content("keys/" + $0.name) },
            config: content("config"), password: access(to: claim).password)
    }

    /// Records a backup and applies the retention.
    /// - Parameter isRepaired: whether the node has rebuilt the index before it.
    /// - Parameter mayTrim: whether backups that the retention keeps may be removed to make room.
    /// - Returns: whether restic should prune, and whether such backups were removed.
    func commit(
        _ backup: VolumeBackup, of claim: ClaimIdentity, isRepaired: Bool, mayExpire: Bool,
        mayPrune: Bool, mayTrim: Bool = false
    )
        throws -> (prunes: Bool, isTrimmed: Bool)
    {
        let root: String = claim.repository
        guard try storage.size(of: "\(root)/snapshots/\(backup.snapshot)") != nil else {
            throw VolumeError("snapshot \(backup.snapshot) was not stored")
        }
        guard try isOpenable(claim) else {
            throw VolumeError("the repository has changed during the backup")
        }
        try storage.write("\(root)/backups/\(backup.name)", [])
        var inventory: VolumeInventory = try inventory(of: root) ?? VolumeInventory()
        if isRepaired, inventory.needsIndex {
            (inventory.needsIndex, inventory.wholeSinceMilliseconds) = (false, backup.milliseconds)
        }
        let history: ClaimHistory = try history(of: claim)
        let all: [VolumeBackup] = history.backups.map(\.backup)
        let space: LocalSpace? = mayExpire && mayTrim ? try LocalSpace(self) : nil
        let isShort: Bool =
            try space?.needsTrimming(
                repositoryBytes: storage.list(root + "/data").reduce(0) { $0 + Int64($1.bytes) },
                dataBytes: Int64(backup.dataBytes)) == true
        let expired: Set<String> =
            mayExpire
            ? try expired(history, of: claim, isShort: isShort, nowSeconds: backup.seconds) : []
        let kept: [VolumeBackup] = all.filter { !expired.contains($0.name) }
        // This is all that `restic forget` does. It also takes first passes and interrupted runs.
        let unused: [String] = try storage.list(root + "/snapshots").map(\.name).filter { name in
            !kept.contains { $0.snapshot == name }
        }
        let stale: [ClaimHistory.Branch] = history.branches.filter {
            $0.milliseconds < kept.first?.milliseconds ?? 0
        }
        let isRemoved: Bool = try
            (expired.map { "backups/" + $0 } + unused.map { "snapshots/" + $0 }
            + stale.map { "branches/" + $0.name })
            .allSatisfy { try storage.remove("\(root)/\($0)") }
        // restic does not prune while a snapshot lacks data.
        let prunes: Bool =
            (mayPrune || space != nil) && isRemoved && !expired.isEmpty && !inventory.needsIndex
            && kept.allSatisfy { $0.milliseconds >= inventory.wholeSinceMilliseconds }
        var names: [String] = kept.map(\.name)
        if isShort || inventory.backups?.allSatisfy(Set(all.map(\.name)).contains) != true {
            names += try amendRecords(
                of: claim, keeping: kept,
                reason: isShort
                    ? "its backup was removed to stay within spec.volumes.maxLocalSize"
                    : "its backup was lost")
        }
        inventory.backups = names
        try take(inventory, of: root, isPruning: prunes)
        return (prunes, isShort && !expired.isEmpty)
    }

    /// The whole location, with its snapshots and records.
    func openCatalog() throws -> any BackupStore {
        try openBackupStore(
            settings.policy.directory, isStopped: isStopped, secret: settings.secret,
            s3: settings.s3Configuration)
    }

    /// Since 1970.
    private func snapshotTimes() throws -> [Int64] {
        try openCatalog().scheduledSnapshots().map { $0.milliseconds / 1_000 }
    }

    /// What retention removes. Where space is short, the older half of what it would keep goes too, but nothing that a name or an undo needs.
    private func expired(
        _ history: ClaimHistory, of claim: ClaimIdentity, isShort: Bool, nowSeconds: Int64
    ) throws -> Set<String> {
        let all: [VolumeBackup] = history.backups.map(\.backup)
        guard
            isShort
                || !Self.expired(all, settings.policy, snapshots: [], nowSeconds: nowSeconds)
                    .isEmpty
        else { return [] }
        func needed(at seconds: Int64) -> Int64 {
            history.backup(of: claim, at: seconds)?.backup.seconds ?? seconds
        }
        let times: [Int64] = try snapshotTimes()
        var expired: Set<String> = Self.expired(
            all, settings.policy, snapshots: times + times.map(needed), nowSeconds: nowSeconds)
        if isShort { expired.formUnion(all.prefix(all.count / 2).map(\.name)) }
        let held: (backups: [String], seconds: [Int64]) = try records().heldByNames(
            nowSeconds: nowSeconds)
        let undoable: Set<Int64> = try safetyMarks(of: claim).held(
            nowMilliseconds: nowSeconds * 1_000)
        return expired.subtracting(
            held.backups + held.seconds.compactMap { all.last(atOrBefore: $0)?.name }
                + all.filter { undoable.contains($0.milliseconds) }.map(\.name))
    }

    /// - Returns: the lost backups that have a name. They stay in the inventory, so that each later backup looks again.
    private func amendRecords(
        of claim: ClaimIdentity, keeping backups: [VolumeBackup], reason: String
    ) throws -> [String] {
        try records().noteLosses(reason: reason) { entry, seconds in
            entry.uid == claim.uid && entry.place == location.place
                && ExpectedBackup(entry)?.isMet(by: backups, until: seconds) == false
        }
    }

    func records() throws -> BackupRecords { BackupRecords(try openCatalog(), keys: settings.keys) }

    /// One backup more is kept than of snapshots, and the last one before each snapshot: manual
    /// backups must not push that out.
    /// - Parameter backups: the oldest first.
    static func expired(
        _ backups: [VolumeBackup], _ policy: BackupPolicy, snapshots: [Int64], nowSeconds: Int64
    ) -> Set<String> {
        let entries: [BackupFolder.Entry] = backups.reversed().map {
            BackupFolder.Entry(name: $0.name, state: .success(0), writtenSeconds: $0.seconds)
        }
        let plan: RetentionPlan = RetentionPlan(
            entries, segments: [], policy.settings.retention, nowSeconds: nowSeconds)
        return Set(plan.snapshots.dropFirst().map(\.name))
            .subtracting(snapshots.compactMap { backups.last(atOrBefore: $0)?.name })
    }

    /// Removes the repositories of a cluster's deleted claims, once no snapshot is left that has
    /// the claim. The record goes last, so that an interrupted pass is continued.
    /// - Parameter live: the repositories of the claims and volumes that exist.
    func sweep(cluster: String, live: Set<String>, nowSeconds: Int64) throws {
        let names: [String] = try storage.list("claims").map(\.name).filter { !live.contains($0) }
        guard !names.isEmpty else { return }
        let horizon: Int64 = min(
            try snapshotTimes().min() ?? 0,
            nowSeconds - settings.policy.keepDeletedMilliseconds / 1_000)
        for name in names {
            // One that has another key may be another cluster's.
            guard
                var record = (try? document("claims/" + name)).map({
                    StoredV1.RepositoryRecord($0.json)
                }),
                record.cluster == cluster
            else { continue }
            guard let gone = record.goneSeconds else {
                record.goneSeconds = nowSeconds
                try save(record.json, as: "claims/" + name)
                continue
            }
            guard gone < horizon else { continue }
            for directory in [name + "/backups", name] {
                for file in try storage.list(directory) {
                    guard try storage.remove("\(directory)/\(file.name)") else { return }
                }
            }
            _ = try storage.remove("claims/" + name)
        }
    }

    /// A file that is encrypted with the cluster's key; nil if there is none.
    /// - Throws: `VolumeError` for a wrong key, `SnapshotError` for damage.
    func document(_ name: String) throws -> (json: JSON, isCurrent: Bool)? {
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
                "wrong encryption key: this volume's backups need an earlier key. Add it as a further line of the "
                    + "backups' key. If it is lost, delete \(location.directory)/\(name) and "
                    + "\(location.directory)/\(BytePath(name).name)/ in the location to start new backups"
            )
        }
        return (try JSON(parsing: content), reader.header?.isCurrent(settings.keys) ?? false)
    }

    func save(_ record: JSON, as name: String) throws {
        var stored: Bytes = []
        var writer: PackWriter = PackWriter(keys: settings.keys, compresses: true) { stored += $0 }
        try writer.write(record.encoded)
        try writer.finish()
        try storage.write(name, stored)
    }
}
