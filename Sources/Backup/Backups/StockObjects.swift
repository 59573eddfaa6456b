internal import Kinds
internal import ObjectCoding
package import Primitives
internal import ResourceModel
package import StoreModel

/// The objects that kube-apiserver has stored, under Keelson's keys and as JSON. Values are decoded
/// as they are read; one that cannot be stays as it is, and `problems` names it.
package struct StockObjects: SavedObjects {
    /// `--etcd-prefix`: the default, and OpenShift's.
    private static let roots: [String] = ["/registry/", "/kubernetes.io/"]
    private static let olderNames: [String: String] = [
        "minions": "nodes", "controllers": "replicationcontrollers", "ingress": "ingresses",
        "services/specs": "services", "services/endpoints": "endpoints",
    ]
    /// kube-apiserver's own records.
    private static let records: [String] = ["masterleases", "peerserverleases", "ranges"]
    private static let decoder: ObjectDecoder = ObjectDecoder(schemas: BuiltInKinds.schemas)

    private let source: any SavedObjects
    /// The values are the keys in the source.
    private let index: ObjectList

    /// Nil unless the source is the store of a stock Kubernetes.
    package init?(_ source: any SavedObjects) {
        func has(_ key: String) -> Bool {
            !source.page(KeyRange(key: Bytes(key.utf8)), limit: 1, keysOnly: true).isEmpty
        }
        guard let root = Self.roots.first(where: { has($0 + "namespaces/kube-system") }),
            !has("/registry/core/namespaces/kube-system")
        else { return nil }
        var entries: [KeyValue] = []
        var reader: BackupReader = BackupReader(source, range: .prefix(root), keysOnly: true)
        while let next = reader.next() {
            let path: String = String(decoding: next.key.dropFirst(root.utf8.count), as: UTF8.self)
            if let name = Self.name(BytePath(path).segments) {
                var entry: KeyValue = next
                (entry.key, entry.value) = (Bytes(name.key.utf8), next.key)
                entries.append(entry)
            }
        }
        (self.source, index) = (source, ObjectList(entries))
    }

    /// Built-in resources have no group in their keys. The group of any other has a dot.
    private static func name(_ path: [String]) -> ObjectName? {
        guard let first = path.first, !records.contains(first) else { return nil }
        let length: Int = first == "services" || first.utf8.contains(UInt8(ascii: ".")) ? 2 : 1
        guard (1...2).contains(path.count - length) else { return nil }
        let prefix: String = path[..<length].joined(separator: "/")
        var kind: String = olderNames[prefix] ?? (length == 2 ? "\(path[1]).\(first)" : prefix)
        if kind != "events",
            let group = BuiltInKinds.all.first(where: { $0.resource == kind })?.group,
            !group.isEmpty
        {
            kind += "." + group
        }
        return ObjectName(
            kind: kind, namespace: path.count - length == 2 ? path[length] : nil,
            name: path[path.count - 1])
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
        let stored: Bytes =
            source.page(KeyRange(key: key), limit: 1, keysOnly: false).first?.value ?? []
        if let obstacle = DecryptedObjects.obstacle(to: stored) { return (stored, [obstacle]) }
        // Custom resources are JSON.
        guard stored.starts(with: ObjectEnvelope.magic) else {
            return (StoredVersions.served(stored) ?? stored, [])
        }
        do {
            let envelope: ObjectEnvelope = try ObjectEnvelope(stored)
            guard
                let kind = BuiltInKinds.all.first(where: {
                    $0.kind == envelope.kind
                        && envelope.apiVersion == ($0.group.isEmpty ? "" : $0.group + "/")
                            + $0.version
                })
            else {
                return (
                    stored, ["the protobuf of \(GoText.quoted(envelope.apiVersion)) is not known"]
                )
            }
            let (object, skipped): (JSON, [String]) = try Self.decoder.objectAndSkippedFields(
                in: envelope, schema: kind.schema)
            return (object.encoded, skipped.map { $0 + " is not known" })
        } catch {
            return (stored, [error.description])
        }
    }
}
