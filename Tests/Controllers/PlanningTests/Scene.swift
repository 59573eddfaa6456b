import Planning
import ResourceModel

@testable import PlanningSupport

/// Objects in a given state, for tests that look at a single plan.
struct Scene {
    static let now = WallTime(seconds: 1_800_000_000)

    var observed = Observed()

    /// An object without a UID has its name as one. All caches are up to date.
    init(_ objects: [JSON]) {
        for var object in objects {
            object["metadata"]["uid"] = object["metadata"]["uid"] ?? object["metadata"]["name"]
            object["metadata"]["resourceVersion"] = "1"
            _ = observed[Resource(object).kind].apply(object)
            observed[Resource(object).kind].advance(to: 1)
        }
    }

    func plan(_ planner: some Planner, _ object: JSON) -> Plan {
        planner.plan(Resource(object).reference, in: observed, at: Self.now)
    }

    static func ago(_ seconds: Int64) -> JSON { now.adding(seconds: -seconds).json }

    static func object(_ kind: GroupVersionKind, _ name: String, in namespace: String = "a") -> JSON
    {
        var object: JSON = [
            "apiVersion": .string(kind.groupVersion.description), "kind": .string(kind.kind),
            "metadata": ["name": .string(name)],
        ]
        if !namespace.isEmpty { object["metadata"]["namespace"] = .string(namespace) }
        return object
    }

    /// A running pod that has been ready for a minute.
    static func pod(_ name: String, on node: String = "n1") -> JSON {
        let ready: JSON = ["type": "Ready", "status": "True", "lastTransitionTime": ago(60)]
        return Samples.pod(name, node: node).with([
            "metadata": ["creationTimestamp": ago(600)],
            "status": ["phase": "Running", "conditions": [ready]],
        ])
    }
}

extension JSON {
    /// The result of a merge patch.
    func with(_ patch: JSON) -> JSON {
        var result = self
        result.merge(patch)
        return result
    }

    /// With a controller from the same `Scene`.
    func owned(by owner: JSON) -> JSON {
        var reference = Resource(owner).controllerReference
        reference["uid"] = owner["metadata"]["name"]
        return with(["metadata": ["ownerReferences": [reference]]])
    }

    var terminating: JSON { with(["metadata": ["deletionTimestamp": Scene.ago(0)]]) }
}

extension Plan {
    var created: [JSON] {
        actions.compactMap { if case .create(let object) = $0 { object } else { nil } }
    }

    var deleted: [String] {
        actions.compactMap {
            if case .delete(let object, _, _, _) = $0 { object.name } else { nil }
        }
    }

    /// The reasons of its Events.
    var reasons: [String] {
        actions.compactMap { if case .emit(let note) = $0 { note.reason } else { nil } }
    }

    /// The first status that it writes.
    var status: JSON? {
        actions.compactMap { if case .updateStatus(_, let status, _) = $0 { status } else { nil } }
            .first
    }

    func patch(of name: String) -> JSON? {
        for case .patch(let object, let patch) in actions where object.name == name { return patch }
        return nil
    }
}
