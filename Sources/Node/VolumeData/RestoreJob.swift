internal import HostSystem
internal import Messages
internal import ResourceModel
internal import Runtimes
internal import VolumeProtocol

/// Restores a volume into `volumes/.restoring`, and renames it into place only when it is complete
/// and durable. Until then neither the existing data nor its pods are touched. A mounted volume is
/// restored within itself, once no pod runs on it.
struct RestoreJob: Sendable {
    /// The pods that are being stopped take their mount with them: the job goes on from another.
    struct Postponed: Error {}

    let job: VolumeJob
    let kept: RetainedVolumes
    let order: VolumeTask

    /// - Returns: what was done, for the user; nil if there is no backup and the volume may start
    ///   empty.
    func run() async throws -> String? {
        if order.prefersKept, job.mountPoint == nil,
            let deleted = try await kept.bringBack(job.name)
        {
            return "restored as of its deletion at \(Timestamp.text(seconds: deleted))"
        }
        let opened = try await KeelsonV1.Repository(job.client.post("open-source"))
        guard let backup = VolumeBackup(name: opened.backup) else {
            if order.mayStartEmpty { return nil }
            throw VolumeError(opened.advice ?? "it has no backup")
        }
        if let root = job.mountPoint {
            return try await restore(backup, opened, in: RestoreInPlace(root: root))
        }
        let staging: String = "\(job.nodeDirectory)/volumes/.restoring/\(job.name)"
        let folders: VolumeFolders = VolumeFolders()
        try await folders.remove(staging)
        let result: String
        do {
            result = try await fetch(backup, opened, into: staging)
            try await install(from: staging)
        } catch {
            // What is left is removed at the next attempt, or the next start.
            try? await folders.remove(staging)
            throw error
        }
        try await folders.remove(staging)
        return result
    }

    /// A running pod could swap the directories that restic writes as root for symlinks.
    private func restore(
        _ backup: VolumeBackup, _ opened: KeelsonV1.Repository, in place: RestoreInPlace
    )
        async throws -> String
    {
        guard try await KeelsonV1.VolumeRelease(job.client.post("release"))[optional: \.pods] == [],
            try await !job.users.containers().contains(where: \.state.isRunning)
        else {
            await job.show("stopping its pods")
            throw Postponed()
        }
        try await runBlocking { try HostFiles.removeTree(place.staging) }
        do {
            let result: String = try await fetch(backup, opened, into: place.staging)
            try await runBlocking { try place.install(try Self.directory(in: place.staging)) }
            return result
        } catch {
            // What is left is removed at the next attempt.
            try? await runBlocking { try HostFiles.removeTree(place.staging) }
            throw error
        }
    }

    static func directory(in staging: String) throws -> String {
        let restored: [String] = HostFiles.names(in: staging).map { "\(staging)/\($0)" }
        guard restored.count == 1, HostFiles.link(restored[0]) == nil,
            HostFiles.isFolder(restored[0])
        else { throw VolumeError("the backup does not hold one directory") }
        return restored[0]
    }

    /// - Returns: what was done, for the user.
    private func fetch(_ backup: VolumeBackup, _ opened: KeelsonV1.Repository, into staging: String)
        async throws -> String
    {
        let text: String = "restoring \(backup.summary)"
        await job.show(text)
        let warning: String? = try await job.restic("source", opened, showing: text).restore(
            backup, into: staging, on: job.mountPoint == nil ? "node's disk" : "volume"
        ) {
            job.mountPoint == nil ? await kept.removeOldest() : false
        }
        return "restored from \(backup.summary)" + (warning.map { "; warning: " + $0 } ?? "")
    }

    private func install(from staging: String) async throws {
        let restored: String = try Self.directory(in: staging)
        if HostFiles.isFolder(job.path) {
            guard !order.prefersKept else {
                throw VolumeError(
                    "\(job.path) was created during the restore, and is left as it is")
            }
            guard HostFiles.link(job.path) == nil else {
                throw VolumeError("\(job.path) is a symlink, which a restore cannot replace")
            }
            try await VolumeFolders().checkNoMounts(in: job.path)
            try await job.stopPods()
            try await kept.keep(job.name, .replaced, nowSeconds: HostClock.now() / 1_000_000_000)
        }
        try HostFiles.rename(restored, to: job.path)
        try HostFiles.sync("\(job.nodeDirectory)/volumes")
    }
}
