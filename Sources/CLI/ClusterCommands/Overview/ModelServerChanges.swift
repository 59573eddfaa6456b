internal import ClusterAccess
internal import CommandSupport
internal import ModelPlanning
internal import Planning
internal import ResourceModel

/// Which model deployments get other servers if models, runtimes or they themselves change. Which
/// model and runtime one takes depends on all others of its namespace, so the controller's own
/// planner is asked, of the cluster as it is and as it would be.
struct ModelServerChanges {
    private static let kinds: [GroupVersionKind] = [.model, .servingRuntime, .modelDeployment]

    private var changes: [(reference: ObjectReference, after: JSON?)] = []

    /// Notes what an object would be; nil if it would go. Other kinds than those of models are
    /// passed over.
    mutating func note(_ after: JSON?, at place: ObjectPlace) {
        let kind = Self.kinds.first { $0.group == place.kind.group && $0.kind == place.kind.kind }
        guard let kind else { return }
        changes.append((ObjectReference(kind, place.namespace, place.name), after))
    }

    /// A line for each model deployment whose servers do not stay, be it in the files or not.
    func lines(_ session: Session) throws -> [String] {
        try Set(changes.map(\.reference.namespace)).sorted().flatMap { try lines(in: $0, session) }
    }

    private func lines(in namespace: String, _ session: Session) throws -> [String] {
        var (before, after) = (Observed(), Observed())
        var places: [ObjectPlace] = []
        for kind in Self.kinds {
            let served = try session.directory.kind(
                apiVersion: kind.group + "/" + kind.version, kind: kind.kind)
            guard let served else { return [] }
            let present = try session.list(served, namespace: namespace).items
            let own = changes.filter {
                $0.reference.kind == kind && $0.reference.namespace == namespace
            }
            let changed = Set(own.map(\.reference.name))
            let future = present.filter { !changed.contains($0.objectName) }
                + own.compactMap(\.after)
            _ = before[kind].replace(with: present, resourceVersion: 0)
            _ = after[kind].replace(with: future, resourceVersion: 0)
            guard kind == .modelDeployment else { continue }
            places = present.map { ObjectPlace(served, namespace: namespace, name: $0.objectName) }
        }
        return places.compactMap { place in
            Self.effect(on: ObjectReference(.modelDeployment, namespace, place.name), before, after)
                .map { "! \(place.printed) in \(namespace)   \($0)" }
        }
    }

    private static func effect(
        on reference: ObjectReference, _ before: Observed, _ after: Observed
    ) -> String? {
        // If what is asked for cannot be had, what serves goes on.
        guard let old = before.object(reference)?.json, let new = after.object(reference)?.json,
            let wanted = revision(of: reference, in: after)
        else { return nil }
        let present = revision(of: reference, in: before)
        let stable = old["status"]["latestReadyRevision"].stringValue
        func isOnTrial(_ deployment: JSON) -> Bool {
            stable != nil && deployment["spec"]["canaryTrafficPercent"].integerValue ?? 100 < 100
        }
        let isPromoted = isOnTrial(old) && !isOnTrial(new)
        let count = (present ?? wanted)["spec"]["replicas"].integerValue ?? 0
        guard count > 0, present != nil || stable != nil, wanted.objectName != stable,
            wanted.objectName != present?.objectName || isPromoted
        else { return nil }
        let servers = count == 1 ? "its model server" : "its \(count) model servers"
        return isOnTrial(new) ? "tries a new revision beside \(servers)" : "replaces \(servers)"
    }

    /// The Deployment that the planner makes where it sees none. Its name stands for all that its
    /// pods are made of.
    private static func revision(of reference: ObjectReference, in observed: Observed) -> JSON? {
        let plan = ModelDeploymentPlanner().plan(reference, in: observed, at: WallTime(seconds: 0))
        for case .create(let object) in plan.actions where object["kind"] == "Deployment" {
            return object
        }
        return nil
    }
}
