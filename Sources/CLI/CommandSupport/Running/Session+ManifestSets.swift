internal import ClusterAccess
internal import Objects
internal import ResourceModel
package import SyncPlanning

extension Session {
    /// Not a person's manager, so a set that declares another set lets its suspension stand.
    package static let syncManager: String = "keelson-sync-command"

    package func manifestSet(_ name: String) throws -> ObjectPlace {
        let kind: ResourceKind = try directory.kind(named: "manifestsets")
        guard try directory.all().contains(where: { $0.groupKind == kind.groupKind }) else {
            throw CommandFailure(
                "this cluster has no ManifestSets. Start their controller with: keelson sync run")
        }
        return ObjectPlace(kind, namespace: "", name: String(name.trimmingPrefix("manifestset/")))
    }

    /// Returns once the controller has stopped writing.
    package func suspendManifestSet(_ name: String) throws {
        _ = try patch(
            manifestSet(name), ["spec": ["suspend": true]], type: .merge, manager: Self.syncManager)
        _ = try awaitObservation(of: name, timeout: .seconds(60))
    }

    package func awaitObservation(of name: String, timeout: Duration) throws -> ManifestSet {
        var set: ManifestSet?
        let isInTime: Bool = try Waiting(self, timeout: timeout).follow(manifestSet(name)) {
            object in
            set = object.map { ManifestSet($0) }
            return set?.isObserved != false
        }
        guard let set else { throw CommandFailure("manifestset/\(name) has been deleted") }
        guard isInTime else {
            throw CommandFailure(
                "no controller has acted on manifestset/\(name). On a stock Kubernetes, run: keelson sync run"
            )
        }
        return set
    }
}
