internal import BackupPlan
internal import Messages
internal import ObjectStorage
internal import Primitives
internal import ResourceModel
internal import Storage
internal import VolumeData
internal import VolumeProtocol

/// What a repository held after its last backup (docs/internals/formats/volume-backups.md).
struct VolumeInventory: Equatable {
    /// A copy of `claims/ID`.
    var record: JSON?
    /// Copies of `config` and the key, without which restic opens nothing.
    var copies: [String: Bytes] = [:]
    /// The files of `data` and `index`.
    var names: [String] = []
    /// The claim's backups; nil in the inventory of an earlier release.
    var backups: [String]?
    /// The empty files of `safety` and `branches`.
    var marks: [String] = []
    /// Files were lost, and restic would take their content as stored.
    var needsIndex: Bool = false
    /// Earlier backups may lack what was lost.
    var wholeSinceMilliseconds: Int64 = 0

    init() {}

    init(_ json: JSON) {
        record = json["record"]
        for member in json["copies"].objectValue?.members ?? [] {
            copies[member.name] = member.value.stringValue.flatMap(Base64.decode)
        }
        names = (json["names"].arrayValue ?? []).compactMap(\.stringValue)
        marks = json[strings: "marks"]
        needsIndex = json["needsIndex"] == true
        backups = json["backups"].arrayValue?.compactMap(\.stringValue)
        wholeSinceMilliseconds = json["wholeSinceMilliseconds"].integerValue ?? 0
    }

    var json: JSON {
        var json: JSON = [
            "version": 1, "copies": .emptyObject, "names": .array(names.map(JSON.string)),
            "needsIndex": .bool(needsIndex),
            "wholeSinceMilliseconds": .integer(wholeSinceMilliseconds),
        ]
        json["record"] = record
        if !marks.isEmpty { json["marks"] = .array(marks.map(JSON.string)) }
        json["backups"] = backups.map { .array($0.map(JSON.string)) }
        for (name, bytes) in copies { json["copies"][name] = .string(Base64.encode(bytes)) }
        return json
    }

    /// Whether what was read from `claims/ID` may stand in place of the copy. A server that had stalled before the
    /// first backup may have written a password of its own there.
    func accepts(record found: JSON?) throws -> Bool {
        guard let password = StoredV1.RepositoryRecord(found ?? .null).password else {
            return false
        }
        guard let record, StoredV1.RepositoryRecord(record).password != password else {
            return true
        }
        return try NewRepository.opens(
            keys: copies.filter { $0.key != "config" }.map(\.value), config: copies["config"] ?? [],
            password: password)
    }
}

extension VolumeArchive {
    /// Nil if there is none, or none that can be read: the next backup writes it anew.
    func inventory(of root: String) throws -> VolumeInventory? {
        do {
            return try document(root + "/inventory").map { VolumeInventory($0.json) }
        } catch  where error is SnapshotError || error is VolumeError {
            return nil
        }
    }

    /// - Parameter isPruning: files are about to go, and must not be missed.
    func take(_ earlier: VolumeInventory, of root: String, isPruning: Bool) throws {
        var inventory: VolumeInventory = earlier
        let listed: [(name: String, bytes: Int)] = try storage.list(root)
        let files: [String] = listed.filter { $0.bytes > 0 }.map(\.name)
        inventory.marks = listed.map(\.name).filter {
            ["safety", "branches"].contains(BytePath($0).head)
        }
        let record: JSON? = try document("claims/" + root)?.json
        if try earlier.accepts(record: record) { inventory.record = record }
        inventory.names =
            isPruning ? [] : files.filter { ["data", "index"].contains(BytePath($0).head) }
        for name in files
        where ["config", "keys"].contains(BytePath(name).head) && inventory.copies[name] == nil {
            inventory.copies[name] = try storage.read("\(root)/\(name)", offset: 0, count: nil)
        }
        try keep(inventory, of: root)
    }

    /// Writes an empty file of `safety` or `branches`, and names it in the inventory, so that its loss shows.
    func writeMark(_ name: String, in root: String) throws {
        try storage.write("\(root)/\(name)", [])
        guard var inventory = try inventory(of: root) else { return }
        inventory.marks.append(name)
        try keep(inventory, of: root)
    }

