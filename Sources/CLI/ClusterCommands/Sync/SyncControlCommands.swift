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
    /// - Parameter before: the set before the command, if it existed.
    func wait(for name: String, after before: ManifestSet?, _ session: Session) throws {
        guard !noWait else { return }
        let line = LiveLine(isSaidOnPipes: true)
        defer { line.end() }
        var set: ManifestSet = try session.awaitObservation(of: name, timeout: .seconds(600))
        var said: Set<String> = []
        // The set records all this before its first write.
        func report() {
            let newest: SyncV1alpha1.Revision? = set.status.history.first
            let isNew: Bool =
                newest?.number == set.status.current
                && newest?.digest != before?.status.latestAttempt?.digest
            let backup: [String] = [newest?.backup ?? ""].filter { !$0.isEmpty }.map {
                "has taken the backup " + $0
            }
            let plan: [String] = (isNew ? set.status.plan + backup : []).map {
                "manifestset/\(name) " + $0
            }
            for text in plan + set.status.warnings.map({ "Warning: " + $0 })
            where said.insert(text).inserted {
                line.end()
                if plan.contains(text) {
                    Standard.say(PlainText.line(text))
                } else {
                    Standard.complain(PlainText.line(text))
                }
            }
        }
        _ = try Waiting(session, timeout: nil).follow(session.manifestSet(name)) { object in
            guard let object else { throw CommandFailure("manifestset/\(name) has been deleted") }
            set = ManifestSet(object)
            report()
            if set.state == "Progressing" {
                line.show(PlainText.line(set.status.conditions.first?.message ?? ""))
            }
            return set.state != "Progressing"
        }
        let message: String = PlainText.line(
            "manifestset/\(name): " + (set.status.conditions.first?.message ?? ""))
        // A commit is not to blame for what was broken before it.
        if set.state == "Unhealthy", let newest = set.status.history.first, newest.state == .ready,
            newest.number != before?.status.history.first?.number
        {
            line.end(
                "manifestset/\(name): commit \(newest.shortCommit) is applied, and has made nothing worse"
            )
            return Standard.complain("Warning: " + message)
        }
        guard set.state == "Ready" else { throw CommandFailure(message) }
        line.end(message)
    }
}

struct SyncTriggerCommand: ClusterCommand {
    static let configuration = CommandConfiguration(
        commandName: "trigger", abstract: "Fetch a set's source now, and wait for the result.",
        discussion:
            "Exits with 1 if the newest commit does not become Ready.\n\nkeelson sync trigger shop")
    @Argument(help: "The set.") var name: String
    @Flag(help: "Render and apply the commit again, even if it was rolled back.") var retry: Bool =
        false
    @Flag(help: "Skip the backup that a commit waits for.") var withoutBackup: Bool = false
    @OptionGroup var waiting: SyncWaitOptions
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    func run(_ session: Session) throws {
        let place: ObjectPlace = try session.manifestSet(name)
        let before = ManifestSet(try session.get(place))
        guard !retry || !withoutBackup else {
            throw CommandFailure("--retry cannot be combined with --without-backup")
        }
        guard !before.spec.suspend else {
            throw CommandFailure(
                "manifestset/\(name) is suspended. Run: keelson sync resume \(name)")
        }
        let patch = Resource.with {
            $0.metadata.annotations[ManifestSet.triggerAnnotation] =
                (retry
                    ? ManifestSet.retryPrefix
                    : withoutBackup ? ManifestSet.withoutBackupPrefix : "") + "\(HostClock.now())"
        }
        _ = try session.patch(place, patch.json, type: .merge, manager: Session.syncManager)
        Standard.say("manifestset/\(name) triggered")
        try waiting.wait(for: name, after: before, session)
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
        let before: JSON = try session.patch(
            session.manifestSet(name), ["spec": ["suspend": .null]], type: .merge,
            manager: Session.syncManager)
        Standard.say("manifestset/\(name) resumed")
        try waiting.wait(for: name, after: ManifestSet(before), session)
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
