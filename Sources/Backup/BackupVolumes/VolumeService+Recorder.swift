package import BackupArchive
package import BackupPlan
internal import BackupScheduling
package import EtcdServer
package import Messages
package import Objects
package import ResourceModel
package import VolumeProtocol

/// What stands for the BackupPolicy in a recorder.
package struct RecorderSettings: Sendable {
    let location: VolumeLocation
    /// Whether the claims of a namespace are recorded.
    let includes: @Sendable (String) -> Bool

    package init(
        _ backups: BackupSettings, keys: BackupKeys, backsUpVolumes: Bool,
        includes: @escaping @Sendable (String) -> Bool
    ) throws {
        var settings = try ResolvedBackupPolicy(
            BackupPolicy(backups, backsUpVolumes: backsUpVolumes), secret: nil)
        settings.keys = keys
        location = VolumeLocation(
            settings: settings, directory: ClusterLineage.volumeDirectory(of: ""))
        self.includes = includes
    }
}

/// A claim that a recorder is to back up.
package struct DueClaim: Sendable {
    package let identity: ClaimIdentity
    package let claim: PersistentVolumeClaim
    package let volume: PersistentVolume
    /// The ID of a user's request.
    package let request: String?
    /// Whether a backup run waits for it.
    package let isAsked: Bool
    package let needsDrill: Bool
    /// Whether a restore holds the claim, and waits for this backup.
    package let isPartOfRestore: Bool

    init(_ situation: VolumeBackupState) {
        (identity, request) = (situation.identity, situation.request?.id)
        (claim, volume) = (
            situation.claim ?? .absent, situation.volume
        )
        (isPartOfRestore, isAsked) = (situation.restore != nil, situation.runMark == .asked)
        let last: Int64 =
            situation.annotation(VolumeBackupState.lastDrill).flatMap(Timestamp.seconds) ?? 0
        needsDrill =
            situation.annotation(VolumeBackupState.drillError) != nil
            || (request == nil && situation.nowSeconds - last > 86_400)
    }
}

/// A recorder takes the part of every volume's node.
extension VolumeService {
    /// The claims that are due or asked for, each with the other claims of its pod, and the seconds until the next one is.
    package func dueClaims() async throws -> (groups: [[DueClaim]], waitSeconds: Int64) {
        var (groups, wait): ([[DueClaim]], Int64) = ([], 60)
        func isDue(_ situation: VolumeBackupState) -> Bool {
            situation.request != nil || situation.isDue
        }
        let bound: [VolumeBackupState] = try await situations(in: nil).compactMap(\.1)
        // Such a claim may be released, or ask for a backup, at any moment.
        if bound.contains(where: {
            $0.restore?.phase == .saving || ($0.request != nil && !$0.allowsBackup)
        }) {
            wait = 0
        }
        let all: [VolumeBackupState] = bound.filter {
            $0.isSupported && $0.allowsBackup
                && ($0.request != nil || $0.runMark != nil || $0.claim?.isTerminating != true)
        }
        for situation in all where !isDue(situation) {
            wait = min(wait, (situation.dueSeconds ?? .max) - situation.nowSeconds)
        }
        for (namespace, var rest) in Dictionary(grouping: all, by: \.identity.namespace)
        where rest.contains(where: isDue) {
            let pods: [Pod] = try await pods(in: namespace)
            let excluded = Set(pods.flatMap(\.excludedClaims))
            let shared = ClaimGroups(pods)
            for index in rest.indices {
                rest[index].isExcludedByPod = excluded.contains(rest[index].identity.name)
            }
            rest.removeAll { $0.exemption != nil && $0.request == nil }
            while let first = rest.first(where: isDue) {
                let name: String = first.identity.name
                // The others of a restore point's pod get their own, which expire nothing.
                let names: [String] =
                    [name]
                    + (first.request?.isRestorePoint == true ? [] : shared.members(with: name))
                groups.append(rest.filter { names.contains($0.identity.name) }.map(DueClaim.init))
                rest.removeAll { names.contains($0.identity.name) }
            }
        }
        return (groups, wait)
    }

    /// A request of `NodeRoutes`.
    @discardableResult
    package func post(_ verb: String, _ body: JSON = .emptyObject, for due: DueClaim) async throws
        -> JSON
    {
        let call = VolumeCall(
            method: "POST", path: ["node", due.volume.name, verb], query: { _ in nil },
            body: body.encoded, node: nil, isAdministrator: true
        ) { _, _, _, _ in }
        return try JSON(parsing: await respond(to: call))
    }

    /// - Parameter opened: the response to `open`.
    package func repository(of due: DueClaim, _ opened: KeelsonV1.Repository) async throws
        -> StoredRepository
    {
        StoredRepository(
            claim: due.identity, password: opened.password,
            location: try await locations().own, isWritable: true)
    }

    /// A backup for a user who could mount its claim. That of an earlier namespace of the name takes these rights in all namespaces.
    /// - Parameter seconds: nil for the last backup that is no restore point.
    package func saved(_ claim: ClaimIdentity, atOrBefore seconds: Int64?, for call: VolumeCall)
        async throws -> SavedVolume?
    {
        guard [claim.namespace, claim.name].allSatisfy(NameRule.dns1123Subdomain.allows) else {
            throw APIFailure.badRequest("not the name of a namespace or a claim")
        }
        func authorize(in namespace: String) async throws {
            try await call.authorize("get", "persistentvolumeclaims", namespace, claim.name)
            try await call.authorize("create", "pods", namespace, "")
        }
        try await authorize(in: claim.namespace)
        var limit: Int64? = seconds
        if limit == nil,
            let live = try await object("persistentvolumeclaims", claim.name, in: claim.namespace)
        {
            limit = try await situation(ofVolume: PersistentVolumeClaim(live).spec.volumeName)?
                .lastRegularSeconds
        }
        guard let saved = try await locations().saved(claim, atOrBefore: limit) else { return nil }
        if try await object("namespaces", claim.namespace).map({ Resource($0).uid }) ?? ""
            != saved.namespaceUID
        {
            try await authorize(in: "")
        }
        return saved
    }

    /// Checks a claim's backups as a cluster's drill does, and notes the result on its volume.
    /// - Parameter check: has restic read the repository, with the share of that day.
    package func drill(
        _ due: DueClaim, check: (StoredRepository, _ day: Int64) async throws -> Void
    ) async throws {
        let now: Int64 = Self.nowMilliseconds / 1_000
        var changes: [String: String?] = [
            VolumeBackupState.drillError: nil,
            VolumeBackupState.lastDrill: Timestamp.text(seconds: now),
        ]
        do {
            let result: VolumeCheck.Result = try await VolumeArchive.with(try await locations().own)
            {
                try VolumeCheck.share(of: due.identity, in: $0, day: now / 86_400)
            }
            if let problem = result.problems.first { throw VolumeError(problem) }
            for repository in result.repositories { try await check(repository, now / 86_400) }
        } catch {
            changes = [
                VolumeBackupState.drillError: "backup drill failed: \(error)",
                VolumeBackupState.lastDrill: nil,
            ]
        }
        try await annotate("/api/v1/persistentvolumes/" + due.volume.name, changes)
    }
}
