public import ResourceModel

/// Decides what is to be done about objects of one kind. Pure: equal inputs give equal plans.
///
/// Plans are made again until they are settled, so a planner does one step at a time and
/// remembers nothing. What a controller has to do around it:
///
/// - It keeps a cache of each kind in `reads`. When an object changes, it queues the keys that
///   `keys` names for the object as it was and as it is, once the cache has the change.
/// - It plans a key that the queue hands out only if the key's `Expectations` are met.
/// - It performs the plan's `stages` in order, and expects each action's `sign`. Once one is
///   refused it does not begin the next stage, and queues the key after its back-off; a name that
///   is taken, an object that is gone and a conflict say no more than that the cache is old,
///   everything else goes to `Observed.failures` until the key's plan goes through.
/// - It queues the key again after `requeueAfterSeconds`.
public protocol Planner: Sendable {
    /// Its name in events and lease names, as in `deployment-controller`.
    static var name: String { get }
    /// The kinds that it looks at; none stands for all that are watched.
    static var reads: [GroupVersionKind] { get }

    /// The keys that may have something to do now that an object has changed or gone.
    func keys(affectedBy object: Resource, in observed: Observed) -> [ObjectReference]

    /// What is to be done about one of those keys.
    func plan(_ reference: ObjectReference, in observed: Observed, at now: WallTime) -> Plan
}

/// What is known of the cluster: a cache for each kind.
public struct Observed: Sendable {
    private var caches: [GroupVersionKind: ObjectCache]
    /// The custom resources among what is watched.
    package private(set) var custom: [GroupName: CustomKind] = [:]
    /// Why the last attempt to perform a plan failed, by the key that was planned.
    public var failures: [ObjectReference: APIFailure] = [:]
    /// Objects that could not be written lately, since a plan for the key last went through.
    package var refused: Set<ObjectReference> = []
    /// When nodes were heard of; whoever keeps the caches notes it.
    package var heartbeats = Heartbeats()
    package var scheduleEdits = ScheduleEdits()

    /// Knows nothing yet.
    public init() {
        caches = [:]
    }

    /// The objects of a kind; none if the kind is not watched.
    public subscript(kind: GroupVersionKind) -> ObjectCache {
        get { caches[kind] ?? ObjectCache() }
        _modify { yield &caches[kind, default: ObjectCache()] }
    }

    /// The kinds that are watched.
    public var kinds: [GroupVersionKind] {
        caches.keys.sorted { ($0.group, $0.kind, $0.version) < ($1.group, $1.kind, $1.version) }
    }

    /// The objects of all kinds that name an owner, in the order of `kinds`.
    func owned(by uid: String) -> [Resource] {
        var found: [(kind: GroupVersionKind, objects: [Resource])] = []
        for index in caches.indices where caches.values[index].hasObjects(ownedBy: uid) {
            found.append((caches.keys[index], caches.values[index].owned(by: uid)))
        }
        return found.sorted {
            ($0.kind.group, $0.kind.kind, $0.kind.version)
                < ($1.kind.group, $1.kind.kind, $1.kind.version)
        }.flatMap { $0.objects }
    }

    /// An object; nil if there is none.
    public func object(_ reference: ObjectReference) -> Resource? {
        caches[reference.kind]?[reference.key]
    }
}

/// Custom resources come and go with their definitions.
extension Observed {
    /// The kind under which the objects of a kind are watched, which may be another version of it;
    /// nil if nothing is known of them.
    package func watchedKind(for kind: GroupVersionKind) -> GroupVersionKind? {
        if let custom = custom[kind.groupKind] {
            return custom.versions.contains(kind.version) ? custom.kind : nil
        }
        return caches[kind] == nil ? nil : kind
    }

    /// Watches custom resources as they are served now. If they are watched already in a version
    /// that still is, they stay so.
    /// - Returns: whether they have to be listed: nothing is known of them until then.
    package mutating func watch(_ served: CustomKind) -> Bool {
        let name = served.kind.groupKind
        var kind = served
        if let old = custom[name], old.definition == served.definition,
            old.replicasPath == served.replicasPath,
            served.versions.contains(old.kind.version)
        {
            kind.kind = old.kind
            custom[name] = kind
            return false
        }
        forget(name)
        custom[name] = kind
        caches[kind.kind] = ObjectCache()
        return true
    }

    /// Knows nothing more of custom resources, least of all that they are gone.
    package mutating func forget(_ name: GroupName) {
        if let old = custom.removeValue(forKey: name) { caches[old.kind] = nil }
    }
}
