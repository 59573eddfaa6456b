internal import Kinds
internal import Objects
internal import Primitives
package import ResourceModel

/// A set's `spec.overlay`: what a Flux Kustomization changes in the manifests of its path.
package struct FluxOverlay: Sendable {
    /// The file in which `kustomization` expects the manifests.
    package static let resourcesFile: String = "resources.yaml"

    private let json: JSON

    package init(_ json: JSON?) { self.json = json ?? [:] }

    /// Nil if the Kustomization changes nothing.
    static func json(of object: FluxObject) -> JSON? {
        var result: JSON = .emptyObject
        for field in SyncV1alpha1.ManifestSetSpec.overlayFields {
            result[field] = object.spec[field]
        }
        if !object["postBuild.substituteFrom"].isEmpty {
            result["postBuild"]["namespace"] = .string(object.namespace)
        }
        return result == .emptyObject ? nil : result
    }

    /// For a directory at the root of the source; nil if Kustomize has nothing to do.
    /// - Parameter path: the set's, from which the components are named.
    package func kustomization(path: String) -> JSON? {
        var result: JSON = .emptyObject
        for field in ["patches", "images", "namePrefix", "nameSuffix"] {
            result[field] = json[field]
        }
        result["namespace"] = json["targetNamespace"]
        result["components"] = json["components"].arrayValue.map {
            .array($0.map { .string("../\(path)/\($0.stringValue ?? "")") })
        }
        if let labels = json["commonMetadata"]["labels"] { result["labels"] = [["pairs": labels]] }
        result["commonAnnotations"] = json["commonMetadata"]["annotations"]
        guard result != .emptyObject else { return nil }
        result["resources"] = [.string(Self.resourcesFile)]
        return result
    }

    /// Whether both do the same, although only one may name the namespace of its variables.
    func isSame(as other: FluxOverlay) -> Bool {
        let both: [JSON] = [json, other.json].map { given in
            var plain: JSON = given
            if plain["postBuild"] != nil { plain["postBuild"]["namespace"] = nil }
            return plain
        }
        return both[0] == both[1] && inputs == other.inputs
    }

    /// What it takes variables from.
    package var inputs: [FluxInput] {
        references.map {
            FluxInput($0, in: json["postBuild"]["namespace"].stringValue ?? FluxObject.systemName)
        }
    }

    private var references: [JSON] { json["postBuild"]["substituteFrom"].arrayValue ?? [] }

    /// Nil if nothing is to be substituted.
    /// - Parameter data: that of the `inputs` that exist.
    package func substitution(_ data: [FluxInput: [String: String]]) throws(SyncFailure)
        -> Substitution?
    {
        guard let settings = json["postBuild"] else { return nil }
        var variables: [String: String] = [:]
        for (reference, input) in zip(references, inputs) {
            guard data[input] != nil || reference[bool: "optional"] else {
                throw SyncFailure(
                    .sourceUnavailable, "\(input.text) has the set's variables, and does not exist")
            }
            variables.merge(data[input] ?? [:]) { $1 }
        }
        for member in settings["substitute"].objectValue?.members ?? [] {
            variables[member.name] = member.value.stringValue ?? member.value.encodedText
        }
        // Flux drops line breaks too.
        return Substitution(variables: variables.mapValues { $0.filter { !$0.isNewline } })
    }
}
