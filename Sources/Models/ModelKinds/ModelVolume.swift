internal import Primitives
package import ResourceModel

/// A model's file as a volume of a pod: what is asked of the node, in the form of an inline CSI
/// volume of the node's own driver.
package struct ModelVolume: Sendable, Hashable {
    /// The driver of such volumes.
    package static let driver = "models.keelson.dev"
    /// The name of the volume in pods that are planned for a model.
    package static let name = "model"
    /// The file in the volume.
    package static let fileName = "model"
    /// How nodes can fetch.
    package static let schemes = [
        "data", "file", "gs", "hf", "http", "https", "models", "oci", "pvc", "runs", "s3", "upload",
    ]
    /// If `true`, a model that is one file is a directory that holds it under its own name.
    package static let keepsNameAttribute: String = "keepFileName"
    /// If `true`, the node downloads the model and never starts the pod.
    package static let prefetchAttribute: String = "prefetch"
    /// Downloads the model where no node does.
    package static let initContainer: String = "keelson-download"
    package static let nodeLabelPrefix: String = "cache.models.keelson.dev/"

    /// Where the file is.
    package var uri: String
    /// Its SHA-256 in small hexadecimal digits; empty if any content will do.
    package var sha256: String
    /// Keeps two versions that were published at one URI apart in the cache.
    package var version: String = ""
    /// The Secret with the source's credentials.
    package var secretName: String = ""
    /// Patterns that select files of a directory; none selects all.
    package var include: [String] = []
    /// Whether the file is an archive to unpack.
    package var unpacks: Bool = false
    /// The pod's namespace.
    package var namespace: String = ""

    /// Asks for a file.
    package init(uri: String, sha256: String = "") {
        self.uri = uri
        self.sha256 = sha256
    }

    /// What a volume of a pod asks for; nil if it is of another kind.
    package init?(of volume: JSON) {
        guard let source = volume["csi"], source["driver"].stringValue == Self.driver else {
            return nil
        }
        let attributes = source["volumeAttributes"]
        self.init(
            uri: attributes["uri"].stringValue ?? "",
            sha256: attributes["sha256"].stringValue ?? "")
        version = attributes["version"].stringValue ?? ""
        secretName = attributes["secretName"].stringValue ?? ""
        include = (attributes["include"].stringValue ?? "").split(separator: ",").map(String.init)
        unpacks = attributes["unpack"] == "true"
    }

    /// The URI for messages: without credentials, and not all of one that holds the file itself.
    package var shortURI: String {
        uri.hasPrefix("data:") && uri.utf8.count > 48 ? uri.prefix(45) + "..." : Self.redacted(uri)
    }

    /// Leaves out a URL's user information and query, where presigned URLs carry their key.
    package static func redacted(_ uri: String) -> String {
        // In a registry's URI `@` stands before an alias.
        uri.hasPrefix("data:") || RegistryURI(uri) != nil ? uri : RedactedURL(uri).description
    }

    /// The PersistentVolumeClaim of a `pvc://` URI.
    package var claimName: String? {
        uri.hasPrefix("pvc://") ? BytePath(uri.dropFirst(6)).head : nil
    }

    /// Names the source. It is the same in all namespaces unless the source is known only within one.
    package var cacheKey: String {
        let isScoped: Bool = !version.isEmpty || !secretName.isEmpty || claimName != nil
            || ModelUpload.modelName(in: uri) != nil
        let scope: JSON = [
            .string(isScoped ? namespace : ""), .string(version), .string(secretName),
            .string(include.joined(separator: ",")), .bool(unpacks),
        ]
        // A URI that begins unlike a scheme must not pass for another namespace's key.
        let isBare: Bool = scope == ["", "", "", "", false] && (0x61...0x7A).contains(uri.utf8.first ?? 0)
        return isBare ? uri : scope.encodedText + uri
    }

    /// Under which the volume's namespace has the model (docs/internals/formats/models.md).
    package var ownKey: String {
        let scope: JSON = [.string(namespace), .string(sha256), .bool(unpacks)]
        return "+" + scope.encodedText + (sha256.isEmpty ? cacheKey : "")
    }

    /// The label of the nodes that have a model under this key.
    package static func nodeLabel(_ ownKey: String) -> String {
        var digest: Digest = Digest()
        digest.update(Bytes(ownKey.utf8))
        return nodeLabelPrefix + digest.text.prefix(24)
    }

    /// Whether nodes fetch what is there; else it is up to the program that serves.
    package static func isFetched(_ uri: String) -> Bool {
        schemes.contains { uri.hasPrefix($0 + ":") }
    }

    /// All that a pod asks for, by the names of its volumes, in their order.
    package static func all(of pod: JSON) -> [(name: String, volume: ModelVolume)] {
        (pod.value(at: "spec.volumes").arrayValue ?? []).compactMap { volume in
            guard var model = ModelVolume(of: volume) else { return nil }
            model.namespace = pod["metadata"]["namespace"].stringValue ?? ""
            return (volume["name"].stringValue ?? "", model)
        }
    }

    /// The volume of a pod.
    package var json: JSON {
        var attributes: JSON = ["uri": .string(uri)]
        if !sha256.isEmpty { attributes["sha256"] = .string(sha256) }
        if !version.isEmpty { attributes["version"] = .string(version) }
        if !secretName.isEmpty { attributes["secretName"] = .string(secretName) }
        if !include.isEmpty { attributes["include"] = .string(include.joined(separator: ",")) }
        if unpacks { attributes["unpack"] = "true" }
        return [
            "name": .string(Self.name),
            "csi": [
                "driver": .string(Self.driver), "readOnly": true, "volumeAttributes": attributes,
            ],
        ]
    }
}

