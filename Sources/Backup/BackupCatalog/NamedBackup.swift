package import BackupArchive
internal import Environment
internal import ResourceModel

/// A name for a snapshot, which keeps it from retention until it expires. The backup's record holds it. The empty file
/// `named/NAME_EXPIRY_SNAPSHOT` is its index, so that retention finds all names with one listing and without the key.
package struct NamedBackup: Sendable, Equatable {
    fileprivate static let directory: String = "named"

    package let name: String
    package let snapshot: SnapshotName
    package let expirySeconds: Int64

    package init(_ name: String, of snapshot: SnapshotName, expirySeconds: Int64) {
        self.name = name
        self.snapshot = snapshot
        self.expirySeconds = expirySeconds
    }

    init?(file: String) {
        let parts: [String] = file.split(separator: "_", maxSplits: 2).map(String.init)
        guard parts.count == 3, let expiry = Int64(parts[1]), (0..<1 << 37).contains(expiry),
            let snapshot = SnapshotName(parts[2] + ".snapshot")
        else { return nil }
        self.init(parts[0], of: snapshot, expirySeconds: expiry)
    }

    /// Says that the snapshot has lost its name on purpose, although its record still has that.
    static func tombstone(of snapshot: SnapshotName) -> String {
        "\(directory)/\(snapshot.text.dropLast("snapshot".count))removed"
    }

    var path: String {
        "\(Self.directory)/\(name)_\(expirySeconds)_\(snapshot.text.dropLast(".snapshot".count))"
    }

    /// A name must not read as an age or a revision, since `--to` takes all three.
    package static func isValid(_ name: String) -> Bool {
        NameRule.dns1123Label.allows(name) && name.first?.isLetter == true && name != "now"
            && !(name.hasPrefix("r") && name.dropFirst().allSatisfy { $0.isNumber || $0 == "-" })
    }
}

extension BackupStore {
    func namedBackups() throws -> [NamedBackup] {
        do {
            return try list(NamedBackup.directory, after: nil).compactMap {
                NamedBackup(file: $0.name)
            }
        } catch DiskError.notFound {
            return []
        }
    }

}
