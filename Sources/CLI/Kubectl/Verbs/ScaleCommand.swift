internal import ArgumentParser
internal import ClusterAccess
internal import CommandSupport
internal import ResourceModel

/// `keelson scale`.
package struct ScaleCommand: ClusterCommand {
    static let configuration = CommandConfiguration(
        commandName: "scale", abstract: "Set the number of replicas.",
        discussion: "keelson scale deployment web --replicas=5")
    @Argument(
        help: "TYPE NAME… or TYPE/NAME….",
        completion: Completion.resources(behind: 1, of: Completion.scalable))
    var resources: [String] = []
    @OptionGroup var targets: TargetOptions
    @Option(help: "Number of replicas.") var replicas: Int?
    @Option(help: "Scale only if this is the current number of replicas.") var currentReplicas: Int?
    @Option(help: "Update only if the object has this resourceVersion.")
    var resourceVersion: String?
    @OptionGroup var change: ChangeOptions
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    package init() {}

    func run(_ session: Session) throws {
        guard let replicas, replicas >= 0 else {
            throw CommandFailure(
                "The --replicas=COUNT flag is required, and COUNT must be greater than or equal"
                    + " to 0")
        }
        let places = try targets.places(resources, session)
        guard !places.isEmpty else { throw CommandFailure("no objects passed to scale") }
        for place in places {
            session.attempt {
                let scale = try session.get(place, subresource: "scale")
                let current = scale["spec"]["replicas"].integerValue ?? 0
                if let currentReplicas, currentReplicas != Int(current) {
                    throw CommandFailure(
                        "Expected replicas to be \(currentReplicas), was \(current)")
                }
                var patch: JSON = ["spec": ["replicas": .integer(Int64(replicas))]]
                // What was read must still be so.
                let read = scale["metadata"]["resourceVersion"].stringValue
                let version = resourceVersion ?? (currentReplicas == nil ? nil : read)
                if let version { patch["metadata"] = ["resourceVersion": .string(version)] }
                var outcome = try change.patch(
                    place, patch, type: .merge, verb: "scale", subresource: "scale", session)
                if change.output != nil {
                    // The object is shown, not its scale.
                    outcome = try session.get(place)
                    if outcome["spec"]["replicas"] != nil {
                        outcome["spec"]["replicas"] = patch["spec"]["replicas"]
                    }
                }
                try change.say("scaled", place, outcome, session)
            }
        }
    }
}
