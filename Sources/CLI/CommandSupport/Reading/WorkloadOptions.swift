package import ArgumentParser
internal import ClusterAccess
internal import HostSystem
internal import ResourceModel

/// Which workloads a command about roll-outs means.
package struct WorkloadOptions: ParsableArguments {
    @Argument(
        help: "TYPE [NAME…] or TYPE/NAME….",
        completion: Completion.resources(behind: 2, of: Completion.rolledOut))
    package var resources: [String] = []
    @OptionGroup package var targets: TargetOptions

    package init() {}

    /// The objects; all must be of kinds that roll out. A type alone means all of the namespace.
    package func places(_ session: Session, verb: String) throws -> [ObjectPlace] {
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

extension [String] {
    /// The values of a flag that may hold several with commas between them.
    package var apart: [String] { flatMap { $0.split(separator: ",").map(String.init) } }
}
