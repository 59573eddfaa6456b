public import Planning
public import ResourceModel

/// Reconciles the objects of one kind. Use it where the work calls outside systems, and
/// `PlanController` otherwise.
///
/// An object is never reconciled twice at a time, nor before all caches are filled. The process may
/// end after any write, so every step must be safe to repeat.
public protocol Controller: Sendable {
    associatedtype Kind: ResourceType

    /// Its field manager, event source and queue name. Default: as in `website-controller`.
    var name: String { get }
    /// The kinds that it creates with `own`. A change to such an object reconciles its owner.
    var owns: [GroupVersionKind] { get }
    var watches: [Watch] { get }
    /// Added before the first `reconcile`, and removed once `finalize` has succeeded.
    var finalizer: String? { get }
    /// Caches only the objects of a kind that have these labels. Controllers share a kind's cache.
    var selectors: [GroupVersionKind: LabelSelector] { get }
    /// Whether objects of `owns` that a successful reconcile did not `own` are deleted. Default: false.
    var prunes: Bool { get }
    /// Served by `KeelsonOperatorWebhooks`.
    var webhooks: [AdmissionWebhook] { get }

    /// Changes to `object` are written afterwards; those to its status even if this throws. An
    /// error is retried with exponential back-off.
    func reconcile(_ object: inout Object<Kind>, context: Context) async throws
    /// Runs in place of `reconcile` once the object is being deleted. Needs `finalizer`.
    func finalize(_ object: inout Object<Kind>, context: Context) async throws
}

extension Controller {
    public var name: String { Kind.kind.lowercased() + "-controller" }
    public var owns: [GroupVersionKind] { [] }
    public var watches: [Watch] { [] }
    public var finalizer: String? { nil }
    public var selectors: [GroupVersionKind: LabelSelector] { [:] }
    public var prunes: Bool { false }
    public var webhooks: [AdmissionWebhook] { [] }

    public func finalize(_ object: inout Object<Kind>, context: Context) async throws {}
}

/// A further kind that a controller reads.
public struct Watch: Sendable {
    let kind: GroupVersionKind
    let keys: @Sendable (Resource, Cache) throws -> [ObjectKey]

    /// - Parameter keys: the objects to reconcile when one of `kind` changes. It is called with the
    ///   old and with the new state.
    public init(
        _ kind: GroupVersionKind, keys: @escaping @Sendable (Resource, Cache) throws -> [ObjectKey]
    ) {
        self.kind = kind
        self.keys = keys
    }
}

/// A controller that is a pure function from the observed state to steps. The steps are performed
/// in order; changes to `object` are written once all have succeeded.
public protocol PlanController: Controller {
    // Restated, so that it is inferred from `plan`.
    associatedtype Kind

    func plan(_ object: inout Object<Kind>, cache: Cache) throws -> [Step]
    /// The plan for an object that is being deleted. Needs `finalizer`.
    func cleanup(_ object: inout Object<Kind>, cache: Cache) throws -> [Step]
}

/// One step of a plan. `Context` has a method for each.
public enum Step: Sendable, Equatable {
    case own(JSON)
    case apply(JSON)
    case create(JSON)
    case patch(ObjectReference, JSON)
    case delete(ObjectReference)
    case event(EventNote.Kind, reason: String, message: String)
    case requeue(after: Duration)
}

extension PlanController {
    public func cleanup(_ object: inout Object<Kind>, cache: Cache) throws -> [Step] { [] }

    public func reconcile(_ object: inout Object<Kind>, context: Context) async throws {
        var planned: Object<Kind> = object
        try await context.perform(try plan(&planned, cache: context.cache))
        object = planned
    }

    public func finalize(_ object: inout Object<Kind>, context: Context) async throws {
        var planned: Object<Kind> = object
        try await context.perform(try cleanup(&planned, cache: context.cache))
        object = planned
    }
}
