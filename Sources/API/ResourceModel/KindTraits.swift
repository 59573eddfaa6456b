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

    /// When objects of a kind go back. Controllers act on each as soon as it is written: what they
    /// or their pods need, or would make anew, has to be there by then.
    public enum RestoreRank: Sendable, Comparable {
        /// Namespaces and definitions of kinds: without them others make no sense.
        case frames
        /// What is only referred to. A pod reads settings and addresses once, when it starts.
        case settings
        /// A bound claim that comes before its volume is lost.
        case volumes
        /// A stateful set that misses a claim makes an empty one.
        case claims
        /// What workloads take in if it is there and nobody's, or are made from.
        case parts
        /// What makes pods.
        case podMakers
        /// What makes those, and custom kinds, whose controllers may make anything.
        case rest
        /// Webhooks, policies and quotas, which could refuse what their own backends need.
        case admission
    }

    /// Where an object says how many pods it wants, and how many of them are ready or done.
    public struct ReplicaCounts: Sendable {
        /// The first of these paths that has a number counts; `fallback` if none has.
        public var desired: [String]
        public var fallback: Int64
        public var ready: String

        public init(desired: [String], fallback: Int64, ready: String) {
            self.desired = desired
            self.fallback = fallback
            self.ready = ready
        }
    }

    /// Where the revisions of a kind with rollouts are kept.
    public enum RolloutHistory: Sendable {
        case replicaSets
        case controllerRevisions
        /// In the object's status and the Deployments that it owns.
        case status
    }

    public var replicaCounts: ReplicaCounts?
    /// Nil for a kind without rollouts.
    public var rolloutHistory: RolloutHistory?
    /// Whether users run pods with it, so that an overview of the cluster lists it.
    public var isWorkload: Bool = false
    /// The path of the PodSpec, as in `spec.template.spec`; nil for a kind without one.
    public var podSpecPath: String?
    public var readiness: Readiness = .exists
    public var restoreRank: RestoreRank = .rest
    /// Set for a kind that is stored but not acted on: the consequence, for a warning.
    public var notActedOn: String?
    /// Whether `metadata.generation` counts changes; nil for the rule of custom resources.
    public var countsGenerations: Bool?
    /// Whether the kind's strategy applies its schema's defaults and constraints itself.
    public var strategyCoversSchema: Bool = false
    /// Lists and objects, at any depth, that no column of a built-in kind reads: a table skips them.
    package var unreadByColumns: [String] = ["managedFields"]

    public init() {}
}
