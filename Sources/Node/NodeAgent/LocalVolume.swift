internal import APIClient
internal import HostSystem
internal import Planning
internal import PodModel
internal import ResourceModel
internal import Runtimes

/// A volume that is a directory of this node. The directory is made once: if it is gone later, a
/// database would start empty under its old claim and look healthy.
struct LocalVolume {
    let path: String
    private let volume: PersistentVolume
    private let settings: NodeSettings

    /// Nil for storage that is elsewhere.
    init?(_ volume: PersistentVolume, _ settings: NodeSettings) {
        guard let folder = volume.folder, volume.nodeName == settings.name else { return nil }
        path = "\(settings.dataFolder)/\(folder)"
        self.volume = volume
        self.settings = settings
    }

    private var state: String? { volume.annotation(LocalStorage.stateAnnotation) }

    /// Earlier versions record no state. Such a volume may have had data, unless it is younger than
    /// this process, as when an older server provisions it during a rolling upgrade.
    private var isNew: Bool {
        state.map { $0 == "new" } ?? (volume.creation.seconds >= settings.startSeconds)
    }

    /// Why no pod may use it, with the remedy; nil if pods may.
    var obstacle: String? {
        guard !isNew, !HostFiles.isFolder(path) else { return nil }
        let claim: CoreV1.ObjectReference = volume.spec.claimRef ?? .absent
        return "volume \(volume.name) has been in use, but its directory is missing on node "
            + "\(settings.name). Mount its disk, or put its data back at \(path). "
            + "For its last backup, run: keelson restore pvc/\(claim.name) -n \(claim.namespace) --to 1s. "
            + "To start with an empty volume, run on that node: mkdir -p -m 777 \(path)"
    }

    /// Whether it has its directory, and the store does not say so yet.
    var isUnrecorded: Bool { state != "used" && HostFiles.isFolder(path) }

    func recordUse(_ client: ObjectClient) async throws(APIFailure) {
        _ = try await client.patch(
            ObjectClient.Address(.persistentVolume, name: volume.name),
            ["metadata": ["annotations": [LocalStorage.stateAnnotation: "used"]]])
    }
}

extension ContainerFactory {
    /// The storage behind a claim, with the directory of a new local volume made.
    /// - Throws: a delay while the directory of a used one is missing.
    func preparedStorage(ofClaim name: String) async throws -> VolumeContent? {
        guard let volume = try await volume(ofClaim: name) else { return nil }
        func delay(_ obstacle: String) -> PodFailure {
            .delay(
                reason: "FailedMount",
                message: "persistentvolumeclaim \(GoText.quoted(name)): \(obstacle)",
                milliseconds: 2_000)
        }
        if await requestMount(of: volume, claim: name) != nil {
            let claim: JSON? = try await object("PersistentVolumeClaim", name)
            guard let obstacle = await node.volumes.obstacle(toMounting: volume.json, claim: claim)
            else { return nil }
            throw delay(await node.mounts.obstacle(toStarting: uid) ?? obstacle)
        }
        if volume.spec.local != nil { localClaims.insert(name) }
        guard let local = LocalVolume(volume, settings) else { return try storage(of: volume) }
        if let obstacle = await node.volumes.obstacle(toUsing: volume.json) ?? local.obstacle {
            throw delay(obstacle)
        }
        let content: VolumeContent = .kept(path: local.path)
        _ = try PodVolumes(podFolder: folder).prepare(volume.name, content)
        // Before the pod writes, so that every backup from then on knows.
        // A full store must not keep the pod down; the next start of the pod or node tries again.
        if local.isUnrecorded { try? await local.recordUse(client) }
        return content
    }
}