    private func keep(_ inventory: VolumeInventory, of root: String) throws {
        do {
            try save(inventory.json, as: root + "/inventory")
        } catch let error as S3Error where error.isDenied {
            // A bucket that forbids overwriting keeps the first one, and all that it names.
        }
    }

    /// Removes restic's files that no backup needs: those that came after the last inventory. No backup may be under way.
    func discardUncommitted(of claim: ClaimIdentity) throws {
        let root: String = claim.repository
        let committed: [VolumeBackup] = try backups(of: claim)
        let inventory: VolumeInventory = try inventory(of: root) ?? VolumeInventory()
        // After an interrupted commit, prune or repair, the inventory does not name all that is needed.
        guard !inventory.needsIndex, committed.isEmpty || !inventory.names.isEmpty,
            committed.allSatisfy({ inventory.backups?.contains($0.name) == true })
        else { return }
        let needed = Set(inventory.names + committed.map { "snapshots/" + $0.snapshot })
        let files: [String] = try files(in: root).filter { !needed.contains($0) }
        // An index must never name a pack that is gone.
        for kind in ["snapshots", "index", "data"] {
            for name in files where BytePath(name).head == kind {
                try storage.discard("\(root)/\(name)")
            }
        }
    }

    /// Without those that were emptied in place of a deletion.
    func files(in root: String) throws -> [String] {
        try storage.list(root).filter { $0.bytes > 0 }.map(\.name)
    }

    /// restic names a file by the SHA-256 of its content. One that is gone is not damaged.
    func isDamaged(_ name: String) throws -> Bool {
        guard let bytes = try storage.read(name, offset: 0, count: nil) else { return false }
        var digest: Digest = Digest()
        digest.update(bytes)
        return digest.text != BytePath(name).name
    }

    /// Makes a repository fit for a whole backup: puts its small files back, and removes those that
    /// `VolumeCheck` has found damaged.
    /// - Returns: whether restic has to rebuild the index, and read every file of the volume.
    func repair(_ claim: ClaimIdentity) throws -> Bool {
        let root: String = claim.repository
        var inventory: VolumeInventory = try inventory(of: root) ?? VolumeInventory()
        if let record = inventory.record {
            var isWhole: Bool = false
            do {
                isWhole = try inventory.accepts(record: document("claims/" + root)?.json)
            } catch is SnapshotError {}
            if !isWhole { try save(record, as: "claims/" + root) }
        }
        for (name, bytes) in inventory.copies
        where try storage.read("\(root)/\(name)", offset: 0, count: nil) != bytes {
            try storage.write("\(root)/\(name)", bytes)
        }
        let files: Set<String> = Set(try files(in: root))
        let marks: [String] = files.filter { BytePath($0).head == "suspect" }
        let damaged: [String] = try marks.compactMap { BytePath($0).tail }.filter {
            try files.contains($0) && isDamaged("\(root)/\($0)")
        }
        let records: [VolumeBackup] = try backups(of: claim)
        let void: [VolumeBackup] = records.filter {
            let name: String = "snapshots/" + $0.snapshot
            return !files.contains(name) || damaged.contains(name)
        }
        if damaged.contains(where: { BytePath($0).head != "snapshots" })
            || !inventory.names.allSatisfy(files.contains)
        {
            inventory.needsIndex = true
            try save(inventory.json, as: root + "/inventory")
        }
        for backup in void { _ = try storage.remove("\(root)/backups/\(backup.name)") }
        for file in try storage.list(root + "/backups") where file.bytes > 0 {
            try storage.write("\(root)/backups/\(file.name)", [])
        }
        for name in damaged {
            // Most of its blobs can still be saved by hand.
            if BytePath(name).head == "data",
                let bytes = try storage.read("\(root)/\(name)", offset: 0, count: nil)
            {
                try storage.write("\(root)/damaged/\(BytePath(name).name)", bytes)
            }
            try storage.discard("\(root)/\(name)")
        }
        for mark in marks { try storage.discard("\(root)/\(mark)") }
        return inventory.needsIndex
    }
}
