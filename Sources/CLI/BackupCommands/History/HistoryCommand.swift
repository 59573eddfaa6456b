internal import ArgumentParser
internal import BackupArchive
internal import BackupPlan
internal import BackupRestore
internal import BackupSource
internal import ClusterAccess
internal import CommandSupport
internal import HostSystem
internal import Messages
internal import ModelKinds
internal import ObjectHistory
internal import Primitives
internal import Printing
internal import ResourceModel

/// `keelson history`.
package struct HistoryCommand: ClusterCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "history", abstract: "List past changes of objects.",
        discussion: """
            A moment is an RFC 3339 time, an age such as 10m, or a revision such as r4711. Without \
            a type, it covers every object of the namespace that you may read, except Events and \
            Leases.

            keelson history configmap/settings
            keelson get configmap/settings --at r4710 -o yaml
            keelson restore configmap/settings --to r4710
            """)
    @Argument(help: "TYPE, TYPE NAME or TYPE/NAME.", completion: Completion.resources(behind: 1))
    var resources: [String] = []
    @Flag(name: [.customShort("A"), .long], help: "Use all namespaces.")
    var allNamespaces: Bool = false
    @Option(help: "List only changes after this moment.") var since: String?
    @Option(help: "List only changes up to this moment.") var until: String?
    @Option(help: "List only the newest N changes (default 100).") var limit: Int?
    @Flag(help: "Leave out the writes of controllers and nodes.") var noControllers: Bool = false
    @Option(name: [.customShort("o", allowingJoined: true), .long], help: "Output format: json.")
    var output: String?
    @Option(help: .hidden)
    var restore: String?
    @Option(help: .hidden)
    var dryRun: DryRun = .none
    @OptionGroup(title: "Backup") var backup: BackupSourceOptions
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    package init() {}

    mutating func validate() { backup.useEnvironment(forLocation: restore == nil) }

    func session() throws -> Session {
        guard backup.from == nil || restore == nil else {
            throw CommandFailure(
                "--restore cannot be combined with --from: use keelson restore --from")
        }
        return try backup.session(cluster, needsHistory: true)
    }

    func run(_ session: Session) throws {
        guard output == nil || output == "json" else {
            throw CommandFailure("invalid --output \(GoText.quoted(output ?? "")): expected json")
        }
        guard limit ?? 1 > 0 else { throw CommandFailure("--limit must be 1 or more") }
        guard let restore else {
            guard dryRun == .none else { throw CommandFailure("--dry-run needs --restore") }
            return try list(session)
        }
        guard since == nil, until == nil, limit == nil, output == nil, !allNamespaces,
            !noControllers
        else {
            throw CommandFailure(
                "--restore cannot be combined with --since, --until, --limit, --output, --no-controllers or -A"
            )
        }
        try self.restore(to: try HistoryRequests.moment(restore, flag: "restore"), session)
    }

    private func restore(to moment: Moment, _ session: Session) throws {
        let query: [(name: String, value: String)] = try selection(session)
        let items: [KeelsonV1.HistoryObject] = try HistoryRequests.objects(
            query, at: moment, session)
        guard !items.isEmpty else {
            throw CommandFailure("nothing to restore: no such object existed at \(moment)")
        }
        var selection: RestoreSelection = RestoreSelection()
        selection.addedKinds = ModelAPI.kinds
        selection.namespace =
            items.lazy.compactMap { $0.object[optional: \.metadata.namespace] }.first
        selection.includesOwned = query.contains { $0.name == "name" && !$0.value.isEmpty }
        var spec = RestoreSpec(.objects(ObjectList(history: items)))
        (spec.selection, spec.options.isDryRun) = (selection, dryRun != .none)
        let console = RestoreConsole(
            review: { preview in
                guard dryRun != .none || !preview.changesAnything else { return }
                for record in preview.records { session.show(record, isDryRun: dryRun != .none) }
                Standard.say(preview.records.summary(isDryRun: dryRun != .none))
            }, show: RestoreProgress(.objects, session, cluster).show)
        try session.restore(spec, console)
    }

    /// The parameters that name the objects.
    private func selection(_ session: Session) throws -> [(name: String, value: String)] {
        try HistoryRequests.requireAPI(session)
        let namespace: String = allNamespaces ? "" : session.namespace
        guard !resources.isEmpty else { return [("namespace", namespace)] }
        let parts: [(kind: ResourceKind, names: [String])]
        do {
            parts = try ResourceArguments.parse(resources, session.directory).parts
        } catch let unknown as UnknownResource {
            let words: [String] = resources.flatMap { BytePath($0).segments }
            guard restore == nil, words.count <= 2, words[0].split(separator: ".").count > 2 else {
                throw unknown
            }
            session.warn(
                "\(words[0]) is not a resource of this server, so it is read as the name of a deleted CRD"
            )
            return [
                ("namespace", namespace), ("resource", words[0].lowercased()),
                ("name", words.dropFirst().first ?? ""),
            ]
        }
        guard parts.count == 1, parts[0].names.count <= 1 else {
            throw CommandFailure("name one type or one object")
        }
        return [
            ("namespace", parts[0].kind.isNamespaced ? namespace : ""),
            ("resource", parts[0].kind.printedResource), ("name", parts[0].names.first ?? ""),
        ]
    }

    private func list(_ session: Session) throws {
        let after: String? = try since.map { "\(try HistoryRequests.moment($0, flag: "since"))" }
        var next: String? = try until.map { "\(try HistoryRequests.moment($0, flag: "until"))" }
        let (selection, wanted): ([(name: String, value: String)], Int) =
            (try selection(session), limit ?? 100)
        var changes: [KeelsonV1.Change] = []
        var gaps: [KeelsonV1.RevisionRange] = []
        var page = KeelsonV1.ChangeList()
        repeat {
            var request: ClusterClient.Request = ClusterClient.Request(
                "GET", HistoryRequests.root + "/changes")
            request.query =
                selection + [
                    ("after", after ?? ""), ("until", next ?? ""),
                    ("limit", "\(noControllers ? 1_000 : min(1_000, wanted - changes.count))"),
                ]
            page.json = try session.client.json(request)
            changes += page.items.filter {
                !noControllers || !$0.byController
            }
            gaps += page.gaps
            next = page.next
        } while next != nil && changes.count < wanted
        let history = KeelsonV1.History(page.json)
        if let warning = history.warning { Standard.complain("Warning: " + warning) }
        for gap in gaps {
            Standard.complain(
                "Warning: the backup lacks r\(gap.first) to "
                    + "r\(gap.last)")
        }
        let isCut: Bool = noControllers && changes.count > wanted
        if isCut { changes.removeLast(changes.count - wanted) }
        changes.reverse()
        if output != nil {
            let result: JSON = [
                "oldest": history.oldest.json, "items": .array(changes.map(\.json)),
            ]
            return Standard.write(try ObjectOutput("json").checkedText(of: result, nil))
        }
        let names: [String] = ["TIME", "REVISION", "USER", "CHANGE", "OBJECT", "MANAGER", "FIELDS"]
        if !changes.isEmpty {
            Standard.say(PrintedTable(names: names, rows: changes.map(row)).lines)
        }
        Standard.complain(
            (changes.isEmpty ? "No changes found. " : "")
                + (next == nil && !isCut ? "" : "There may be earlier changes: raise --limit. ")
                + "History reaches back to \(history.oldest.time).")
    }

    private func row(_ change: KeelsonV1.Change) -> [String] {
        let fields: [String] = change.fields
        let place: String = allNamespaces ? change.namespace.map { " in " + $0 } ?? "" : ""
        return [
            change.time, "r\(change.revision)",
            change.user ?? (change.byController ? "<controller>" : "-"),
            change.type.lowercased(), change.kind.lowercased() + "/" + change.name + place,
            change.manager ?? "-",
            fields.prefix(3).joined(separator: ",") + (fields.count > 3 ? ",..." : ""),
        ].map(PlainText.line)
    }
}
