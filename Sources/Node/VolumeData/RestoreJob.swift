internal import Glibc
internal import HostSystem
internal import Messages
internal import Primitives
internal import ResourceModel
internal import Runtimes
internal import VolumeProtocol

/// Restores a volume into `volumes/.restoring`, and renames it into place only when it is complete
/// and durable. Until then neither the existing data nor its pods are touched. A mounted volume is
/// restored within itself, once no pod runs on it.
struct RestoreJob: Sendable {
    /// The pods that are being stopped take their mount with them: the job goes on from another.
    struct Postponed: Error {}

    struct NoBackup: Error, CustomStringConvertible { let description: String }

    let job: VolumeJob
    let kept: RetainedVolumes
    let order: VolumeTask

    /// - Returns: what was done, for the user, and the backup that was used; nil if there is no backup and the volume may
    ///   start empty.
    func run() async throws -> (message: String, backup: VolumeBackup?)? {
        if let name = order.kept { return (try await recover(name), nil) }
        if order.takesKept, job.mountPoint == nil,
            let deleted = try await kept.bringBack(job.name, as: job.name)
        {
            let age: String = HumanDuration.text(seconds: max(0, HostClock.unixSeconds - deleted))
            return (
                "restored as of its deletion at \(Timestamp.text(seconds: deleted)), \(age) ago",
                nil
            )
        }
        let opened = try await KeelsonV1.Repository(job.client.post("open-source"))
        guard let backup = VolumeBackup(name: opened.backup) else {
            if order.mayStartEmpty { return nil }
            throw NoBackup(description: opened.advice ?? "it has no backup")
        }
        if let path = order.path { return (try await restore(path, of: backup, opened), backup) }
        var planner: VolumeRunPlanner = VolumeJob.planner(.restore(source: "", backup: backup.name))
        let isPartial: Bool = await runBlocking { place?.isPartial == true }
        // The hold has kept all pods away from files that are half replaced.
        planner.overwrites = !order.prefersKept || isPartial
        planner.fetchesFirst = place == nil
        var isSaved: Bool = place != nil && (isPartial || !order.savesFirst)
        var message: String = ""
        do {
            // The server ends the hold when it gets the report, so `resume` has nothing to do.
            try await job.run(planner, .restore) { step, seen in
                switch step {
                case .quiesce: try await quiesce()
                case .inspect:
                    seen.content = await job.hasData() ? .files : .empty
                    seen.isSaved = isSaved
                    seen.room = try await place?.room(for: backup) ?? .beside
                case .save:
                    try await save()
                    isSaved = true
                case .clear:
                    try await job.restic("source", opened, showing: "checking \(backup.summary)")
                        .verify(backup)
                    try await confirm()
                    try await runBlocking { try place?.clear() }
                case .fetch: message = try await fetch(backup, opened)
                case .install:
                    try await confirm()
                    try await runBlocking(install)
                case .verify where backup.bytes > 0:
                    if await job.isEmpty() {
                        throw VolumeError("the volume is empty after the restore")
                    }
                default: break
                }
            }
        } catch {
            // What is left is removed at the next attempt, or the next start.
            if !(error is Postponed) { try? await removeStaging() }
            throw error
        }
        try await removeStaging()
        // The user has chosen the backup, so the data as of the claim's deletion no longer comes back by itself.
        guard let rejected = try await kept.reject(job.name) else { return (message, backup) }
        return (
            message
                + ". For its data as of its deletion, run: keelson volume recover \(job.users.claim) \(rejected) -n \(job.users.namespace)",
            backup
        )
    }

    /// Without `--overwrite-volumes` the pods go on running, and only a path that does not exist is added.
    private func restore(_ path: String, of backup: VolumeBackup, _ opened: KeelsonV1.Repository)
        async throws -> String
    {
        let replaces: Bool = !order.prefersKept
        let placement = PathPlacement(path, in: try VolumeFiles.resolved(job.path))
        if place != nil {
            // The download goes into a mounted volume, so its pods stop, and its files are saved, before that.
            try await quiesce()
            if order.savesFirst { try await takeFinalBackup() }
        }
        if !replaces { try await runBlocking { try placement.requireAbsence() } }
        let text: String = "restoring \(path) from \(backup.summary)"
        await job.show(text)
        try await removeStaging()
        do {
            let warning: String? = try await placement.fetch(
                from: backup, with: job.restic("source", opened, showing: text), into: staging)
            if replaces, place == nil {
                try await job.stopPods()
                if order.savesFirst { try await takeFinalBackup() }
            }
            try await confirm()
            try await runBlocking { try placement.move(from: staging, replaces: replaces) }
            try await removeStaging()
            return "has \(path) from \(backup.summary(nowSeconds: HostClock.unixSeconds))"
                + (warning.map { "; warning: " + $0 } ?? "")
        } catch {
            try? await removeStaging()
            throw error
        }
    }

    /// The last moment at which the restore of a mounted volume can be cancelled.
    private func confirm() async throws {
        if place != nil { try await job.client.post("release") }
    }

