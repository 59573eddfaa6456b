internal import BackupCatalog
internal import BackupPlan
internal import BackupScheduling
internal import StoreModel
internal import VolumeProtocol

/// Where one cluster keeps its volume backups.
struct VolumeLocation: Sendable {
    let settings: ResolvedBackupPolicy
    /// Below the location of the settings.
    let directory: String
    /// Later backups there are not of this cluster's history.
    var untilSeconds: Int64 = .max
    var isReadOnly: Bool = false

    /// How volumes and records name it, without telling where it is.
    var place: String { "\(settings.policy.locationMark)/\(directory)" }
}

/// A cluster writes volume backups only to its own directory, and also reads those of the clusters
/// that it was restored from.
struct VolumeLocations: Sendable {
    let own: VolumeLocation
    /// The parent first.
    var ancestors: [VolumeLocation] = []

    static func read(_ settings: ResolvedBackupPolicy, _ store: any KeyValueClient) async throws
        -> VolumeLocations
    {
        let lineage: ClusterLineage = ClusterLineage(
            try await store.document(ClusterLineage.key, isLocal: true).value)
        var locations: VolumeLocations = VolumeLocations(
            own: VolumeLocation(
                settings: settings, directory: ClusterLineage.volumeDirectory(of: lineage.id),
                isReadOnly: lineage.isRehearsal))
        for ancestor in lineage.ancestors {
            locations.ancestors.append(
                VolumeLocation(
                    settings: try await settings.reading(ancestor, store),
                    directory: ClusterLineage.volumeDirectory(of: ancestor.id),
                    untilSeconds: ancestor.untilSeconds, isReadOnly: true))
        }
        return locations
    }

    /// What decides a claim's data at a moment, and where each backup is. A location that cannot matter is not asked.
    func history(of claim: ClaimIdentity, at seconds: Int64?) async throws -> (
        history: ClaimHistory, places: [String: VolumeLocation]
    ) {
        var history = ClaimHistory()
        var places: [String: VolumeLocation] = [:]
        var next: (claim: ClaimIdentity, seconds: Int64?)? = (claim, seconds)
        while let (claim, seconds) = next.take() {
            let beginnings: [Int64] = ancestors.map(\.untilSeconds) + [.min]
            for (location, beginning) in zip([own] + ancestors, beginnings)
            where seconds ?? .max > beginning {
                let part: ClaimHistory = try await VolumeArchive.with(location) {
                    try $0.history(of: claim)
                }
                history.backups += part.backups
                history.branches += part.branches
                for item in part.backups { places[item.backup.name] = location }
                if let branch = part.branch(of: claim, at: seconds) {
                    next = branch.source.map { ($0, branch.sourceSeconds) }
                    break
                }
                if part.backup(of: claim, at: seconds) != nil { break }
            }
        }
        return (history, places)
    }

    /// The last backup of the data that a claim had at a moment. After a restore it may be another claim's.
    func backup(of claim: ClaimIdentity, atOrBefore seconds: Int64?) async throws -> (
        claim: ClaimIdentity, backup: VolumeBackup, location: VolumeLocation
    )? {
        let (history, places): (ClaimHistory, [String: VolumeLocation]) = try await history(
            of: claim, at: seconds)
        return history.backup(of: claim, at: seconds).map {
            ($0.claim, $0.backup, places[$0.backup.name] ?? own)
        }
    }

    /// Notes that a claim has the data of a source from now on, unless its backups say so already. The restore
    /// does not wait long for that: the claim's next backup follows within a minute, and reports a failing location.
    func noteRestore(of claim: ClaimIdentity, from source: (claim: ClaimIdentity, seconds: Int64)?)
        async
    {
        guard !own.isReadOnly else { return }
        var branch = ClaimHistory.Branch(claim: claim, milliseconds: VolumeService.nowMilliseconds)
        if let source, source.claim.key == claim.key {
            (branch.source, branch.sourceSeconds) = source
        }
        await withTaskGroup { [branch] group in
            group.addTask {
                do {
                    let latest:
                        (claim: ClaimIdentity, backup: VolumeBackup, location: VolumeLocation)? =
                            try await backup(of: claim, atOrBefore: nil)
                    guard
                        latest?.claim != branch.source
                            || latest?.backup.seconds ?? 0 != branch.sourceSeconds
                    else { return }
                    try await VolumeArchive.with(own) {
                        try $0.writeMark("branches/" + branch.name, in: claim.repository)
                    }
                } catch {}
            }
            group.addTask { try? await Task.sleep(for: .seconds(5)) }
            await group.next()
            group.cancelAll()
        }
    }

    /// Nil also if the location fails, or takes long.
    func lastBackupIfQuick(of claim: ClaimIdentity) async -> VolumeBackup? {
        await withTaskGroup(of: VolumeBackup?.self) { group in
            group.addTask { try? await backup(of: claim, atOrBefore: nil)?.backup }
            group.addTask {
                try? await Task.sleep(for: .seconds(2))
                return nil
            }
            defer { group.cancelAll() }
            return await group.next() ?? nil
        }
    }

    /// The oldest first.
    func backups(of claim: ClaimIdentity) async throws -> [VolumeBackup] {
        var found: [VolumeBackup] = []
        var failure: (any Error)?
        for location in [own] + ancestors {
            do {
                found = try await Self.list(claim, location) + found
            } catch {
                failure = failure ?? error
            }
        }
        // The location of an ancestor may be gone for good.
        if let failure, found.isEmpty { throw failure }
        return found
    }

    /// An ancestor's location may be gone for good, and then has no backups to mark either.
    func safetyMarks(of claim: ClaimIdentity) async throws -> [String] {
        var files: [String] = try await VolumeArchive.with(own) {
            try $0.safetyMarks(of: claim).files
        }
        for location in ancestors {
            files +=
                (try? await VolumeArchive.with(location) { try $0.safetyMarks(of: claim).files })
                ?? []
        }
        return files
    }

    /// The backups of the earlier claims of the same name, the oldest first.
    func earlierBackups(of claim: ClaimIdentity, namespaceUID: String) async throws -> [ClaimHistory
        .Backup]
    {
        let claims: [ClaimIdentity] = try await VolumeArchive.with(own) {
            try $0.predecessors(of: claim, namespaceUID: namespaceUID)
        }
        var found: [ClaimHistory.Backup] = []
        for earlier in claims {
            found += try await backups(of: earlier).map { ClaimHistory.Backup($0, of: earlier) }
        }
        return found.sorted { $0.backup.milliseconds < $1.backup.milliseconds }
    }

    /// The last backup of any earlier claim of the same name, for advice. A location that fails has none.
    func lastBackup(ofPredecessorOf claim: ClaimIdentity) async -> VolumeBackup? {
        var found: [VolumeBackup] = []
        for location in [own] + ancestors {
            let claims: [ClaimIdentity]? = try? await VolumeArchive.with(location) {
                try $0.predecessors(of: claim, namespaceUID: nil)
            }
            for earlier in claims ?? [] { found += (try? await Self.list(earlier, location)) ?? [] }
        }
        return found.max { $0.milliseconds < $1.milliseconds }
    }

    private static func list(_ claim: ClaimIdentity, _ location: VolumeLocation) async throws
        -> [VolumeBackup]
    {
        try await VolumeArchive.with(location) { try $0.backups(of: claim) }
            .filter { $0.seconds <= location.untilSeconds }
    }
}
