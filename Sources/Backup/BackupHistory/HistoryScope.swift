internal import APIServer
internal import Authorization
internal import ObjectHistory
internal import Primitives
internal import ResourceModel
internal import StoreModel

/// The objects whose past a request asks for and its user may read now.
struct HistoryScope: Sendable {
    private struct Part: Sendable {
        var resource: ServedResource
        var range: KeyRange
        /// Earlier revisions are hidden.
        var first: Revision
    }

    /// By `GROUP/RESOURCE`, as keys have it.
    private var parts: [Bytes: Part] = [:]
    private var name: Bytes?

    var isEmpty: Bool { parts.isEmpty }

    var selection: KeySelection {
        let ranges: [KeyRange] = parts.values.map(\.range)
        return KeySelection(ranges: ranges.sorted { $0.key.lexicographicallyPrecedes($1.key) }) {
            key, revision in
            guard let part = parts[Self.resourceName(in: key)], revision >= part.first,
                part.range.isSingleKey ? key == part.range.key : key.starts(with: part.range.key)
            else { return false }
            return name.map { key.split(separator: 0x2F).last == $0[...] } ?? true
        }
    }

    func resource(of key: Bytes) -> ServedResource? { parts[Self.resourceName(in: key)]?.resource }

    /// Adds a resource, as a `get` with a name and a `list` without would read it.
    /// - Parameter born: the revision that created the namespace. A namespace of the same name
    ///   before it may have been another tenant's, so that its past needs cluster-wide permission.
    /// - Throws: 403.
    mutating func add(
        _ resource: ServedResource, namespace: String?, name: String?, born: Revision,
        for user: UserInfo, _ authorizer: Authorizer
    ) async throws(APIFailure) {
        let kind: KindDefinition = resource.kind
        // A namespace counts as in itself.
        let place: String? = resource.isNamespace ? name : kind.isNamespaced ? namespace : nil
        let isOne: Bool = name != nil && (place != nil || !kind.isNamespaced)
        var attributes: AccessAttributes = AccessAttributes(
            verb: isOne ? "get" : "list", group: kind.group, version: kind.version,
            resource: kind.resource, namespace: place ?? "", name: isOne ? name ?? "" : "")
        try await authorizer.require(attributes, user)
        attributes.namespace = ""
        let isClusterWide: Bool = try await authorizer.decide(attributes, by: user).isAllowed
        let range: KeyRange =
            isOne
            ? KeyRange(key: resource.keys.key(namespace: namespace, name: name ?? ""))
            : resource.keys.range(namespace: namespace)
        if !isOne, let name { self.name = Bytes(name.utf8) }
        parts[Self.resourceName(in: range.key)] = Part(
            resource: resource, range: range, first: isClusterWide ? .zero : born)
    }

    private static func resourceName(in key: Bytes) -> Bytes {
        let parts: [ArraySlice<UInt8>] = key.split(separator: 0x2F, maxSplits: 3)
        return parts.count < 3 ? [] : Bytes(key[parts[1].startIndex..<parts[2].endIndex])
    }
}
