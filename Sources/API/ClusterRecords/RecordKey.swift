/// Keelson's own keys in the store (docs/internals/formats/registry.md). Those of machines are in
/// `RecordKind`.
package enum RecordKey {
    package static let root: String = "/keelson/"

    package static let authority: String = root + "ca"
    package static let frontProxyAuthority: String = root + "front-proxy-ca"
    package static let tokenKey: String = root + "token-key"
    package static let previousTokenKey: String = root + "token-key-previous"
    package static let network: String = root + "network"
    package static let storeOverrides: String = root + "store-overrides"
    package static let epochs: String = root + "epochs"
    package static let formatVersion: String = root + "format-version"
    package static let lastRestore: String = root + "restore"
    package static let restorePoint: String = root + "restore-point"
    package static let lineage: String = root + "lineage"
    package static let backupFlags: String = root + "backup-flags"
    package static let backupSpace: String = root + "backup-space"
    package static let recoveryFile: String = root + "recovery-file"
    package static let recordingScope: String = root + "recording/scope"

    // Prefixes.
    package static let slots: String = root + "slots/"
    package static let usage: String = root + "usage/"
    package static let keptVolumes: String = root + "kept-volumes/"
    package static let savedImages: String = root + "saved-images/"
    package static let volumeRequests: String = root + "volume-requests/"
    package static let recordingPositions: String = root + "recording/positions/"

    /// Private keys and tokens, which are encrypted at rest as Secrets are.
    package static let secretPrefixes: [String] = [
        tokenKey, authority, frontProxyAuthority, RecordKind.endpoints.prefix,
    ]

    /// All other records are credentials or addresses of the original: its CAs, its key for service
    /// account tokens, join tokens, machines, and the store of its Events.
    package static let keptInRehearsal: [String] = [network, lastRestore, lineage, formatVersion]
}
