internal import BackupArchive
internal import BackupCatalog
internal import BackupPlan
internal import BackupRestore
internal import BackupSource
internal import ClusterAccess
internal import CommandSupport
internal import Encryption
internal import Messages
internal import Objects
internal import Primitives
internal import ResourceModel
internal import StoreCommands
internal import Sync
internal import SyncPlanning
internal import VolumeProtocol

/// The backups that hold only what a restore or a ManifestSet was about to change. They are listed and named like the others.
struct RestorePoints {
    struct Entry {
        let name: String
        let objectCount: Int
        let time: String
        let state: BackupRecord.State
    }

    /// Each has to be opened to tell its cluster.
    private static let listedMax: Int = 20

    private let session: Session

    init(_ session: Session) { self.session = session }

    static func name(of point: SyncV1alpha1.RestorePoint, in set: ManifestSet) -> String {
        RestorePoint.name(ofPrune: point.number, by: set.name)
    }

    /// None for a user who may not list them, or in a cluster without the kind.
    private var sets: [ManifestSet] {
        ((try? session.client.items("/apis/keelson.dev/v1alpha1/manifestsets")) ?? []).map {
            ManifestSet($0.json)
        }
    }

    /// The newest first.
    func all() -> [Entry] {
        let local: [Entry] = RestorePoint.localFiles().prefix(Self.listedMax).compactMap { path in
            // One that is encrypted or damaged cannot be told to be this cluster's.
            guard let point = try? Self.open(path), point.server == session.client.endpoint.place
            else { return nil }
            return Entry(
                name: RestorePoint.name(ofFile: path),
                objectCount: point.changed.count + point.created.count,
                time: ArchiveTime.text(point.milliseconds),
                state: record(of: point, .beforeRestore).state)
        }
        let pruned: [Entry] = sets.flatMap { set in
            set.status.restorePoints.map {
                Entry(
                    name: Self.name(of: $0, in: set), objectCount: $0.objects, time: $0.time,
                    state: .complete)
            }
        }
        return (local + pruned).sorted { $0.time > $1.time }
    }

    /// The files that `all` leaves out because it cannot open them, whichever cluster they are of.
    func unreadable(keyFile: String?) throws -> [(name: String, error: any Error)] {
        let keys = try BackupKeys(file: keyFile)
        return RestorePoint.localFiles().prefix(Self.listedMax).compactMap { path in
            do {
                _ = try OpenedBackup(
                    path, at: nil, cluster: nil, keys: keys, providers: ProviderKeys())
                return nil
            } catch {
                return (path, error)
            }
        }
    }

    /// What a restore point holds, read in full; nil if none has the name.
    func contents(of name: String) throws -> (record: BackupRecord, objects: [ObjectName])? {
        if let point = try localFile(named: name).map(Self.open) {
            return (record(of: point, .beforeRestore), point.changed + point.created)
        }
        return try pruned(named: name).map { (record(of: $0, .beforePrune), $0.changed) }
    }

    /// The file that `--undo` takes; nil if no restore point has the name. That of a set is written first.
    func file(named name: String) throws -> String? {
        try localFile(named: name) ?? pruned(named: name)?.save(beside: nil, keys: BackupKeys())
    }

    private func localFile(named name: String) -> String? {
        RestorePoint.localFiles().first { RestorePoint.name(ofFile: $0) == name }
    }

    private static func open(_ path: String) throws -> RestorePoint {
        let opened = try OpenedBackup(
            path, at: nil, cluster: nil, keys: BackupKeys(), providers: ProviderKeys())
        return try RestorePoint(opened.objects, path: path)
    }

    private func record(of point: RestorePoint, _ purpose: BackupRecord.Purpose) -> BackupRecord {
        point.record(purpose, describe: session.describe) {
            try ClaimVolume(session.client, $0).backups()
        }
    }

    private func pruned(named name: String) throws -> RestorePoint? {
        for set in RestorePoint.mayBeNamed(name) ? sets : [] {
            guard
                let saved = set.status.restorePoints.first(where: {
                    Self.name(of: $0, in: set) == name
                })
            else { continue }
            let blob: String = BlobStore.restorePoint(saved.number)
            let (stored, version): (Bytes?, String?) = try session.withClient {
                let store = BlobStore(client: $0, owner: Resource(set.json))
                return (try await store.load(blob), try await store.version(of: blob))
            }
            guard let bytes = stored else {
                throw CommandFailure(
                    "the Secrets of the restore point \(name) are missing or damaged")
            }
            var point = RestorePoint(
                pruned: try objects(try JSON(parsing: bytes).arrayValue ?? []),
                at: ArchiveTime.milliseconds(saved.time) ?? 0)
            // It was saved just before the deletions, so the history has the objects there with their UIDs.
            if try session.isKeelson() {
                point.revision = version.flatMap { Int64($0) }.map(Revision.init)
            }
            point.server = session.client.endpoint.place
            return point
        }
        return nil
    }

    private func objects(_ manifests: [JSON]) throws -> [ObjectName: Bytes] {
        // A CRD may have been pruned along with its objects.
        let definitions: [ApiextensionsV1.CustomResourceDefinition] = manifests.map { .init($0) }
            .filter { !$0.spec.names.plural.isEmpty }
        var objects: [ObjectName: Bytes] = [:]
        for json in manifests {
            let object = Resource(json)
            let defined: String? = definitions.first {
                $0.spec.names.kind == object.kind.kind && $0.spec.group == object.kind.group
            }?.name
            let kind: String = try defined ?? session.place(of: json).kind.printedResource
            objects[
                ObjectName(
                    kind: kind, namespace: object.namespace.isEmpty ? nil : object.namespace,
                    name: object.name)] = json.encoded
        }
        return objects
    }
}
