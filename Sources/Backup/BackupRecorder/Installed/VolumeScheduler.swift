internal import BackupArchive
internal import BackupPlan
internal import BackupVolumes
internal import ClusterAccess
internal import HostSystem
internal import Logging
internal import Messages
internal import Objects
internal import ResourceModel
internal import Synchronization
internal import VolumeData
internal import VolumeProtocol

/// Starts a recorder's volume backups when they are due or asked for.
package final class VolumeScheduler: Sendable {
    struct Context: Sendable {
        let endpoint: ClusterEndpoint
        let volumes: VolumeService
        let relay: RepositoryGrants
        let image: RecorderImage
        let log: Logger
        let leases = VolumeLeases()
    }

    /// Requests have as many slots again.
    private static let slots: Int = 4

    private struct State {
        /// By the UID of each claim that is being backed up, its namespace. A namespace has one backup at a time.
        var active: [String: String] = [:]
        var failures: [String: (count: Int, retryAt: ContinuousClock.Instant)] = [:]
        var checkAt: ContinuousClock.Instant = .now
        /// When the expired restore of a claim may be recovered again.
        var recoverAt: [ObjectName: ContinuousClock.Instant] = [:]
        var isStopping: Bool = false
        var problem: String?
    }

    private let context: Context
    private let state = Mutex(State())

    init(_ context: Context) { self.context = context }

    var problem: String? { state.withLock { $0.problem } }

    func wake() { state.withLock { $0.checkAt = .now } }

    /// Until the task is cancelled.
    package func run() async {
        state.withLock { $0 = State() }
        await withDiscardingTaskGroup { tasks in
            tasks.addTask { await self.context.volumes.sweepRegularly(self.context.log) }
            tasks.addTask { await self.context.leases.renew(at: self.context.endpoint) }
            tasks.addTask { await self.watchRestores() }
            var queue: [[DueClaim]] = []
            repeat {
                if state.withLock({ $0.checkAt <= .now }) { queue = await check() }
                queue.removeAll { group in
                    guard begin(group) else { return false }
                    tasks.addTask { await self.backUp(group) }
                    return true
                }
            } while (try? await Task.sleep(for: .milliseconds(200))) != nil
            state.withLock { $0.isStopping = true }
        }
    }

    /// Recovers the restores whose commands have gone, and starts the backups that wait for a restore.
    private func watchRestores() async {
        await withDiscardingTaskGroup { tasks in
            var known: [ObjectName: VolumeRun] = [:]
            while (try? await Task.sleep(for: .seconds(known.isEmpty ? 5 : 2))) != nil {
                // `check` reads the same Leases, and reports a failure.
                let runs: [ObjectName: VolumeRun]? = try? await runBlocking { [context] in
                    try context.leases.list(in: nil, ClusterClient(quiet: context.endpoint)).filter
                    { $1.kind == .restore }
                }
                guard let runs else { continue }
                if runs != known { wake() }
                known = runs
                for (claim, run) in runs where run.isExpired {
                    guard state.withLock({ $0.recoverAt[claim].map { $0 < .now } ?? true }) else {
                        continue
                    }
                    state.withLock { $0.recoverAt[claim] = .now + .seconds(86_400) }
                    tasks.addTask { await runBlocking { self.recover(run, of: claim) } }
                }
            }
        }
    }

    private func recover(_ run: VolumeRun, of claim: ObjectName) {
        let id: String = VolumeLeases.newID()
        var settings = ClaimFiller.Settings(
            source: .service(context.volumes, namespace: claim.namespace ?? ""),
            endpoint: context.endpoint,
            image: context.image, allowsDataLoss: false, timeout: .seconds(300), isQuiet: true)
        settings.isStopped = { self.state.withLock { $0.isStopping } }
        let request = ClaimRestore.Request(
            name: claim, id: id, planner: VolumeRunPlanner(.recover, id: id),
            origin: run.source.flatMap(ClaimIdentity.init(parsing:)),
            backup: run.backup.flatMap(VolumeBackup.init(name:)))
        let error: String? = ClaimRestore(request, settings, context.leases).run()?.text
        context.log.warning(
            "took over an interrupted restore",
            metadata: ["claim": "\(claim)", "result": "\(error ?? "released")"])
        state.withLock { $0.recoverAt[claim] = error == nil ? nil : .now + .seconds(300) }
        wake()
    }

    private func check() async -> [[DueClaim]] {
        // Before the lists: what ends meanwhile would still look due.
        let active: [String: String] = state.withLock {
            $0.checkAt = .now + .seconds(60)
            return $0.active
        }
        var (groups, problem): ([[DueClaim]], String?) = ([], nil)
        do {
            let due: (groups: [[DueClaim]], waitSeconds: Int64) = try await context.volumes
                .dueClaims()
            state.withLock {
                $0.checkAt = min($0.checkAt, .now + .seconds(max(due.waitSeconds, 2)))
            }
            groups = due.groups.filter { $0.allSatisfy { active[$0.identity.uid] == nil } }
            try await runBlocking { [context] in
                let leftovers = OrphanCleaner(
                    client: ClusterClient(quiet: context.endpoint), isActive: active.keys.contains)
                // An application may be locked, so its hooks come first.
                let hooks = Result { try leftovers.finishHooks(outside: Array(active.values)) }
                try leftovers.removeWorkers(in: nil)
                try hooks.get()
            }
        } catch {
            problem =
                "volume backups cannot be scheduled or cleaned up: " + VolumeError.text(of: error)
            context.log.warning(
                "failed to check the volumes",
                metadata: ["reason": "\(VolumeError.text(of: error))"])
            state.withLock { $0.checkAt = .now + .seconds(10) }
        }
        state.withLock { $0.problem = problem }
        return groups.filter(Self.isRequested) + groups.filter { !Self.isRequested($0) }
    }

    private static func isRequested(_ group: [DueClaim]) -> Bool {
        group.contains { $0.request != nil || $0.isAsked }
    }

    private func begin(_ group: [DueClaim]) -> Bool {
        state.withLock { state in
            let namespaces = Set(state.active.values)
            guard !namespaces.contains(group[0].identity.namespace),
                namespaces.count < Self.slots * (Self.isRequested(group) ? 2 : 1),
                Self.isRequested(group)
                    || group.allSatisfy({
                        state.failures[$0.identity.uid].map { $0.retryAt <= .now } ?? true
                    })
            else { return false }
            for due in group { state.active[due.identity.uid] = due.identity.namespace }
            return true
        }
    }

    private func backUp(_ group: [DueClaim]) async {
        var failed = Set(group.map(\.identity.uid))
        do {
            let reports: [KeelsonV1.VolumeReport] = await runBlocking { [self] in
                let reports: [KeelsonV1.VolumeReport] = GroupBackup(group, context) {
                    if self.state.withLock({ $0.isStopping }) { throw CancellationError() }
                }.run()
                // The next check removes them otherwise, or reports why not.
                try? OrphanCleaner(client: ClusterClient(quiet: context.endpoint))
                    .removeWorkers(
                        in: group[0].identity.namespace,
                        labels: group.map { "backup-" + $0.identity.uid })
                return reports
            }
            // The next recorder takes up the request.
            try Task.checkCancellation()
            for (due, var report) in zip(group, reports) {
                report.request = due.request
                try await context.volumes.post("report", report.json, for: due)
                context.log.log(
                    level: report.error == nil ? .info : .warning, "volume backup ended",
                    metadata: [
                        "claim": "\(due.claim.key)",
                        "result": "\(report.error ?? report.message ?? "")",
                    ])
                if report.error == nil { failed.remove(due.identity.uid) }
            }
            for due in group where due.needsDrill && !failed.contains(due.identity.uid) {
                try await drill(due)
            }
        } catch {
            context.log.warning(
                "volume backup was interrupted",
                metadata: [
                    "claim": "\(group[0].claim.key)", "reason": "\(VolumeError.text(of: error))",
                ])
        }
        state.withLock { state in
            for uid in group.map(\.identity.uid) {
                let count: Int = min(6, (state.failures[uid]?.count ?? 0) + 1)
                state.failures[uid] =
                    failed.contains(uid) ? (count, .now + .seconds(15 << count)) : nil
                state.active[uid] = nil
            }
            state.checkAt = min(state.checkAt, .now + .seconds(5))
        }
    }

    private func drill(_ due: DueClaim) async throws {
        let directory: String = "\(ScratchFile.directory)/drill-\(due.identity.uid)"
        // It is only a cache.
        defer { try? HostFiles.removeTree(directory) }
        try await context.volumes.drill(due) {
            try await RepositoryCheck.run($0, password: $0.password, day: $1, in: directory)
        }
    }
}
