package import APIClient
internal import HostSystem
package import Logging
internal import Messages
package import Mounting
internal import Planning
package import PodModel
internal import Primitives
package import Reconciliation
package import ResourceModel
package import Runtimes
internal import VolumeProtocol

/// Asks the server what to do with each volume of this node, and does it. It also decides whether
/// a pod may use a volume yet.
package actor VolumeAgent {
    private struct Entry {
        var volume: PersistentVolume
        var dueAt: ContinuousClock.Instant = .now
        var isBusy: Bool = false
        /// The server has nothing to restore into its missing directory.
        var isCleared: Bool = false
        var failures: Int = 0
    }

    package nonisolated let kept: RetainedVolumes
    private let expiry: RetainedVolumeGC
    private let images: ImageBackups?
    package var problems: [String] {
        get async { [await expiry.problem, await images?.problem].compactMap(\.self) }
    }
    private let node: String
    private let directory: String
    private let transport: any APITransport
    private let runtime: any ContainerRuntime
    private let mounts: MountManager
    private let recorder: EventRecorder
    private let log: Logger
    private let activity: VolumeActivity = VolumeActivity()
    private let wakeups: Wakeups = Wakeups()
    private var entries: [String: Entry] = [:]

    package init(
        node: String, directory: String, transport: any APITransport,
        runtime: any ContainerRuntime, mounts: MountManager, recorder: EventRecorder, log: Logger
    ) {
        self.node = node
        self.directory = directory
        self.transport = transport
        self.runtime = runtime
        self.mounts = mounts
        self.recorder = recorder
        self.log = log
        kept = RetainedVolumes(nodeDirectory: directory)
        images = (runtime.images as? any ImageArchiver).map {
            ImageBackups($0, node: node, directory: directory, transport: transport, log: log)
        }
        expiry = RetainedVolumeGC(
            kept: kept, node: node, directory: directory,
            client: ObjectClient(transport, manager: "volume-backup"), log: log)
    }

    /// Runs until the task is cancelled.
    /// - Parameter pods: those of this node.
    package func run(eviction: Eviction, pods: @escaping @Sendable () async -> [JSON]) async {
        for name in HostFiles.names(in: directory + "/restic") where name.hasPrefix("frozen") {
            do {
                try Freezer.thaw(journal: "\(directory)/restic/\(name)")
            } catch {
                log.error(
                    "failed to thaw containers",
                    metadata: ["journal": "\(name)", "error": "\(error)"])
            }
        }
        // Each restore cleans its own place as well.
        try? await VolumeFolders().remove(directory + "/volumes/.restoring")
        await withDiscardingTaskGroup { group in
            group.addTask { await self.expiry.run(eviction) { await Set(self.entries.keys) } }
            group.addTask { await self.images?.run() }
            group.addTask { [wakeups] in
                repeat { wakeups.send() } while await Ticks.next(every: .seconds(1))
            }
            for await _ in wakeups.stream {
                for (name, entry) in entries where !entry.isBusy && entry.dueAt <= .now {
                    entries[name]?.isBusy = true
                    entries[name]?.dueAt = .now + .seconds(3_600)
                    group.addTask { await self.reconcile(entry.volume, pods) }
                }
            }
        }
    }

    /// Takes what an informer of PersistentVolumes says.
    package func learn(_ news: Informer.News) {
        switch news {
        case .list(let volumes, _):
            let names: Set<String> = Set(volumes.map { Resource($0).name })
            for name in entries.keys where !names.contains(name) { forget(name) }
            for volume in volumes { learn(volume) }
        case .event(.added(let volume)), .event(.modified(let volume)): learn(volume)
        case .event(.deleted(let volume)): forget(Resource(volume).name)
        case .event(.bookmark): break
        }
    }

    private func learn(_ json: JSON) {
        let volume: PersistentVolume = PersistentVolume(json)
        let hasLeft: Bool =
            (volume.annotation(VolumeKeys.movedFrom) ?? "").split(separator: ",").contains(
                node[...])
            && HostFiles.isFolder("\(directory)/volumes/\(volume.name)")
        let isHere: Bool = volume.folder != nil && (volume.nodeName == node || hasLeft)
        guard isHere || VolumeKeys.isMounted(json), !volume.isTerminating else {
            return forget(volume.name)
        }
        var entry: Entry = entries[volume.name] ?? Entry(volume: volume)
        let isChanged: Bool =
            entry.volume.uid != volume.uid || entry.volume.spec.json != volume.spec.json
            || entry.volume.annotation(VolumeKeys.request) != volume.annotation(VolumeKeys.request)
        if isChanged { (entry.dueAt, entry.isCleared, entry.failures) = (.now, false, 0) }
        entry.volume = volume
        entries[volume.name] = entry
        if entry.dueAt <= .now { wakeups.send() }
    }

    /// Sets aside the directory of a volume whose claim was deleted.
    @Sendable package func keepDeleted(_ name: String, claim: String) async throws {
        forget(name)
        // A full disk must not keep a claim from being deleted. A restore finds the directory without the note.
        try? await kept.note(claim: claim, of: name)
        try await kept.keep(name, .deleted, nowSeconds: HostClock.now() / 1_000_000_000)
        // Before the volume goes, so that a restore finds one or the other. Both are repeated.
        try? await expiry.expire()
        try? await expiry.publish()
    }

    private func forget(_ name: String) {
        entries[name] = nil
        activity.forget(name)
    }

    /// Why no container may start on a volume of this node now; nil if one may.
    package func obstacle(toUsing json: JSON) async -> String? {
        let volume: PersistentVolume = PersistentVolume(json)
        let name: String = volume.name
        if volume.annotation(VolumeKeys.hold) == nil, !activity.isHeld(name) {
            // Only here: the retries of a pod that is held would void a move's last backup.
            activity.noteUse(of: name)
            if entries[name] == nil { learn(json) }
            if let entry = entries[name], !entry.isCleared, !entry.isBusy, entry.failures == 0,
                !HostFiles.isFolder("\(directory)/volumes/\(name)")
            {
                entries[name]?.dueAt = .now
                wakeups.send()
            }
            // Most new volumes have nothing to wait for but one response.
            for _ in 0..<200 {
                if HostFiles.isFolder("\(directory)/volumes/\(name)") { return nil }
                if entries[name]?.isCleared ?? true { return nil }
                guard activity.text(for: name) == nil,
                    (try? await Task.sleep(for: .milliseconds(10))) != nil
                else { break }
            }
        }
        return "volume \(name) is not ready: "
            + (activity.text(for: name) ?? "waiting for its data")
    }

    /// The same for a CSI or NFS volume, which its waiting pods mount for the restore.
    package func obstacle(toMounting json: JSON, claim: JSON?) -> String? {
        let volume: PersistentVolume = PersistentVolume(json)
        guard VolumeKeys.isMounted(json) else { return nil }
        let mark: String? = VolumeKeys.mark(of: claim)
        guard
            volume.annotation(VolumeKeys.hold) != nil
                || (mark != nil && mark != volume.annotation(VolumeKeys.settledClaim))
        else {
            activity.noteUse(of: volume.name)
            return nil
        }
        if entries[volume.name] == nil { learn(json) }
        if entries[volume.name]?.failures == 0 { entries[volume.name]?.dueAt = .now }
        return "volume \(volume.name) is not ready: "
            + (activity.text(for: volume.name) ?? "waiting for its data")
    }

    /// A probe that fails because a backup froze the container says nothing about it.
    package nonisolated func wasFrozen(
        _ container: String, since start: ContinuousClock.Instant
    ) -> Bool {
        activity.wasFrozen(container, since: start)
    }

    private func makeJob(
        for volume: PersistentVolume, _ pods: @escaping @Sendable () async -> [JSON]
    )
        -> VolumeJob
    {
        let claim: CoreV1.ObjectReference = volume.spec.claimRef ?? .absent
        return VolumeJob(
            client: VolumeClient(transport: transport, volume: volume.name),
            nodeDirectory: directory,
            users: VolumeUsers(
                namespace: claim.namespace, claim: claim.name, runtime: runtime, all: pods),
            activity: activity)
    }

    private func reconcile(
        _ volume: PersistentVolume, _ pods: @escaping @Sendable () async -> [JSON]
    ) async {
        let claim: CoreV1.ObjectReference = volume.spec.claimRef ?? .absent
        let job: VolumeJob = makeJob(for: volume, pods)
        var delay: Duration = .seconds(2)
        do {
            try await job.recover()
            if VolumeKeys.isMounted(volume.json) {
                delay =
                    try await mounts.withMount(of: volume.name) { path in
                        var mounted: VolumeJob = job
                        mounted.mountPoint = path
                        return try await self.ask(mounted, claim)
                    } ?? delay
            } else if volume.nodeName != node {
                try await retire(job)
            } else {
                delay = try await ask(job, claim)
            }
        } catch let failure as APIFailure where [403, 404].contains(failure.code) {
            // A server of an earlier release knows no volume backups.
            entries[volume.name]?.isCleared = true
            delay = .seconds(30)
        } catch {
            log.debug("failed to check volume", metadata: ["reason": "\(error)"])
        }
        guard let entry = entries[volume.name] else { return }
        entries[volume.name]?.dueAt = min(entry.dueAt, .now + delay)
        entries[volume.name]?.isBusy = false
        wakeups.send()
    }

    /// - Returns: the time until the server is asked again.
    private func ask(_ job: VolumeJob, _ claim: CoreV1.ObjectReference) async throws -> Duration {
        let state = KeelsonV1.VolumeState(
            hasData: await job.hasData(), node: node, isEmpty: await job.isEmpty(),
            keepsDeleted: await kept.has(job.name))
        let joins: Int = activity.joins(of: job.name)
        let task = try await KeelsonV1.VolumeTask(job.client.post("order", state.json))
        // Its partner's backup may just have done what the order asks.
        guard activity.joins(of: job.name) == joins else { return .zero }
        return await perform(VolumeTask(task), job, claim)
    }

    /// Sets aside this node's copy of a volume that has moved, once nothing runs on it.
    private func retire(_ job: VolumeJob) async throws {
        guard try await !job.users.areRunning() else { return }
        try await kept.keep(job.name, .replaced, nowSeconds: HostClock.now() / 1_000_000_000)
        forget(job.name)
    }

    private func perform(_ order: VolumeTask, _ job: VolumeJob, _ claim: CoreV1.ObjectReference)
        async -> Duration
    {
        let isRestore: Bool = order.action == .restore
        entries[job.name]?.isCleared =
            !isRestore && job.mountPoint == nil && !HostFiles.isFolder(job.path)
        guard order.action != .idle else {
            // A hand-over may have been called off.
            activity.endHold(of: job.name)
            activity.show(nil, for: job.name)
            return .seconds(order.checkSeconds)
        }
        guard activity.beginJob(of: job.name, in: job.users.namespace, isRestore: isRestore) else {
            if !order.request.isEmpty || isRestore { await job.show("waiting for other volumes") }
            return order.request.isEmpty ? .seconds(2) : .milliseconds(500)
        }
        defer { activity.endJob(of: job.name) }
        var report = KeelsonV1.VolumeReport(request: order.request, action: order.action.rawValue)
        do {
            let done: (message: String, backup: VolumeBackup?)? = try await work(order, job)
            let message: String? = done?.message
            report.backup = done?.backup?.name
            if isRestore, let done {
                report.result = (done.backup == nil ? VolumeResult.fromKept : .fromBackup).rawValue
            }
            // The next command may name what was replaced. The list is also sent regularly.
            if isRestore { try? await expiry.publish() }
            report.message = message ?? "it has no backup, and starts empty"
            if isRestore {
                await tell(
                    message == nil ? .warning : .normal,
                    message == nil ? "VolumeNotRestored" : "VolumeRestored", report.message ?? "",
                    claim)
            }
            entries[job.name]?.isCleared = message == nil
            entries[job.name]?.failures = 0
            activity.show(nil, for: job.name)
        } catch is RestoreJob.Postponed {
            return .seconds(1)
        } catch {
            guard !Task.isCancelled else { return .zero }
            let text: String =
                "\(isRestore ? "restore" : "backup") failed: \(VolumeError.text(of: error))"
            report.error = text
            if error is RestoreJob.NoBackup { report.result = VolumeResult.noBackup.rawValue }
            report.hasData = await job.hasData()
            log.warning(
                "volume job failed", metadata: ["volume": "\(job.name)", "reason": "\(text)"])
            await tell(
                .warning, isRestore ? "VolumeRestoreFailed" : "VolumeBackupFailed", text,
                claim)
            entries[job.name]?.failures += 1
            activity.show(text, for: job.name)
        }
        await job.client.send(report)
        // After a hand-over, the hold lasts until the cache shows that the volume has left.
        if order.action != .handOver || report.error != nil { activity.endHold(of: job.name) }
        let failures: Int = entries[job.name]?.failures ?? 0
        let backoff = Backoff(first: .seconds(5), longest: .seconds(300))
        return failures == 0
            ? .seconds(1) : backoff.delay(retry: failures, jitter: .random(in: 0...1))
    }

    private nonisolated func work(_ order: VolumeTask, _ job: VolumeJob) async throws -> (
        message: String, backup: VolumeBackup?
    )? {
        if order.action == .restore {
            return try await RestoreJob(job: job, kept: kept, order: order).run()
        }
        guard order.action == .handOver else {
            let group = BackupGroup(job: job, mounts: mounts)
            return (try await group.run(with: await partners(order.partners, of: job)), nil)
        }
        try await BackupJob.run(job)
        // The backup above has shown that one can be made, and leaves little for this one.
        try await job.stopPods()
        return (try await BackupJob.run(job), nil)
    }

    private func partners(_ names: [String], of job: VolumeJob) -> [BackupGroup.Partner] {
        names.compactMap { entries[$0]?.volume }.map {
            (makeJob(for: $0, job.users.all), VolumeKeys.isMounted($0.json))
        }
    }

    private func tell(
        _ type: EventNote.Kind, _ reason: String, _ message: String, _ claim: CoreV1.ObjectReference
    ) async {
        let reference: ObjectReference = ObjectReference(
            .persistentVolumeClaim, claim.namespace,
            claim.name)
        await recorder.tell(
            EventNote(
                about: reference, uid: claim.uid, type: type, reason: reason,
                message: message, component: "volume-backup"))
    }
}
