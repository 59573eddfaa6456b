internal import BackupPolicies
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

    /// The last backup at or before a moment. A location that cannot have it is not asked.
    func backup(of claim: ClaimIdentity, atOrBefore seconds: Int64?) async throws
        -> (backup: VolumeBackup, location: VolumeLocation)?
    {
        let beginnings: [Int64] = ancestors.map(\.untilSeconds) + [.min]
        for (location, beginning) in zip([own] + ancestors, beginnings)
        where seconds ?? .max > beginning {
            if let backup = try await Self.list(claim, location).last(atOrBefore: seconds) {
                return (backup, location)
            }
        }
        return nil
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
    func safetyMarks(of claim: ClaimIdentity) async throws -> [SafetyMark] {
        var marks: [SafetyMark] = try await VolumeArchive.with(own) {
            try $0.safetyMarks(of: claim)
        }
        for location in ancestors {
            marks +=
                (try? await VolumeArchive.with(location) { try $0.safetyMarks(of: claim) }) ?? []
        }
        return marks
    }

    /// The backups of the earlier claims of the same name, the oldest first.
    func earlierBackups(of claim: ClaimIdentity, namespaceUID: String) async throws -> [(
        claim: ClaimIdentity, backup: VolumeBackup
    )] {
        let claims: [ClaimIdentity] = try await VolumeArchive.with(own) {
            try $0.predecessors(of: claim, namespaceUID: namespaceUID)
        }
        var found: [(claim: ClaimIdentity, backup: VolumeBackup)] = []
        for earlier in claims { found += try await backups(of: earlier).map { (earlier, $0) } }
        return found.sorted { $0.backup.milliseconds < $1.backup.milliseconds }
    }

    private static func list(_ claim: ClaimIdentity, _ location: VolumeLocation) async throws
        -> [VolumeBackup]
    {
        try await VolumeArchive.with(location) { try $0.backups(of: claim) }
            .filter { $0.seconds <= location.untilSeconds }
    }
}
