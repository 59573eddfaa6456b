internal import ClusterAccess
internal import Primitives
internal import ResourceModel

/// Which object a file means. No server sees these fields before they are made an address, so
/// what is wrong with them is told here.
struct ManifestIdentity {
    let kind: String
    let apiVersion: String
    /// Empty if the file gives none.
    let name: String
    /// Empty if the file gives none.
    let namespace: String

    init(of value: JSON, _ origin: ObjectOrigin) throws {
        guard value.objectValue != nil else {
            throw Self.failure("an object was expected", [], origin)
        }
        kind = try Self.required("kind", of: value, origin)
        apiVersion = try Self.required("apiVersion", of: value, origin)
        name = try Self.text("name", of: value["metadata"], origin)
        namespace = try Self.text("namespace", of: value["metadata"], origin)
        // `delete -f` and `get -f` send nothing that a server could find it in.
        let astray = Self.slips(for: "namespace", in: value["metadata"], at: "metadata.", origin)
        guard astray.isEmpty else {
            throw Self.failure("the object's namespace is misspelt", astray, origin)
        }
        guard name.isEmpty, value["metadata"]["generateName"] == nil else { return }
        let slips =
            Self.slips(for: "metadata", in: value, at: "", origin)
            + Self.slips(for: "name", in: value["metadata"], at: "metadata.", origin)
        guard slips.isEmpty else { throw Self.failure("the object has no name", slips, origin) }
    }

    private static func required(
        _ field: String, of value: JSON, _ origin: ObjectOrigin
    ) throws -> String {
        if let text = value[field].stringValue, !text.isEmpty { return text }
        throw failure("\(field) not set", slips(for: field, in: value, at: "", origin), origin)
    }

    /// YAML reads `2024` as a number and `no` as false. Taken for nothing, such a namespace would
    /// mean the object of that name in another one.
    private static func text(
        _ field: String, of metadata: JSON?, _ origin: ObjectOrigin
    ) throws -> String {
        guard let value = metadata[field], !value.isNull else { return "" }
        if let text = value.stringValue { return text }
        let path = "metadata." + field
        let isScalar = value.objectValue == nil && value.arrayValue == nil
        let hint =
            isScalar ? "it is read as \(value.encodedText) (put it in quotes)" : "must be a string"
        throw failure("\(path) is not a string", [origin.place(of: path) + ": " + hint], origin)
    }

    /// Where fields stand that are nearly one that is missing, each a line.
    private static func slips(
        for field: String, in parent: JSON?, at path: String, _ origin: ObjectOrigin
    ) -> [String] {
        guard parent[field] == nil else { return [] }
        return (parent.objectValue?.members ?? [])
            .filter { Suggestion.nearest(to: $0.name, among: [field]) != nil }
            .map { origin.place(of: path + $0.name) }
            .map { $0 + ": unknown field (did you mean \"\(field)\"?)" }
    }

    private static func failure(
        _ problem: String, _ lines: [String], _ origin: ObjectOrigin
    ) -> LocatedFailure {
        let words = "error validating \"\(origin.name)\": line \(origin.line): \(problem)"
        return LocatedFailure(cause: CommandFailure(words), lines: lines)
    }
}
