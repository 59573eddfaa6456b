internal import BackupPlan
internal import BackupScheduling
internal import ClusterRecords
internal import HostSystem
internal import Messages
internal import ModelKinds
internal import Objects
internal import Primitives
internal import ResourceModel
internal import StoreModel

/// Makes a restored store that of a rehearsal, before its API serves. It can be repeated.
struct RehearsalStore {

    let client: any KeyValueClient
    let settings: ServerSettings

    /// - Parameter location: the one that it was restored from.
    func isolate(from location: String) async throws {
        let images: String = RecordKey.savedImages + settings.machine.nodeName
        try await gatherImages(at: images)
        try await edit(RecordKey.root) { stored in
            let key: String = String(decoding: stored.key, as: UTF8.self)
            return RecordKey.keptInRehearsal.contains(key) || key == images
                || PlantedBug.rehearsalKeepsCredentials.isActive
                ? nil : .deleteRange(DeleteRangeRequest(KeyRange(key: stored.key)))
        }
        var rehearsal: Rehearsal = Rehearsal(settings)
        for (name, volume) in try await client.records("/registry/core/persistentvolumes/")
        where rehearsal.confined(volume, ObjectName(kind: "persistentvolumes", name: name)) != nil {
            rehearsal.localVolumes.insert(name)
        }
        try await edit("/registry/") { stored in
            // What is no object does nothing.
            guard let name = ObjectName(key: stored.key),
                let object = try? JSON(parsing: stored.value)
            else { return nil }
            guard let confined = rehearsal.confined(object, name) else { return .delete(name.key) }
            return confined == object ? nil : .put(name.key, confined)
        }
        try await replaceCredentials(for: location)
    }

    /// The one node runs the pods of all nodes, so it restores the images that were imported on any of them.
    private func gatherImages(at key: String) async throws {
        var images: [KeelsonV1.SavedImage] = []
        for (_, list) in try await client.records(RecordKey.savedImages) {
            for image in KeelsonV1.ImageList(list).items
            where !image.pieces.isEmpty && !images.contains(where: { $0.id == image.id }) {
                images.append(image)
            }
        }
        _ = try await client.transaction(
            TransactionRequest(success: [.put(key, KeelsonV1.ImageList(items: images).json)]))
    }

    /// The policy keeps its key, and gets the location and the S3 settings of this restore: those
    /// of the original may write.
    private func replaceCredentials(for location: String) async throws {
        var policy: StoredDocument = try await client.document(BackupPolicy.key)
        guard policy.value != nil else { return }
        let name: String =
            policy.value.flatMap { BackupPolicy($0).secretName } ?? BackupPolicy.seededSecretName
        var secret: StoredDocument = try await client.document(BackupSecret.key(name))
        let key: String? = CoreV1.Secret(secret.value ?? .null).data[BackupSecret.encryptionKey]
        let own: JSON? = try BackupSecret.fromEnvironment(
            name, for: location, unlessIn: nil, nowSeconds: HostClock.unixSeconds)
        if var replaced = (secret.value ?? own).map(CoreV1.Secret.init) {
            replaced.data = own.map { CoreV1.Secret($0).data } ?? [:]
            replaced.data[BackupSecret.encryptionKey] = key
            secret.value = replaced.json
        }
        var object = BackupV1alpha1.BackupPolicy(policy.value ?? .null)
        object.status = .absent
        object.spec.location = location
        object.spec[optional: \.secretName] = secret.value == nil ? nil : name
        policy.value = object.json
        _ = try await client.save([policy, secret])
    }

    private func edit(_ prefix: String, _ change: (KeyValue) -> TransactionOperation?) async throws
    {
        var request: RangeRequest = RangeRequest(.prefix(prefix), limit: 100)
        while true {
            let page: RangeResponse = try await client.range(request, isSerializable: false).answer
            for operation in page.keyValues.compactMap(change) {
                _ = try await client.transaction(TransactionRequest(success: [operation]))
            }
            guard page.hasMore, let last = page.keyValues.last else { return }
            request.range.key = last.key + [0]
        }
    }
}

extension Rehearsal {
    init(_ settings: ServerSettings) {
        self.init(
            node: settings.machine.nodeName, allowsEgress: settings.allowsRehearsalEgress,
            hasPodNetwork: settings.machine.runtime.usesContainerd, addedKinds: ModelAPI.kinds)
    }
}
