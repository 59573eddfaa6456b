internal import Primitives
package import StoreModel

extension EncryptingClient {
    /// Reads the server's own keys, so that a missing or wrong encryption key stops the start.
    /// It asks the local member, which needs no quorum.
    /// - Throws: `.refused` with the name of the key.
    package func checkKeys() async throws(KeyValueFailure) {
        for prefix in EncryptionConfiguration.ownPrefixes {
            _ = try await range(RangeRequest(Self.range(under: prefix)), isSerializable: true)
        }
    }

    /// Writes again each covered value that is in clear or under another key than the first.
    /// - Returns: how many there were.
    package func reencrypt() async throws(KeyValueFailure) -> Int {
        var count: Int = 0
        for prefix in EncryptionConfiguration.ownPrefixes + configuration.rules.flatMap(\.prefixes)
        {
            var rest: KeyRange = Self.range(under: prefix)
            while true {
                let page: RangeResponse = try await store.range(
                    RangeRequest(rest, limit: 200), isSerializable: false
                ).answer
                for entry in page.keyValues
                where !configuration.isCurrent(entry.value, at: entry.key) {
                    try await rewrite(entry)
                    count += 1
                }
                guard page.hasMore, let last = page.keyValues.last else { break }
                rest.key = last.key + [0]
            }
        }
        return count
    }

    /// A value that has changed meanwhile was written with the current key.
    private func rewrite(_ entry: KeyValue) async throws(KeyValueFailure) {
        let value: Bytes
        do {
            value = try configuration.plain(entry.value, at: entry.key)
        } catch {
            throw .refused(error.description)
        }
        _ = try await transaction(
            TransactionRequest(
                compares: [Compare(KeyRange(key: entry.key), .equal, .mod(entry.modRevision))],
                success: [.put(PutRequest(key: entry.key, value: value, ignoresLease: true))]))
    }

    private static func range(under prefix: Bytes) -> KeyRange {
        KeyRange(key: prefix, end: prefix.dropLast() + [(prefix.last ?? 0) + 1])
    }
}
