internal import ClusterRecords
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

    /// - Parameter member: this server's name; nil with an external store.
    /// - Returns: whether every server has the keys that this one is to write with.
    @discardableResult
    func agreeOnKeys(_ store: EncryptingClient, member: String?) async throws -> Bool {
        guard isEncryptionConfigured else { return true }
        let servers: [ServerRecord] = Array(try await store.records(.servers).values)
        // The record of a server that is alone is not rewritten at each start.
        return encryption.agree(
            with: servers.count < 2 ? [] : servers.filter { member == nil || $0.name != member })
    }

    /// Rewrites what is in clear or under an old key, so that the old key can be dropped.
    func reencrypt(_ store: EncryptingClient, member: String?, _ log: Logger) async {
        var failures: Int = 0
        while isEncryptionConfigured,
            (try? await Task.sleep(for: .seconds(failures == 0 ? 1 : 10))) != nil
        {
            do {
                if !encryption.agreement.servers.isEmpty,
                    try await !agreeOnKeys(store, member: member)
                {
                    continue
                }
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
