internal import APIClient
internal import BackupPlan
internal import Objects
internal import ResourceModel

/// The deletions of a restore. They go through the API, so that finalizers and the garbage collector run.
struct RestorePruner {
    /// They hold addresses that restored objects need, or would refuse them.
    private static let obstructing: Set<String> = [
        "services", "resourcequotas", "limitranges", "validatingwebhookconfigurations",
        "mutatingwebhookconfigurations", "validatingadmissionpolicybindings",
        "mutatingadmissionpolicybindings",
    ]

    private let api: any RestoreAPI
    /// Dependents before what they need.
    private let candidates: [ObjectName]
    /// An object created before this second is not new, even if the backup lacks it.
    var newSinceSeconds: Int64?
    /// Whether the backup has an object, selected or not.
    var wasSaved: (ObjectName) -> Bool = { _ in false }
    var includesContents: Bool = false
    var allowsDataLoss: Bool = false
    /// Claims whose data an undo brings back.
    var recoverableClaims: Set<ObjectName> = []

    private(set) var records: [RestoreRecord] = []
    /// With what they own or contain.
    private(set) var deleted: [ObjectName: JSON] = [:]
    private var live: [ObjectName: JSON] = [:]

    init(_ candidates: [ObjectName], through api: any RestoreAPI) {
        (self.candidates, self.api) = (candidates, api)
    }

    /// What an undo has to bring back.
    var lost: [ObjectName] {
        let asked: Set<ObjectName> = Set(candidates)
        return deleted.filter {
            asked.contains($0) || $0.kind == "serviceaccounts" || !PrunePlan.isDerived($1, $0)
        }.map(\.key)
    }

    mutating func plan(besides restored: [RestoreRecord]) async throws {
        guard !candidates.isEmpty else { return }
        let objects: APIObjects = APIObjects(api)
        let places: Set<String?> = Set(
            candidates.map { $0.kind == "namespaces" ? $0.name : $0.namespace })
        let namespace: String? = places.count == 1 ? places.first.flatMap(\.self) : nil
        live = try await objects.inventory(in: namespace) { $0.isNamespaced || namespace == nil }
        for name in candidates where live[name] == nil { live[name] = try await objects.find(name) }
        for (name, service) in live
        where name.kind == "services" && !CoreV1.Service(service).spec.selector.isAbsent {
            // Before Kubernetes 1.33, nothing on them says that a controller makes them.
            live[ObjectName(kind: "endpoints", namespace: name.namespace, name: name.name)] = nil
        }
        var plan: PrunePlan = PrunePlan(live: live)
        plan.restored = Set(restored.filter { $0.action != .skip }.map(\.name))
        plan.includesContents = includesContents
        for (name, object) in live {
            plan.protected[name] = try await objection(to: object, name, objects)
        }
        (records, deleted) = plan.decide(candidates)
    }

    private func objection(to object: JSON, _ name: ObjectName, _ objects: APIObjects) async throws
        -> String?
    {
        if wasSaved(name) || Resource(object).creation.seconds < newSinceSeconds ?? .min,
            !PrunePlan.isDerived(object, name)
        {
            return "it was not created after the restored moment"
        }
        var volume: JSON? = object
        switch name.kind {
        case _ where allowsDataLoss: return nil
        case "persistentvolumes": break
        case ObjectName.claims:
            let bound: String = PersistentVolumeClaim(object).spec.volumeName
            guard !bound.isEmpty, !recoverableClaims.contains(name) else { return nil }
            volume = try await objects.findIfPermitted(
                ObjectName(kind: "persistentvolumes", name: bound))
        default: return nil
        }
        return volume.map(PersistentVolume.init)?.spec.persistentVolumeReclaimPolicy == "Retain"
            ? nil : "no undo would bring its data back. Give --allow-data-loss to delete it"
    }

    /// - Parameter failed: objects that were not restored, and so still have their present owners.
    func delete(isBeforeWrites: Bool, failed: [ObjectName] = [], report: (RestoreRecord) -> Void)
        async
    {
        let objects: APIObjects = APIObjects(api)
        let needed: Set<String> = Set(
            failed.flatMap { Resource(live[$0] ?? .null).owners.map(\.uid) })
        for var record in records
        where (Self.obstructing.contains(record.name.resource) && !record.name.isCustom)
            == isBeforeWrites
        {
            if record.action == .delete, let object = deleted[record.name] {
                do {
                    guard !needed.contains(Resource(object).uid) else {
                        throw BackupError(
                            description: "not deleted: it owns an object that could not be restored"
                        )
                    }
                    try await objects.delete(record.name, object)
                } catch {
                    record.error = api.describe(error)
                }
            }
            report(record)
        }
    }

    /// Deleted objects that exist again.
    func survivors() async throws -> [ObjectName] {
        try await APIObjects(api).read(records.filter(\.writes).map(\.name))
            .filter { $0.value.map { !Resource($0).isTerminating } ?? false }.map(\.key)
    }
}
