internal import ArgumentParser
internal import BackupSource
internal import ClusterAccess
internal import ClusterConnection
internal import CommandSupport
internal import Diagnosis
internal import DiagnosisClient
internal import HostSystem
internal import Printing
internal import ResourceModel

/// `keelson status`.
package struct StatusCommand: ClusterCommand {
    static let configuration = CommandConfiguration(
        commandName: "status",
        abstract: "Summarize the cluster, and name the cause of each problem.",
        discussion: """
            For each problem, shows the cause, what it affects, the evidence, the last change \
            before it, and the command to run next. Exits with 1 if there is a problem. With \
            --from, the changes are read from a recording.

            keelson status
            keelson status -n shop --since 12h
            keelson status ingress/shop -o json
            """)
    @Argument(help: "Check only these objects and what they need, as TYPE/NAME.", completion: Completion.resources(behind: 1))
    var resources: [String] = []
    @Option(help: "Comma-separated store endpoints.")
    var endpoints: String?
    @Option(name: [.customShort("o", allowingJoined: true), .long], help: "Output format: json.")
    var output: String?
    @Option(help: "Also list the problems that have ended in this time, such as 12h or 7d.")
    var since: String?
    @Flag(name: [.customShort("A"), .long], help: "Check all namespaces, as without --namespace.")
    var allNamespaces: Bool = false
    @Flag(help: "Skip pod logs and the search for the last change.") var brief: Bool = false
    @OptionGroup(title: "Backup") var backup: BackupSourceOptions
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    package init() {}

    private var isClusterChosen: Bool {
        [cluster.kubeconfig, cluster.context, cluster.server, Standard.variable("KUBECONFIG")].contains { $0?.isEmpty == false }
    }

    /// An agent has no kubeconfig, and nor has a server that has never started.
    func session() throws -> Session {
        do {
            return try cluster.session()
        } catch let failure as Kubeconfig.Failure where !isClusterChosen {
            let lines: [String] = MachineStatus.unitProblems(isClusterAway: true).map { "  " + PlainText.line($0) }
            throw CommandFailure(([failure.description] + lines).joined(separator: "\n"))
        }
    }

    func run(_ session: Session) throws {
        guard output == nil || output == "json" else {
            throw CommandFailure("invalid --output \(GoText.quoted(output ?? "")): expected json")
        }
        guard !brief || backup.flags.isEmpty else { throw CommandFailure("--brief cannot be combined with --from") }
        let recording: Session? = backup.flags.isEmpty ? nil : try backup.session(cluster, needsHistory: true)
        let period: Int64? = try since.map { try RecordedProblems.seconds($0, flag: "since") }
        guard !allNamespaces || resources.isEmpty else { throw CommandFailure("--all-namespaces cannot be combined with named objects") }
        var status = ClusterStatus()
        let isWhole: Bool = allNamespaces || resources.isEmpty && !session.namespaceIsGiven
        if isWhole || endpoints != nil { try status.checkServers(cluster, endpoints: endpoints, session) }
        if resources.isEmpty {
            status.checkObjects(in: isWhole ? "" : session.namespace, session)
        } else {
            try status.check(try ResourceArguments.places(resources, session), session)
        }
        if isWhole { status.checkMachine(isChosen: isClusterChosen, session) }
        for warning in status.servers.warnings.sorted() { Standard.complain("Warning: " + warning) }
        if let period {
            let places: [ObjectPlace] = resources.isEmpty ? [] : try ResourceArguments.places(resources, session)
            do {
                status.ended = try RecordedProblems.ended(within: period, about: places, in: status.diagnosis?.reader.snapshot.namespace ?? "", session, isGone: status.isGone)
            } catch where !status.problems.isEmpty {
                Standard.complain("Warning: past problems cannot be read: " + session.text(error))
            }
        }
        if !brief, let diagnosis = status.diagnosis {
            let details = try session.addingDetails(to: status.findings, of: diagnosis, recording: recording, recordingFlags: backup.flags)
            status.findings = details.findings
            status.omissions = details.omissions.map { "\($0.key): \($0.value)" }.sorted()
        } else {
            status.findings = try session.maskingSecrets(in: status.findings)
        }
        guard output == nil else { return try StatusDocument.print(status) }
        if resources.isEmpty { showTables(status, session) }
        if !status.forbidden.isEmpty {
            Standard.say("Not checked, for lack of permission: \(status.forbidden.joined(separator: ", ")).")
        }
        Standard.say(status.omissions.map { PlainText.line("Not read: " + $0) })
        if let ended = status.ended, let since {
            Standard.say([Colour.bold("Ended in the last \(since): \(ended.count)")] + ended.flatMap(RecordedProblems.lines(ofEnded:)).map { "  " + PlainText.line($0) } + [""])
        }
        defer { Standard.say(Self.shortened((status.diagnosis?.report.notes ?? []).map { PlainText.line("Note: " + $0.headline) })) }
        let count: Int = status.problems.count + status.findings.count
        if count == 0 { Standard.say(Self.shortened((status.overview?.incomplete ?? []).map { "Still starting: " + $0 })) }
        guard count > 0 else { return Standard.say(Colour.green("All is well.")) }
        Standard.say(Colour.red(count == 1 ? "1 problem" : "\(count) problems"))
        Standard.say(Self.shortened(status.problems.map { PlainText.line($0) }).map { "  " + $0 })
        Standard.say(FindingText.lines(status.findings))
        throw CommandFailure.told
    }

    private func showTables(_ status: ClusterStatus, _ session: Session) {
        defer { Standard.say("") }
        let server: String = RequestAttempts.currentServer(of: session.client.endpoint)
        Standard.say("Server \(server), \(status.version ?? "of unknown version")")
        if let rehearsal = status.servers.rehearsal { Standard.say(Colour.yellow(rehearsal)) }
        show("Store", ["MEMBER", "ROLE", "ADDRESS", "SIZE", "TERM"], status.store.rows)
        show("Backups", BackupOverview.columns, status.backups.rows)
        if let drill = status.backups.drill { Standard.say("  " + PlainText.line(drill)) }
        show("Volumes without a backup", ["CLAIM"], status.backupNotes.map { [$0] })
        guard let overview = status.overview else { return }
        show("Nodes", ["NODE", "STATE", "PODS", "VERSION", "ADDRESS"], overview.nodeRows)
        show("Manifest sets", SetTable.columns, overview.sets.map(SetTable.row))
        show(
            "Workloads", ["NAMESPACE", "WORKLOAD", "DESIRED", "READY", "IMAGES"],
            overview.workloadRows)
        show(
            "Models", ["NAMESPACE", "NAME", "STATE", "MODEL", "REPLICAS", "URL"],
            overview.modelRows)
        show(
            "Services", ["NAMESPACE", "NAME", "ADDRESS", "PORTS", "ENDPOINTS"],
            overview.serviceRows)
    }

    private func show(_ title: String, _ names: [String], _ rows: [[String]]) {
        guard !rows.isEmpty else { return }
        Standard.say(["", Colour.bold(title)])
        let plain = rows.map { $0.map { PlainText.line($0) } }
        Standard.say(
            Self.shortened(PrintedTable(names: names, rows: plain).lines).map { "  " + $0 })
    }

    /// The first lines, and how many more there are.
    private static func shortened(_ lines: [String]) -> [String] {
        let more = lines.count - linesMax
        return more > 1 ? lines.prefix(linesMax) + ["... and \(more) more"] : lines
    }

    /// Of one part of the screen.
    private static let linesMax = 25
}
