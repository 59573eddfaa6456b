internal import BackupPlan
internal import ClusterAccess
internal import CommandSupport
internal import Messages
internal import ObjectHistory
internal import Objects
internal import Primitives
internal import ResourceModel
internal import SyncPlanning

/// The ManifestSets that would undo a restore.
struct SyncedObjects {
    /// By the name of each set, one object that it would change back.
    private var examples: [String: ObjectName] = [:]
    /// Nil for a tenant, who learns of a set only from its objects.
    private let active: [ManifestSet]?

    var names: [String] { examples.keys.sorted() }
    /// Those that are known to undo it at once.
    var correcting: [String] {
        (active ?? []).filter { $0.spec.correctsDrift && examples[$0.name] != nil }.map(\.name)
    }

    /// - Parameter revision: of the cluster's history, which tells whose the deleted objects were.
    init(undoing plan: [RestoreRecord], from revision: Revision?, _ session: Session) throws {
        do {
            active = try session.list(session.directory.kind(named: "manifestsets"), namespace: "")
                .items.map { ManifestSet($0) }.filter { !$0.spec.suspend }
        } catch let failure as APIFailure where [403, 404].contains(failure.code) {
            active = failure.code == 403 ? nil : []
        }
        guard active?.isEmpty != true else { return }
        for records in Dictionary(
            grouping: plan.filter(\.writes), by: { [$0.name.kind, $0.name.namespace] }
        ).values {
            let objects: [JSON] = Self.members(
                beside: records[0].name,
                at: records.contains { $0.action == .create } ? revision : nil, session)
            let owners = Dictionary(objects.map { (Resource($0).name, Inventory.owner(of: $0)) }) {
                first, _ in first
            }
            for record in records {
                guard case let owner?? = owners[record.name.name],
                    active?.contains(where: { $0.name == owner }) != false
                else { continue }
                examples[owner] = record.name
            }
        }
    }

    func warnings(isSuspending: Bool) -> [String] {
        examples.sorted { $0.key < $1.key }.map { set, object in
            let moment: String =
                active == nil
                ? ", unless it is suspended" : correcting.contains(set) ? "" : " at its next commit"
            let remedy: String =
                isSuspending
                ? "It is suspended first"
                : "Revert the commit, or as an administrator add --suspend-sync"
            return "manifestset/\(set) would undo the restore of \(object)\(moment). \(remedy)"
        }
    }

    /// What the cluster does not serve, or the user may not list, is left to the restore to report.
    private static func members(beside name: ObjectName, at revision: Revision?, _ session: Session)
        -> [JSON]
    {
        let namespace: String = name.namespace ?? ""
        let present: [JSON]? = try? session.list(
            session.directory.kind(named: name.kind), namespace: namespace,
            labels: Inventory.memberLabel
        ).items
        guard let revision else { return present ?? [] }
        let past = try? HistoryRequests.objects(
            [("resource", name.kind), ("namespace", namespace)], at: .revision(revision), session)
        return (present ?? []) + (past ?? []).map(\.object.json)
    }
}
