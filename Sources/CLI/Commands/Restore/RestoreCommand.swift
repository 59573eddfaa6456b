internal import ArgumentParser
internal import Backups
internal import ClusterAccess
internal import Console
internal import ModelKinds
internal import ObjectHistory
internal import Primitives
internal import ResourceModel
internal import StoreCommands

/// `keelson restore`.
struct RestoreCommand: ClusterCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "restore", abstract: "Restore objects and their volumes to an earlier moment.",
        discussion: """
            The cluster reads its own history and backups. The command shows the plan, asks, \
            restores, waits until the workloads are ready, and prints the command that undoes it. \
            An interrupted run can be repeated. A moment is an RFC 3339 time, an age such as 10m, \
            or a revision such as r4711. With --from, the objects come from a recording or an etcd \
            snapshot, and go through the API of any Kubernetes cluster.

            keelson restore -n shop --to 10m
            keelson restore configmap/settings --to r4710 --yes
            keelson restore -n shop --from s3://bucket/prod --to 10m
            """)
    @Argument(help: "Objects, as TYPE/NAME.", completion: Completion.resources(behind: 1))
    var objects: [String] = []
    @Option(
        help: ArgumentHelp(
            "The moment to restore (with --from, default: the newest).", valueName: "moment"))
    var to: String?
    @Flag(help: "Restore all objects of the cluster.") var all: Bool = false
    @Option(help: ArgumentHelp("Restore copies into this namespace.", valueName: "namespace"))
    var toNamespace: String?
    @Flag(help: "Also delete what was created since.") var prune: Bool = false
    @Flag(help: "Replace the data of volumes that exist with their backups.")
    var overwriteVolumes: Bool = false
    @Flag(name: .shortAndLong, help: "Do not ask for confirmation.") var yes: Bool = false
    @Option(help: "Unless none, only print the plan.") var dryRun: DryRun = .none
    @Flag(help: "Do not wait for volumes and workloads.") var noWait: Bool = false
    @Option(help: "How long to wait for them; 0 for ever.") var timeout: String = "10m"
    @Option(name: [.customShort("o", allowingJoined: true), .long], help: "Output format: json.")
    var output: String?
    @OptionGroup(title: "Backup") var backup: BackupSourceOptions
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    func run(_ session: Session) throws {
        let patience: Duration? = try ShortDuration.parse(timeout, flag: "timeout")
        let selection: RestoreSelection = try selection(session)
        let (restore, state, remarks): (any RestoreMethod, DatedRevision, [String]) = try method(
            selection, patience, session)
        var plan: [RestoreRecord] = []
        var volumes: [JSON] = try restore.run(isDryRun: true) { plan.append($0) }
        let surplus: [(name: ObjectName, uid: JSON?)] = prune ? try restore.surplus() : []
        try requireObjects(plan.map(\.name), surplus.map(\.name), selection)
        plan += surplus.map { RestoreRecord($0.name, .delete) }
        var document: JSON = [
            "revision": .integer(state.revision.rawValue), "time": .string(state.time),
        ]
        say("Restoring to r\(state.revision) of \(state.time):")
        for record in plan where output == nil && (record.error != nil || Self.matters(record)) {
            session.show(record, isDryRun: true)
        }
        say(plan.summary(isDryRun: true))
        remarks.forEach(say)
        guard dryRun == .none else { return try finish(plan, document, session) }

        var done: [RestoreRecord] = plan
        if plan.contains(where: { ![.same, .skip].contains($0.action) }) || !volumes.isEmpty {
            try confirm()
            for claim in volumes where claim["overwrites"] == true {
                // Backups are chosen by the second, and this one must not count as the moment's.
                if Standard.nowSeconds <= state.milliseconds / 1_000 { Standard.pause(.seconds(1)) }
                let volume: ClaimVolume = try ClaimVolume(
                    session, name: claim["name"].stringValue ?? "",
                    namespace: claim["namespace"].stringValue)
                try volume.follow(
                    try volume.post("/backup", ["isRestorePoint": true]), isQuiet: output != nil)
            }
            if let undo = try undoCommand(plan, restore) {
                document["undo"] = .string(undo)
                say("To undo this, run: " + undo)
            }
            done = []
            let line: LiveLine? = output == nil ? LiveLine(isSaidOnPipes: false) : nil
            func note(_ record: RestoreRecord) {
                done.append(record)
                line?.show("restoring: \(done.count) of \(plan.count) objects")
            }
            volumes = try restore.run(isDryRun: false, report: note)
            for (name, uid) in surplus { note(restore.delete(name, uid: uid)) }
            line?.end(done.summary(isDryRun: false))
            for record in done where record.error != nil { session.show(record, isDryRun: false) }
            // The plan of --from has said that a backup has no volume contents.
            for warning in done.compactMap(\.warning) where backup.from == nil {
                session.tell(PlainText.line("error: " + warning))
            }
        }
        if !noWait {
            let wait: RestoreWait = RestoreWait(
                session: session, waiting: Waiting(session, timeout: patience),
                isQuiet: output != nil)
            session.attempt { try wait.run(done, volumes: volumes) }
        }
        try finish(done, document, session)
    }

    /// - Returns: also the state that is restored, and what the plan ends with.
    private func method(_ selection: RestoreSelection, _ patience: Duration?, _ session: Session)
        throws
        -> (any RestoreMethod, DatedRevision, [String])
    {
        let moment: Moment? = try to.map { try HistoryRequests.moment($0, flag: "to") }
        guard backup.from == nil || !overwriteVolumes else {
            throw CommandFailure(
                "--from restores no volume contents, so it takes no --overwrite-volumes")
        }
        if let opened = try backup.open(at: moment) {
            let restore: BackupRestore = try BackupRestore(
                opened, flags: backup.flags, selection, toNamespace: toNamespace, timeout: patience,
                session)
            return (
                restore, opened.state,
                ["Only objects are restored: a recording or snapshot has no volume contents."]
                    + (restore.isMove
                        ? ["It is of another cluster, whose own machinery is skipped."] : [])
            )
        }
        guard let moment else {
            throw CommandFailure("give --to with a moment, or --from with a backup")
        }
        let (options, state): (RestoreOptions, DatedRevision) = try resolve(
            moment, selection, session)
        return (ClusterRestore(session: session, options: options, selection: selection), state, [])
    }

    private static func matters(_ record: RestoreRecord) -> Bool {
        record.action != .same || record.volume != nil || record.warning != nil
    }

    private func say(_ line: String) { if output == nil { Standard.say(line) } }

    private func finish(_ records: [RestoreRecord], _ head: JSON, _ session: Session) throws {
        guard output != nil else { return }
        var document: JSON = head
        document["dryRun"] = .bool(dryRun != .none)
        document["items"] = .array(records.map(\.json))
        Standard.write(try ObjectOutput("json").checkedText(of: document, nil))
        if records.contains(where: { $0.error != nil }) { throw CommandFailure.told }
    }

    private func selection(_ session: Session) throws -> RestoreSelection {
        guard output == nil || output == "json" else {
            throw CommandFailure("invalid --output \(GoText.quoted(output ?? "")): expected json")
        }
        guard all != (session.namespaceIsGiven || !objects.isEmpty) else {
            throw CommandFailure("name objects, or give either --namespace or --all")
        }
        guard toNamespace == nil || (!all && !prune) else {
            throw CommandFailure("--to-namespace cannot be combined with --all or --prune")
        }
        guard yes || dryRun != .none || (output == nil && StandardStream.input.isTerminal) else {
            throw CommandFailure(
                "cannot ask for confirmation: give --yes, or --dry-run to see the plan")
        }
        var selection: RestoreSelection = RestoreSelection()
        (selection.namespace, selection.addedKinds) = (
            all ? nil : session.namespace, ModelAPI.kinds
        )
        selection.objects = try objects.map { text in
            let parts: [String] = BytePath(text).segments
            guard parts.count == 2, !parts.contains("") else {
                throw CommandFailure("\(GoText.quoted(text)) is not TYPE/NAME")
            }
            do {
                return (try session.directory.kind(named: parts[0]).printedResource, parts[1])
            } catch is UnknownResource {
                // Its CRD may be in the backup.
                return (parts[0].lowercased(), parts[1])
            }
        }
        return selection
    }

    /// - Returns: also the server's description of the state that is restored.
    private func resolve(_ moment: Moment, _ selection: RestoreSelection, _ session: Session) throws
        -> (
            RestoreOptions, DatedRevision
        )
    {
        var request: ClusterClient.Request = ClusterClient.Request(
            "GET", HistoryRequests.root + "/moment")
        request.query = [("at", moment.description)]
        let state: JSON
        do {
            state = try session.client.json(request)
        } catch let failure as APIFailure where [403, 404].contains(failure.code) {
            throw CommandFailure(
                "this server keeps no history: give --from with a recording or an etcd snapshot")
        }
        guard let revision = state["revision"].integerValue,
            case .time(let time)? = Moment(state["time"].stringValue ?? "")
        else { throw CommandFailure("the server has named no revision for \(moment)") }
        if state["isExact"] != true {
            Standard.complain(
                "Warning: no continuous backup has \(moment), so the last state before it is used")
        }
        let dated: DatedRevision = DatedRevision(Revision(revision), milliseconds: time)
        var options: RestoreOptions = RestoreOptions(dated)
        if case .time(let asked) = moment { options.milliseconds = asked }
        (options.namespace, options.objects) = (selection.namespace, selection.objects)
        (options.toNamespace, options.overwritesVolumes) = (toNamespace, overwriteVolumes)
        return (options, dated)
    }

    private func requireObjects(
        _ saved: [ObjectName], _ surplus: [ObjectName], _ selection: RestoreSelection
    ) throws {
        // Pruning a whole namespace to before its time is more likely a wrong moment.
        guard !saved.isEmpty || !objects.isEmpty else {
            throw CommandFailure(
                "nothing to restore: namespace \(selection.namespace ?? "") did not exist at \(to ?? "the end of the backup")"
            )
        }
        let names: [ObjectName] = saved + surplus
        // The server may have resolved the short name of a kind whose CRD is gone.
        for (text, object) in zip(objects, selection.objects)
        where !names.contains(where: {
            $0.name == object.name
                && ($0.isOfKind(object.kind)
                    || text.lowercased().hasPrefix(object.kind + "/") && !$0.group.isEmpty)
        }) {
            throw CommandFailure(
                "nothing was restored: \(text) did not exist at \(to ?? "the end of the backup")")
        }
    }

    private func confirm() throws {
        guard !yes else { return }
        Standard.write("Restore? [y/N] ")
        guard ["y", "yes"].contains(readLine()?.lowercased()) else {
            throw CommandFailure("nothing was changed")
        }
    }

    private func undoCommand(_ plan: [RestoreRecord], _ restore: any RestoreMethod) throws
        -> String?
    {
        let namespace: String = toNamespace ?? restore.session.namespace
        let place: [String] = [
            ("--kubeconfig", cluster.kubeconfig), ("--context", cluster.context),
        ]
        .flatMap { flag, value in value.map { [flag, $0] } ?? [] }
        let itself: ObjectName = ObjectName(kind: "namespaces", name: namespace)
        if !all, objects.isEmpty,
            plan.contains(where: { $0.name == itself && $0.action == .create })
        {
            return (["keelson delete namespace", namespace] + place).joined(separator: " ")
        }
        guard let present = try restore.flagsOfPresent() else { return nil }
        var words: [String] =
            ["keelson restore"] + objects + [all ? "--all" : "-n " + namespace] + present
        if plan.contains(where: { $0.action == .create }) { words.append("--prune") }
        if overwriteVolumes { words.append("--overwrite-volumes") }
        return (words + place).joined(separator: " ")
    }
}