    /// Swaps the volume's directory for a kept one.
    private func recover(_ name: String) async throws -> String {
        let journal: String = "\(job.nodeDirectory)/volume-runs/\(job.name).recovered"
        let message: String = "has the data of the kept directory \(name)"
        guard await kept.has(name) else {
            // The node has stopped between the swap and its report.
            if HostFiles.text(journal) == order.request, HostFiles.isFolder(job.path) {
                return message
            }
            throw VolumeError("the node no longer keeps \(name)")
        }
        if try await job.users.areRunning() || HostFiles.isFolder(job.path) { try await vacate() }
        if order.savesFirst, HostFiles.isFolder(job.path) {
            try await takeFinalBackup()
        }
        guard await kept.has(name) else { throw VolumeError("\(name) has expired meanwhile") }
        let replaced: String? = try await kept.keep(
            job.name, .replaced, nowSeconds: HostClock.unixSeconds)
        try HostFiles.makeFolder(BytePath(journal).directory)
        try HostFiles.replaceDurably(journal, with: Bytes(order.request.utf8))
        guard try await kept.bringBack(name, as: job.name) != nil else {
            throw VolumeError("the node no longer keeps \(name)")
        }
        return message
            + (replaced.map {
                ". To return to the data that it replaced, run: keelson volume recover \(job.users.claim) \($0) -n \(job.users.namespace)"
            } ?? ". Any data that it replaced is in keelson volume list -A")
    }

    private var place: RestoreInPlace? { job.mountPoint.map(RestoreInPlace.init) }
    private var staging: String {
        place?.staging ?? "\(job.nodeDirectory)/volumes/.restoring/\(job.name)"
    }

    private func removeStaging() async throws {
        try await runBlocking { try HostFiles.removeTree(staging) }
    }

    static func directory(in staging: String) throws -> String {
        let restored: [String] = HostFiles.names(in: staging).map { "\(staging)/\($0)" }
        guard restored.count == 1, HostFiles.link(restored[0]) == nil,
            HostFiles.isFolder(restored[0])
        else { throw VolumeError("the backup does not hold one directory") }
        return restored[0]
    }

    /// - Returns: what was done, for the user.
    private func fetch(_ backup: VolumeBackup, _ opened: KeelsonV1.Repository)
        async throws -> String
    {
        let text: String = "restoring \(backup.summary)"
        await job.show(text)
        try await removeStaging()
        let warning: String? = try await job.restic("source", opened, showing: text).restore(
            backup, into: staging, on: job.mountPoint == nil ? "node's disk" : "volume"
        ) {
            job.mountPoint == nil ? await kept.removeOldest() : false
        }
        return "restored from \(backup.summary(nowSeconds: HostClock.unixSeconds))"
            + (warning.map { "; warning: " + $0 } ?? "")
    }

    private func quiesce() async throws {
        let isInUse: Bool = try await job.users.areRunning()
        if place != nil {
            // A running pod could swap the directories that restic writes as root for symlinks.
            let release = try await KeelsonV1.VolumeRelease(
                job.client.post("release", KeelsonV1.VolumeState(asksAgain: true).json))
            if release[optional: \.pods] == [], !isInUse { return try await removeStaging() }
            await job.show("stopping its pods")
            throw Postponed()
        }
        _ = try Self.directory(in: staging)
        guard !order.prefersKept, isInUse || HostFiles.isFolder(job.path) else { return }
        try await vacate()
    }

    private func vacate() async throws {
        guard HostFiles.link(job.path) == nil else {
            throw VolumeError("\(job.path) is a symlink, which a restore cannot replace")
        }
        try await VolumeFolders().checkNoMounts(in: job.path)
        try await job.stopPods()
    }

    private func save() async throws {
        // The restore point lacks what the pods wrote until they stopped.
        if place != nil || order.savesFirst { try await takeFinalBackup() }
        guard place == nil else { return }
        try await kept.keep(job.name, .replaced, nowSeconds: HostClock.unixSeconds)
    }

    /// Pods may run between two attempts, so an undo needs the last backup of the data that is being replaced. A restore
    /// replaces by renaming, so that data is still there if it has the inode that the first attempt saw.
    private func takeFinalBackup() async throws {
        let journal: String = "\(job.nodeDirectory)/volume-runs/\(job.name).saved"
        let isUnreplaced: Bool = try await runBlocking {
            guard place == nil else { return false }
            let inode: ino_t = HostFiles.status(job.path + "/" + (order.path ?? ""))?.st_ino ?? 0
            let seen: String = "\(order.request) \(inode)"
            if let first = HostFiles.text(journal), first.hasPrefix(order.request + " ") {
                return first == seen
            }
            try HostFiles.makeFolder(BytePath(journal).directory)
            try HostFiles.replaceDurably(journal, with: Bytes(seen.utf8))
            return false
        }
        try await BackupJob.run(job, isUnreplaced: isUnreplaced)
    }

    private func install() throws {
        let restored: String = try Self.directory(in: staging)
        if let place { return try place.install(restored) }
        try HostFiles.rename(restored, to: job.path)
        try HostFiles.sync("\(job.nodeDirectory)/volumes")
    }
}
