internal import Kinds
internal import Objects
internal import Primitives
package import ResourceModel

/// A Model whose file the servers keep: its URI is `upload://MODEL/FILE`
/// (docs/internals/formats/models.md).
package struct ModelUpload: Sendable, Equatable {
    /// `status.upload`. Only a server writes it, so it proves that the namespace has sent the bytes.
    package enum Phase: String, Sendable {
        case stored = "Stored"
        case backedUp = "BackedUp"
    }

    package static let scheme: String = "upload"
    /// What a client sends, or a node reads, with one request.
    package static let pieceBytes: Int = 8 << 20
    package static let bytesMax: Int64 = 1 << 42
    package static let failureAnnotation: String = "backup.keelson.dev/failure"

    package let namespace: String
    package let name: String
    package let uid: String
    package let sha256: String
    package let sizeBytes: Int64
    /// Nil until all of it has arrived.
    package let phase: Phase?
    /// Why the last attempt to copy it to the backups has failed.
    package let backupFailure: String?

    /// Nil for a Model with another source.
    package init?(_ json: JSON) {
        let model = ModelsV1alpha1.Model(json)
        guard Self.modelName(in: model.spec.uri) != nil, model.spec.sha256.isSHA256,
            let size = model.spec[optional: \.sizeBytes]
        else { return nil }
        namespace = model.namespace
        name = model.name
        uid = model.uid
        sha256 = model.spec.sha256
        sizeBytes = Int64(size)
        phase = Phase(rawValue: model.status.upload)
        backupFailure = Resource(json).annotation(Self.failureAnnotation)
    }

    /// Nil for a URI of another scheme.
    package static func modelName(in uri: String) -> String? {
        let prefix: String = scheme + "://"
        guard uri.utf8.starts(with: prefix.utf8) else { return nil }
        return BytePath(String(decoding: uri.utf8.dropFirst(prefix.utf8.count), as: UTF8.self)).head
    }

    /// The path of an upload on the API server. Both names are DNS names.
    package static func route(namespace: String, name: String) -> String {
        "/keelson/v1/uploads/\(namespace)/\(name)"
    }

    package var route: String { Self.route(namespace: namespace, name: name) }
}

extension Findings {
    mutating func modelUpload(_ model: JSON, old: JSON?) {
        let spec: ModelsV1alpha1.ModelSpec = ModelsV1alpha1.Model(model).spec
        let wasUpload: Bool = old.flatMap(ModelUpload.init) != nil
        // The quota was charged for this size, and `status.upload` is about this digest.
        for field in ["uri", "sha256", "sizeBytes"]
        where old != nil && (wasUpload || ModelUpload(model) != nil) {
            immutable("spec.\(field)", spec.json[field], was: old["spec"][field])
        }
        guard let name = ModelUpload.modelName(in: spec.uri) else {
            if spec[optional: \.sizeBytes] != nil {
                forbidden("spec.sizeBytes", "applies only to upload URIs")
            }
            return
        }
        if name != Resource(model)[optional: \.metadata.name] {
            invalid(
                "spec.uri", .string(spec.uri), "must be upload://NAME/FILE, with this Model's name")
        }
        if spec.sha256.isEmpty { required("spec.sha256") }
        range("spec.sizeBytes", spec.sizeBytes.json, 1...ModelUpload.bytesMax)
    }
}
