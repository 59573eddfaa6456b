internal import HostSystem
internal import Messages
internal import Mounting
internal import VolumeProtocol

/// Takes the partners of a volume into its backup, and reports for them.
struct BackupGroup: Sendable {
    typealias Partner = (job: VolumeJob, isMounted: Bool)

    let job: VolumeJob
    let mounts: MountManager

    /// Leaves out a partner that has no files on this node yet, or is being restored.
    /// - Parameter joined: the partners that are held for it already.
    /// - Returns: what was done with the volume itself, for the user.
    func run(with partners: [Partner], joined: [VolumeJob] = []) async throws -> String {
        guard let (partner, isMounted) = partners.first else { return try await backUp(joined) }
        let rest = Array(partners.dropFirst())
        guard isMounted || HostFiles.isFolder(partner.path),
            job.activity.join(partner.name, in: partner.users.namespace)
        else { return try await run(with: rest, joined: joined) }
        defer { job.activity.leave(partner.name) }
        guard isMounted else { return try await run(with: rest, joined: joined + [partner]) }
        let message: String? = try await mounts.withMount(of: partner.name) { path in
            var mounted: VolumeJob = partner
            mounted.mountPoint = path
            return try await run(with: rest, joined: joined + [mounted])
        }
        if let message { return message }
        return try await run(with: rest, joined: joined)
    }

    private func backUp(_ partners: [VolumeJob]) async throws -> String {
        var backup = BackupJob(job: job, partners: partners)
        var failure: (any Error)?
        do {
            try await backup.run()
        } catch {
            failure = error
        }
        for copy in backup.copies.dropFirst() where copy.isAnnounced && !Task.isCancelled {
            var report = KeelsonV1.VolumeReport(action: VolumeTask.Action.backup.rawValue)
            if let failure {
                report.error = "backup failed: " + VolumeError.text(of: failure)
                report.hasData = true
            } else {
                report.message = backup.message(about: copy)
            }
            job.activity.show(nil, for: copy.job.name)
            await copy.job.client.send(report)
        }
        if let failure { throw failure }
        return backup.message(about: backup.copies[0])
    }
}
