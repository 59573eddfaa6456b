package import ClusterRecords
internal import Synchronization

/// Keeps a server from writing with a key that another server could not read. All copies of a
/// configuration share one.
package final class KeyAgreement: Sendable {
    private let state: Mutex<(withheld: Set<String>, servers: [String])> = Mutex(([], []))

    /// The servers that are waited for.
    package var servers: [String] { state.withLock { $0.servers } }

    func withholds(_ id: String) -> Bool { state.withLock { $0.withheld.contains(id) } }

    /// - Parameters:
    ///   - keys: the IDs of the keys that this server has.
    ///   - wanted: those that it is configured to write with.
    func update(keys: [String], wanted: [String], others: [ServerRecord]) {
        func missing(on server: ServerRecord, of ids: [String]) -> [String] {
            ids.filter { server.encryptionKeys?.contains($0) == false }
        }
        let servers: [String] = others.filter { !missing(on: $0, of: wanted).isEmpty }
            .map { $0.node ?? $0.name ?? $0.url }
        let withheld: [String] = servers.isEmpty ? [] : others.flatMap { missing(on: $0, of: keys) }
        state.withLock { $0 = (Set(withheld), servers.sorted()) }
    }
}

extension EncryptionConfiguration {
    /// Until no server lacks the first key of a rule, the rule writes with the first one that all have, or in clear.
    /// - Returns: whether all first keys are in use.
    package func agree(with others: [ServerRecord]) -> Bool {
        agreement.update(
            keys: keyIDs, wanted: rules.compactMap { $0.providers.first?.id }, others: others)
        return agreement.servers.isEmpty
    }
}
