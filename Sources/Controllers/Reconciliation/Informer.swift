package import APIClient
package import Logging
package import Planning
package import ResourceModel

/// Keeps somebody up to date about the objects of one kind: lists them, then watches, and goes on
/// where it was after any loss. Only when the server has forgotten that place it lists again.
package struct Informer: Sendable {
    /// What it tells, in order.
    package enum News: Sendable {
        /// Everything there is, as of a version.
        case list([JSON], resourceVersion: Int64)
        /// What has happened since.
        case event(ObjectEvent)
    }

    private let client: ObjectClient
    private let kind: GroupVersionKind
    private let fieldSelector: String
    private let clockwork: Clockwork
    private let log: Logger
    private let isServed: @Sendable () async -> Bool
    var filter = CacheFilter()

    /// Watches a kind; those that a field selector selects, as in `spec.nodeName=n1`.
    /// - Parameter isServed: asked before each list and watch; a no ends it.
    package init(
        _ client: ObjectClient, _ kind: GroupVersionKind, fieldSelector: String = "",
        clockwork: Clockwork, log: Logger,
        isServed: @escaping @Sendable () async -> Bool = { true }
    ) {
        self.client = client
        self.kind = kind
        self.fieldSelector = fieldSelector
        self.clockwork = clockwork
        self.log = log
        self.isServed = isServed
    }

    /// Tells until the task is cancelled, or the kind no longer served.
    package func run(_ tell: @Sendable (News) async -> Void) async {
        await Reflector(kind, clockwork: clockwork, log: log).run(while: isServed) {
            () async throws(APIFailure) in
            let target: String = try client.target(kind, "limit=500", fieldSelector: fieldSelector, fields: filter.fields)
            let list = try await client.list(target: target, of: kind, keeping: filter.kept)
            await tell(.list(list.objects, resourceVersion: list.resourceVersion))
            return list.resourceVersion
        } watch: { (version) async throws(APIFailure) in
            try await client.watch(kind, after: version, fieldSelector: fieldSelector, fields: filter.fields)
        } tell: { event in
            switch event {
            case .added(let object): await tell(.event(.added(filter.kept(object))))
            case .modified(let object): await tell(.event(.modified(filter.kept(object))))
            case .deleted, .bookmark: await tell(.event(event))
            }
        }
    }
}

extension ObjectCache {
    /// Takes in what an informer tells.
    /// - Returns: what is different now.
    package mutating func take(_ news: Informer.News) -> [Change] {
        switch news {
        case .list(let objects, let version):
            return replace(with: objects, resourceVersion: version)
        case .event(.added(let object)), .event(.modified(let object)): return [apply(object)]
        case .event(.deleted(let object)): return [applyDeletion(of: object)]
        case .event(.bookmark(let version)):
            advance(to: version)
            return []
        }
    }
}
