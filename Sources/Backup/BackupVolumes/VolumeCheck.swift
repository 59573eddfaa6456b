package import BackupArchive
internal import BackupPlan
internal import BackupScheduling
internal import HostSystem
internal import Messages
internal import Objects
internal import Primitives
internal import ResourceModel
internal import Storage
internal import StoreModel
internal import VolumeProtocol

/// Reads the volume backups and uploaded models of a location, without restic. Every call blocks.
package struct VolumeCheck {
    package struct Result: Sendable {
        package var fileCount: Int = 0
        /// The digests of all uploads in the location.
        package var uploads: Set<String> = []
        /// Each with its remedy.
        package var problems: [String] = []
        package var warnings: [String] = []
        /// Those whose data is left for restic to read.
        package var repositories: [StoredRepository] = []
    }

    private enum Fault { case damaged, missing }

    private let location: String
    private let keys: BackupKeys

    private let marksDamage: Bool

    /// - Parameter marksDamage: has the next backup replace a damaged file. Without it, nothing is written.
    package init(location: String, keys: BackupKeys, marksDamage: Bool = true) {
        (self.location, self.keys, self.marksDamage) = (location, keys, marksDamage)
    }

    /// Those of all clusters.
    /// - Parameter expected: what the snapshots need.
    package func all(expecting expected: [BackupContents]) throws -> Result {
        let top: String = ClusterLineage.volumeDirectory(of: "")
        let files: [(name: String, bytes: Int)] = try archive(top).storage.list("")
        var result: Result = Result()
        var found: [String: [VolumeBackup]] = [:]
        for file in files {
            let path = BytePath("\(top)/\(file.name)")
            guard let backup = VolumeBackup(name: path.name) else { continue }
            found[BytePath(path.directory).directory, default: []].append(backup)
        }
        (result.problems, result.warnings) = BackupContents.losses(
            expected, found: found, locationMark: BackupPolicy(location: location).locationMark)
        // `restored/ID/` leads to a directory of the same layout.
        let clusters: [String: [(name: String, bytes: Int)]] = Dictionary(grouping: files) {
            let path: [String] = BytePath($0.name).segments
            return path.count > 2 && path[0] == "restored" ? path[1] : ""
        }
        for (id, files) in clusters.sorted(by: { $0.key < $1.key }) {
            let directory: String = ClusterLineage.volumeDirectory(of: id)
            let own: [(name: String, bytes: Int)] = files.map {
                (String($0.name.dropFirst(directory.count - top.count)), $0.bytes)
            }
            try check(own, in: try archive(directory), &result) { _ in true }
        }
        result.problems += try lostIndexes(among: Set(files.map { "\(top)/\($0.name)" }), expected)
        try checkUploads(&result) { _ in true }
        result.problems += Set(expected.flatMap { $0.lostFiles(among: result.uploads) }).sorted()
        return result
    }

    /// The small files that restic does not miss: the inventory of a repository, the entry of a volume backup, and the marks of restores.
    private func lostIndexes(among files: Set<String>, _ expected: [BackupContents]) throws
        -> [String]
    {
        var lost: [(directory: String, name: String, claim: ClaimIdentity, witness: String)] = []
        let volumes: [ExpectedBackup] = expected.filter(\.isOfRun).flatMap(\.volumes)
        for group in Dictionary(grouping: volumes, by: { "\($0.directory)/\($0.claim.repository)" })
            .values
        {
            let (directory, claim): (String, ClaimIdentity) = (group[0].directory, group[0].claim)
            let root: String = claim.repository
            var needed: [(name: String, witness: String)] = [
                (root + "/inventory", root + "/config")
            ]
            let inventory: VolumeInventory? = try archive(directory).inventory(of: root)
            let backups: [VolumeBackup] = (inventory?.backups ?? []).compactMap {
                VolumeBackup(name: $0)
            }
            needed += backups.map {
                ("\(root)/backups/\($0.name)", "\(root)/snapshots/\($0.snapshot)")
            }
            for mark in inventory?.marks ?? [] {
                // Retention removes a mark once the backups up to its time are gone.
                let time: Int64 = Int64(BytePath(mark).name.prefix(while: \.isNumber)) ?? 0
                guard let backup = backups.first(where: { $0.milliseconds <= time }) else {
                    continue
                }
                needed.append(("\(root)/\(mark)", "\(root)/snapshots/\(backup.snapshot)"))
            }
            lost += needed.filter {
                !files.contains("\(directory)/\($0.name)")
                    && files.contains("\(directory)/\($0.witness)")
            }.map { (directory, $0.name, claim, $0.witness) }
        }
        // Retention removes an entry just before its snapshot.
        if !lost.isEmpty { Standard.pause(.seconds(2)) }
        return try lost.filter {
            let storage: any VolumeStorage = try archive($0.directory).storage
            return try storage.size(of: $0.name) == nil && storage.size(of: $0.witness) ?? 0 > 0
        }.map {
            "\(location): \($0.directory)/\($0.name) is missing, in the volume backups of claim \($0.claim.namespace)/\($0.claim.name). "
                + "Put the file back, or run: keelson volume backup \($0.claim.name) -n \($0.claim.namespace)"
        }.sorted()
    }

    /// Those that the cluster of a snapshot writes, with a seventh of their data: another each day.
    /// Each volume that the snapshot calls backed up must have a backup that the keys open.
    /// - Parameter usesRestic: leaves the data of these volumes to the caller.
    package func share(of image: BackupImage, day: Int64, usesRestic: Bool) throws -> Result {
        func object(_ key: String) -> JSON? {
            // What is encrypted at rest cannot be judged.
            image.page(KeyRange(key: Bytes(key.utf8)), limit: 1, keysOnly: false).first
                .flatMap { try? JSON(parsing: $0.value) }
        }
        let directory: String = ClusterLineage.volumeDirectory(
            of: ClusterLineage(object(ClusterLineage.key)).id)
        let archive: VolumeArchive = try archive(directory)
        var result: Result = Result()
        let policy: BackupPolicy? = object(BackupPolicy.key).map(BackupPolicy.init)
        var reader: BackupReader = BackupReader(
            image, range: .prefix(VolumeService.key(ofVolume: "")))
        while let next = reader.next() {
            guard let policy, let volume = try? PersistentVolume(JSON(parsing: next.value)),
                let claim = ClaimIdentity(boundTo: volume)
            else { continue }
            let situation: VolumeBackupState = VolumeBackupState(
                volume: volume, identity: claim,
                claim: object(claim.key).map(PersistentVolumeClaim.init),
                namespace: object("/registry/core/namespaces/" + claim.namespace).map(
                    CoreV1.Namespace.init), policy: policy,
                nowSeconds: 0)
            guard situation.exemption == nil,
                situation.annotation(VolumeBackupState.place)
                    == "\(policy.locationMark)/\(directory)"
            else { continue }
            do {
                if let repository = try Self.repository(of: claim, in: archive), usesRestic {
                    result.repositories.append(repository)
                }
            } catch {
                result.problems.append(
                    "\(location): claim \(claim.namespace)/\(claim.name) cannot be restored: \(error). "
                        + "Then run: keelson volume backup \(claim.name) -n \(claim.namespace)")
            }
        }
        let left: Set<String> = Set(result.repositories.map(\.claim.repository))
        try check(try archive.storage.list(""), in: archive, &result) {
            !left.contains(BytePath($0).head) && Self.isDue($0, on: day)
        }
        let own: String = UploadBackups.directory(beside: directory)
        try checkUploads(&result) { BytePath($0).parent == own && Self.isDue($0, on: day) }
        return result
    }

    /// What the record of a snapshot names, and the location lacks.
    package func losses(of contents: BackupContents) throws -> [String] {
        var result = Result()
        try checkUploads(&result) { _ in false }
        var found: [String: [VolumeBackup]] = [:]
        for volume in contents.volumes {
            found["\(volume.directory)/\(volume.claim.repository)"] = try archive(volume.directory)
                .backups(of: volume.claim)
        }
        return BackupContents.losses(
            [contents], found: found, locationMark: BackupPolicy(location: location).locationMark
        ).problems
            + contents.lostFiles(among: result.uploads)
    }

    /// The same for one claim.
    static func share(of claim: ClaimIdentity, in archive: VolumeArchive, day: Int64) throws
        -> Result
    {
        var result = Result()
        let root: String = claim.repository
        try VolumeCheck(location: "in the backup location", keys: archive.location.settings.keys)
            .check(
                try archive.storage.list(root).map { ("\(root)/\($0.name)", $0.bytes) },
                in: archive, &result
            ) { isDue($0, on: day) }
        if let repository = try repository(of: claim, in: archive) {
            result.repositories = [repository]
        }
        return result
    }

    private static func isDue(_ name: String, on day: Int64) -> Bool {
        (Int64(BytePath(name).name.prefix(2), radix: 16) ?? 0) % 7 == day % 7
    }

    /// Nil if restic would fail for the backups from before a repair.
    private static func repository(of claim: ClaimIdentity, in archive: VolumeArchive) throws
        -> StoredRepository?
    {
        guard let oldest = try archive.backups(of: claim).first else {
            throw VolumeError("its backups are gone")
        }
        let password: String = try archive.access(to: claim).password
        guard
            try oldest.milliseconds >= archive.inventory(of: claim.repository)?
                .wholeSinceMilliseconds ?? 0
        else { return nil }
        return StoredRepository(claim: claim, password: password, location: archive.location)
    }

    private func checkUploads(_ result: inout Result, reads: (String) -> Bool) throws {
        let top: String = UploadBackups.directory(beside: ClusterLineage.volumeDirectory(of: ""))
        let names: [String] = try archive(top).storage.list("").map { "\(top)/\($0.name)" }
            .filter { VolumeBackup.isID(BytePath($0).name) }
        for name in names.sorted() where reads(name) {
            if let problem = try UploadBackups.check(
                name, in: try openBackupStore(location), keys: keys, marksDamage: marksDamage)
            {
                result.problems.append(problem)
            }
        }
        result.uploads = Set(names.map { BytePath($0).name })
    }

    private func archive(_ directory: String) throws -> VolumeArchive {
        let policy = BackupPolicy(location: location)
        var settings: ResolvedBackupPolicy = try ResolvedBackupPolicy(policy, secret: nil)
        settings.keys = keys
        let place: VolumeLocation = VolumeLocation(
            settings: settings, directory: directory, isReadOnly: !marksDamage)
        return VolumeArchive(storage: try openVolumeStorage(place), location: place)
    }

    /// - Parameter readsData: whether a file of `data` is read.
    private func check(
        _ files: [(name: String, bytes: Int)], in archive: VolumeArchive, _ result: inout Result,
        readsData: (String) -> Bool
    ) throws {
        let repositories: [String: [(name: String, bytes: Int)]] = Dictionary(grouping: files) {
            let path: BytePath = BytePath($0.name)
            return path.head == "claims" ? path.tail ?? "" : path.head
        }
        for (root, files) in repositories.sorted(by: { $0.key < $1.key })
        where root.utf8.count == 32 {
            let inventory: VolumeInventory? = try archive.inventory(of: root)
            // Without its record, the problem is reported without a name.
            let record: JSON? = inventory?.record ?? (try? archive.document("claims/" + root))?.json
            let claim = ClaimIdentity(parsing: StoredV1.RepositoryRecord(record ?? .null).claim)
            let owner: String = claim.map { "claim \($0.namespace)/\($0.name)" } ?? "a claim"
            let directory: String = archive.location.directory
            for (name, fault) in try faults(
                root, files, inventory, archive, &result.fileCount, readsData)
            {
                let isRepairable: Bool =
                    inventory != nil
                    || !(name.hasPrefix("claims/")
                        || ["config", "keys"].contains(BytePath(name).segments[1]))
                let file: String = BytePath(name).tail ?? ""
                let needsMark: Bool =
                    fault == .damaged
                    && ["data", "index", "snapshots"].contains(BytePath(file).head)
                let remedy: String =
                    !isRepairable
                    ? "delete \(directory)/\(root) and \(directory)/claims/\(root), and take a new backup"
                    : (needsMark && !marksDamage ? "run keelson backup verify --repair, and " : "")
                        + "let the next backup repair it"
                        + (claim.map { ": keelson volume backup \($0.name) -n \($0.namespace)" }
                            ?? "")
                result.problems.append(
                    "\(location): \(directory)/\(name) is \(fault), in the volume backups of \(owner). "
                        + "Put the file back, or \(remedy)")
                guard needsMark, marksDamage else { continue }
                do {
                    try archive.storage.write("\(root)/suspect/\(file)", [1])
                } catch {
                    result.warnings.append(
                        "cannot mark \(name) for repair, so delete it before the next backup: \(error)"
                    )
                }
            }
            let since: Int64 = inventory?.wholeSinceMilliseconds ?? 0
            if files.contains(where: {
                VolumeBackup(name: BytePath($0.name).name)?.milliseconds ?? .max < since
            }) {
                result.warnings.append(
                    "the backups of \(owner) from before its repair at \(ArchiveTime.text(since)) may be incomplete"
                )
            }
        }
    }

    /// The files of one repository that are damaged or missing.
    private func faults(
        _ root: String, _ files: [(name: String, bytes: Int)], _ inventory: VolumeInventory?,
        _ archive: VolumeArchive, _ count: inout Int, _ readsData: (String) -> Bool
    ) throws -> [(name: String, fault: Fault)] {
        let storage: any VolumeStorage = archive.storage
        let present: Set<String> = Set(files.filter { $0.bytes > 0 }.map(\.name))
        var faults: [String: Fault] = [:]
        /// Each with the file that would be gone as well, had retention or a prune removed it meanwhile.
        var needed: [String: String] = [:]
        for (name, bytes) in files {
            let path: [String] = BytePath(name).segments
            guard path.count >= 2 else { continue }
            var isDamaged: Bool = false
            if path[1] == "backups", let backup = VolumeBackup(name: BytePath(name).name) {
                isDamaged = bytes > 0
                for file in ["claims/" + root, root + "/config"] { needed[file] = name }
                // An empty one was damaged, in a bucket that forbids deletion.
                let snapshot: String = "\(root)/snapshots/\(backup.snapshot)"
                if !files.contains(where: { $0.name == snapshot }) { needed[snapshot] = name }
            } else if name == "claims/" + root || name == root + "/inventory" {
                do {
                    _ = try archive.document(name)
                } catch is SnapshotError {
                    isDamaged = true
                } catch is VolumeError {
                    // Another cluster has another key. The drill tries this cluster's.
                }
            } else if let copy = inventory?.copies[BytePath(name).tail ?? ""] {
                isDamaged = try storage.read(name, offset: 0, count: nil) ?? copy != copy
            } else if ["data", "index", "keys", "snapshots"].contains(path[1]), bytes > 0,
                VolumeBackup.isID(BytePath(name).name), path[1] != "data" || readsData(name)
            {
                isDamaged = try archive.isDamaged(name)
            } else {
                continue
            }
            count += 1
            if isDamaged { faults[name] = .damaged }
        }
        for (name, witness) in needed where !present.contains(name) {
            if try storage.size(of: name) ?? 0 == 0, try storage.size(of: witness) != nil {
                faults[name] = .missing
            }
        }
        func listed(_ inventory: VolumeInventory?) -> Set<String> {
            Set(
                ((inventory?.names ?? []) + (inventory?.copies.keys.map(\.self) ?? [])).map {
                    "\(root)/\($0)"
                })
        }
        let absent: [String] = try listed(inventory).subtracting(present).filter {
            try storage.size(of: $0) ?? 0 == 0
        }
        // A prune may have begun since.
        for name in absent.isEmpty
            ? [] : listed(try archive.inventory(of: root)).intersection(absent)
        {
            faults[name] = .missing
        }
        return faults.sorted { $0.key < $1.key }.map { ($0.key, $0.value) }
    }
}
