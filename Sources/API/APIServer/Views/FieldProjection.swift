internal import Primitives
internal import ResourceModel

/// The parts of an object that `?fields=PATH,...` asks for. A path passes through lists, and what
/// identifies the object is always kept.
struct FieldProjection: Sendable, Hashable {
    private static let pathsMax: Int = 32
    private static let bytesMax: Int = 2_048
    private static let identity: [[String]] = [
        ["apiVersion"], ["kind"], ["metadata", "name"], ["metadata", "namespace"],
        ["metadata", "uid"], ["metadata", "resourceVersion"],
    ]

    private let text: String
    private let paths: [[String]]

    init(_ text: String) throws(APIFailure) {
        func split(_ text: String, at separator: UInt8) -> [String] {
            text.utf8.split(separator: separator, omittingEmptySubsequences: false)
                .map { String(decoding: $0, as: UTF8.self) }
        }
        let given: [[String]] = split(text, at: UInt8(ascii: ",")).map {
            split($0, at: UInt8(ascii: "."))
        }
        guard text.utf8.count <= Self.bytesMax, given.count <= Self.pathsMax,
            !given.contains(where: { $0.contains("") })
        else {
            throw .badRequest(
                "fields must be up to \(Self.pathsMax) paths of \(Self.bytesMax) bytes together, "
                    + "as in metadata.labels,status.podIP")
        }
        (self.text, paths) = (text, Self.identity + given)
    }

    static func == (left: FieldProjection, right: FieldProjection) -> Bool {
        left.text == right.text
    }

    func hash(into hasher: inout Hasher) { hasher.combine(text) }

    var mayKeepManagedFields: Bool {
        paths.contains { $0.last == "metadata" || $0.contains("managedFields") }
    }

    func applied(to object: JSON) -> JSON {
        Self.part(of: object, at: paths, depth: 0) ?? .emptyObject
    }

    /// Whether two versions of an object differ in more than their resource version.
    func showsChange(from old: JSON, to new: JSON) -> Bool {
        var before: JSON = applied(to: old)
        before["metadata"]["resourceVersion"] = new["metadata"]["resourceVersion"]
        return before != applied(to: new)
    }

    /// Nil for an object without any of the paths.
    private static func part(of value: JSON, at paths: [[String]], depth: Int) -> JSON? {
        if paths.contains(where: { $0.count == depth }) { return value }
        if let items = value.arrayValue {
            return .array(items.map { part(of: $0, at: paths, depth: depth) ?? .emptyObject })
        }
        var kept: JSONObject = JSONObject()
        for member in value.objectValue?.members ?? [] {
            let matching: [[String]] = paths.filter { $0[depth] == member.name }
            guard !matching.isEmpty else { continue }
            kept[member.name] = part(of: member.value, at: matching, depth: depth + 1)
        }
        return kept.members.isEmpty ? nil : .object(kept)
    }
}
