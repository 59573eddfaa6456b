package import ClusterAccess
internal import Objects
package import ResourceModel

/// Which undeclared objects a prune deletes, and which it keeps because a declared object would be
/// deleted with them.
package struct PrunePlan {
    private static let definitionKind: String = "CustomResourceDefinition.apiextensions.k8s.io"

    package private(set) var deleted: [(place: ObjectPlace, object: JSON)] = []
    package private(set) var kept: [(place: ObjectPlace, reason: String)] = []

    /// - Parameter live: the cluster's objects that the prune covers, applied or not.
    init(
        live: [(place: ObjectPlace, object: JSON)], applied: [ObjectPlace], declared: [ObjectPlace]
    ) {
        let appliedIdentities = Set(applied.map(\.identity))
        let owners: [String: [String]] = Dictionary(
            live.map { ($0.place.identity, Resource($0.object).owners.map(\.uid)) }
        ) { first, _ in first }
        deleted = live.filter { !appliedIdentities.contains($0.place.identity) }
        // A kept owner protects its own Namespace, CRD and owners in the next round.
        var survivors: [ObjectPlace] = declared
        while !survivors.isEmpty {
            var dependents: [String: ObjectPlace] = [:]
            for place in survivors.reversed() {
                dependents["Namespace/" + place.namespace] = place
                dependents[Self.definitionKind + "/" + place.kind.printedResource] = place
                for uid in owners[place.identity] ?? [] { dependents[uid] = place }
            }
            survivors = []
            let candidates: [(place: ObjectPlace, object: JSON)] = deleted
            deleted = []
            for (place, object) in candidates {
                let key: String = place.kind.groupKind + "/" + place.name
                if let dependent = dependents[key] ?? dependents[Resource(object).uid] {
                    kept.append((place, "\(dependent.printed) would be deleted with it"))
                    survivors.append(place)
                } else {
                    deleted.append((place, object))
                }
            }
        }
    }

    /// What the cluster deletes along with a Namespace or a CRD, apart from Events.
    package static func contents(of place: ObjectPlace, _ session: Session) throws -> (
        places: [ObjectPlace], unreadable: [ResourceKind]
    ) {
        let isNamespace: Bool = place.kind.groupKind == "Namespace"
        guard isNamespace || place.kind.groupKind == definitionKind else { return ([], []) }
        let kinds: [ResourceKind] = try session.directory.preferred().filter {
            isNamespace
                ? $0.isNamespaced && $0.verbs.contains("delete") && $0.resource != "events"
                : $0.printedResource == place.name
        }
        let found = try session.listReadable(kinds, namespace: isNamespace ? place.name : "")
        let places: [ObjectPlace] = found.objects.map {
            ObjectPlace($0.kind, namespace: $0.object.objectNamespace, name: $0.object.objectName)
        }
        return (places, found.unreadable)
    }
}
