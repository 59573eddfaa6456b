package import BackupPlan
package import BackupVolumes
package import ClusterAccess
internal import HostSystem
package import Messages
internal import Objects
package import ResourceModel
internal import VolumeProtocol

/// Fills claims on a stock Kubernetes, with workers that run under the user's own permissions.
package final class ClaimFiller: VolumeFiller {
    package struct Settings: Sendable {
        let source: VolumeSource
        let endpoint: ClusterEndpoint
        let image: RecorderImage
        let allowsDataLoss: Bool
        /// For a pod to start or to end; nil for none.
        let timeout: Duration?
        let isQuiet: Bool
        var isStopped: @Sendable () -> Bool = { InterruptFlag.isRaised }

        package init(
            source: VolumeSource, endpoint: ClusterEndpoint, image: RecorderImage,
            allowsDataLoss: Bool,
            timeout: Duration?, isQuiet: Bool
        ) {
            self.source = source
            self.endpoint = endpoint
            self.image = image
            self.allowsDataLoss = allowsDataLoss
            self.timeout = timeout
            self.isQuiet = isQuiet
        }

        func say(_ line: String) { if !isQuiet { Standard.say(PlainText.line(line)) } }
    }

    /// The scheduler can spread only those that exist at the same time.
    private static let workersMax: Int = 8

    package let claims: SavedClaims
    private let settings: Settings
    /// The one file or directory that is restored; nil for whole volumes.
    private let path: String?
    private let client: ClusterClient
    private let leases = VolumeLeases()
    private let id: String = VolumeLeases.newID()
    private let began: ContinuousClock.Instant = .now
    private var pending: [ObjectName: ClaimRestore.Request] = [:]
    /// The claims that had a volume in the plan. Only those can be in the restore point.
    private var bound: Set<ObjectName> = []
    private var created: Set<ObjectName> = []
    private var reserved: Set<ObjectName> = []

    package init(_ claims: SavedClaims, _ settings: Settings, path: String? = nil) {
        self.claims = claims
        self.path = path
        self.settings = settings
        client = ClusterClient(quiet: settings.endpoint)
    }

    /// A fill ends before the writes do, so nothing is waited for after them.
    package var volumes: [KeelsonV1.RestoredVolume] {
        pending.map {
            KeelsonV1.RestoredVolume(
                namespace: $0.namespace ?? "", name: $0.name, overwrites: $1.savedAt != nil)
        }
    }

    package func plan(
        _ record: inout RestoreRecord, saved: JSON, present: JSON?, isRetained: Bool,
        isWriting: Bool
    ) async throws -> [String: String] {
        let name: ObjectName = record.name
        let live = PersistentVolumeClaim(present ?? .null)
        if !isWriting, !live.spec.volumeName.isEmpty { bound.insert(name) }
        if isWriting, present == nil { created.insert(name) }
        pending[name] = nil
        guard
            let choice = try await claims.choose(
                &record, saved: saved, present: present, isRetained: isRetained,
                find: { try await find($0, atOrBefore: $1) })
        else { return [:] }
        let users: [Pod] = try client.users(of: [name.name], in: name.namespace ?? "")
        var request = ClaimRestore.Request(
            name: name, id: id,
            planner: VolumeRunPlanner(
                .restore(source: choice.origin.description, backup: choice.backup.name), id: id),
            origin: choice.origin, backup: choice.backup, path: path,
            model: claims.pods(of: name).first ?? users.first)
        request.planner.ownsFiles = choice.ownsFiles
        request.planner.isNew = created.contains(name)
        request.planner.isSinglePath = path != nil
        if let path {
            record.volume =
                "volume \(name.namespace ?? "")/\(name.name): \(path) from "
                + choice.backup.summary(nowSeconds: HostClock.unixSeconds)
        }
        if claims.overwrites, bound.contains(name) { request.savedAt = began }
        if request.savedAt != nil, path == nil {
            record.volume? += choice.backup.remark(
                onCapacity: live.status.capacity["storage"],
                usedBytes: try await find(ClaimIdentity(live) ?? choice.origin, atOrBefore: nil)?
                    .backup.dataBytes ?? 0)
        }
        if present == nil || claims.overwrites {
            let workloads = PausedWorkloads(namespace: name.namespace ?? "", client: client)
            record.volume? += try workloads.pause(usersOf: name.name, isDryRun: true).sorted().map {
                "; \($0) is scaled to zero until the volume is filled"
            }.joined()
            // A pod that waits for a missing claim would start on it at once.
            if isWriting, present == nil, !users.isEmpty {
                try reserve(name)
                try workloads.pause(usersOf: name.name, isDryRun: false)
            }
        } else if path != nil {
            guard users.isEmpty || live.spec.accessModes != ["ReadWriteOncePod"] else {
                throw VolumeError(
                    "no second pod can mount a ReadWriteOncePod claim. To stop its pod for the restore, add --overwrite-volumes"
                )
            }
        } else if choice.ownsFiles, choice.backup.bytes == 0,
            live.annotation(VolumeKeys.filling) == nil
        {
            return [:]
        } else if choice.ownsFiles, !users.isEmpty, live.spec.accessModes == ["ReadWriteOncePod"] {
            record.caveats.append("its data is not checked, because no second pod can mount it")
            return [:]
        }
        pending[name] = request
        return [:]
    }

    private func find(_ claim: ClaimIdentity, atOrBefore seconds: Int64?) async throws
        -> ClaimHistory.Backup?
    {
        try await runBlocking { [settings] in
            try settings.source.find(
                claim, atOrBefore: seconds, ClusterClient(quiet: settings.endpoint))?.origin
        }
    }

    /// Claims it before its turn, so that a workload stays scaled down until its last claim is filled.
    private func reserve(_ claim: ObjectName) throws {
        guard try leases.list(in: claim.namespace, client)[claim] == nil else { return }
        try leases.replace(nil, with: VolumeRun(.restore, id: id), of: claim, client)
        reserved.insert(claim)
    }

    package func fill(_ names: [ObjectName], holding held: Set<ObjectName>) async -> [ObjectName:
        String]
    {
        var due: [ClaimRestore.Request] = reserved.union(names).sorted { $0.key < $1.key }
            .compactMap { pending[$0] }
        pending = [:]
        guard !due.isEmpty else { return [:] }
        for index in due.indices { due[index].heldWorkloads = held }
        InterruptFlag.catchSignals()
        defer { InterruptFlag.releaseSignals() }
        let leases: VolumeLeases = leases
        let endpoint: ClusterEndpoint = settings.endpoint
        async let _: Void = leases.renew(at: endpoint)
        for (index, request) in due.enumerated() where claims.overwrites || request.planner.isNew {
            // After a failure, the claim's own run takes the Lease, and keeps a clone's files.
            try? reserve(request.name)
            let live: JSON? = try? client.call(
                "GET",
                ClusterClient.path(ObjectName.claims, in: request.name.namespace, request.name.name)
            )
            due[index].isClone =
                request.planner.isNew && !request.planner.ownsFiles
                && PersistentVolumeClaim(live ?? .null).spec.dataSourceRef != nil
            due[index].planner.overwrites = claims.overwrites || due[index].isClone
        }
        reserved = []
        let groups: [[ClaimRestore.Request]] = Dictionary(grouping: due) {
            $0.model?.uid ?? $0.name.key
        }
        .values.sorted { $0[0].name.key < $1[0].name.key }
        var errors: [ObjectName: String] = [:]
        for (name, error) in await Self.run(groups, settings, leases) {
            if InterruptFlag.isRaised {
                Standard.complain(PlainText.line("error: \(name): \(error.text)"))
            }
            if error.holdsBack {
                errors[name] = error.text
            } else {
                claims.missing[name] = error.text
            }
        }
        return errors
    }

    private typealias Errors = [ObjectName: (text: String, holdsBack: Bool)]

    /// The claims of one pod are filled in turn.
    private static func run(
        _ groups: [[ClaimRestore.Request]], _ settings: Settings, _ leases: VolumeLeases
    ) async -> Errors {
        await withTaskGroup(of: Errors.self) { tasks in
            var errors: Errors = [:]
            for (index, var group) in groups.enumerated() {
                if index >= workersMax, let more = await tasks.next() { errors.merge(more) { $1 } }
                group[0].companions = group.dropFirst().filter(\.planner.isNew).map(\.name.name)
                tasks.addTask { [group] in
                    await runBlocking {
                        group.reduce(into: [:]) {
                            $0[$1.name] = ClaimRestore($1, settings, leases).run()
                        }
                    }
                }
            }
            for await more in tasks { errors.merge(more) { $1 } }
            return errors
        }
    }
}
