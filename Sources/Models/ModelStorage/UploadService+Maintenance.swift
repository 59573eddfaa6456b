package import APIClient
internal import HostSystem
internal import Logging
internal import ModelKinds
internal import ModelSources
internal import Primitives
internal import Reconciliation
internal import ResourceModel
internal import Synchronization

/// Performs the jobs of `UploadMaintenance`.
extension UploadService {
    private static let period: Duration = .seconds(35)
    private static let expiryPeriod: Duration = .seconds(3_600)
    private static let start: ContinuousClock.Instant = .now

    private var now: Duration { Self.start.duration(to: .now) }

    /// Runs until the task is cancelled.
    /// - Parameter transport: has an administrator's rights.
    package func run(_ transport: any APITransport) async {
        let client: ObjectClient = ObjectClient(transport, manager: "model-uploads")
        var expiredAt: Duration = now
        await withDiscardingTaskGroup { group in
            group.addTask { await self.wakeOnChanges(client) }
            group.addTask { [wake = wakes.continuation] in
                while (try? await Task.sleep(for: Self.period)) != nil { wake.yield() }
            }
            for await _ in wakes.stream {
                // Without a quorum nothing is known, and that is reported by itself.
                guard let models = try? await client.call(APIRequest("GET", Self.models)) else {
                    continue
                }
                let uploads: [ModelUpload] = (models["items"].arrayValue ?? []).compactMap(
                    ModelUpload.init)
                let stored: Set<String> = Set(folder.digests)
                await dropReceipts(except: Set(uploads.map(\.uid)))
                let expires: Bool = now - expiredAt >= Self.expiryPeriod
                guard expires || !uploads.isEmpty || !stored.isEmpty else { continue }
                // A policy that cannot be resolved is reported by the backups.
                let target: (any UploadArchive)? = (try? await archive()).flatMap {
                    $0.isReadOnly ? nil : $0
                }
                for job in upkeep.plan(
                    uploads, stored: stored, location: target?.identity, now: now)
                {
                    group.addTask { await self.perform(job, target, client) }
                }
                guard expires else { continue }
                expiredAt = now
                if let target { group.addTask { await self.expire(in: target, keeping: uploads) } }
            }
        }
    }

    private static var models: String { "/apis/models.keelson.dev/v1alpha1/models" }

    private nonisolated func wakeOnChanges(_ client: ObjectClient) async {
        await Reflector(named: "models", clockwork: .ofMachine, log: log).run {
            () async throws(APIFailure) in
            defer { wakes.continuation.yield() }
            return try await client.list(target: Self.models + "?limit=500") { _ in () }
                .resourceVersion
        } watch: { (version) async throws(APIFailure) in
            ObjectWatch(
                try await client.stream(Self.models + "?" + ObjectWatch.query(after: "\(version)")))
        } tell: { event in
            switch event {
            case .added(let model), .modified(let model), .deleted(let model):
                if ModelUpload(model) != nil { wakes.continuation.yield() }
            case .bookmark: break
            }
        }
    }

    /// One that has just begun may be newer than the list, and then starts over.
    private func dropReceipts(except uids: Set<String>) async {
        for (uid, receipt) in receipts
        where !uids.contains(uid) && receipts[uid]?.isWriting == false {
            receipts[uid] = nil
            await receipt.draft.discard()
        }
    }

    private func perform(
        _ job: UploadMaintenance.Job, _ target: (any UploadArchive)?, _ client: ObjectClient
    ) async {
        var (subject, isFromPeer): (String, Bool) = (job.digest, false)
        do {
            switch job {
            case .copy(let upload):
                subject = "Model \(upload.namespace)/\(upload.name)"
                isFromPeer = try await copy(upload)
            case .backUp(let upload):
                subject = "the backup of Model \(upload.namespace)/\(upload.name)"
                let path: String = folder.file(upload.sha256)
                try await Self.offload {
                    try target?.save(upload.sha256, from: path, isStopped: $0)
                }
                await note(backupFailure: nil, of: upload, client)
            case .markBackedUp(let upload): try await set(.backedUp, of: upload, client)
            case .remove(let digest):
                try await Self.offload { [folder] _ in try folder.remove(digest) }
            }
            upkeep.finish(job, problem: nil, isFromPeer: isFromPeer, now: now)
            wakes.continuation.yield()
        } catch {
            upkeep.finish(job, problem: "\(error)", now: now)
            guard !Task.isCancelled else { return }
            log.error(
                "failed to keep an uploaded model", metadata: ["reason": "\(subject): \(error)"])
            if case .backUp(let upload) = job {
                await note(backupFailure: "\(error)", of: upload, client)
            }
        }
    }

    /// Tells a backup that waits for the file. If the note is lost, that backup only waits longer.
    private func note(backupFailure: String?, of upload: ModelUpload, _ client: ObjectClient) async
    {
        guard (backupFailure == nil) != (upload.backupFailure == nil) else { return }
        var annotations: JSON = .emptyObject
        annotations[ModelUpload.failureAnnotation] = .some(backupFailure.map(JSON.string) ?? .null)
        _ = try? await client.patch(
            ObjectClient.Address(.model, namespace: upload.namespace, name: upload.name),
            ["metadata": ["uid": .string(upload.uid), "annotations": annotations]])
    }

    /// - Returns: whether another server had it.
    private func copy(_ upload: ModelUpload) async throws -> Bool {
        try checkRoom(for: upload.sizeBytes)
        let draft: ModelDraft = newDraft()
        do {
            var offset: Int64 = 0
            while offset < upload.sizeBytes, let piece = try await readFromPeers(upload, at: offset)
            {
                try await append(piece, at: offset, to: draft)
                offset += Int64(piece.count)
            }
            let isFromPeer: Bool = offset >= upload.sizeBytes
            if !isFromPeer {
                await draft.discard()
                try await restore(upload, to: draft)
            }
            _ = try await draft.commit(expecting: upload.sha256)
            return isFromPeer
        } catch {
            await draft.discard()
            throw error
        }
    }

    private func restore(_ upload: ModelUpload, to draft: ModelDraft) async throws {
        let source: (any UploadArchive)? = try await archive()
        let model: StoredModel = StoredModel(sha256: upload.sha256, sizeBytes: upload.sizeBytes)
        let isFound: Bool = try await draft.fill(with: model) {
            try source?.restore(upload.sha256, to: $0) { Task.isCancelled } ?? false
        }
        guard !isFound else { return }
        throw ModelFailure.unavailable(
            "no server that responds has the upload, and no backup: run keelson model serve with "
                + "the file again, or delete the Model")
    }

    private func expire(in target: any UploadArchive, keeping uploads: [ModelUpload]) async {
        do {
            try await Self.offload {
                try target.expire(keeping: Set(uploads.map(\.sha256)), isStopped: $0)
            }
        } catch {
            guard !Task.isCancelled else { return }
            log.warning(
                "failed to remove expired backups of uploads", metadata: ["reason": "\(error)"])
        }
    }

    private final class StopFlag: Sendable {
        let isSet: Atomic<Bool> = Atomic(false)
    }

    /// Runs a blocking call outside the cooperative pool.
    private static func offload(
        _ body: @escaping @Sendable (_ isStopped: @escaping () -> Bool) throws -> Void
    ) async throws {
        let flag: StopFlag = StopFlag()
        try await withTaskCancellationHandler {
            try await runBlocking { try body { flag.isSet.load(ordering: .relaxed) } }
        } onCancel: {
            flag.isSet.store(true, ordering: .relaxed)
        }
    }
}
