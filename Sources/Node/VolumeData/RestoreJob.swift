internal import HostSystem
internal import ResourceModel
internal import Runtimes
internal import VolumeProtocol

/// Restores a volume into `volumes/.restoring`, and renames it into place only when it is complete
/// and durable. Until then neither the existing data nor its pods are touched.
struct RestoreJob: Sendable {
    let job: VolumeJob
    let kept: KeptVolumes
    let order: VolumeOrder

    /// - Returns: what was done, for the user; nil if there is no backup and the volume may start
    ///   empty.
    func run() async throws -> String? {
        if order.prefersKept, let deleted = try await kept.bringBack(job.name) {
            return "restored as of its deletion at \(Timestamp.text(seconds: deleted))"
        }
        let opened: JSON = try await job.client.post("open-source")
        guard let backup = VolumeBackup(name: opened["backup"].stringValue ?? "") else {
            if order.mayStartEmpty { return nil }
            throw VolumeError(opened["advice"].stringValue ?? "it has no backup")
        }
        let staging: String = "\(job.nodeDirectory)/volumes/.restoring/\(job.name)"
        let folders: VolumeFolders = VolumeFolders()
        try await folders.remove(staging)
        do {
            try await fetch(backup, opened, into: staging)
            try await install(from: staging)
        } catch {
            // What is left is removed at the next attempt, or the next start.
            try? await folders.remove(staging)
            throw error
        }
        try await folders.remove(staging)
        return "restored from \(backup.summary)"
    }

    private func fetch(_ backup: VolumeBackup, _ opened: JSON, into staging: String) async throws {
        let text: String = "restoring \(backup.summary)"
        await job.show(text)
        try HostFiles.makeFolder(staging)
        let writesHoles: Bool = backup.isSparse ? try await Restic.restoresSparseFiles() : false
        let needed: Int64 = writesHoles ? backup.dataBytes : backup.bytes
        while let space = VolumeFiles.space(at: staging), space.available < needed {
            if space.capacity > needed, await kept.removeOldest() { continue }
            throw VolumeError(
                "no space left on the node's disk: \(backup.summary) needs "
                    + "\(VolumeKeys.size(needed)), and \(VolumeKeys.size(space.available)) are free"
            )
        }
        try await job.restic("source", opened, showing: text).run(
            ["restore", "--no-lock", "--target", staging, backup.snapshot]
                + (writesHoles ? ["--sparse"] : []))
        try await blocking {
            if backup.isSparse { try VolumeFiles.digHoles(in: staging) }
            try HostFiles.syncFileSystem(of: staging)
        }
    }

    private func install(from staging: String) async throws {
        let restored: [String] = HostFiles.names(in: staging).map { "\(staging)/\($0)" }
        guard restored.count == 1, HostFiles.link(restored[0]) == nil,
            HostFiles.isFolder(restored[0])
        else { throw VolumeError("the backup does not hold one directory") }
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
        try HostFiles.rename(restored[0], to: job.path)
        try HostFiles.sync("\(job.nodeDirectory)/volumes")
    }
}
