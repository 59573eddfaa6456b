public import Logging
public import Planning
internal import Reconciliation
public import ResourceModel
internal import Synchronization

/// What one reconcile of one object can use.
public final class Context: Sendable {
    /// Reads from the server, not from the cache.
    public let client: KubernetesClient
    public let cache: Cache
    public let log: Logger

    private let subject: Resource
    private let ownedKinds: [GroupVersionKind]
    private let recorder: EventRecorder
    private let owned: Mutex<Set<ObjectReference>> = Mutex([])
    private let delay: Mutex<Duration?> = Mutex(nil)

    init(
        _ subject: Resource, owns: [GroupVersionKind], client: KubernetesClient, cache: Cache,
        recorder: EventRecorder, log: Logger
    ) {
        self.subject = subject
        self.ownedKinds = owns
        self.client = client
        self.cache = cache
        self.recorder = recorder
        self.log = log
    }

    var requeueDelay: Duration? { delay.withLock { $0 } }

    /// Applies an object that the reconciled one controls, and that is deleted with it. Its name
    /// and namespace default to the owner's.
    @discardableResult
    public func own(_ object: JSON) async throws -> Resource {
        var child: JSON = object
        let given: Resource = Resource(object)
        guard ownedKinds.contains(given.kind) else {
            throw OperatorError("cannot own \(given.kind): add it to the controller's `owns`")
        }
        if given.name.isEmpty { child["metadata"]["name"] = .string(subject.name) }
        if !subject.namespace.isEmpty {
            guard given.namespace.isEmpty || given.namespace == subject.namespace,
                try await client.discovery.resource(for: given.kind).isNamespaced
            else {
                throw OperatorError(
                    "cannot own \(given.reference) from namespace \(subject.namespace): apply it,"
                        + " and delete it with a finalizer")
            }
            child["metadata"]["namespace"] = .string(subject.namespace)
        }
        child["metadata"]["ownerReferences"] = .array(
            given.owners.map(\.json) + [subject.controllerReference])
        guard cache.selects(Resource(child)) else {
            throw OperatorError(
                "cannot own \(given.kind) without the labels of its selector: its changes would go unseen"
            )
        }
        owned.withLock { _ = $0.insert(Resource(child).reference) }
        return try await client.apply(child)
    }

    /// Deletes what the reconciled object controls and this reconcile has not asked for.
    func prune() async throws {
        let wanted: Set<ObjectReference> = owned.withLock { $0 }
        for kind in ownedKinds {
            for child in try cache.list(kind, ownedBy: subject.uid)
            where !wanted.contains(child.reference) && !child.isTerminating {
                try await client.delete(child.reference, uid: child.uid)
            }
        }
    }

    /// Records an event on the reconciled object. Repeats are counted and rate-limited.
    public func event(_ type: EventNote.Kind, reason: String, message: String) async {
        await recorder.tell(
            EventNote(
                about: subject.reference, uid: subject.uid, type: type, reason: reason,
                message: String(message.prefix(1_024)), component: client.manager))
    }

    /// Reconciles again after this long at the latest. In `finalize` it also keeps the finalizer:
    /// the cleanup has begun and is not finished.
    public func requeue(after duration: Duration) {
        delay.withLock { $0 = min($0 ?? duration, duration) }
    }

    public func perform(_ steps: [Step]) async throws {
        for step in steps {
            switch step {
            case .own(let object): try await own(object)
            case .apply(let object): try await client.apply(object)
            case .create(let object): try await client.create(object)
            case .patch(let reference, let patch): try await client.patch(reference, patch)
            case .delete(let reference): try await client.delete(reference)
            case .event(let type, let reason, let message):
                await event(type, reason: reason, message: message)
            case .requeue(let duration): requeue(after: duration)
            }
        }
    }
}
