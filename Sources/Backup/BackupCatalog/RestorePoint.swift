package import BackupArchive
package import BackupPlan
internal import ClusterRecords
internal import Environment
internal import EtcdFormats
internal import FoundationEssentials
internal import HostSystem
package import Primitives
internal import ResourceModel
internal import StoreModel

/// What a restore is about to change, as an ordinary snapshot with one more key
/// (docs/internals/formats/backup-archive.md).
package struct RestorePoint {
    private static let key: Bytes = Bytes(RecordKey.restorePoint.utf8)
    private static let directory: String = "restore-points"
    private static let keptSeconds: Int64 = 30 * 86_400

    package var objects: [ObjectName: Bytes] = [:]
    /// Changed, replaced or deleted.
    package var changed: [ObjectName] = []
    /// In the order of their creation.
    package var created: [ObjectName] = []
    /// The claims whose data is overwritten, each with the time of the backup that was taken first.
    package var volumes: [ObjectName: String] = [:]
    /// The same state in the history of a Keelson cluster, which also has UIDs.
    package var revision: Revision?
    /// Nil for a restore of all namespaces.
    package var namespace: String?
    /// That of `kube-system`; nil if the user may not read it.
    package var clusterUID: String?
    package var server: String?
    package private(set) var milliseconds: Int64 = 0

    package init() {}

    /// The objects that a ManifestSet has pruned.
    package init(pruned: [ObjectName: Bytes], at milliseconds: Int64) {
        objects = pruned
        changed = Array(pruned.keys)
        self.milliseconds = milliseconds

    }

    /// The name by which `keelson restore --to` finds a saved point.
    package static func name(ofFile file: String) -> String {
        "before-restore-" + file.dropLast(".snapshot".count).suffix(6)
    }

    /// The paths of this user's points, the newest first.
    package static func localFiles() -> [String] {
        guard let home = ProcessInfo.processInfo.environment["HOME"] else { return [] }
        let place: String = "\(home)/.keelson/\(directory)"
        return HostFiles.names(in: place).filter { $0.hasSuffix(".snapshot") }.sorted(by: >).map {
            place + "/" + $0
        }
    }

    package init(_ saved: any SavedObjects, path: String) throws {
        guard let entry = saved.page(KeyRange(key: Self.key), limit: 1, keysOnly: false).first
        else {
            throw BackupError(
                description: "\(path) is not a restore point: restore a backup with --from")
        }
        let json: JSON = try JSON(parsing: entry.value)
        guard json["version"] == 1 else {
            throw BackupError(description: "\(path) needs a newer Keelson")
        }
        changed = [ObjectName](keys: json["changed"])
        created = [ObjectName](keys: json["created"])
        for claim in [ObjectName](keys: json["volumes"]) {
            volumes[claim] = (json["backupTimes"][claim.key] ?? json["time"]).stringValue
        }
        revision = json["revision"].integerValue.map { Revision($0) }
        namespace = json["namespace"].stringValue

        (clusterUID, server) = (json["clusterUID"].stringValue, json["server"].stringValue)
        milliseconds = json["time"].stringValue.flatMap(ArchiveTime.milliseconds) ?? 0
    }

    package var isEmpty: Bool { changed.isEmpty && created.isEmpty && volumes.isEmpty }

    /// Writes it under the first of these that takes it: the backup's location, `~/.keelson`, and the
    /// temporary directory.
    /// - Returns: its path or URL.
    package func save(beside location: String?, keys: BackupKeys) throws -> String {
        let now: Int64 = HostClock.unixMilliseconds
        let unique: String = SnapshotName.newCluster()
        let name: String =
            "\(Self.directory)/\(ArchiveTime.text(now).replacing(":", with: "-"))-\(unique.prefix(6)).snapshot"
        let environment: [String: String] = ProcessInfo.processInfo.environment
        let temporary: String = (environment["TMPDIR"] ?? "/var/tmp") + "/keelson-" + unique
        var failures: [String] = []
        for case let place? in [location, environment["HOME"].map { $0 + "/.keelson" }, temporary] {
            do {
                let store: any BackupStore = try openBackupStore(place)
                try store.localDisk?.createDirectory(store.path(of: Self.directory))
                try write(to: try store.create(name, replaces: false), keys: keys, now: now)
                // Only space is lost where deletion is denied.
                try? store.remove(
                    store.list(Self.directory, after: nil)
                        .filter {
                            $0.name.hasSuffix(".snapshot") && $0.writtenSeconds > 0
                                && $0.writtenSeconds < now / 1_000 - Self.keptSeconds
                        }
                        .map { "\(Self.directory)/\($0.name)" })
                return store.path(of: name)
            } catch {
                failures.append((error as? DiskError)?.text ?? "\(error)")
            }
        }
        throw BackupError(
            description: "nothing was changed: cannot save the restore point: "
                + failures.joined(separator: "; "))
    }

    private func write(to sink: any BackupSink, keys: BackupKeys, now: Int64) throws {
        var json: JSON = [
            "version": 1, "time": .string(ArchiveTime.text(milliseconds == 0 ? now : milliseconds)),
            "changed": changed.keys,
            "created": created.keys, "volumes": Array(volumes.keys).keys,
            "backupTimes": .emptyObject,
        ]
        for (claim, time) in volumes { json["backupTimes"][claim.key] = .string(time) }
        json["revision"] = revision.map { .integer($0.rawValue) }
        json["namespace"] = namespace.map(JSON.string)
        json["clusterUID"] = clusterUID.map(JSON.string)
        json["server"] = server.map(JSON.string)

        let entries: [(key: Bytes, value: Bytes)] =
            [(Self.key, json.encoded)]
            + objects.map { name, value in
                // What is encrypted at rest is saved as it is.
                (
                    Bytes(name.key.utf8),
                    (try? JSON(parsing: value)).map { StoredObject.encode($0).bytes } ?? value
                )
            }
        let upload: SnapshotUpload = SnapshotUpload(
            sink, keys: keys, compresses: true, checksSum: false)
        defer { upload.abort() }
        try EtcdSnapshot.stream(revision: Revision(Int64(entries.count + 1))) { visit in
            for (index, entry) in entries.enumerated() {
                let revision: Revision = Revision(Int64(index + 2))
                try visit(
                    KeyValue(
                        key: entry.key, value: entry.value, createRevision: revision,
                        modRevision: revision, version: 1, lease: .zero))
            }
        } to: {
            try upload.write($0)
        }
        try upload.finish()
    }

    /// The command that returns to a saved point, quoted for a shell.
    package static func undoCommand(_ path: String, flags: KeyValuePairs<String, String?>) -> String
    {
        let words: [String] =
            ["keelson", "restore", "--undo", path]
            + flags.flatMap { flag, value in value.map { [flag, $0] } ?? [] }
        return words.map { word in
            word.allSatisfy { $0.isLetter || $0.isNumber || "-_./:@=".contains($0) }
                ? word : "'" + word.replacing("'", with: "'\\''") + "'"
        }.joined(separator: " ")
    }
}
