internal import Primitives
internal import ResourceModel

/// The parts of an object that `?fields=PATH,...` asks for. A path passes through lists, a name in
/// it may have dots, and what identifies the object is always kept.
struct FieldProjection: Sendable, Hashable {
    private static let pathsMax: Int = 32
    private static let bytesMax: Int = 2_048
    private static let identity: String =
        "apiVersion,kind,metadata.name,metadata.namespace,metadata.uid,metadata.resourceVersion"
    private static let dot: UInt8 = UInt8(ascii: ".")

    private let text: String
    /// Each ends with a dot.
    private let paths: [ArraySlice<UInt8>]
    let mayKeepManagedFields: Bool

    init(_ text: String) throws(APIFailure) {
        func paths(in text: String) -> [ArraySlice<UInt8>] {
            Bytes(text.utf8).split(separator: UInt8(ascii: ","), omittingEmptySubsequences: false)
                .map { $0 + [Self.dot] }
        }
        let given: [ArraySlice<UInt8>] = paths(in: text)
        guard text.utf8.count <= Self.bytesMax, given.count <= Self.pathsMax,
            !given.contains(where: { $0.first == Self.dot || $0.contains([Self.dot, Self.dot]) })
        else {
            throw .badRequest(
                "fields must be up to \(Self.pathsMax) paths of \(Self.bytesMax) bytes together, "
                    + "as in metadata.labels,status.podIP")
        }
        (self.text, self.paths) = (text, paths(in: Self.identity) + given)
        mayKeepManagedFields = given.contains {
            let names: [String] = $0.split(separator: Self.dot).map {
                String(decoding: $0, as: UTF8.self)
            }
            return names.last == "metadata" || names.contains("managedFields")
        }
    }

    static func == (left: FieldProjection, right: FieldProjection) -> Bool {
        left.text == right.text
    }

    func hash(into hasher: inout Hasher) { hasher.combine(text) }

    func applied(to object: JSON) -> JSON {
        Self.part(of: object, at: paths) ?? .emptyObject
    }

    /// Nil for an object without any of the paths.
    private static func part(of value: JSON, at paths: [ArraySlice<UInt8>]) -> JSON? {
        if paths.contains(where: \.isEmpty) { return value }
        if let items = value.arrayValue {
            return .array(items.map { part(of: $0, at: paths) ?? .emptyObject })
        }
        var kept: JSONObject = JSONObject()
        for member in value.objectValue?.members ?? [] {
            let name: String.UTF8View = member.name.utf8
            let count: Int = name.count
            var rests: [ArraySlice<UInt8>] = []
            for path in paths
            where path.count > count && path[path.startIndex + count] == dot
                && path.starts(with: name)
            {
                rests.append(path.dropFirst(count + 1))
            }
            guard !rests.isEmpty else { continue }
            kept[member.name] = part(of: member.value, at: rests)
        }
        return kept.members.isEmpty ? nil : .object(kept)
    }
}
