internal import APIClient
internal import Logging
internal import Planning
internal import PodModel
internal import Reconciliation
internal import ResourceModel
internal import Runtimes
internal import VolumeData

/// Sets aside the folders of this node's volumes once their claims are gone. Nobody else can, as they
/// are on this machine: a finalizer holds a volume until that is done, however long the agent is
/// away.
struct VolumeKeeper {
    /// What failed is tried again after this time.
    private static let retryMilliseconds: Int64 = 5_000

    let settings: NodeSettings
    let client: ObjectClient
    let clockwork: Clockwork
    let log: Logger
    /// Takes the directory of a volume out of use, by the volume's name and its claim's `NAMESPACE/NAME`.
    let setAside: @Sendable (String, String) async throws -> Void
    /// Hears of every volume that is listed or changed.
    var notice: @Sendable (JSON) async -> Void = { _ in }

    /// Runs until the task is cancelled.
    func run(telling agent: VolumeAgent) async {
        let informer = Informer(client, .persistentVolume, clockwork: clockwork, log: log)
        // As many as this node has volumes, which is bounded.
        let (due, noteDue) = AsyncStream<String>.makeStream()
        await withDiscardingTaskGroup { group in
            group.addTask {
                await informer.run { news in
                    await agent.learn(news)
                    for volume in Self.volumes(in: news) where volume.csi != nil {
                        await notice(volume.json)
                    }
                    for volume in Self.volumes(in: news)
                    where isDue(volume) || LocalVolume(volume, settings)?.isUnrecorded == true {
                        noteDue.yield(volume.name)
                    }
                }
            }
            // One after the other: each is looked at anew just before its folder goes.
            for await name in due {
                let isRecorded = await recordUse(name)
                let isDone = await remove(name) && isRecorded
                guard !isDone else { continue }
                group.addTask {
                    await clockwork.pause(milliseconds: Self.retryMilliseconds)
                    noteDue.yield(name)
                }
            }
        }
    }

    private static func volumes(in news: Informer.News) -> [PersistentVolume] {
        switch news {
        case .list(let volumes, _): volumes.map { PersistentVolume($0) }
        case .event(.added(let volume)), .event(.modified(let volume)): [PersistentVolume(volume)]
        case .event(.deleted), .event(.bookmark): []
        }
    }

    /// Whether a volume is to go, and everybody else has let go of it.
    private func isDue(_ volume: PersistentVolume) -> Bool {
        volume.isTerminating && volume.nodeName == settings.name
            && volume.finalizers == [LocalStorage.finalizer]
    }

    /// Catches up on a volume that an earlier version has used.
    /// - Returns: false if that has to be tried again.
    private func recordUse(_ name: String) async -> Bool {
        do throws(APIFailure) {
            let volume = PersistentVolume(
                try await client.get(ObjectClient.Address(.persistentVolume, name: name)))
            if !volume.isTerminating, let local = LocalVolume(volume, settings), local.isUnrecorded {
                try await local.recordUse(client)
            }
            return true
        } catch {
            return error.reason == .notFound
        }
    }

    /// Sets aside the folder of a volume, unless its data is to stay, and lets the volume go.
    /// - Returns: false if that has to be tried again.
    @discardableResult
    func remove(_ name: String) async -> Bool {
        let address = ObjectClient.Address(.persistentVolume, name: name)
        do {
            // As it is now: somebody may have decided to keep the data.
            let volume = PersistentVolume(try await client.get(address))
            guard isDue(volume) else { return true }
            let claim: String = volume.spec.claimRef.map { "\($0.namespace)/\($0.name)" } ?? ""
            if volume.goesWithClaim, volume.folder != nil { try await setAside(name, claim) }
            let version = JSON.string(volume.resourceVersion)
            _ = try await client.patch(
                address, ["metadata": ["resourceVersion": version, "finalizers": []]])
            return true
        } catch let failure as APIFailure where failure.reason == .notFound {
            return true
        } catch {
            let reason = (error as? APIFailure)?.message ?? "\(error)"
            log.warning(
                "failed to remove volume", metadata: ["volume": "\(name)", "reason": "\(reason)"])
            return false
        }
    }
}

/// What a pod's claims have on this node.
extension ContainerFactory {
    /// The volume that is bound to a claim.
    func volume(ofClaim name: String) async throws(APIFailure) -> PersistentVolume? {
        guard let found = try await object("PersistentVolumeClaim", name) else { return nil }
        let claim = VolumeClaim(found)
        if let objection = Pod(pod).objection(to: claim) { throw .badRequest(objection) }
        guard let volumeName = claim.volumeName,
            let named = try await object("PersistentVolume", volumeName)
        else { return nil }
        let volume = PersistentVolume(named)
        return volume.isBound(to: claim) ? volume : nil
    }

    func storage(of volume: PersistentVolume) throws(APIFailure) -> VolumeContent? {
        if let folder = volume.folder {
            // Anywhere else there would be an empty folder in its place.
            guard volume.nodeName == settings.name else { return nil }
            return .kept(path: "\(settings.dataFolder)/\(folder)")
        }
        let spec = volume.json["spec"]
        if let path = spec["local"]["path"].stringValue {
            return .host(path: path, type: "Directory")
        }
        guard spec["hostPath"] != nil else {
            let source: String? = spec.objectValue?.members.first {
                $0.value.objectValue != nil
                    && !["capacity", "claimRef", "nodeAffinity"].contains($0.name)
            }?.name
            throw .badRequest(
                "persistentvolume \(GoText.quoted(volume.name)) is of type \(source ?? "unknown"), "
                    + "which this node cannot mount; use a CSI driver, nfs, local or hostPath")
        }
        return .host(
            path: spec["hostPath"]["path"].stringValue ?? "",
            type: spec["hostPath"]["type"].stringValue ?? "")
    }
}
