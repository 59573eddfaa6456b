internal import APIClient
internal import ControllerHost
internal import Logging
internal import Operators
internal import Planning
internal import Reconciliation
internal import ResourceModel

extension Engine {
    /// Keeps the cache of one kind current, until the task is cancelled.
    /// - Parameter namespace: empty for all.
    func follow(
        _ kind: GroupVersionKind, namespace: String, log: Logger, enqueue: ([Work]) -> Void,
        onList: () -> Void
    ) async {
        let discovery: Discovery = client.discovery
        let labels: String = cache.selectors[kind]?.description ?? ""
        await Reflector(kind, clockwork: .ofMachine, log: log).run(
            list: { () async throws(APIFailure) in
                let isNamespaced: Bool = try await discovery.resource(for: kind).isNamespaced
                let (entries, version): ([CacheEntry], Int64) =
                    try await client.list(
                        kind, namespace: namespace, labelSelector: labels, convert: CacheEntry.init)
                enqueue(
                    replace(
                        kind, with: entries, version: version,
                        namespace: isNamespaced ? namespace : ""))
                onList()
                return version
            },
            watch: { (version) async throws(APIFailure) in
                let target: String =
                    try await discovery.path(kind, namespace: namespace)
                    + "?" + ObjectWatch.query(after: "\(version)")
                    + (labels.isEmpty ? "" : "&labelSelector=" + ObjectClient.escaped(labels))
                return ObjectWatch(try await discovery.client.stream(target))
            },
            tell: { event in
                switch event {
                case .added(let object), .modified(let object):
                    enqueue(observe(Resource(object), of: kind, isDeleted: false))
                case .deleted(let object):
                    enqueue(observe(Resource(object), of: kind, isDeleted: true))
                case .bookmark: break
                }
            })
    }
}
