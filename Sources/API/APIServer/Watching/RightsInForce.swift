internal import Authorization
internal import NIOCore
internal import Primitives
internal import ResourceModel

/// The rights that people have, as the caches of roles and bindings show them: what has changed
/// since they were last asked for is all that is looked at. Belongs to the event loop.
final class RightsInForce {
    /// What a request waits for caches that are not filled yet, or behind a write of this server.
    private static let patience = TimeAmount.seconds(10)

    private var policy = AccessPolicy()
    /// Up to where the objects of each kind are in the policy.
    private var revisions: [AccessPolicy.Source: Revision] = [:]
    /// The latest that this server has written: who is told so finds it in force.
    private var written: [AccessPolicy.Source: Revision] = [:]

    /// The rights now; nil while a cache has yet to be filled or to see a write of this server.
    func policy(accordingTo caches: CacheDirectory) -> AccessPolicy? {
        for source in AccessPolicy.Source.allCases {
            guard let cache = caches.cache(Self.keys(source)), cache.revision > .zero,
                cache.revision >= written[source, default: .zero]
            else { return nil }
            follow(cache, source)
        }
        return policy
    }

    /// Fulfilled once the caches are as far as they must be; fails if that takes too long.
    func wait(for caches: CacheDirectory, on loop: any EventLoop) -> EventLoopFuture<Void> {
        let waits = AccessPolicy.Source.allCases.map { source -> EventLoopFuture<Void> in
            guard let cache = caches.cache(Self.keys(source)) else {
                return loop.makeFailedFuture(CacheClosed())
            }
            let revision = max(Revision(1), written[source, default: .zero])
            return cache.wait(for: revision, on: loop, atMost: Self.patience)
        }
        return EventLoopFuture<Void>.andAllSucceed(waits, on: loop)
    }

    /// This server has written an object.
    func expect(_ source: AccessPolicy.Source, at revision: Revision) {
        written[source] = max(revision, written[source, default: .zero])
    }

    private static func keys(_ source: AccessPolicy.Source) -> RegistryKeys {
        RegistryKeys(
            group: AccessPolicy.group, resource: source.rawValue,
            isNamespaced: source.isNamespaced)
    }

    private func follow(_ cache: ResourceCache, _ source: AccessPolicy.Source) {
        let before = revisions[source, default: .zero]
        guard cache.revision != before else { return }
        revisions[source] = cache.revision
        guard let events = cache.events(after: before) else {
            let all = cache.entries.map { (place: $0.place, object: Self.parsed($0.object)) }
            return policy.take(all, of: source, isAll: true)
        }
        let changes = events.map { (place: $0.place, object: $0.object.flatMap(Self.parsed)) }
        if !changes.isEmpty { policy.take(changes, of: source) }
    }

    /// What cannot be read gives no rights.
    private static func parsed(_ object: VersionedObject) -> JSON? {
        // As if it were not there.
        try? JSON(parsing: object.bytes)
    }
}
