internal import Backups
package import ClusterAccess
internal import HostSystem
internal import Messages
internal import Objects
internal import ResourceModel
internal import Restoring
internal import VolumeBackups
internal import VolumeProtocol

/// Fills claims on a stock Kubernetes, with workers that run under the user's own permissions.
package final class ClaimFiller: VolumeFiller {
    package struct Settings: Sendable {
        let source: VolumeSource
        let endpoint: ClusterEndpoint
        let image: RecorderImage
        let overwrites: Bool
        /// For a pod to start or to end; nil for none.
        let timeout: Duration?
        let isQuiet: Bool

        package init(
            source: VolumeSource, endpoint: ClusterEndpoint, image: RecorderImage, overwrites: Bool,
            timeout: Duration?, isQuiet: Bool
        ) {
            self.source = source
            self.endpoint = endpoint
            self.image = image
            self.overwrites = overwrites
            self.timeout = timeout
            self.isQuiet = isQuiet
        }

        func say(_ line: String) { if !isQuiet { Standard.say(PlainText.line(line)) } }
    }

    /// The scheduler can spread only those that exist at the same time.
    private static let workersMax: Int = 8

    package let claims: SavedClaims
    private let settings: Settings
    private let client: ClusterClient
    private var pending: [ObjectName: GroupRestore.Claim] = [:]
    /// The claims that an aborted restore has marked but not touched, and that this one leaves alone.
    private var abandoned: Set<ObjectName> = []
    /// The claims that had a volume in the plan. Only those can be in the restore point.
    private var bound: Set<ObjectName> = []
    private var created: Set<ObjectName> = []
    /// The claims whose files this run has begun to replace.
    private var written: Set<ObjectName> = []

    package init(_ claims: SavedClaims, _ settings: Settings) {
        (self.claims, self.settings, client) = (
            claims, settings, ClusterClient(quiet: settings.endpoint)
        )
    }

    /// A fill ends before the writes do, so nothing is waited for after them.
    var volumes: [KeelsonV1.RestoredVolume] {
        abandoned.union(pending.keys).map {
            KeelsonV1.RestoredVolume(
                namespace: $0.namespace ?? "", name: $0.name,
                overwrites: pending[$0]?.fill == .replace)
        }
    }

    func plan(
        _ record: inout RestoreRecord, saved: JSON, present: JSON?, isRetained: Bool,
        isWriting: Bool
    )
        async throws -> [String: String]
    {
        let name: ObjectName = record.name
        let live: PersistentVolumeClaim? = present.map { PersistentVolumeClaim($0) }
        let initial: FillPhase = isRetained ? .retained : .new
        let phase: FillPhase? = if let live { FillPhase(of: live) } else { initial }
        if !isWriting, live?.spec.volumeName.isEmpty == false { bound.insert(name) }
        if isWriting, live == nil { created.insert(name) }
        var fill = ClaimFill(
            phase: phase, overwrites: settings.overwrites, canBackUp: bound.contains(name))
        let isUnfinished: Bool = live != nil && (phase == .new || phase == .writing)
        if written.contains(name), isUnfinished { fill = .replace }
        if live != nil, fill != .keep, fill != .replace, !created.contains(name),
            let user = try client.users(of: [name.name], in: name.namespace ?? "").first(where: {
                $0.status.phase == .running
            })
        {
            throw VolumeError(
                "pod \(user.name) has started on it before a restore had filled it. "
                    + GroupRestore.remedy)
        }
        pending[name] = nil
        guard
            let (origin, backup) = try await claims.choose(
                &record, saved: saved, present: fill == .keep ? present : nil,
                isRetained: phase == .retained && fill != .replace,
                find: { [settings, seconds = claims.seconds] claim in
                    try await runBlocking {
                        try settings.source.find(
                            claim, atOrBefore: seconds, ClusterClient(quiet: settings.endpoint))?
                            .backup
                    }
                })
        else {
            if live != nil, phase != nil, !isUnfinished { abandoned.insert(name) }
            guard isUnfinished else { return [:] }
            throw VolumeError(
                "an earlier restore has not filled it, and there is no backup at or before this time"
            )
        }
        let model: Pod? =
            try claims.pods(of: name).first
            ?? client.users(of: [name.name], in: name.namespace ?? "").first
        // A pod that waits for a missing claim would start on it at once.
        let paused: Set<String> = try PausedWorkloads(
            namespace: name.namespace ?? "", client: client
        ).pause(
            usersOf: name.name, isDryRun: !isWriting || present != nil)
        record.volume? += paused.sorted().map {
            "; \($0) is scaled to zero until this command completes"
        }.joined()
        pending[name] = GroupRestore.Claim(
            name: name, origin: origin, backup: backup, fill: fill, phase: phase,
            isCreated: created.contains(name), model: model)
        return present == nil ? [VolumeKeys.filling: initial.rawValue] : [:]
    }

    func fill(_ names: [ObjectName]) async -> [ObjectName: String] {
        let due: [GroupRestore.Claim] = names.compactMap { pending[$0] }
        pending = [:]
        let groups: [GroupRestore] = Dictionary(grouping: due) { $0.model?.uid ?? $0.name.key }
            .values
            .sorted { $0[0].name.key < $1[0].name.key }.map {
                GroupRestore(claims: $0, settings: settings)
            }
        var errors: [ObjectName: String] = [:]
        let outcomes: [GroupRestore.Outcome] = await withTaskGroup(of: GroupRestore.Outcome.self) {
            tasks in
            var outcomes: [GroupRestore.Outcome] = []
            for (index, group) in groups.enumerated() {
                if index >= Self.workersMax, let outcome = await tasks.next() {
                    outcomes.append(outcome)
                }
                tasks.addTask {
                    await runBlocking(group.run)
                }
            }
            for await outcome in tasks { outcomes.append(outcome) }
            return outcomes
        }
        for outcome in outcomes {
            errors.merge(outcome.errors) { $1 }
            written.formUnion(outcome.written)
        }
        let released: [ObjectName] = names.filter(abandoned.contains)
        abandoned = []
        for (namespace, own) in Dictionary(grouping: due.map(\.name) + released, by: \.namespace) {
            do {
                for name in own where released.contains(name) {
                    try GroupRestore.mark(name, nil, client)
                }
                try PausedWorkloads(namespace: namespace ?? "", client: client).resume()
            } catch {
                errors[own[0]] =
                    errors[own[0]] ?? "its workload is still scaled down: "
                    + VolumeError.text(of: error)
            }
        }
        return errors
    }
}
