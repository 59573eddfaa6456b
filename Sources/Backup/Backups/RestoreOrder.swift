internal import Primitives
internal import ResourceModel
internal import StoreModel

/// When objects of a kind go back. Controllers act on each as soon as it is written: what they or
/// their pods need, or would make anew, has to be there by then.
enum RestoreRank: Comparable {
    /// Namespaces and definitions of kinds: without them others make no sense.
    case frames
    /// What is only referred to. A pod reads settings and addresses once, when it starts.
    case settings
    /// A bound claim that comes before its volume is lost.
    case volumes
    /// A stateful set that misses a claim makes an empty one.
    case claims
    /// What workloads take in if it is there and nobody's, or are made from.
    case parts
    /// What makes pods.
    case podMakers
    /// What makes those, and custom kinds, whose controllers may make anything.
    case rest

    init(_ name: ObjectName) {
        switch name.kind {
        case "namespaces", "customresourcedefinitions.apiextensions.k8s.io": self = .frames
        case "configmaps", "secrets", "services", "serviceaccounts", "nodes",
            "storageclasses.storage.k8s.io":
            self = .settings
        case "persistentvolumes": self = .volumes
        case "persistentvolumeclaims": self = .claims
        case "pods", "controllerrevisions.apps", "models.models.keelson.dev",
            "servingruntimes.models.keelson.dev":
            self = .parts
        case "replicasets.apps", "statefulsets.apps", "daemonsets.apps", "jobs.batch":
            self = .podMakers
        default: self = name.group == "rbac.authorization.k8s.io" ? .settings : .rest
        }
    }

    /// Whether it goes back even before its owners, which may be the ones that need it.
    var precedesOwners: Bool { self <= .claims }
}

/// The order in which objects of a backup go back: by rank, then by key. What has owners and does
/// not precede them follows all that has none, owners before what they own.
struct RestoreOrder {
    /// Owners above owners that are looked for, also where some own each other in a circle.
    private static let ownerDepthMax = 8

    /// The objects asked for.
    let names: [ObjectName]

    init(_ image: BackupImage, _ selection: RestoreSelection) {
        var found: [(name: ObjectName, rank: RestoreRank, uid: String?)] = []
        var owners: [String: [String]] = [:]
        var reader = BackupReader(image, range: .prefix(ObjectName.root))
        while let saved = reader.next() {
            guard let name = ObjectName(key: saved.key), selection.wants(name) else { continue }
            // What is no object has no owner.
            let object = try? JSON(parsing: saved.value)
            let references = object["metadata"]["ownerReferences"].arrayValue ?? []
            let rank = RestoreRank(name)
            let waits = !references.isEmpty && !rank.precedesOwners
            let uid = waits ? object["metadata"]["uid"].stringValue : nil
            found.append((name, rank, uid))
            if let uid { owners[uid] = references.compactMap { $0["uid"].stringValue } }
        }
        let depths = Self.depths(owners)
        let places = found.enumerated().map { index, one in
            (one.uid.flatMap { depths[$0] } ?? 0, one.rank, index)
        }
        names = places.sorted { $0 < $1 }.map { found[$0.2].name }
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
