package import BackupPlan
package import Primitives
package import StoreModel

/// The objects that kube-apiserver has stored, under Keelson's keys and as JSON. Values are decoded
/// as they are read; one that cannot be stays as it is, and `problems` names it.
package struct StockObjects: SavedObjects {
    package let layout: StockLayout
    private let source: any SavedObjects
    /// The values are the keys in the source.
    private let index: ObjectList

    /// Nil unless the source is the store of a stock Kubernetes.
    package init?(_ source: any SavedObjects) {
        func has(_ key: Bytes) -> Bool {
            !source.page(KeyRange(key: key), limit: 1, keysOnly: true).isEmpty
        }
        guard let layout = StockLayout.all.first(where: { has($0.systemKey) }),
            !has(StockLayout.ownKey)
        else { return nil }
        var entries: [KeyValue] = []
        var reader: BackupReader = BackupReader(source, range: layout.everything, keysOnly: true)
        while let next = reader.next() {
            guard let key = layout.ownKey(of: next.key) else { continue }
            var entry: KeyValue = next
            (entry.key, entry.value) = (key, next.key)
            entries.append(entry)
        }
        (self.source, self.layout, index) = (source, layout, ObjectList(entries))
    }

    package func page(_ range: KeyRange, limit: Int, keysOnly: Bool) -> [KeyValue] {
        index.page(range, limit: limit, keysOnly: false).map { entry in
            var result: KeyValue = entry
            result.value = keysOnly ? [] : decoded(at: entry.value).value
            return result
        }
    }

    package func ttlSeconds(of lease: LeaseID) -> Int64? { source.ttlSeconds(of: lease) }

    /// What could not be decoded: one line for each kind and reason. It reads every object.
    package func problems() -> [String] {
        var found: [String: (first: ObjectName, count: Int)] = [:]
        index.forEachObject(in: nil, includesClusterScoped: true) { name, entry in
            for problem in Set(decoded(at: entry.value).problems) {
                found["\(name.kind): \(problem)", default: (name, 0)].count += 1
            }
        }
        return found.map { "\($0.key) (in \($0.value.count), such as \($0.value.first.name))" }
            .sorted()
    }

    private func decoded(at key: Bytes) -> (value: Bytes, problems: [String]) {
        StockLayout.decoded(
            source.page(KeyRange(key: key), limit: 1, keysOnly: false).first?.value ?? [])
    }
}
