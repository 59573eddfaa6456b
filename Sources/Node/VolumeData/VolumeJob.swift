internal import HostSystem
internal import ResourceModel
internal import Runtimes
internal import VolumeProtocol

/// What a backup or a restore of one volume works with.
struct VolumeJob: Sendable {
    let client: VolumeClient
    let nodeDirectory: String
    let users: VolumeUsers
    let activity: VolumeActivity

    var name: String { client.volume }
    var path: String { "\(nodeDirectory)/volumes/\(name)" }

    /// Shows what is being done, to the pods that wait and on the PersistentVolume.
    func show(_ text: String) async {
        guard activity.show(text, for: name) else { return }
        await client.annotate([VolumeKeys.activity: text])
    }

    /// - Parameter opened: the server's response to `open`.
    func restic(_ role: String, _ opened: JSON, showing text: String) -> Restic {
        Restic(
            client: client, role: role, password: opened["password"].stringValue ?? "",
            directory: "\(nodeDirectory)/restic/\(name)"
        ) { bytes in
            // Not shown to the pods, where each figure would be an Event.
            await client.annotate([
                VolumeKeys.activity: "\(text): \(VolumeKeys.size(bytes)) transferred"
            ])
        }
    }

    /// Has the server hold the volume and delete its pods, and waits until they have ended. The
    /// pods that replace them wait for the hold to end.
    func stopPods() async throws {
        activity.releaseSlot(of: name)
        await show("stopping its pods")
        let deleted: [JSON] = try await client.post("release")["pods"].arrayValue ?? []
        while true {
            let isLeft: Bool = await users.pods().contains {
                deleted.contains($0["metadata"]["uid"] ?? .null)
            }
            if !isLeft, try await !users.containers().contains(where: \.state.isRunning) { return }
            try await Task.sleep(for: .milliseconds(250))
        }
    }
}
