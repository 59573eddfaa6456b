package import Messages
internal import Objects
package import Primitives
internal import ResourceModel
package import StoreModel

/// What a restore reads: a backup, or objects of the history API.
package protocol SavedObjects {
    /// The first keys of a range, in order.
    func page(_ range: KeyRange, limit: Int, keysOnly: Bool) -> [KeyValue]
    /// For how long a lease was granted, in seconds; nil for none.
    func ttlSeconds(of lease: LeaseID) -> Int64?
}

extension SavedObjects {
    package func entry(_ name: ObjectName) -> KeyValue? {
        page(KeyRange(key: Bytes(name.key.utf8)), limit: 1, keysOnly: false).first
    }

    /// How many objects there are of each kind, and other keys, sorted by name.
    package func counts() -> [(kind: String, count: Int)] {
        var counts: [String: Int] = [:]
        var reader = BackupReader(self, range: .everything, keysOnly: true)
        while let next = reader.next() {
            counts[ObjectName(key: next.key)?.kind ?? "(other keys)", default: 0] += 1
        }
        return counts.sorted { $0.key < $1.key }.map { ($0.key, $0.value) }
    }

    /// Visits objects in the order of keys, and skips the others unread.
    /// - Parameter namespace: nil for all namespaces, empty for none.
    package func forEachObject(
        in namespace: String?, includesClusterScoped: Bool,
        _ body: (ObjectName, KeyValue) throws -> Void
    ) rethrows {
        var rest: KeyRange = .prefix(ObjectName.root)
        while let first = page(rest, limit: 1, keysOnly: true).first {
            guard let found = ObjectName(key: first.key) else {
                rest.key = first.key + [0]
                continue
            }
            let all: String = ObjectName(kind: found.kind, name: "").key
            rest.key = KeyRange.prefix(all).end
            guard found.namespace == nil ? includesClusterScoped : namespace != "" else { continue }
            let place: String = found.namespace == nil ? "" : namespace.map { $0 + "/" } ?? ""
            var reader: BackupReader = BackupReader(self, range: .prefix(all + place))
            while let saved = reader.next() {
                if let name = ObjectName(key: saved.key) { try body(name, saved) }
            }
        }
    }

    /// Visits the objects that a selection asks for.
    package func forEachObject(
        of selection: RestoreSelection, _ body: (ObjectName, KeyValue) throws -> Void
    ) rethrows {
        try forEachObject(in: selection.namespace, includesClusterScoped: true) { name, saved in
            if selection.wants(name) { try body(name, saved) }
        }
    }
}

/// Saved objects in memory.
package struct ObjectList: SavedObjects, Sendable {
    private let entries: [KeyValue]
    private let ttls: [LeaseID: Int64]

    package init(_ entries: [KeyValue], ttls: [LeaseID: Int64] = [:]) {
        self.entries = entries.sorted { $0.key.lexicographicallyPrecedes($1.key) }
        self.ttls = ttls
    }

    package func page(_ range: KeyRange, limit: Int, keysOnly: Bool) -> [KeyValue] {
        var (low, high): (Int, Int) = (0, entries.count)
        while low < high {
            let middle: Int = (low + high) / 2
            if entries[middle].key.lexicographicallyPrecedes(range.key) {
                low = middle + 1
            } else {
                high = middle
            }
        }
        return Array(entries[low...].prefix(limit).prefix { range.contains($0.key) })
    }

    package func ttlSeconds(of lease: LeaseID) -> Int64? { ttls[lease] }
}

extension KeyValue {
    package init(_ name: ObjectName, _ value: Bytes, lease: LeaseID = .zero) {
        self.init(
            key: Bytes(name.key.utf8), value: value, createRevision: .zero, modRevision: .zero,
            version: 1, lease: lease)
    }
}

extension ObjectList {
    package init(history items: [KeelsonV1.HistoryObject]) {
        self.init(
            items.compactMap { item in
                let object: Resource = item.object
                guard !object.name.isEmpty else { return nil }
                return KeyValue(
                    ObjectName(
                        kind: item.resource, namespace: object[optional: \.metadata.namespace],
                        name: object.name),
                    object.json.encoded)
            })
    }
}
