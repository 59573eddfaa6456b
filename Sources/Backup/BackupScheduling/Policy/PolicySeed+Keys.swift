package import BackupArchive
internal import EtcdServer
internal import ResourceModel
package import StoreModel

extension ResolvedBackupPolicy {
    /// Whether its location is a bucket, and it has neither a key nor the setting that allows plain files.
    package var needsKey: Bool {
        PlainFiles.needKey(
            in: policy.location, keys: keys, areAllowed: policy.settings.allowsPlainFiles)
    }

    /// Throws unless volumes and uploads may go to the location. Blocks.
    package func checkPlainFiles(in store: any BackupStore) throws {
        guard needsKey, try !store.hasPlainBackups() else { return }
        throw Self.missingKey(for: policy.location)
    }

    static func missingKey(for location: String) -> ArchiveError {
        .failed(
            "backups in \(location) need an encryption key: add an encryptionKey to the Secret of backuppolicy/default"
        )
    }

    /// For a cluster that has plain backups without that setting. An upgrade shows 500 characters of it.
    var exposure: String {
        PlainFiles.exposure(of: policy.location)
            + ". Follow \"Add a key\" in docs/reference/BUCKETS.md, or to keep plain files, run: "
            + "keelson annotate backuppolicy default \(BackupPolicy.encryptionAnnotation)=none"
    }
}

extension PolicySeed {
    /// Refuses flags that would send the cluster's backups to a new bucket without a key. It needs no quorum.
    /// - Parameters:
    ///   - store: must decrypt what is encrypted at rest; nil for a cluster that does not exist yet.
    ///   - includesPresent: also refuses the bucket that the cluster has already, as the check before an upgrade does.
    package func checkKey(in store: (any KeyValueClient)?, includesPresent: Bool = false)
        async throws
    {
        guard namesBucket || includesPresent else { return }
        func read(_ key: String) async throws -> JSON? {
            try await store?.document(key, isLocal: true).value
        }
        var policy: JSON? = try await read(BackupPolicy.key)
        var secret: JSON? = try await read(BackupSecret.key(BackupPolicy.seededSecretName))
        var record: JSON? = try await read(Self.recordKey)
        let present: String? = policy.map { BackupPolicy($0).location }
        _ = merge(into: &policy, &secret, &record, nowSeconds: 0)
        guard let merged = policy.map(BackupPolicy.init) else { return }
        if merged.secretName != BackupPolicy.seededSecretName {
            secret = nil
            if let name = merged.secretName { secret = try await read(BackupSecret.key(name)) }
        }
        // Nothing is written under a policy whose Secret is missing or invalid.
        guard let resolved = try? ResolvedBackupPolicy(merged, secret: secret), resolved.needsKey,
            recoveredKeys.isEmpty
        else { return }
        guard merged.location == present else { throw PlainFiles.refusal(of: merged.location) }
        if includesPresent { throw ArchiveError.failed(resolved.exposure) }
    }
}
