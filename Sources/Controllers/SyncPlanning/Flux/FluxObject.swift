internal import Objects
internal import Primitives
package import ResourceModel

/// One of Flux's objects in a source.
package struct FluxObject: Sendable {
    /// Where `flux bootstrap` puts its objects, and the name of the repository that it follows.
    static let systemName: String = "flux-system"

    let kind: String
    let name: String
    /// Empty if the manifest names none.
    var namespace: String
    let spec: JSON
    let origin: String

    /// Nil for an object of another tool.
    package init?(_ document: SourceDocument) {
        guard ManifestText.contains(".fluxcd.io/", in: document.bytes[...]) else { return nil }
        let object = Resource(document.json)
        guard object.kind.group.hasSuffix(".fluxcd.io") else { return nil }
        (kind, name, namespace) = (object.kind.kind, object.name, object.namespace)
        spec = object.json["spec"] ?? [:]
        origin = document.origin
    }

    /// The text at a path of the spec, or an empty one.
    subscript(path: String) -> String {
        spec.value(at: path).map { $0.isNull ? "" : $0.stringValue ?? $0.encodedText } ?? ""
    }

    func refusal(_ text: String) -> SyncFailure { .invalid("\(origin): \(kind) \(name) \(text)") }

    /// - Parameters:
    ///   - read: the fields that a set honours, or that ask for what it does anyway.
    ///   - refused: those without which the wrong objects would be written.
    /// - Returns: a warning for each other field.
    func check(read: Set<String>, refused: Set<String> = []) throws(SyncFailure) -> [String] {
        let unread: [String] = (spec.objectValue?.members ?? []).filter {
            !read.contains($0.name) && !$0.value.isNull && $0.value != false
        }.map(\.name)
        if let field = unread.first(where: refused.contains) {
            throw refusal("has spec.\(field), which a set does not support")
        }
        return unread.map { "\(origin): spec.\($0) of \(kind) \(name) is not honoured" }
    }
}

/// A ConfigMap or Secret from which Flux takes values or variables.
package struct FluxInput: Hashable, Sendable {
    package let isSecret: Bool
    package let namespace: String
    package let name: String

    init(_ reference: JSON, in namespace: String) {
        isSecret = reference[string: "kind"] == "Secret"
        self.namespace = namespace
        name = reference[string: "name"]
    }

    /// A reference, with its namespace.
    var json: JSON {
        [
            "kind": isSecret ? "Secret" : "ConfigMap", "name": .string(name),
            "namespace": .string(namespace),
        ]
    }

    var text: String { "\(isSecret ? "secret" : "configmap")/\(name) in \(namespace)" }

    /// The data of those that a source declares.
    /// - Parameter namespace: of the manifests that name none.
    package static func data(
        of inputs: [FluxInput], among documents: [SourceDocument], in namespace: String
    ) -> [FluxInput: [String: String]] {
        var found: [FluxInput: [String: String]] = [:]
        for document in documents where !inputs.isEmpty {
            let object = Resource(document.json)
            let input = FluxInput(
                ["kind": .string(object.kind.kind), "name": .string(object.name)],
                in: object.namespace.isEmpty ? namespace : object.namespace)
            if ["ConfigMap", "Secret"].contains(object.kind.kind), inputs.contains(input) {
                found[input] = data(of: object.json)
            }
        }
        return found
    }

    /// The data of such an object, which may be a manifest.
    package static func data(of object: JSON) -> [String: String] {
        let secret = CoreV1.Secret(object)
        let isSecret: Bool = object[string: "kind"] == "Secret"
        var data: [String: String] = [:]
        for (key, value) in secret.data.entries {
            data[key] =
                isSecret ? String(decoding: Base64.decode(value) ?? [], as: UTF8.self) : value
        }
        for (key, value) in secret.stringData.entries { data[key] = value }
        return data
    }
}
