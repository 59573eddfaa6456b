/// What tools need to know about a kind, so that none of them keeps a list of kinds.
public struct KindTraits: Sendable {
    /// How to tell that an object has done what its spec asks.
    public enum Readiness: Sendable, Equatable {
        case exists
        /// The status condition of this type is `True`.
        case condition(String)
        /// `status.phase` has this value.
        case phase(String)
        /// The controller has seen the latest generation, and all replicas are updated and ready.
        case replicas
    }

    /// The path of the PodSpec, as in `spec.template.spec`; nil for a kind without one.
    public var podSpecPath: String?
    public var readiness: Readiness = .exists
    /// Objects of a lower rank are restored or applied first.
    public var restoreRank: Int = 50
    /// Set for a kind that is stored but not acted on: the consequence, for a warning.
    public var notActedOn: String?
    /// Whether `metadata.generation` counts changes; nil for the rule of custom resources.
    public var countsGenerations: Bool?
    /// Whether the kind's strategy applies its schema's defaults and constraints itself.
    public var strategyCoversSchema: Bool = false

    public init() {}
}
