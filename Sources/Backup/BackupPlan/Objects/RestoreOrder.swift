internal import Kinds
package import Primitives
package import ResourceModel

package typealias RestoreRank = KindTraits.RestoreRank

extension RestoreSelection {
    static func ranks(of kinds: [KindDefinition]) -> [String: RestoreRank] {
        Dictionary(
            uniqueKeysWithValues: kinds.map { kind -> (String, RestoreRank) in
                let suffix: String = kind.group.isEmpty ? "" : "." + kind.group
                return (kind.resource + suffix, kind.traits.restoreRank)
            })
    }
}

extension KindTraits.RestoreRank {
    private static let builtIn: [String: Self] = RestoreSelection.ranks(of: BuiltInKinds.all)

    package init(_ name: ObjectName) { self = Self.builtIn[name.kind] ?? .rest }

    /// Whether it goes back even before its owners, which may be the ones that need it.
    package var precedesOwners: Bool { self <= .claims }
}

/// The order in which objects of a backup go back: by rank, then by key. What has owners and does
/// not precede them follows all that has none, owners before what they own.
package struct RestoreOrder {
    /// Owners above owners that are looked for, also where some own each other in a circle.
    private static let ownerDepthMax = 8
    /// They hold for pods only if they are there first. Webhooks come last: they need their own pods.
    private static let policies: Set<String> = [
        "resourcequotas", "poddisruptionbudgets", "validatingadmissionpolicies",
        "validatingadmissionpolicybindings",
    ]

    /// The objects asked for.
    package let names: [ObjectName]

    /// - Parameter objects: visits each object with its value.
    package init(
        addedKinds: [KindDefinition], history: Set<ObjectName> = [],
        _ objects: ((ObjectName, Bytes) -> Void) -> Void
    ) {
        var found: [(name: ObjectName, rank: RestoreRank, stage: Int, uid: String?)] = []
        let added = RestoreSelection.ranks(of: addedKinds)
        var owners: [String: [String]] = [:]
        objects { name, value in
            // What is no object has no owner.
            let object = try? JSON(parsing: value)
            let references = object["metadata"]["ownerReferences"].arrayValue ?? []
            let isPolicy: Bool = Self.policies.contains(name.resource) && !name.isCustom
            // What is encrypted cannot be written without its owners, so it follows all that may be one.
            let isOpaque: Bool =
                ["secrets", "configmaps"].contains(name.kind)
                && EncryptedValue.obstacle(to: value) != nil
            let rank =
                isOpaque ? .admission : isPolicy ? .parts : added[name.kind] ?? RestoreRank(name)
            // These refer to others of their rank: to a role, and to a service account.
            let refers: Bool =
                object["roleRef"] != nil || object["type"] == "kubernetes.io/service-account-token"
            let waits = !references.isEmpty && !rank.precedesOwners && !history.contains(name)
            let uid = waits ? object["metadata"]["uid"].stringValue : nil
            found.append((name, rank, isPolicy ? -1 : refers ? 1 : 0, uid))
            if let uid { owners[uid] = references.compactMap { $0["uid"].stringValue } }
        }
        let depths = Self.depths(owners)
        let places = found.enumerated().map { index, one in
            (one.uid.flatMap { depths[$0] } ?? 0, one.rank, one.stage, index)
        }
        names = places.sorted { $0 < $1 }.map { found[$0.3].name }
    }

    /// How many owners objects have above them, by uid. What comes before its owner is garbage to
    /// the controllers, and deleted at once.
    private static func depths(_ owners: [String: [String]]) -> [String: Int] {
        var depths: [String: Int] = [:]
        for _ in 0..<ownerDepthMax {
            for (uid, above) in owners {
                let highest = above.compactMap { depths[$0] }.max() ?? 0
                depths[uid] = min(highest + 1, ownerDepthMax)
            }
        }
        return depths
    }
}
