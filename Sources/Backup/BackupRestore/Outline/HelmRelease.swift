internal import BackupPlan
internal import Manifests
internal import Primitives
internal import ResourceModel
internal import Transport

/// Helm's record of one revision of a release: a Secret or a ConfigMap with gzipped JSON in base64.
/// `helm uninstall`, `upgrade` and `rollback` act on the objects that it lists.
enum HelmRelease {
    static let prefix: String = "sh.helm.release.v1."
    private static let bytesMax: Int = 64 << 20

    static func isRecord(_ object: JSON, _ name: ObjectName) -> Bool {
        ["secrets", "configmaps"].contains(name.kind) && name.name.hasPrefix(prefix)
            && object["data"]["release"] != nil
    }

    /// The record of a copy: it lists only what was copied, and has no hooks, which were rendered
    /// for the original. Nil if it cannot be read.
    /// - Parameter copy: the copy of an object of the release; nil for one that has none.
    static func copied(
        _ record: JSON, isSecret: Bool, to namespace: String, _ copy: (JSON) -> JSON?
    )
        -> JSON?
    {
        guard var release = decoded(record, isSecret: isSecret) else { return nil }
        // Helm reads some that we refuse. It adopts their objects at the next upgrade.
        let objects: [JSON] = Bytes((release["manifest"].stringValue ?? "").utf8)
            .split(separator: Bytes("\n---\n".utf8))
            .flatMap { (try? Manifest.documents(in: Bytes($0) + "\n".utf8)) ?? [] }
            .flatMap { $0.value["items"].arrayValue ?? [$0.value] }
        release["namespace"] = .string(namespace)
        release["hooks"] = nil
        release["manifest"] = .string(
            objects.compactMap(copy).map { "---\n" + Manifest.text(of: $0) }.joined())
        return encoded(release, isSecret: isSecret)
    }

    static func decoded(_ record: JSON?, isSecret: Bool) -> JSON? {
        var stored: String? = record.stringValue
        if isSecret {
            stored = stored.flatMap(Base64.decode).map { String(decoding: $0, as: UTF8.self) }
        }
        guard let packed = stored.flatMap(Base64.decode),
            let release = try? JSON(parsing: GZIP.unpack(packed[...], bytesMax: bytesMax)),
            release.objectValue != nil
        else { return nil }
        return release
    }

    static func encoded(_ release: JSON, isSecret: Bool) -> JSON? {
        guard let text = GZIP.packed(release.encoded).map({ Base64.encode($0) }) else { return nil }
        return .string(isSecret ? Base64.encode(text.utf8) : text)
    }
}
