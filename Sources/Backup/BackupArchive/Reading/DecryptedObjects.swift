package import BackupPlan
package import Encryption
package import Primitives
package import StoreModel

/// Saved objects without their encryption at rest. What the keys do not open stays as it is.
package struct DecryptedObjects: SavedObjects {
    private let source: any SavedObjects
    private let keys: ProviderKeys

    package init(_ source: any SavedObjects, keys: ProviderKeys) {
        (self.source, self.keys) = (source, keys)
    }

    package func page(_ range: KeyRange, limit: Int, keysOnly: Bool) -> [KeyValue] {
        source.page(range, limit: limit, keysOnly: keysOnly).map { stored in
            var opened: KeyValue = stored
            opened.value = keys.plain(stored.value, at: stored.key) ?? stored.value
            return opened
        }
    }

    package func ttlSeconds(of lease: LeaseID) -> Int64? { source.ttlSeconds(of: lease) }
}
