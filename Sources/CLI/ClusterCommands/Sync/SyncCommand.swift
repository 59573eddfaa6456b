package import ArgumentParser
internal import ClusterAccess
internal import CommandSupport
internal import HostSystem
internal import Objects
internal import Printing
internal import ResourceModel
internal import SyncPlanning

/// `keelson sync`.
package struct SyncCommand: ParsableCommand {
    package static let configuration = CommandConfiguration(
        commandName: "sync",
        abstract: "Deploy from git or a directory.",
        discussion: """
            A ManifestSet names a source. Each commit is validated, applied and checked, and is rolled back \
            if it does not become Ready. Manual changes are reverted.

            keelson sync add shop --git https://git.example.org/shop --path deploy -n shop
            keelson sync show shop
            """,
        subcommands: [
            SyncListCommand.self, SyncAddCommand.self, SyncShowCommand.self,
            SyncTriggerCommand.self, SyncSuspendCommand.self,
            SyncResumeCommand.self, SyncPrunedCommand.self, SyncRemoveCommand.self,
            SyncRunCommand.self,
        ], defaultSubcommand: SyncListCommand.self)

    package init() {}
}

/// The table of sets in `keelson sync` and `keelson status`.
enum SetTable {
    static let columns: [String] = [
        "NAME", "STATE", "COMMIT", "OBJECTS", "DRIFT", "HISTORY", "SOURCE",
    ]

    static func row(_ set: ManifestSet) -> [String] {
        let revision: SyncV1alpha1.Revision? = set.status.currentRevision
        let drift: String =
            !set.status.drift.isEmpty
            ? "\(set.status.drift.count) found"
            : set.status.corrections.isEmpty ? "none" : "corrected"
        let history: String = set.status.history.prefix(3).map(\.phase).joined(separator: ",")
        return [
            set.name, set.state, revision?.shortCommit ?? "-", "\(revision?.objects ?? 0)",
            set.spec.suspend ? "-" : drift, history.isEmpty ? "-" : history, set.spec.sourceText,
        ]
        .map { PlainText.line($0) }
    }
}

struct SyncListCommand: ClusterCommand {
    static let configuration = CommandConfiguration(
        commandName: "list", abstract: "List the ManifestSets.", discussion: "keelson sync list")
    @OptionGroup var format: JSONOption
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    func run(_ session: Session) throws {
        let sets: [JSON] = try session.list(session.manifestSet("").kind, namespace: "").items
        guard !format.isJSON else {
            return try format.print(["items": .array(sets.map(\.withoutManagedFields))])
        }
        guard !sets.isEmpty else {
            return Standard.complain(
                "No ManifestSets found. Add one with: keelson sync add NAME --git URL")
        }
        Standard.say(
            PrintedTable(names: SetTable.columns, rows: sets.map { SetTable.row(ManifestSet($0)) })
                .lines)
    }
}

struct SyncShowCommand: ClusterCommand {
    static let configuration = CommandConfiguration(
        commandName: "show", abstract: "Show a set's commit, problems, drift and history.",
        discussion: "keelson sync show shop")
    @Argument(help: "The set.") var name: String
    @OptionGroup var format: JSONOption
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    func run(_ session: Session) throws {
        let set = ManifestSet(try session.get(session.manifestSet(name)))
        guard !format.isJSON else { return try format.print(set.json.withoutManagedFields) }
        let status: SyncV1alpha1.ManifestSetStatus = set.status
        let detail: String =
            status.problems.isEmpty ? status.conditions.first.map { ": " + $0.message } ?? "" : ""
        let head: [String] = [
            "Source:  " + set.spec.sourceText,
            "Commit:  "
                + (status.currentRevision.map { "\($0.shortCommit) \($0.subject)" } ?? "none"),
            "State:   " + set.state + detail,
        ]
        Standard.say(head.map { PlainText.line($0) })
        let sections: [(title: String, lines: [String])] = [
            ("Problems", status.problems.map(\.message)), ("Warnings", status.warnings),
            ("The newest commit", status.plan),
            ("Drift", status.drift.map(\.summary)),
            ("Corrected", status.corrections.map(\.summary)),
            (
                "History",
                status.history.flatMap {
                    ["\($0.time)  \($0.shortCommit)  \($0.phase)  \($0.subject)"]
                        + ($0.message.isEmpty ? [] : ["  " + $0.message])
                }
            ),
            (
                "Recent problems of its objects",
                try RecordedProblems.lines(ofSet: set.name, session)
            ),
            (
                "Restore points",
                status.restorePoints.map {
                    "\($0.time)  \($0.objects) pruned by \($0.commit.prefix(8)): keelson sync pruned \(name) \($0.number)"
                }
            ),
        ]
        for (title, lines) in sections where !lines.isEmpty {
            Standard.say(["", Colour.bold(title)] + lines.map { "  " + PlainText.line($0) })
        }
    }
}
