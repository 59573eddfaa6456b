internal import ModelKinds
package import Planning
internal import ResourceModel

/// The commit that a branch of the hub had, or the digest of a registry's tag, when a Model or a
/// deployment first named it. Pods ask for that, so all nodes get the same weights. It is no part of a
/// revision's name, so a revision that runs stays as it is.
package struct SourcePin: Sendable {
    package static let annotation: String = "models.keelson.dev/pinned"

    package let uri: String
    /// What the annotation must be about. A restart or another version asks the source again.
    private let key: String
    private let record: JSON?

    /// Nil if the source of this Model or ModelDeployment cannot move, or is checked by its `sha256`.
    package init?(of object: some ObjectView) {
        let source = ModelsV1alpha1.ModelDeploymentModel(sourceOf: object)
        uri = source.uri
        guard
            uri.hasPrefix("hf://") && !Self.isCommit(uri)
                || uri.hasPrefix("oci://") && !uri.contains("@"),
            source.sha256.isEmpty
        else { return nil }
        let parts: [String?] = [
            uri, source[optional: \.version], source[optional: \.secretName],
            ModelDeployment(object.json).spec[optional: \.restartedAt],
        ]
        let key: String = ChildNames.hash(
            .array(parts.map { $0.map(JSON.string) ?? .null }), collisions: 0)
        // An annotation that was damaged is written again.
        let json: JSON? = object.annotation(Self.annotation).flatMap { try? JSON(parsing: $0) }
        (self.key, record) = (key, json["for"].stringValue == key ? json : nil)
    }

    /// Whether it names a commit of the hub.
    static func isCommit(_ uri: String) -> Bool {
        let revision: Substring = uri.dropFirst(5).drop { $0 != ":" }.dropFirst()
        return uri.hasPrefix("hf://") && revision.utf8.count == 40
            && revision.allSatisfy(\.isHexDigit)
    }

    /// Whether the source has not been asked yet.
    package var isPending: Bool { record == nil }

    /// The URI itself if the source did not answer.
    package var pinnedURI: String {
        guard let revision = record["revision"].stringValue else { return uri }
        return uri.hasPrefix("oci:")
            ? uri + "@" + revision
            : "hf://" + uri.dropFirst(5).prefix { $0 != ":" } + ":" + revision
    }

    /// The annotation's value.
    package func text(revision: String?) -> String {
        var json: JSON = ["for": .string(key)]
        json["revision"] = revision.map(JSON.string)
        return json.encodedText
    }
}
