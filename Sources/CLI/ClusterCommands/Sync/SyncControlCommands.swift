internal import APIClient
internal import ArgumentParser
internal import ClusterAccess
internal import CommandSupport
internal import HostSystem
internal import Manifests
internal import Objects
internal import ResourceModel
internal import Sync
internal import SyncPlanning

/// The flag of the commands that make a set look at its source.
struct SyncWaitOptions: ParsableArguments {
    @Flag(help: "Do not wait until the set is Ready.") var noWait: Bool = false

    /// The set's own timeout ends the wait.
    func wait(for name: String, _ session: Session) throws {
        guard !noWait else { return }
        let line = LiveLine(isSaidOnPipes: true)
        defer { line.end() }
        var set: ManifestSet = try session.awaitObservation(of: name, timeout: .seconds(600))
        _ = try Waiting(session, timeout: nil).follow(session.manifestSet(name)) { object in
            guard let object else { throw CommandFailure("manifestset/\(name) has been deleted") }
            set = ManifestSet(object)
            if set.state == "Progressing" {
                line.show(PlainText.line(set.status.conditions.first?.message ?? ""))
            }
            return set.state != "Progressing"
        }
        let message: String = PlainText.line(
            "manifestset/\(name): " + (set.status.conditions.first?.message ?? ""))
        guard set.state == "Ready" else { throw CommandFailure(message) }
        line.end(message)
        for warning in set.status.warnings {
            Standard.complain(PlainText.line("Warning: " + warning))
        }
    }
}

struct SyncTriggerCommand: ClusterCommand {
    static let configuration = CommandConfiguration(
        commandName: "trigger", abstract: "Fetch a set's source now, and wait for the result.",
        discussion:
            "Exits with 1 if the newest commit does not become Ready.\n\nkeelson sync trigger shop")
    @Argument(help: "The set.") var name: String
    @Flag(help: "Try the commit again, also if it was rolled back.") var retry: Bool = false
    @OptionGroup var waiting: SyncWaitOptions
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    func run(_ session: Session) throws {
        let place: ObjectPlace = try session.manifestSet(name)
        guard try !ManifestSet(session.get(place)).spec.suspend else {
            throw CommandFailure(
                "manifestset/\(name) is suspended. Run: keelson sync resume \(name)")
        }
        let patch = Resource.with {
            $0.metadata.annotations[ManifestSet.triggerAnnotation] =
                (retry ? ManifestSet.retryPrefix : "") + "\(HostClock.now())"
        }
        _ = try session.patch(place, patch.json, type: .merge, manager: Session.syncManager)
        Standard.say("manifestset/\(name) triggered")
        try waiting.wait(for: name, session)
    }
}

struct SyncSuspendCommand: ClusterCommand {
    static let configuration = CommandConfiguration(
        commandName: "suspend", abstract: "Stop a set from fetching and writing.",
        discussion: "keelson sync suspend shop")
    @Argument(help: "The set.") var name: String
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    func run(_ session: Session) throws {
        try session.suspendManifestSet(name)
        Standard.say("manifestset/\(name) suspended")
    }
}

struct SyncResumeCommand: ClusterCommand {
    static let configuration = CommandConfiguration(
        commandName: "resume", abstract: "Let a suspended set follow its source again.",
        discussion: "keelson sync resume shop")
    @Argument(help: "The set.") var name: String
    @OptionGroup var waiting: SyncWaitOptions
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    func run(_ session: Session) throws {
        _ = try session.patch(
            session.manifestSet(name), ["spec": ["suspend": .null]], type: .merge,
            manager: Session.syncManager)
        Standard.say("manifestset/\(name) resumed")
        try waiting.wait(for: name, session)
    }
}

struct SyncRemoveCommand: ClusterCommand {
    static let configuration = CommandConfiguration(
        commandName: "remove", abstract: "Delete a set and its restore points. Its objects stay.",
        discussion: "keelson sync remove shop")
    @Argument(help: "The set.") var name: String
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    func run(_ session: Session) throws {
        try session.delete(session.manifestSet(name))
        Standard.say("manifestset/\(name) deleted; its objects stay")
    }
}

struct SyncPrunedCommand: ClusterCommand {
    static let configuration = CommandConfiguration(
        commandName: "pruned", abstract: "Print the objects of a restore point as manifests.",
        discussion:
            "The output includes the values of Secrets. To bring the objects back with the data of their claims, restore the point by its name.\n\nkeelson sync pruned shop\nkeelson restore --to shop-before-prune-1 --suspend-sync"
    )
    @Argument(help: "The set.") var name: String
    @Argument(help: "The restore point (default: the newest).") var number: Int?
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    func run(_ session: Session) throws {
        let set = ManifestSet(try session.get(session.manifestSet(name)))
        guard
            let point = set.status.restorePoints.first(where: { $0.number == number ?? $0.number }),
            let bytes = try session.withClient({
                try await BlobStore(client: $0, owner: Resource(set.json)).load(
                    BlobStore.restorePoint(point.number))
            })
        else {
            throw CommandFailure(
                "manifestset/\(name) has no restore point\(number.map { " \($0)" } ?? ""). See: keelson sync show \(name)"
            )
        }
        Standard.write(
            (try JSON(parsing: bytes).arrayValue ?? []).map { Manifest.text(of: $0) }.joined(
                separator: "---\n"))
    }
}
