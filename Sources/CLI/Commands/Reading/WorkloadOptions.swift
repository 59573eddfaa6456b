internal import ArgumentParser
internal import ClusterAccess
internal import HostSystem
internal import ResourceModel

/// Which workloads a command about roll-outs means.
struct WorkloadOptions: ParsableArguments {
    @Argument(
        help: "TYPE [NAME…] or TYPE/NAME….",
        completion: Completion.resources(behind: 2, of: Completion.rolledOut))
    var resources: [String] = []
    @OptionGroup var targets: TargetOptions

    /// The objects; all must be of kinds that roll out. A type alone means all of the namespace.
    func places(_ session: Session, verb: String) throws -> [ObjectPlace] {
        guard !resources.isEmpty || !targets.files.isEmpty else {
            throw CommandFailure("required resource not specified")
        }
        let places = try targets.places(resources, session, typeMeansAll: true)
        if let other = places.first(where: { $0.kind.traits.rolloutHistory == nil }) {
            throw CommandFailure("cannot \(verb) \(other.printed): this kind has no rollouts")
        }
        if places.isEmpty {
            Standard.complain("No resources found in \(session.namespace) namespace.")
        }
        return places
    }
}
