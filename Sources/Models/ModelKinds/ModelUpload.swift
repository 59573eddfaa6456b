internal import Kinds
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

    package let namespace: String
    package let name: String
    package let uid: String
    package let sha256: String
    package let sizeBytes: Int64
    /// Nil until all of it has arrived.
    package let phase: Phase?

    /// Nil for a Model with another source.
    package init?(_ model: JSON) {
        let (metadata, spec): (JSON?, JSON?) = (model["metadata"], model["spec"])
        guard Self.modelName(in: spec["uri"].stringValue ?? "") != nil,
            let digest = spec["sha256"].stringValue, digest.isSHA256,
            let size = spec["sizeBytes"].integerValue
        else { return nil }
        namespace = metadata["namespace"].stringValue ?? ""
        name = metadata["name"].stringValue ?? ""
        uid = metadata["uid"].stringValue ?? ""
        (sha256, sizeBytes) = (digest, size)
        phase = model["status"]["upload"].stringValue.flatMap(Phase.init)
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
        let spec: JSON? = model["spec"]
        let wasUpload: Bool = old.flatMap(ModelUpload.init) != nil
        // The quota was charged for this size, and `status.upload` is about this digest.
        for field in ["uri", "sha256", "sizeBytes"]
        where old != nil && (wasUpload || ModelUpload(model) != nil) {
            immutable("spec.\(field)", spec[field], was: old["spec"][field])
        }
        guard let name = ModelUpload.modelName(in: spec["uri"].stringValue ?? "") else {
            if spec["sizeBytes"] != nil {
                forbidden("spec.sizeBytes", "applies only to upload URIs")
            }
            return
        }
        if name != model["metadata"]["name"].stringValue {
            invalid("spec.uri", spec["uri"], "must be upload://NAME/FILE, with this Model's name")
        }
        if spec["sha256"].stringValue?.isEmpty != false { required("spec.sha256") }
        range("spec.sizeBytes", spec["sizeBytes"] ?? 0, 1...ModelUpload.bytesMax)
    }
}
