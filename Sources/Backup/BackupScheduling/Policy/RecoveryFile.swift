internal import BackupArchive
internal import HostSystem
package import Messages
internal import ObjectStorage
internal import Primitives
internal import ResourceModel

/// The location, keys and flags with which a blank machine becomes the cluster
/// (docs/internals/formats/backup-archive.md).
package typealias RecoveryFile = KeelsonV1.RecoveryFile

extension RecoveryFile {
    package static let currentVersion: Int = 1

    package init(reading path: String) throws {
        let text: String = SettingsText.decode(try HostFiles.read(path, bytesMax: 64 << 20))
        do {
            self.init(try JSON(parsing: text))
        } catch {
            throw ArchiveError.failed("\(path) is not a recovery file, which is JSON: \(error)")
        }
        guard version >= 1, !location.isEmpty else {
            throw ArchiveError.failed(
                "\(path) is not a recovery file: it lacks a version, as a whole number, or a location. keelson backup recovery-file writes one"
            )
        }
        guard version == Self.currentVersion else {
            throw ArchiveError.failed("\(path) needs a newer Keelson")
        }
    }

    /// Adds what opens the cluster's backups to a server's flags.
    package func opening(_ location: String, with resolved: ResolvedBackupPolicy) -> RecoveryFile {
        var file: RecoveryFile = self
        file.version = Self.currentVersion
        file.time = Timestamp.text(seconds: HostClock.unixSeconds)
        file.location = location
        file.encryptionKey = resolved.keys.isEmpty ? nil : resolved.keys.text
        for (name, value) in resolved.secret.sorted(by: <) { file.credentials[name] = value }
        return file
    }

    /// What the cluster remembers of a file, in order to notice that it is outdated.
    package func stamp(member: String) -> StoredV1.RecoveryStamp {
        // A recovered machine has another address, and that alone does not outdate the file.
        let settings: [String] = flags.filter { !$0.hasPrefix("--api-listen=") }.sorted()
        let contents: [String] = files.map(\.json.encodedText).sorted()
        return StoredV1.RecoveryStamp(
            time: time,
            access: BackupPolicy.mark(
                "\(location) \(encryptionKey ?? "") \(credentials.json.encodedText)"),
            member: member, flags: BackupPolicy.mark("\(settings) \(contents)"))
    }
}

extension StoredV1.RecoveryStamp {
    /// Nil if the file of this stamp is as good as one with the other would be.
    package func problem(comparedTo present: StoredV1.RecoveryStamp) -> String? {
        let change: String? =
            access != present.access
            ? "the backups' location, key or credentials have"
            : member == present.member && flags != present.flags
                ? "the flags of server \(member) have" : nil
        return change.map {
            "the recovery file of \(time) is outdated: \($0) changed. Run: keelson backup recovery-file FILE"
        }
    }
}

extension StoredV1.RecoveredFlags {
    /// In a data directory, what `keelson recover` leaves for the server.
    package static func directory(in dataDirectory: String) -> String {
        dataDirectory + "/recovery"
    }
    /// The keys of the recovery file, until the cluster has them.
    package static func keyFile(in dataDirectory: String) -> String {
        directory(in: dataDirectory) + "/backup.key"
    }
    /// The flags of every later start.
    package static let lasting: String = "flags.json"
    /// The flags and credentials of the start that restores.
    package static let once: String = "restore.json"

    /// Empty if there is no such file.
    package init(_ name: String, in dataDirectory: String) throws {
        let path: String = Self.directory(in: dataDirectory) + "/" + name
        guard HostFiles.status(path) != nil else {
            self.init()
            return
        }
        guard let json = try? JSON(parsing: HostFiles.read(path)) else {
            throw ArchiveError.failed("\(path) is damaged, or cannot be read")
        }
        self.init(json)
    }
}
