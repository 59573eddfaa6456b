internal import BackupPlan
internal import Objects
internal import ResourceModel
internal import VolumeProtocol

/// The claims that share a pod are saved at one instant, and their pods start only once all are restored.
extension VolumeService {
    /// The volumes that a node backs up together with this one.
    /// - Parameter pods: those of its namespace.
    func partners(of state: VolumeBackupState, among pods: [Pod]) async throws -> [String] {
        let excluded: [String] = pods.flatMap(\.excludedClaims)
        // A node can freeze only its own pods.
        let local: [Pod] = pods.filter { $0.nodeName == state.node }
        var volumes: [String] = []
        for var other in try await others(inGroupOf: state, among: local) {
            other.isExcludedByPod = excluded.contains(other.identity.name)
            guard other.joinsBackups else { continue }
            let users: [Pod] = pods.filter {
                $0.claimsByVolume.values.contains(other.identity.name)
            }
            let isHere: Bool =
                other.isMounted
                ? try await elect(state.node, for: &other, pods: users) : other.node == state.node
            if isHere { volumes.append(other.name) }
        }
        return volumes
    }

    /// Call it before a restore stops a volume's pods. Their replacements would otherwise run on this volume's
    /// earlier data, and on the present data of a partner whose download takes longer.
    func holdPartners(of state: VolumeBackupState) async throws {
        let pods: [Pod] = try await pods(in: state.identity.namespace)
        for other in try await others(inGroupOf: state, among: pods)
        where other.awaitsOverwrite && other.annotation(VolumeKeys.hold) == nil {
            try await annotate(other, [VolumeKeys.hold: "true"])
        }
    }

    private func others(inGroupOf state: VolumeBackupState, among pods: [Pod]) async throws
        -> [VolumeBackupState]
    {
        let claim: ClaimIdentity = state.identity
        var found: [VolumeBackupState] = []
        for name in ClaimGroups(pods).members(with: claim.name) where name != claim.name {
            guard let json = try await object("persistentvolumeclaims", name, in: claim.namespace),
                case let other = PersistentVolumeClaim(json), !other.spec.volumeName.isEmpty,
                let bound = try await situation(ofVolume: other.spec.volumeName),
                bound.identity == ClaimIdentity(other)
            else { continue }
            found.append(bound)
        }
        return found
    }
}

extension VolumeBackupState {
    /// Whether the backup of a partner takes this volume along. Where that fails, so do all. Only a volume whose first
    /// backup has failed is left behind, since it has no earlier backup that would be restored beside theirs.
    var joinsBackups: Bool {
        let isNeverSaved: Bool =
            annotation(VolumeKeys.lastBackup) == nil && annotation(VolumeKeys.error) != nil
        let isPlainRequest: Bool =
            request.map { $0.action == .backup && !$0.isRestorePoint } ?? true
        return exemption == nil && isPlainRequest && !isNeverSaved && settlement.isEmpty
            && annotation(VolumeKeys.hold) == nil && !volume.isTerminating
    }

    var awaitsOverwrite: Bool {
        guard let request, request.action == .restore else { return false }
        return request.overwrites && !request.isCancelled
    }

    /// The time of a backup that a node commits: that of its partners, if it names a plausible one.
    static func time(ofBackupAt given: Int64, nowMilliseconds now: Int64) -> Int64 {
        (now - 3_600_000...now + 60_000).contains(given) ? given : now
    }
}
