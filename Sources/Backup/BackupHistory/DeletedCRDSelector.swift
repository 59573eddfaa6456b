internal import APIServer
internal import Authorization
internal import Primitives
internal import ResourceModel

/// Selects the changes of custom resources whose CRD is gone. Only their keys say what they were.
struct DeletedCRDSelector: Sendable {
    /// As in `deployments.apps`.
    let served: Set<String>
    /// Each is empty for any.
    let resource: String
    let namespace: String
    let name: String

    /// Whether the request names such a resource, and so no other.
    var isNamed: Bool { !served.contains(resource) && resource.split(separator: ".").count > 2 }

    /// The permission that a key takes; nil if it is not selected.
    func access(to key: Bytes) -> AccessAttributes? {
        guard key.starts(with: RegistryKeys.root.utf8) else { return nil }
        let parts: [ArraySlice<UInt8>] = key.split(separator: 0x2F)
        // The group of a CRD has a dot.
        guard (4...5).contains(parts.count), parts[1].contains(UInt8(ascii: ".")) else {
            return nil
        }
        let texts: [String] = parts.map { String(decoding: $0, as: UTF8.self) }
        let (own, place): (String, String) = (
            texts[2] + "." + texts[1], texts.count == 5 ? texts[3] : ""
        )
        // A client cannot know whether a resource that it names had namespaces.
        guard !served.contains(own), ["", own].contains(resource), ["", texts.last].contains(name),
            ["", place].contains(namespace) || (isNamed && place.isEmpty)
        else { return nil }
        return AccessAttributes(
            verb: name.isEmpty ? "list" : "get", group: texts[1], resource: texts[2],
            namespace: place, name: name)
    }
}
