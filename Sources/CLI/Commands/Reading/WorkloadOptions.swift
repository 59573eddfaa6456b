internal import ArgumentParser
internal import ClusterAccess

/// Which workloads a command about roll-outs means.
struct WorkloadOptions: ParsableArguments {
    private static let kinds = ["Deployment", "DaemonSet", "StatefulSet", ModelRollouts.kind]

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
        if let other = places.first(where: { !Self.kinds.contains($0.kind.kind) }) {
            throw CommandFailure("cannot \(verb) \(other.printed): this kind has no rollouts")
        }
        if places.isEmpty {
            Standard.complain("No resources found in \(session.namespace) namespace.")
        }
        return places
    }
}
