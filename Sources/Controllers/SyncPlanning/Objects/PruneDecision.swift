internal import Objects
package import ResourceModel

/// Which undeclared objects a prune deletes. It keeps a Namespace, a CRD or an owner if something
/// that has to survive would be deleted with it.
package struct PruneDecision: Sendable {
    package struct Item: Sendable {
        package let id: MemberID
        let groupResource: String
        /// Null for a declared object that was not read.
        package let json: JSON
        /// The objects that would take it with them: its owners at every level, and those of its Namespace.
        package var ancestors: [Item] = []

        package init(_ id: MemberID, groupResource: String, json: JSON = .null) {
            self.id = id
            self.groupResource = groupResource
            self.json = json
        }
    }

    package enum Reason: Equatable, Sendable {
        case policy(String)
        case dependent(MemberID)
    }

    package private(set) var deleted: [Item] = []
    package private(set) var kept: [(id: MemberID, reason: Reason)] = []

    /// - Parameter exemption: says why a candidate stays, if it does.
    package init(
        candidates: [Item], survivors given: [Item], exemption: (Item) -> String? = { _ in nil }
    ) {
        var survivors: [Item] = given
        for item in candidates {
            if let reason = exemption(item) {
                kept.append((item.id, .policy(reason)))
                survivors.append(item)
            } else {
                deleted.append(item)
            }
        }
        // A kept owner protects its own Namespace, CRD and owners in the next round.
        while !survivors.isEmpty, !deleted.isEmpty {
            var containers: [MemberID: MemberID] = [:]
            var owners: [String: MemberID] = [:]
            for item in exchange(&survivors, with: []).reversed() {
                for link in [item] + item.ancestors {
                    containers[MemberID("Namespace", "", link.id.namespace)] = item.id
                    containers[MemberID(MemberID.definitionKind, "", link.groupResource)] = item.id
                    for owner in Resource(link.json).owners { owners[owner.uid] = item.id }
                }
            }
            for item in exchange(&deleted, with: []) {
                if let dependent = containers[item.id] ?? owners[Resource(item.json).uid] {
                    kept.append((item.id, .dependent(dependent)))
                    survivors.append(item)
                } else {
                    deleted.append(item)
                }
            }
        }
    }
}