/// What a node tells of a pod's model: a condition of the pod.
package enum ModelReport: Sendable, Equatable {
    /// It is on its way, or waits for its turn.
    case fetching(String)
    /// It could not be had, and why; it is tried again.
    case failed(String)
    /// It is there.
    case fetched(sha256: String, sizeBytes: Int64)

    /// The type of the condition.
    package static let type = "models.keelson.dev/ModelFetched"

    /// What is told of a pod; nil if nothing is.
    package init?(of pod: JSON) {
        let conditions = pod.value(at: "status.conditions").arrayValue ?? []
        guard let condition = conditions.first(where: { $0["type"].stringValue == Self.type })
        else {
            self.init(ofInitContainerIn: pod)
            return
        }
        self.init(reason: condition["reason"].stringValue, condition["message"].stringValue ?? "")
    }

    /// The container's termination message is that of the condition.
    private init?(ofInitContainerIn pod: JSON) {
        let all: [JSON] = pod["status"]["initContainerStatuses"].arrayValue ?? []
        guard let status = all.first(where: { $0["name"].stringValue == ModelVolume.initContainer })
        else { return nil }
        if let ended = status["state"]["terminated"] ?? status["lastState"]["terminated"] {
            self.init(
                reason: ended["exitCode"] == 0 ? "Fetched" : "FetchFailed",
                ended["message"].stringValue ?? "the download ended: \(ended["reason"].stringValue ?? "")")
        } else if let problem = status["state"]["waiting"]["message"].stringValue {
            self = .failed("container \(ModelVolume.initContainer): \(problem)")
        } else {
            self = .fetching("the model")
        }
    }

    private init?(reason: String?, _ message: String) {
        switch reason {
        case "Fetching": self = .fetching(message)
        case "FetchFailed": self = .failed(message)
        default:
            let words = message.prefix { $0 != "\n" }.split(separator: " ")
            guard words.count == 4, let sizeBytes = Int64(words[0]) else { return nil }
            self = .fetched(sha256: String(words[3]), sizeBytes: sizeBytes)
        }
    }

    /// The reason in the condition.
    package var reason: String {
        switch self {
        case .fetching: "Fetching"
        case .failed: "FetchFailed"
        case .fetched: "Fetched"
        }
    }

    /// The message in the condition.
    package var message: String {
        switch self {
        case .fetching(let text), .failed(let text): text
        case .fetched(let sha256, let sizeBytes): "\(sizeBytes) bytes, sha256 \(sha256)"
        }
    }

    /// Whether the model is there.
    package var isFetched: Bool { reason == "Fetched" }
}
