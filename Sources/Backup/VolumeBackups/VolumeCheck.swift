package import BackupArchive
internal import BackupPolicies
package import Backups
internal import Primitives
internal import ResourceModel
internal import StoreModel
internal import VolumeProtocol

/// Reads the volume backups of a location. restic names a file by the SHA-256 of its content, so a
/// changed byte is found without restic and without a key. Every call blocks.
package struct VolumeCheck {
    package struct Result {
        package var fileCount: Int = 0
        /// Each with its remedy.
        package var problems: [String] = []
    }

    private let location: String
    private let keys: BackupKeys

    /// - Parameter keys: only to name the claim of a damaged file.
    package init(location: String, keys: BackupKeys) {
        (self.location, self.keys) = (location, keys)
    }

    /// Those of all clusters.
    package func all() throws -> Result {
        try check(ClusterLineage.volumeDirectory(of: "")) { _ in true }
    }

    /// Those that the cluster of a snapshot writes, with a seventh of their data: another each day.
    package func share(of image: BackupImage, day: Int64) throws -> Result {
        var reader: BackupReader = BackupReader(image, range: .prefix(ClusterLineage.key))
        // Without a record the cluster was never restored.
        let lineage: ClusterLineage = ClusterLineage(
            reader.next().flatMap { try? JSON(parsing: $0.value) })
        return try check(ClusterLineage.volumeDirectory(of: lineage.id)) { path in
            guard path[0] != "restored" else { return false }
            return path.count < 4 || (Int64(path[2], radix: 16) ?? 0) % 7 == day % 7
        }
    }

    private func check(_ directory: String, _ isWanted: ([String]) -> Bool) throws -> Result {
        let policy: BackupPolicy = BackupPolicy(["spec": ["location": .string(location)]])
        let storage: any VolumeStorage = try openVolumeStorage(
            VolumeLocation(
                settings: try ResolvedBackupPolicy(policy, secret: nil), directory: directory))
        var result: Result = Result()
        for name in try storage.list("").map(\.name).sorted() {
            let path: [String] = BytePath(name).segments
            // `restored/ID/` leads to a directory of the same layout.
            let top: [String] = path[0] == "restored" ? Array(path.prefix(2)) : []
            let file: [String] = Array(path.dropFirst(top.count))
            guard file.count >= 2, isWanted(path) else { continue }
            let repository: String = file[0] == "claims" ? file[1] : file[0]
            let root: String = (top + [repository]).joined(separator: "/")
            let record: String = (top + ["claims", repository]).joined(separator: "/")
            var fault: String?
            if file[1] == "backups", let backup = VolumeBackup(name: path[path.count - 1]) {
                let needed: [String] = [
                    record, root + "/config", "\(root)/snapshots/\(backup.snapshot)",
                ]
                let missing: String? = try needed.first { try storage.size(of: $0) == nil }
                // Retention removes the backup's own file first.
                if let missing, try storage.size(of: name) != nil {
                    fault = missing + " is missing"
                }
            } else if VolumeBackup.isID(path[path.count - 1])
                || (name == record && !name.hasSuffix(".new"))
            {
                // It may have been pruned since the listing.
                guard let bytes = try storage.read(name, offset: 0, count: nil) else { continue }
                result.fileCount += 1
                let isGood: Bool =
                    name == record ? Self.isPack(bytes) : Self.hash(bytes) == path[path.count - 1]
                if !isGood { fault = name + " is damaged" }
            }
            guard let fault else { continue }
            let problem: String =
                "\(location): \(directory)/\(fault), in the volume backups of "
                + "\(claim(record, storage) ?? "a claim"). Put the file back, or delete "
                + "\(directory)/\(root) and take a new backup"
            if !result.problems.contains(problem) { result.problems.append(problem) }
        }
        return result
    }

    private static func hash(_ bytes: Bytes) -> String {
        var digest: Digest = Digest()
        digest.update(bytes)
        return digest.text
    }

    private static func isPack(_ bytes: Bytes) -> Bool {
        var reader: PackReader = PackReader(path: "", keys: BackupKeys(), output: nil)
        return (try? reader.write(bytes)) != nil && (try? reader.finish()) != nil
    }

    /// Nil if the record cannot be read: the problem is reported without a name then.
    private func claim(_ record: String, _ storage: any VolumeStorage) -> String? {
        var content: Bytes = []
        var reader: PackReader = PackReader(path: record, keys: keys) { content += $0 }
        try? reader.write(try storage.read(record, offset: 0, count: nil) ?? [])
        try? reader.finish()
        return (try? JSON(parsing: content))["claim"].stringValue
            .flatMap(ClaimIdentity.init(parsing:)).map { "claim \($0.namespace)/\($0.name)" }
    }
}
