internal import ArgumentParser
internal import ClusterAccess
internal import CommandSupport
internal import ModelKinds
internal import ModelPlanning
internal import Planning
internal import ResourceModel

struct SetAliasCommand: ClusterCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "alias", abstract: "Move a model's alias to one version.",
        discussion: "keelson set alias model/iris-1 champion")

    @Argument(help: "model/NAME or model NAME, then the alias.") var arguments: [String] = []
    @OptionGroup var targets: TargetOptions
    @OptionGroup var change: ChangeOptions
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    func run(_ session: Session) throws {
        let usage: CommandFailure = CommandFailure(
            "one Model and an alias are required, as in: keelson set alias model/iris-1 champion")
        guard arguments.count >= 2, let alias = arguments.last.map(JSON.string) else { throw usage }
        let places: [ObjectPlace] = try targets.places(arguments.dropLast(), session)
        guard places.count == 1, let place = places.first, place.kind.kind == "Model" else {
            throw usage
        }
        let chosen: Resource = Resource(try session.get(place))
        func write(_ version: Resource, adding added: [JSON]) throws -> JSON {
            let others: [JSON] = ModelsV1alpha1.Model(version.json).spec.aliases.map(JSON.string)
                .filter {
                    $0 != alias
                }
            var target: ObjectPlace = place
            target.name = version.name
            let patch: JSON = [
                // A change of its other aliases in between is a conflict, not lost.
                [
                    "op": "test", "path": "/spec", "value": version.json["spec"] ?? .null,
                ],
                ["op": "add", "path": "/spec/aliases", "value": .array(others + added)],
            ]
            return try change.patch(target, patch, type: .json, verb: "set", session)
        }
        let all: [Resource] = try session.list(place.kind, namespace: place.namespace).items.map(
            Resource.init)
        let outcome: JSON = try write(chosen, adding: [alias])
        // The newest loses it last, so that deployments change their version once.
        for holder in ModelAliases.holders(of: alias, besides: chosen, among: all) {
            _ = try write(holder, adding: [])
        }
        try change.say("alias updated", place, outcome, session)
    }
}
