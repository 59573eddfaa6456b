internal import Glibc
internal import HostSystem
internal import Messages
internal import Objects
internal import ResourceModel
internal import Runtimes
internal import VolumeProtocol

/// What a backup or a restore of one volume works with.
struct VolumeJob: Sendable {
    let client: VolumeClient
    let nodeDirectory: String
    var users: VolumeUsers
    let activity: VolumeActivity
    /// Where a CSI or NFS volume is mounted; nil for a directory of the node.
    var mountPoint: String?

    var tools: (any VolumeTools)? { users.runtime as? any VolumeTools }
    var name: String { client.volume }
    var path: String { mountPoint ?? "\(nodeDirectory)/volumes/\(name)" }

    /// Shows what is being done, to the pods that wait and on the PersistentVolume.
    func show(_ text: String) async {
        guard activity.show(text, for: name) else { return }
        await publish(text)
    }

    private func publish(_ text: String) async {
        guard mountPoint != nil else { return await client.annotate([VolumeKeys.activity: text]) }
        // A node may not write such a volume. A text that is lost is replaced by the next.
        _ = try? await client.post("activity", KeelsonV1.VolumeActivity(text: text).json)
    }

    func hasData() async -> Bool {
        guard let mountPoint else { return HostFiles.isFolder(path) }
        // What cannot be read must not be replaced.
        return (try? await runBlocking { try RestoreInPlace(root: mountPoint).hasData() }) ?? true
    }

    /// Unlike `hasData`, this looks into a directory of the node.
    func isEmpty() async -> Bool {
        // What cannot be read is not known to be empty.
        (try? await runBlocking { try RestoreInPlace(root: path).hasData() }) == false
    }

    /// Has restic read again what was changed since a moment. Blocks.
    func markChanged(in path: String, sinceNanoseconds since: Int64) throws {
        do {
            try VolumeFiles.markChanged(in: path, sinceNanoseconds: since)
        } catch {
            // On a read-only mount, or an export that squashes root, the timestamps have to do.
            guard mountPoint != nil, [EROFS, EPERM, EACCES].contains(error.code) else {
                throw error
            }
        }
    }

    /// - Parameters:
    ///   - role: `own`, or `source` for the repository that a restore reads.
    ///   - opened: the server's response to `open`.
    func restic(_ role: String, _ opened: KeelsonV1.Repository, showing text: String) -> Restic {
        Restic(
            transport: client.transport, route: "\(client.route)/\(role)",
            password: opened.password,
            directory: "\(nodeDirectory)/restic/\(name)", tools: tools
        ) { bytes in
            // Not shown to the pods, where each figure would be an Event.
            await publish("\(text): \(VolumeKeys.size(bytes)) transferred")
        }
    }

    /// Has the server hold the volume and delete its pods, and waits until they have ended. The
    /// pods that replace them wait for the hold to end.
    func stopPods() async throws {
        activity.releaseSlot(of: name)
        activity.hold(name)
        await show("stopping its pods")
        let deleted: [String] = try await KeelsonV1.VolumeRelease(client.post("release")).pods
        let grace: Int =
            await users.pods().compactMap { Pod($0).spec.terminationGracePeriodSeconds?.count }
            .max() ?? 0
        let deadline: ContinuousClock.Instant = .now + .seconds(min(grace, 86_400) + 300)
        while .now < deadline {
            let isLeft: Bool = await users.pods().contains { deleted.contains(Pod($0).uid) }
            if !isLeft, try await !users.areRunning() { return }
            try await Task.sleep(for: .milliseconds(250))
        }
        throw VolumeError("its pods have not ended five minutes after their grace period")
    }
}
