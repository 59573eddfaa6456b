internal import Kinds
internal import Primitives
import ResourceModel

/// What planners ask of a deployment.
extension Deployment {
    static let revisionAnnotation = "deployment.kubernetes.io/revision"
    /// Of a replica set: what `spec.replicas` of the deployment was when it got its size.
    static let desiredAnnotation = "deployment.kubernetes.io/desired-replicas"
    /// Of a replica set: how many pods there might be of all versions then.
    static let maxAnnotation = "deployment.kubernetes.io/max-replicas"
    static let hashLabel = "pod-template-hash"

    /// How many pods there are to be.
    var replicas: Int { spec.replicas ?? 1 }
    /// What the pods run.
    var template: JSON? { spec.template }
    /// Whether changes of the template are held back.
    var isPaused: Bool { spec.paused }
    /// Whether all pods go before new ones come.
    var recreates: Bool { json.value(at: "spec.strategy.type") == "Recreate" }
    /// How long a pod must be ready to count as available.
    var minReadySeconds: Int { spec.minReadySeconds.count }
    /// How many old replica sets are kept.
    var revisionHistoryLimit: Int { spec.revisionHistoryLimit ?? 10 }
    /// How often the name of a replica set was taken.
    var collisionCount: Int { status.collisionCount ?? 0 }

    /// How long a roll-out may stand still; nil if for ever.
    var progressDeadlineSeconds: Int? {
        let seconds = spec.progressDeadlineSeconds?.count ?? 600
        return seconds == Int(Int32.max) ? nil : seconds
    }

    /// How many pods there may be too many.
    var maxSurge: Int { recreates ? 0 : limits.surge }

    /// How many pods may be missing.
    var maxUnavailable: Int { recreates ? 0 : min(limits.unavailable, replicas) }

    /// Shares are rounded up for what may be too many and down for what may be missing; if that
    /// leaves none of either, one may be missing, or nothing would ever move.
    private var limits: (surge: Int, unavailable: Int) {
        let update = json.value(at: "spec.strategy.rollingUpdate")
        let surge = Self.count(update["maxSurge"] ?? "25%", of: replicas, isRoundedUp: true)
        let unavailable = Self.count(
            update["maxUnavailable"] ?? "25%", of: replicas, isRoundedUp: false)
        return (surge, surge == 0 && unavailable == 0 ? 1 : unavailable)
    }

    /// A number, or a share of a whole such as `25%`; 0 if it is neither.
    static func count(_ value: JSON, of whole: Int, isRoundedUp: Bool) -> Int {
        if let number = value.integerValue { return max(0, Int(clamping: number)) }
        guard let text = value.stringValue, text.hasSuffix("%"),
            let percent = Int(text.dropLast()), percent >= 0
        else { return 0 }
        let hundredths = percent.saturatingMultiplied(by: whole)
        return min(hundredths.saturatingAdding(isRoundedUp ? 99 : 0) / 100, Int(Int32.max))
    }

    /// The template as replica sets have it, without the hash that they add. What is null is as
    /// good as absent: `kubectl rollout undo` writes a `creationTimestamp` of that kind.
    static func comparable(_ template: JSON?) -> JSON {
        var template = template?.withoutNulls ?? .emptyObject
        guard template["metadata"]["labels"] != nil else { return template }
        template["metadata"]["labels"]?[hashLabel] = nil
        return template
    }

    /// Whether two templates make the same pods, though one may have been stored by a release with
    /// other zeros and defaults.
    static func isEquivalent(_ one: JSON?, to other: JSON?) -> Bool {
        let (one, other) = (comparable(one), comparable(other))
        return one == other
            || BuiltInKinds.normalized(template: one) == BuiltInKinds.normalized(template: other)
    }
}

extension JSON {
    /// The same without members that are null, at every depth.
    fileprivate var withoutNulls: JSON {
        switch self {
        case .array(let items): return .array(items.map(\.withoutNulls))
        case .object(var object):
            object.removeAll { $0.value.isNull }
            object.transformValues { _, value in value = value.withoutNulls }
            return .object(object)
        default: return self
        }
    }
}

extension ReplicaSet {
    /// Its revision; 0 if it has none.
    var revision: Int64 { annotation(Deployment.revisionAnnotation).flatMap { Int64($0) } ?? 0 }
}
