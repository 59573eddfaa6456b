package import Encryption
internal import Logging

/// A server's encryption at rest and audit log.
package struct SecuritySettings: Sendable {
    package var encryption: EncryptionConfiguration = EncryptionConfiguration()
    package var isEncryptionConfigured: Bool = false
    package var auditPath: String?
    package var auditMegabytesMax: Int = 100
    package var auditBackupsMax: Int = 10

    package init() {}

    func openAuditLog(_ log: Logger) throws(LifecycleError) -> AuditFile? {
        guard let auditPath else { return nil }
        return try AuditFile(
            path: auditPath, bytesMax: auditMegabytesMax << 20, backupsMax: auditBackupsMax,
            log: log)
    }

    /// Rewrites what is in clear or under an old key, so that the old key can be dropped.
    func reencrypt(_ store: EncryptingClient, _ log: Logger) async {
        var failures: Int = 0
        while isEncryptionConfigured,
            (try? await Task.sleep(for: .seconds(failures == 0 ? 1 : 10))) != nil
        {
            do {
                let count: Int = try await store.reencrypt()
                return log.info(
                    "all stored values use the first provider", metadata: ["rewritten": "\(count)"])
            } catch {
                failures += 1
                log.log(
                    level: failures < 3 ? .debug : .error, "failed to re-encrypt stored values",
                    metadata: ["reason": "\(error)"])
            }
        }
    }
}
