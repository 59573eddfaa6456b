internal import BackupPlan
internal import Kinds
internal import ObjectCoding
package import Primitives
internal import ResourceModel
package import StoreModel

/// Translates between kube-apiserver's keys and values in etcd, and Keelson's.
package struct StockLayout: Sendable {
    /// By `--etcd-prefix`: the default, and OpenShift's.
    package static let all: [StockLayout] = ["/registry/", "/kubernetes.io/"].map(StockLayout.init)
    /// A store that has it is Keelson's.
    package static let ownKey: Bytes = Bytes("/registry/core/namespaces/kube-system".utf8)
    private static let olderNames: [String: String] = [
        "minions": "nodes", "controllers": "replicationcontrollers", "ingress": "ingresses",
        "services/specs": "services", "services/endpoints": "endpoints",
    ]
    /// kube-apiserver's own records.
    private static let records: [String] = ["masterleases", "peerserverleases", "ranges"]
    private static let decoder: ObjectDecoder = ObjectDecoder(schemas: BuiltInKinds.schemas)

    private let root: String

    /// Every such cluster has it.
    package var systemKey: Bytes { Bytes((root + "namespaces/kube-system").utf8) }
    package var everything: KeyRange { .prefix(root) }

    /// Keelson's key for one of kube-apiserver; nil if it is not an object's.
    package func ownKey(of key: Bytes) -> Bytes? {
        guard key.starts(with: root.utf8) else { return nil }
        let path: String = String(decoding: key.dropFirst(root.utf8.count), as: UTF8.self)
        return Self.name(BytePath(path).segments).map { Bytes($0.key.utf8) }
    }

    /// The reverse, also for a bound of a range within one resource; nil for any other key.
    package func stockKey(of key: Bytes) -> Bytes? {
        let parts: [ArraySlice<UInt8>] = key.split(
            separator: UInt8(ascii: "/"), maxSplits: 3, omittingEmptySubsequences: false)
        guard key.starts(with: ObjectName.root.utf8), parts.count == 4 else { return nil }
        // The end of a resource's range has a 0 in place of the slash.
        let end: Int =
            parts[3].firstIndex(of: UInt8(ascii: "/"))
            ?? parts[3].endIndex - (parts[3].last == UInt8(ascii: "0") ? 1 : 0)
        let group: String = String(decoding: parts[2], as: UTF8.self)
        let resource: String = String(decoding: parts[3][..<end], as: UTF8.self)
        let keepsGroup: Bool =
            ["apiextensions.k8s.io", "apiregistration.k8s.io"].contains(group)
            || (group != "core"
                && !BuiltInKinds.all.contains { $0.group == group && $0.resource == resource })
        let prefix: String =
            keepsGroup
            ? "\(group)/\(resource)"
            : Self.olderNames.first { $0.value == resource }?.key ?? resource
        return Bytes((root + prefix).utf8) + parts[3][end...]
    }

    /// An entry under Keelson's key and as JSON; nil if it is not an object's.
    package func own(_ stored: KeyValue) -> KeyValue? {
        guard let key = ownKey(of: stored.key) else { return nil }
        var entry: KeyValue = stored
        (entry.key, entry.value) = (key, Self.decoded(stored.value).value)
        return entry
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

    /// A value that cannot be decoded stays as it is.
    static func decoded(_ stored: Bytes) -> (value: Bytes, problems: [String]) {
        if let obstacle = EncryptedValue.obstacle(to: stored) { return (stored, [obstacle]) }
        // Custom resources are JSON.
        guard stored.starts(with: ObjectEnvelope.magic) else {
            return (StoredVersions.served(stored) ?? stored, [])
        }
        do {
            let envelope: ObjectEnvelope = try ObjectEnvelope(stored)
            guard let version = StorageVersion(envelope.apiVersion, kind: envelope.kind) else {
                return (
                    stored, ["the protobuf of \(GoText.quoted(envelope.apiVersion)) is not known"]
                )
            }
            let (object, skipped): (JSON, [String]) = try Self.decoder.objectAndSkippedFields(
                in: envelope, schema: version.schema)
            return (version.served(object).encoded, skipped.map { $0 + " is not known" })
        } catch {
            return (stored, [error.description])
        }
    }
}
