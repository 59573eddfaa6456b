internal import APIClient
internal import FoundationEssentials
package import HTTPClient
package import Logging
package import ModelKinds
package import ModelSources
internal import Primitives
package import Reconciliation
internal import ResourceModel

/// The models of a machine: each is fetched once for all pods that ask for it, checked against its
/// hash, and kept while it is used and as long as there is room. What to do is decided by
/// `ModelShelf`; here it is done.
package actor ModelCache {
    /// A fetch that brings nothing for so long is given up.
    private static let stallMilliseconds: Int64 = 60_000
    /// The hub of `hf://` models whose Secret names none.
    static let defaultHub: String =
        ProcessInfo.processInfo.environment["HF_ENDPOINT"] ?? "https://huggingface.co"
    /// The same for `gs://`.
    static let defaultGCS: String =
        ProcessInfo.processInfo.environment["STORAGE_EMULATOR_HOST"] ?? "https://storage.googleapis.com"

    /// Those of this machine's server, if it is one.
    let uploads: ModelFolder?
    private let folder: ModelFolder
    private let bounds: ModelShelf.Bounds
    private let web: HTTPConnectionPool
    private let clockwork: Clockwork
    private let log: Logger

    private var shelf: ModelShelf
    /// Told of changes, by the uids of their pods.
    private var wakes: [String: @Sendable () -> Void] = [:]
    private var draftCount = 0
    private var accesses: [ModelVolume: ModelAccess] = [:]
    private let jobs: AsyncStream<ModelVolume>
    private let job: AsyncStream<ModelVolume>.Continuation
    /// Tells that the keys may have changed.
    private let keyChanges: (stream: AsyncStream<Void>, continuation: AsyncStream<Void>.Continuation) =
        AsyncStream.makeStream(bufferingPolicy: .bufferingNewest(1))

    /// - Parameters:
    ///   - folder: where files are kept.
    ///   - web: asks web servers.
    package init(
        folder: String, bounds: ModelShelf.Bounds, web: HTTPConnectionPool, clockwork: Clockwork,
        log: Logger, uploads: String? = nil
    ) {
        self.folder = ModelFolder(folder)
        self.uploads = uploads.map(ModelFolder.init)
        self.bounds = bounds
        self.web = web
        self.clockwork = clockwork
        self.log = log
        shelf = ModelShelf(bounds)
        // As many as may be fetched at a time.
        (jobs, job) = AsyncStream.makeStream()
    }

    /// Finds what is there already.
    package func open() {
        do {
            let (stored, hashes) = try folder.open()
            shelf = ModelShelf(bounds, stored: stored, hashes: hashes)
        } catch {
            log.warning("failed to open the model cache", metadata: ["reason": "\(error)"])
        }
    }

    /// Fetches until the task is cancelled.
    package func run() async {
        await withDiscardingTaskGroup { group in
            for await volume in jobs {
                group.addTask { await self.fetch(volume) }
            }
        }
    }

    /// Keeps the Node's labels telling which models it has, until the task is cancelled.
    func label(node: String, _ client: ObjectClient) async {
        let address: ObjectClient.Address = ObjectClient.Address(.node, name: node)
        keyChanges.continuation.yield()
        for await _ in keyChanges.stream {
            do throws(APIFailure) {
                let present: [String] = (try await client.get(address)["metadata"]["labels"].objectValue?.members ?? [])
                    .map(\.name).filter { $0.hasPrefix(ModelVolume.nodeLabelPrefix) }
                let wanted: Set<String> = Set(shelf.ownKeys.map(ModelVolume.nodeLabel))
                var labels: JSON = .emptyObject
                for name in wanted.symmetricDifference(present) { labels[name] = wanted.contains(name) ? "true" : JSON.null }
                if labels != .emptyObject { _ = try await client.patch(address, ["metadata": ["labels": labels]]) }
            } catch {
                // The Node may not be registered yet.
                await clockwork.pause(milliseconds: 5_000)
                keyChanges.continuation.yield()
            }
        }
    }

    /// A pod uses these: they are kept until it is released.
    package func use(_ volumes: [ModelVolume], by uid: String) {
        shelf.use(volumes, by: uid)
    }

    /// A pod uses nothing any more.
    package func release(_ uid: String) {
        for sha256 in shelf.hashes(usedBy: uid) { folder.touch(sha256) }
        let pending: [ModelVolume] = shelf.volumes(usedBy: uid).filter(shelf.isFetching)
        shelf.release(uid)
        for volume in pending where !shelf.isFetching(volume) {
            folder.removeResumableDraft(volume.ownKey + volume.cacheKey)
        }
        accesses = accesses.filter { shelf.isWanted($0.key) }
        wakes[uid] = nil
    }

    /// Gives the next attempt at a model what it needs from the API.
    package func grant(_ access: ModelAccess, to volume: ModelVolume) {
        accesses[volume] = access
        if let uid = access.namespaceUID { shelf.identify(volume, namespaceUID: uid) }
        adopt(volume, isConfined: access.isConfined, had: nil)
    }

    /// Whether `look` would find it without a download.
    package func has(_ volume: ModelVolume) -> Bool { shelf.model(of: volume).map(folder.has) ?? false }

    /// See `ModelShelf.adopt`.
    package func adopt(_ volume: ModelVolume, isConfined: Bool, had digest: String?) {
        shelf.adopt(volume, isConfined: isConfined, had: digest)
        saveKeys()
    }

    /// How far the models of a pod are; what is missing is fetched.
    /// - Parameter wake: called when it is worth while to look again.
    package func look(
        at volumes: [ModelVolume], for uid: String, wake: @escaping @Sendable () -> Void
    ) -> [ModelShelf.State] {
        shelf.use(volumes, by: uid)
        wakes[uid] = wake
        let states = volumes.map { volume in
            let state = shelf.look(at: volume, now: now)
            guard case .present(let model) = state, !folder.has(model) else { return state }
            shelf.forget(model.name)
            return shelf.look(at: volume, now: now)
        }
        begin()
        return states
    }

    /// The folder in which a file is, by the name `ModelVolume.fileName`.
    package nonisolated func folder(of model: StoredModel) -> String {
        folder.folder(of: model.name)
    }

    /// The same, where `model` is always a directory, which holds a single file under its own name.
    func folder(of model: StoredModel, keepingNameOf volume: ModelVolume) throws(ModelFailure) -> String {
        guard model.form == .file else { return folder(of: model) }
        return try folder.folder(of: model, naming: ModelPlace.fileName(of: volume.uri))
    }

    /// The clock of the shelf.
    private var now: Duration { .nanoseconds(clockwork.monotonic().nanoseconds) }

    private func begin() {
        for volume in shelf.begin() { job.yield(volume) }
    }

    private func fetch(_ volume: ModelVolume) async {
        draftCount += 1
        let isRemote: Bool = !["data:", "file:", "pvc:"].contains { volume.uri.hasPrefix($0) }
        if let space = folder.space { shelf.fit(freeBytes: space.freeBytes, ofBytes: space.totalBytes) }
        let draft: ModelDraft =
            isRemote
            ? folder.resumableDraft(volume.ownKey + volume.cacheKey) : folder.draft(String(draftCount))
        let result: Result<StoredModel, ModelFailure>
        do throws(ModelFailure) {
            try await transfer(volume, to: draft)
            if volume.unpacks { try await unpack(volume, in: draft) }
            let model = try await draft.commit(expecting: volume.sha256)
            result = .success(model)
            log.info(
                "downloaded a model",
                metadata: [
                    "uri": "\(volume.shortURI)", "sha256": "\(model.sha256)",
                    "bytes": "\(model.sizeBytes)",
                ])
        } catch {
            let isTransient: Bool =
                switch error {
                case .unavailable, .answer: shelf.isWanted(volume)
                default: Task.isCancelled
                }
            if !isRemote || !isTransient { await draft.discard() }
            result = .failure(error)
            log.warning(
                "failed to download a model",
                metadata: ["uri": "\(volume.shortURI)", "reason": "\(error)"])
        }
        shelf.finished(volume, result, now: now)
        saveKeys()
        for uid in shelf.users(of: volume) { wakes[uid]?() }
        begin()
    }

    private func saveKeys() {
        keyChanges.continuation.yield()
        do {
            // Owner keys first: without them, a key would pass for one of an earlier release.
            let keys: [(key: String, value: String)] = shelf.takeUnsaved().sorted {
                $0.key.hasPrefix("@") && !$1.key.hasPrefix("@")
            }
            for (key, name) in keys { try folder.note(name, from: key) }
        } catch {
            // After a restart it is fetched again.
            log.warning("failed to record a model's URI", metadata: ["reason": "\(error)"])
        }
    }

    /// Receives the file, and sees to it that it does not take for ever.
    private func transfer(
        _ volume: ModelVolume, to draft: ModelDraft
    ) async throws(ModelFailure) {
        let failure = await withTaskGroup(of: ModelFailure?.self) { group in
            group.addTask {
                do throws(ModelFailure) {
                    try await self.receive(volume, to: draft)
                    return nil
                } catch {
                    return error
                }
            }
            group.addTask { await self.stall(of: volume, draft) }
            let first = await group.next() ?? nil
            group.cancelAll()
            return first
        }
        if let failure { throw failure }
    }

    /// Waits until nothing comes any more, or the task is cancelled.
    private func stall(of volume: ModelVolume, _ draft: ModelDraft) async -> ModelFailure? {
        var before = shelf.receivedBytes(of: volume)
        while !Task.isCancelled {
            await clockwork.pause(milliseconds: Self.stallMilliseconds)
            guard shelf.isWanted(volume) else { return .unwanted }
            let present = shelf.receivedBytes(of: volume)
            if !draft.activity.take(), present == before {
                return .unavailable("no data received for \(Self.stallMilliseconds / 1_000) seconds")
            }
            before = present
        }
        return nil
    }

    private func receive(_ volume: ModelVolume, to draft: ModelDraft) async throws(ModelFailure) {
        let access: ModelAccess = accesses[volume] ?? ModelAccess()
        // A connection that one filter has allowed must serve no other.
        let isShared: Bool = 
            access.secret["ca.crt"] == nil && access.addressFilter == nil && access.serviceAddresses.isEmpty
        let pool: HTTPConnectionPool? = isShared ? nil : HTTPConnectionPool(access.identity)
        do {
            try await ModelDownload(
                volume: volume, access: access, draft: draft, web: pool ?? web, cache: self
            ).run()
        } catch let failure as ModelFailure {
            throw failure
        } catch {
            throw .unavailable(access.redacting("\(error)".replacing(volume.uri, with: volume.shortURI)))
        }
    }

    private func unpack(_ volume: ModelVolume, in draft: ModelDraft) async throws(ModelFailure) {
        try await draft.beginUnpacking(expecting: volume.sha256)
        // From here on the limits apply to what comes out of the archive.
        try account(-Int(shelf.receivedBytes(of: volume)), for: volume)
        while let piece = try await draft.nextUnpacked() {
            try account(piece.count, for: volume)
            try await draft.write(piece)
        }
    }

    func expect(_ sizeBytes: Int64, for volume: ModelVolume) throws(ModelFailure) {
        try shelf.expect(sizeBytes, for: volume)
    }

    /// Makes room for so many more bytes of a model.
    func account(_ count: Int, for volume: ModelVolume) throws(ModelFailure) {
        guard !Task.isCancelled else { throw .unwanted }
        for name in try shelf.receive(count, for: volume) { giveUp(name) }
    }

    private func giveUp(_ sha256: String) {
        do {
            try folder.remove(sha256)
            log.info("evicted a model from the cache", metadata: ["sha256": "\(sha256)"])
        } catch {
            log.warning("failed to evict a model", metadata: ["sha256": "\(sha256)", "reason": "\(error)"])
        }
    }
}
