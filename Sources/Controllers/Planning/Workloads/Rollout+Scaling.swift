import ResourceModel

/// What a new `spec.replicas` means while several versions have pods.
extension Rollout {
    /// Gives each version its part of a new count, before the roll-out goes on: one that does not
    /// become ready would get all new pods otherwise.
    /// - Returns: whether the count is new, so that replica sets have to be written.
    mutating func scaleInProportion() -> Bool {
        let active = all.filter { $0.replicas > 0 }
        let isNewAlone = active.count == 1 && active.first?.uid == new?.uid
        let isCountNew = active.contains {
            $0.desiredReplicas != nil && $0.desiredReplicas != deployment.replicas
        }
        let isPausedMidway: Bool = deployment.isPaused && active.count > 1
        if isPausedMidway, let new, [new.replicas, new.availableReplicas, new.desiredReplicas].allSatisfy({ $0 == deployment.replicas }) {
            for set in old { scale(set, to: 0) }
            return true
        }
        let isDue: Bool = isCountNew || isPausedMidway && (totalReplicas != maxReplicas || deployment.replicas == 0)
        guard isDue, !isNewAlone, deployment.isPaused || !deployment.recreates else {
            return false
        }
        // There may be too many pods only where two versions share them.
        let most = active.count == 1 || deployment.replicas == 0 ? deployment.replicas : maxReplicas
        let sets = Self.largestFirst(active, isNewerFirst: most > totalReplicas)
        // Also those that keep their size: they are to tell for which count it is.
        for (set, size) in zip(sets, Self.sizes(of: sets, within: most)) { resize(set, to: size) }
        return true
    }

    private static func largestFirst(_ sets: [ReplicaSet], isNewerFirst: Bool) -> [ReplicaSet] {
        sets.sorted { left, right in
            guard left.replicas == right.replicas else { return left.replicas > right.replicas }
            let isOlder = (left.creation, left.name) < (right.creation, right.name)
            return isOlder != isNewerFirst
        }
    }

    /// New sizes of replica sets that have pods: each is to have the same part of `most` as it had
    /// of the limit for which it got its size. The first takes what rounding leaves.
    private static func sizes(of sets: [ReplicaSet], within most: Int) -> [Int] {
        let total = sets.reduce(0) { $0 + $1.replicas }
        let isGrowing = most > total
        var left = most - total
        var sizes: [Int] = []
        for set in sets {
            let size = Double(set.replicas)
            let part = (size * Double(most) / Double(set.maxReplicas ?? total)).rounded() - size
            // Annotations can say anything: no part is larger than what is left.
            let change = isGrowing
                ? min(max(part, 0), Double(left)) : max(min(part, 0), Double(left))
            sizes.append(set.replicas + Int(change))
            left -= Int(change)
        }
        sizes[0] = max(0, sizes[0] + left)
        return sizes
    }

    /// How many pods there may be of all versions.
    private var maxReplicas: Int { min(deployment.replicas + deployment.maxSurge, Int(Int32.max)) }

    /// Writes a size together with the count for which it is: should the process die between two
    /// replica sets, the next plan sees which of them have their part.
    mutating func resize(_ set: ReplicaSet, to count: Int) {
        var annotations = JSON.emptyObject
        noteScale(in: &annotations)
        plan.append(
            .patch(
                set.reference,
                [
                    "metadata": [
                        "annotations": annotations,
                        "resourceVersion": .string(set.resourceVersion),
                    ],
                    "spec": ["replicas": .integer(Int64(count))],
                ]))
        if count != set.replicas { tellOfScaling(set.name, from: set.replicas, to: count) }
    }

    /// Adds to the annotations of a replica set for which count it has its size.
    func noteScale(in annotations: inout JSON) {
        annotations[Deployment.desiredAnnotation] = .string("\(deployment.replicas)")
        annotations[Deployment.maxAnnotation] = .string("\(maxReplicas)")
    }
}

extension ReplicaSet {
    /// How many pods its deployment wanted when it got its size; nil if nobody noted it.
    fileprivate var desiredReplicas: Int? {
        annotation(Deployment.desiredAnnotation).flatMap { Int($0) }
    }

    /// How many pods there might be of all versions then; nil if nobody noted it.
    fileprivate var maxReplicas: Int? {
        annotation(Deployment.maxAnnotation).flatMap { Int($0) }.flatMap { $0 > 0 ? $0 : nil }
    }
}
