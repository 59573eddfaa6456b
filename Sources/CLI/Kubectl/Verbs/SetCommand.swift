internal import ArgumentParser
internal import ClusterAccess
internal import CommandSupport
internal import Kinds
internal import ModelKinds
internal import ResourceModel

/// `keelson set`.
package struct SetCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "set", abstract: "Change a workload's images or variables, or a model's alias.",
        subcommands: [SetImageCommand.self, SetEnvCommand.self, SetAliasCommand.self])

    package init() {}
}

/// `keelson set image`.
struct SetImageCommand: ClusterCommand {
    static let configuration = CommandConfiguration(
        commandName: "image", abstract: "Set container images.",
        discussion: "keelson set image deployment/web web=web:2")
    @Argument(
        help: "TYPE NAME… or TYPE/NAME…, then CONTAINER=IMAGE; * is every container.",
        completion: Completion.resources(behind: 2))
    var arguments: [String] = []
    @OptionGroup var targets: TargetOptions
    @OptionGroup var change: ChangeOptions
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    func run(_ session: Session) throws {
        let first = arguments.firstIndex { $0.contains("=") } ?? arguments.count
        let images = arguments[first...].map { text -> (name: String, image: String) in
            let parts = text.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
            return (String(parts[0]), parts.count > 1 ? String(parts[1]) : "")
        }
        guard !images.isEmpty else { throw CommandFailure("at least one image update is required") }
        if let wrong = images.first(where: { $0.name.isEmpty || $0.image.isEmpty }) {
            throw CommandFailure("CONTAINER=IMAGE was expected, not \(wrong.name)=\(wrong.image)")
        }
        for place in try targets.places(Array(arguments[..<first]), session) {
            session.attempt { try set(images, place, session) }
        }
    }

    private func set(
        _ images: [(name: String, image: String)], _ place: ObjectPlace, _ session: Session
    ) throws {
        let object = try session.get(place)
        guard let path = BuiltInKinds.traits(of: object).podSpecPath,
            let spec = object.value(at: path)
        else {
            throw CommandFailure("\(place.printed) has no containers")
        }
        var podPatch = JSON.emptyObject
        var isChanged = false
        var unknown = Set(images.map(\.name)).subtracting(["*"])
        for list in ["initContainers", "containers"] {
            var changes: [JSON] = []
            for container in spec[list].arrayValue ?? [] {
                let name = container["name"].stringValue ?? ""
                unknown.remove(name)
                guard let image = images.last(where: { $0.name == name || $0.name == "*" })?.image
                else { continue }
                isChanged = isChanged || container["image"].stringValue != image
                changes.append(["name": .string(name), "image": .string(image)])
            }
            if !changes.isEmpty { podPatch[list] = .array(changes) }
        }
        if let name = unknown.min() {
            throw CommandFailure("unable to find container named \(GoText.quoted(name))")
        }
        guard isChanged || change.output != nil else { return }
        var patch = JSON.emptyObject
        patch.setValue(podPatch, at: path)
        let outcome = try change.patch(place, patch, type: .strategic, verb: "set", session)
        try change.say("image updated", place, outcome, session)
    }
}
