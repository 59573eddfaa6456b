internal import ArgumentParser
internal import ClusterAccess
internal import CommandSupport
internal import HostSystem
internal import Objects
internal import ResourceModel

package struct ReplaceCommand: ClusterCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "replace", abstract: "Replace objects from manifests.",
        discussion: "keelson replace -f web.yaml")
    @OptionGroup var files: FileOptions
    @Flag(help: "Delete each object and create it again, for fields that are immutable.") var force:
        Bool = false
    @Option(help: "How long --force waits for the deletion.") var timeout: String = "5m"
    @Option(help: "Replace this subresource, such as status.") var subresource: String = ""
    @Option(help: "How to treat unknown and duplicate fields.") var validate: FieldValidation =
        .strict
    @OptionGroup var change: ChangeOptions
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    package init() {}

    func run(_ session: Session) throws {
        guard !files.isEmpty else { throw CommandFailure("must specify -f") }
        guard !force || change.dryRun == .none && subresource.isEmpty else {
            throw CommandFailure("--force cannot be used with --dry-run or --subresource")
        }
        for object in try files.objects(session) {
            session.attempt {
                let outcome: JSON =
                    force ? try recreate(object, session) : try replace(object, session)
                try change.say("replaced", object.place, outcome, session)
            }
        }
    }

    private func replace(_ object: ManifestObject, _ session: Session) throws -> JSON {
        guard change.dryRun != .client else { return object.value }
        do {
            var value = Resource(object.value)
            if value.resourceVersion.isEmpty {
                value.metadata.resourceVersion = try Resource(session.get(object.place))
                    .resourceVersion
            }
            var request: ClusterClient.Request = ClusterClient.Request(
                "PUT", try object.place.path(subresource))
            request.query = [
                ("fieldManager", change.manager("replace")),
                ("fieldValidation", validate.parameter),
                ("dryRun", change.dryRun.parameter),
            ]
            request.body = value.json.encoded
            return try session.client.json(request)
        } catch let failure as APIFailure {
            guard failure.reason != .invalid else { throw object.withPlaces(failure) }
            throw failure.adding("error when replacing \(GoText.quoted(object.source))")
        }
    }

    private func recreate(_ object: ManifestObject, _ session: Session) throws -> JSON {
        let place: ObjectPlace = object.place
        do {
            // The old object must not go for one that would be refused.
            _ = try Creation.create(
                object.value, place, manager: change.manager("replace"), validation: validate,
                dryRun: .server, session)
        } catch let failure as APIFailure
            where [400, 422].contains(failure.code)
            && !failure.message.contains("already allocated")
        {
            throw object.withPlaces(failure)
        } catch is APIFailure {
            var request: ClusterClient.Request = ClusterClient.Request("DELETE", try place.path())
            request.query = [("propagationPolicy", "Background")]
            try session.client.json(request)
            let from: String = place.namespace.isEmpty ? "" : " from \(place.namespace) namespace"
            if change.output == nil {
                Standard.say(
                    "\(place.kind.printedKind) \(GoText.quoted(place.name)) deleted\(from)")
            }
            let waiting: Waiting = Waiting(
                session, timeout: try ShortDuration.parse(timeout, flag: "timeout"))
            guard try waiting.follow(place, until: { $0 == nil }) else {
                throw CommandFailure.timedOut(place)
            }
        }
        return try Creation.create(
            object, manager: change.manager("replace"), validation: validate, dryRun: .none, session
        )
    }
}
