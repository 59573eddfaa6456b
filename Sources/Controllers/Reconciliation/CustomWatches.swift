internal import Planning
internal import ResourceModel

/// Which custom resources are watched, by whom, and what is known of those whose definition is
/// gone. An owner that a cache lacks by mistake costs its dependents, so what an informer tells
/// counts only while it is the one that began with the cache.
struct CustomWatches: Sendable {
    /// What an informer is for.
    struct Watch: Sendable, Equatable {
        let name: GroupName
        let kind: GroupVersionKind
        let number: Int
    }

    private enum Stage {
        case served
        /// The definition is gone. The informer still tells what became of the last objects.
        case ending
        /// There are no objects, and no informer.
        case ended
    }

    /// Ended kinds that are remembered, so that what their objects owned is found; the oldest is
    /// forgotten first, and what is still there of its dependents then stays.
    static let endedMax = 100

    private var current: [GroupName: (watch: Watch, stage: Stage)] = [:]
    private var new: [Watch] = []
    private var lastNumber = 0

    /// The watches for which informers have to be started, each once.
    mutating func takeNew() -> [Watch] {
        defer { new = [] }
        return new
    }

    /// Whether what an informer tells counts.
    func isCurrent(_ watch: Watch) -> Bool { current[watch.name]?.watch == watch }

    /// Whether an informer should list and watch again.
    func isServed(_ watch: Watch) -> Bool {
        isCurrent(watch) && current[watch.name]?.stage == .served
    }

    /// Takes in all definitions that there are.
    /// - Parameter taken: kinds that are watched for themselves.
    /// - Returns: the kinds of which something can be known from now on.
    mutating func follow(
        _ definitions: [Resource], besides taken: Set<GroupName>, in observed: inout Observed
    ) -> Set<GroupName> {
        let served = CustomKind.served(by: definitions, besides: taken)
        let defined = Set(definitions.map { CustomKind.name(in: $0) })
        for (name, known) in current {
            if defined.contains(name) {
                // An object that comes back with its definition, as from a backup, must not seem
                // to be gone: what is known of an earlier one is worth nothing.
                if known.stage == .served, served[name] != nil { continue }
                forget(name, in: &observed)
            } else if known.stage == .served {
                current[name]?.stage = .ending
            }
        }
        var added: Set<GroupName> = []
        for (name, kind) in served {
            guard observed.watch(kind) else { continue }
            lastNumber += 1
            let watch = Watch(name: name, kind: kind.kind, number: lastNumber)
            current[name] = (watch, .served)
            new.append(watch)
            added.insert(name)
        }
        return added
    }

    /// An informer has ended.
    mutating func end(_ watch: Watch, in observed: inout Observed) {
        guard isCurrent(watch), current[watch.name]?.stage == .ending else { return }
        let cache = observed[watch.kind]
        guard cache.resourceVersion > 0, cache.count == 0 else {
            // The definition went without its objects, which may still be in the store: somebody
            // has taken its finalizer away. They are not gone, and cannot be reached either.
            return forget(watch.name, in: &observed)
        }
        current[watch.name]?.stage = .ended
        advance(in: &observed)
        let ended = current.values.filter { $0.stage == .ended }.map(\.watch)
        if ended.count > Self.endedMax, let oldest = ended.min(by: { $0.number < $1.number }) {
            forget(oldest.name, in: &observed)
        }
    }

    /// Without a definition there are no objects: their caches are as new as that of definitions.
    func advance(in observed: inout Observed) {
        let version = observed[.customResourceDefinition].resourceVersion
        for known in current.values where known.stage == .ended {
            observed[known.watch.kind].advance(to: version)
        }
    }

    private mutating func forget(_ name: GroupName, in observed: inout Observed) {
        current[name] = nil
        observed.forget(name)
    }
}
