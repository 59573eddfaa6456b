package import ModelKinds
package import PodModel

/// A model that a node has.
package struct StoredModel: Sendable, Hashable {
    /// The raw value ends its name: the same digest may stand for each of them.
    package enum Form: String, Sendable {
        case file = ""
        case directory = ".directory"
        /// The files of the archive with that digest.
        case unpacked = ".unpacked"
    }

    /// Its SHA-256 in lower-case hexadecimal digits.
    package var sha256: String
    package var sizeBytes: Int64
    package var form: Form = .file

    /// A file.
    package init(sha256: String, sizeBytes: Int64) {
        self.sha256 = sha256
        self.sizeBytes = sizeBytes
    }

    /// Nil if the name is not that of a model.
    package init?(name: String, sizeBytes: Int64) {
        let digest: Substring = name.prefix { $0 != "." }
        guard let form = Form(rawValue: String(name.dropFirst(digest.count))) else { return nil }
        self.init(sha256: String(digest), sizeBytes: sizeBytes)
        self.form = form
    }

    /// Its key in the cache, and the name of its directory.
    package var name: String { sha256 + form.rawValue }
}

/// Which files of models a node has, fetches, and keeps: one fetch for all pods that ask for the
/// same, a few at a time, again after a while if it failed; and room made by giving up what no
/// pod uses, that which was used longest ago first. Times are since any fixed moment.
package struct ModelShelf: Sendable {
    /// What is allowed.
    package struct Bounds: Sendable {
        /// The size of one file.
        package var modelBytesMax: Int64
        /// The size of all, those that are being fetched included.
        package var bytesMax: Int64
        /// Beyond so many, unused ones go however small they are: each is a label of the Node.
        package var countMax: Int = 200
        /// So many are fetched at a time.
        package var fetchesMax = 4
        /// How long a failed fetch waits for the next.
        package var pace = RestartBackOff.Pace(base: .seconds(2), bound: .seconds(300))

        /// Whether the sizes follow the disk, as `fit` sets them.
        package var followsDisk: Bool = false

        /// One file may take a quarter of the room for all.
        package init(bytesMax: Int64) {
            self.bytesMax = bytesMax
            modelBytesMax = max(1, bytesMax / 4)
        }
    }

    /// How far the node is with a model.
    package enum State: Sendable, Equatable {
        /// It waits for its turn, or comes: so many bytes of so many, where that is known.
        case fetching(receivedBytes: Int64, totalBytes: Int64?, after: ModelFailure?)
        /// It could not be had; it is tried again at `retryAt`.
        case failed(ModelFailure, retryAt: Duration)
        /// It is there.
        case present(StoredModel)
    }

    private struct Fetch {
        var isRunning = false
        var receivedBytes: Int64 = 0
        var totalBytes: Int64?
        var lastFailure: ModelFailure?
        /// When it failed; nil while it is queued or runs.
        var failedAt: Duration?
        var backOff: RestartBackOff
        /// Of the namespace whose Secret and rules it began with.
        var namespaceUID: String?
    }

    private struct Entry {
        var sizeBytes: Int64
        /// The higher, the later it was used.
        var lastUse: Int
    }

    private var bounds: Bounds
    private var entries: [String: Entry] = [:]
    /// The names of entries, by the keys of `ModelVolume`. A pod gets an entry only through its
    /// namespace's key, so knowing a digest opens nothing.
    private var hashes: [String: String] = [:]
    /// Those of `hashes` that are not on the disk yet.
    private var unsaved: [String: String] = [:]
    /// By name, for the namespaces whose pods use the cache.
    package private(set) var namespaceUIDs: [String: String] = [:]
    private var fetches: [ModelVolume: Fetch] = [:]
    private var queue: [ModelVolume] = []
    private var users: [String: [ModelVolume]] = [:]
    private var uses = 0

    /// - Parameters:
    ///   - stored: what the disk has, that which was used longest ago first.
    ///   - hashes: what came from which address.
    package init(
        _ bounds: Bounds, stored: [StoredModel] = [], hashes: [String: String] = [:]
    ) {
        self.bounds = bounds
        for model in stored { enter(model) }
        self.hashes = hashes.filter { entries[$0.value] != nil }
    }

    /// The bytes of all files, those that are being fetched included.
    package var sizeBytes: Int64 {
        entries.values.reduce(0) { $0 + $1.sizeBytes }
            + fetches.values.reduce(0) { $0 + $1.receivedBytes }
    }

    /// The keys under which namespaces have models.
    package var ownKeys: [String] { hashes.keys.filter(ModelVolume.isOwnKey) }

    /// Lets the cache, and any one model, grow until 15% of the disk is free: above the point at which
    /// pods are evicted. On a disk that is nearly so full, they may take half of what is left.
    package mutating func fit(freeBytes: Int64, ofBytes totalBytes: Int64) {
        guard bounds.followsDisk else { return }
        let usable: Int64 = sizeBytes + freeBytes
        bounds.bytesMax = max(usable - totalBytes / 100 * 15, usable / 2)
        bounds.modelBytesMax = bounds.bytesMax
    }

    /// A pod uses these from now on, and no others: they are kept.
    package mutating func use(_ volumes: [ModelVolume], by uid: String) {
        users[uid] = volumes.isEmpty ? nil : volumes
        for volume in volumes { touch(volume) }
    }

    /// What a pod uses.
    package func volumes(usedBy uid: String) -> [ModelVolume] { users[uid] ?? [] }

    /// Whether a fetch of it is queued, runs, or waits for its next attempt.
    package func isFetching(_ volume: ModelVolume) -> Bool { fetches[volume] != nil }

    /// A pod is gone. Fetches that nobody waits for any more are not begun, or come to nothing.
    package mutating func release(_ uid: String) {
        for volume in users.removeValue(forKey: uid) ?? [] {
            touch(volume)
            if !isWanted(volume), fetches[volume]?.isRunning == false {
                fetches[volume] = nil
                queue.removeAll { $0 == volume }
            }
        }
        let used: Set<String> = Set(users.values.joined().map(\.namespace))
        namespaceUIDs = namespaceUIDs.filter { used.contains($0.key) }
    }

    /// Whether a pod asks for it.
    package func isWanted(_ volume: ModelVolume) -> Bool {
        users.values.contains { $0.contains(volume) }
    }

    /// The hashes of the files that a pod uses, as far as they are there.
    package func hashes(usedBy uid: String) -> [String] {
        (users[uid] ?? []).compactMap { sha256(of: $0) }.filter { entries[$0] != nil }
    }

    /// How much has come of what is being fetched.
    package func receivedBytes(of volume: ModelVolume) -> Int64 {
        fetches[volume]?.receivedBytes ?? 0
    }

    /// The pods that ask for it.
    package func users(of volume: ModelVolume) -> [String] {
        users.filter { $0.value.contains(volume) }.keys.sorted()
    }

    /// Nil unless the volume's namespace has it.
    package func model(of volume: ModelVolume) -> StoredModel? {
        guard let name = hashes[volume.ownKey], let entry = entries[name] else { return nil }
        return StoredModel(name: name, sizeBytes: entry.sizeBytes)
    }

    /// How far it is. What is not there, or has waited long enough, is queued.
    package mutating func look(at volume: ModelVolume, now: Duration) -> State {
        if let model = model(of: volume) { return .present(model) }
        var fetch = fetches[volume] ?? Fetch(backOff: RestartBackOff(bounds.pace))
        if let failedAt = fetch.failedAt, let failure = fetch.lastFailure {
            if let wait = fetch.backOff.remaining(since: failedAt, at: now) {
                return .failed(failure, retryAt: now + wait)
            }
            fetch.failedAt = nil
        } else if fetches[volume] != nil {
            return state(fetch)
        }
        fetches[volume] = fetch
        queue.append(volume)
        return state(fetch)
    }

    private func state(_ fetch: Fetch) -> State {
        .fetching(
            receivedBytes: fetch.receivedBytes, totalBytes: fetch.totalBytes,
            after: fetch.lastFailure)
    }

    /// What is to be fetched now; each is answered once, and ends with `finished`.
    package mutating func begin() -> [ModelVolume] {
        let free = bounds.fetchesMax - fetches.values.count(where: \.isRunning)
        let next = Array(queue.prefix(max(0, free)))
        queue.removeFirst(next.count)
        for volume in next {
            fetches[volume]?.isRunning = true
            fetches[volume]?.namespaceUID = namespaceUIDs[volume.namespace]
        }
        return next
    }

    /// So much is to come.
    package mutating func expect(
        _ totalBytes: Int64, for volume: ModelVolume
    ) throws(ModelFailure) {
        guard totalBytes <= bounds.modelBytesMax else {
            throw .tooLarge(bytesMax: bounds.modelBytesMax)
        }
        fetches[volume]?.totalBytes = totalBytes
    }

    /// So many more bytes have come; they may be written once the files of these hashes are gone.
    package mutating func receive(
        _ count: Int, for volume: ModelVolume
    ) throws(ModelFailure) -> [String] {
        guard var fetch = fetches[volume], isWanted(volume) else { throw .unwanted }
        fetch.receivedBytes += Int64(count)
        guard fetch.receivedBytes <= bounds.modelBytesMax else {
            throw .tooLarge(bytesMax: bounds.modelBytesMax)
        }
        fetches[volume] = fetch
        guard sizeBytes > bounds.bytesMax || entries.count >= bounds.countMax else { return [] }
        let used = Set(users.values.joined().compactMap { sha256(of: $0) })
        var unused = entries.filter { !used.contains($0.key) }
            .sorted { $0.value.lastUse > $1.value.lastUse }.map(\.key)
        var removed: [String] = []
        while sizeBytes > bounds.bytesMax || entries.count >= bounds.countMax && !unused.isEmpty {
            guard let oldest = unused.popLast() else { throw .noRoom(bytesMax: bounds.bytesMax) }
            forget(oldest)
            removed.append(oldest)
        }
        return removed
    }

    /// A fetch has come to its end.
    package mutating func finished(
        _ volume: ModelVolume, _ result: Result<StoredModel, ModelFailure>, now: Duration
    ) {
        guard var fetch = fetches[volume] else { return }
        switch result {
        case .success(let model):
            enter(model)
            give(model, to: volume, namespaceUID: fetch.namespaceUID)
            fetches[volume] = nil
        case .failure(let failure):
            guard failure != .unwanted, isWanted(volume) else { return fetches[volume] = nil }
            fetch.isRunning = false
            fetch.receivedBytes = 0
            fetch.totalBytes = nil
            fetch.lastFailure = failure
            fetch.failedAt = now
            fetch.backOff.restarted(at: now)
            fetches[volume] = fetch
        }
    }

    /// Takes away what an earlier namespace of the same name has fetched for this volume.
    package mutating func identify(_ volume: ModelVolume, namespaceUID: String) {
        namespaceUIDs[volume.namespace] = namespaceUID
        for key in volume.scopedKeys {
            let owner: String = ModelVolume.ownerKey(key, namespaceUID: namespaceUID)
            guard let name = hashes[key], hashes[owner] != name else { continue }
            if hashes.keys.contains(where: { ModelVolume.ownedKey($0) == key }) {
                hashes[key] = nil
            } else {
                // Earlier releases recorded no owner.
                (hashes[owner], unsaved[owner]) = (name, name)
            }
        }
    }

    /// Gives a namespace a model that the node has, without a download, where that reveals nothing.
    /// - Parameters:
    ///   - isConfined: whether the pod may reach less than the node does.
    ///   - digest: of a model that the node has given this pod before.
    package mutating func adopt(_ volume: ModelVolume, isConfined: Bool, had digest: String?) {
        guard hashes[volume.ownKey] == nil else { return }
        var name: String? = hashes[volume.sourceKey]
        // Earlier releases did not record who fetched a model with a digest.
        if name == nil, let known = sha256(of: volume),
            !hashes.contains(where: { $0.value == known && ModelVolume.isOwnKey(ModelVolume.ownedKey($0.key) ?? $0.key) })
                || volume.sha256 == digest
        {
            name = known
        }
        guard let name, let entry = entries[name],
            let model = StoredModel(name: name, sizeBytes: entry.sizeBytes),
            !isConfined || model.sha256 == digest
        else { return }
        give(model, to: volume, namespaceUID: namespaceUIDs[volume.namespace])
    }

    private mutating func give(_ model: StoredModel, to volume: ModelVolume, namespaceUID: String?) {
        var pinned: ModelVolume = volume
        pinned.sha256 = model.sha256
        let owners: [String] = (volume.scopedKeys + [pinned.ownKey]).compactMap { key in
            namespaceUID.map { ModelVolume.ownerKey(key, namespaceUID: $0) }
        }
        for key in owners + [volume.ownKey, volume.sourceKey, pinned.ownKey]
        where hashes[key] != model.name {
            (hashes[key], unsaved[key]) = (model.name, model.name)
        }
    }

    /// The names of entries that the disk must remember, by their keys; empty for a key that is gone.
    package mutating func takeUnsaved() -> [String: String] {
        defer { unsaved = [:] }
        return unsaved
    }

    /// A file has vanished from the disk.
    package mutating func forget(_ sha256: String) {
        entries[sha256] = nil
        for (key, name) in hashes where name == sha256 { unsaved[key] = "" }
        hashes = hashes.filter { $0.value != sha256 }
    }

    /// The entry that it has, or may yet adopt.
    private func sha256(of volume: ModelVolume) -> String? {
        if let own = hashes[volume.ownKey] { return own }
        guard !volume.sha256.isEmpty else { return hashes[volume.sourceKey] }
        let forms: [StoredModel.Form] = volume.unpacks ? [.unpacked] : [.file, .directory]
        return forms.map { volume.sha256 + $0.rawValue }.first { entries[$0] != nil }
    }

    private mutating func enter(_ model: StoredModel) {
        uses += 1
        entries[model.name] = Entry(sizeBytes: model.sizeBytes, lastUse: uses)
    }

    private mutating func touch(_ volume: ModelVolume) {
        guard let sha256 = sha256(of: volume) else { return }
        uses += 1
        entries[sha256]?.lastUse = uses
    }
}
