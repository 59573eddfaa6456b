internal import BackupArchive
internal import BackupScheduling
internal import ClusterAccess
internal import CommandSupport
internal import FoundationEssentials
internal import Glibc
internal import HostSystem
internal import Messages
internal import Objects
internal import Primitives
internal import ResourceModel

/// Lets a command read a location itself, with the settings of the cluster or of a recovery file.
///
/// SAFETY: `setenv` copies its strings, and runs before anything reads these variables.
final class LocationAccess {
    /// A private directory, which lasts as long as this object.
    let scratch: String = "\(ScratchFile.directory)/keelson-\(UUID().uuidString)"

    init() throws { try HostFiles.makeFolder(scratch) }

    deinit { try? HostFiles.removeTree(scratch) }

    /// The cluster's location, if this machine can read it.
    static func location(of own: KeelsonV1.SnapshotList) throws -> String {
        guard let place = own.location else {
            throw CommandFailure(
                "only a cluster administrator may see where the backups are: give --from")
        }
        // Another server may have a directory of the same name.
        let file: String = own.server == nil ? "" : own.items.first?.file ?? ""
        guard isBucketLocation(place) || HostFiles.status(place + "/" + file) != nil else {
            let server: String = own.server.map { "server " + $0 } ?? "the server"
            throw CommandFailure(
                "the backups are in \(place) on \(server), which this user cannot read here: run the command on \(server)"
            )
        }
        return place
    }

    /// Takes the bucket's settings from the policy's Secret.
    /// - Returns: the cluster's keys; none on a stock Kubernetes.
    @discardableResult
    func useSettings(of session: Session) throws -> BackupKeys {
        guard let kind = try? session.directory.kind(named: "backuppolicies"),
            let policy = try? BackupPolicy(
                session.get(ObjectPlace(kind, namespace: "", name: "default"))),
            let name = policy.secretName,
            // A user who may not read it has only this shell's settings.
            let secret = try? session.client.call(
                "GET", "/api/v1/namespaces/kube-system/secrets/" + name)
        else { return BackupKeys() }
        let resolved = try ResolvedBackupPolicy(policy, secret: secret)
        try export(resolved.secret)
        return resolved.keys
    }

    /// - Returns: a file with the recovery file's keys, if it has any.
    func useSettings(of file: RecoveryFile) throws -> String? {
        try export(Dictionary(file.credentials.entries.map { ($0.key, $0.value) }) { $1 })
        return try file.encryptionKey.map { try write($0, as: "key") }
    }

    /// This shell's own settings win.
    private func export(_ settings: [String: String]) throws {
        let hasLogin: Bool = ProcessInfo.processInfo.environment["AWS_ACCESS_KEY_ID"] != nil
        for (name, value) in settings where BackupSecret.locationKeys.contains(name) {
            if name == BackupSecret.authorities {
                let path: String = try write(value, as: name)
                for variable in ["AWS_CA_BUNDLE", "RCLONE_CA_CERT"] {
                    unsafe setenv(variable, path, 0)
                }
            } else if name != "AWS_SESSION_TOKEN" || !hasLogin {
                unsafe setenv(name, value, 0)
            }
        }
    }

    private func write(_ text: String, as name: String) throws -> String {
        try HostFiles.write(Bytes(text.utf8), at: scratch + "/" + name, mode: 0o600)
        return scratch + "/" + name
    }
}
