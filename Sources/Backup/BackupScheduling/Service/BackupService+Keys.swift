internal import BackupArchive
internal import EtcdServer
internal import Logging
internal import NIOCore
internal import Synchronization
internal import Transport

extension BackupService {
    /// Whether its location is a bucket, and it has neither a key nor the setting that allows plain files.
    package var needsKey: Bool {
        PlainFiles.needKey(in: settings.location, keys: keys, areAllowed: settings.allowsPlainFiles)
    }

    /// Throws unless the store's contents may go to the location. Call it after they were read, so that it sees each
    /// Secret among them. Blocks.
    func checkEncryption(for store: any BackupStore, cluster id: String) throws {
        guard keys.isEmpty, isBucketLocation(settings.location) else { return }
        let known: Cluster = cluster.withLock { $0 }
        if needsKey, !continuesPlain.load(ordering: .relaxed) {
            guard try store.hasPlainBackups(of: [id] + known.ancestors) else {
                throw known.findKey == nil
                    ? PlainFiles.refusal(of: settings.location)
                    : ResolvedBackupPolicy.missingKey(for: settings.location)
            }
            continuesPlain.store(true, ordering: .relaxed)
            log.warning(
                "backups are not encrypted", metadata: ["location": "\(settings.location)"])
        }
        // In plain files, a key would open all that it is about to lock.
        guard let findKey = known.findKey,
            let name = try EventLoops.shared().makeFutureWithTask(findKey).wait()
        else { return }
        throw KeyInTheClear(secret: name, location: settings.location)
    }
}

struct KeyInTheClear: Error, CustomStringConvertible {
    let secret: String
    let location: String

    var description: String {
        "the Secret kube-system/\(secret) has an encryptionKey, which must not reach \(location) in the clear. "
            + "Backups go on once spec.secretName of backuppolicy/default names it, or about ten minutes after its deletion"
    }
}
