package import ClusterAccess
internal import Objects
package import ResourceModel
internal import Sync
internal import SyncPlanning

/// The `PruneDecision` for the objects of files.
package struct PrunePlan {
    package private(set) var deleted: [(place: ObjectPlace, object: JSON)] = []
    package private(set) var kept: [(place: ObjectPlace, reason: String)] = []

    /// - Parameter live: the cluster's objects that the prune covers, applied or not.
    init(
        live: [(place: ObjectPlace, object: JSON)], applied: [ObjectPlace], declared: [ObjectPlace],
        _ session: Session
    ) throws {
        let objects = Dictionary(live.map { ($0.place.member, $0.object) }) { first, _ in first }
        let places = Dictionary((declared + live.map(\.place)).map { ($0.member, $0) }) { $1 }
        func item(_ place: ObjectPlace) -> PruneDecision.Item {
            .init(
                place.member, groupResource: place.kind.printedResource,
                json: objects[place.member] ?? .null)
        }
        let staying = Set(applied.map(\.member))
        let candidates: [PruneDecision.Item] = live.map(\.place).filter {
            !staying.contains($0.member)
        }.map(item)
        let policy: PrunePolicy = .command
        let ids: [MemberID] = candidates.filter { policy.exemption($0) == nil }.map(\.id)
        let others: [PruneDecision.Item] =
            ids.isEmpty
            ? []
            : try session.withClient {
                try await Dependents(of: ids, $0, skipsForbidden: true).items
            }
        let going = Set(ids)
        let decision = PruneDecision(
            candidates: candidates,
            survivors: declared.map(item)
                + others.filter { !going.contains($0.id) && policy.protects($0) },
            exemption: policy.exemption)
        deleted = decision.deleted.compactMap { item in places[item.id].map { ($0, item.json) } }
        for (id, reason) in decision.kept {
            guard let place = places[id] else { continue }
            switch reason {
            case .policy(let text): kept.append((place, text))
            case .dependent(let other):
                kept.append(
                    (
                        place,
                        "\(places[other]?.printed ?? other.description) would be deleted with it"
                    ))
            }
        }
    }

    /// What the cluster deletes along with a Namespace or a CRD, apart from Events.
    package static func contents(of place: ObjectPlace, _ session: Session) throws -> (
        places: [ObjectPlace], unreadable: [ResourceKind]
    ) {
        let isNamespace: Bool = place.kind.groupKind == "Namespace"
        guard isNamespace || place.member.isDefinition else { return ([], []) }
        let kinds: [ResourceKind] = try session.directory.preferred().filter {
            isNamespace
                ? $0.isNamespaced && $0.verbs.contains("delete") && $0.resource != "events"
                    && $0.group != "keelson.dev"
                : $0.printedResource == place.name
        }
        let found = try session.listReadable(kinds, namespace: isNamespace ? place.name : "")
        let places: [ObjectPlace] = found.objects.map {
            ObjectPlace($0.kind, namespace: $0.object.objectNamespace, name: $0.object.objectName)
        }
        return (places, found.unreadable)
    }
}
