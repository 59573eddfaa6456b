internal import BackupCatalog
internal import BackupPlan
internal import BackupRestore
internal import ClusterAccess
internal import CommandSupport
internal import HostSystem
internal import VolumeProtocol

/// Prints the events of a restore.
final class RestoreProgress {
    enum Style {
        /// A count of the objects, and then each volume and workload.
        case summary
        /// Each object as it is written.
        case objects
        /// One claim, with the backup that precedes its restore.
        case claim
        /// Only errors and warnings, beside a JSON document.
        case quiet
    }

    /// The number of objects in the plan.
    var total: Int = 0
    /// Follow the path in the undo command.
    var keyFile: String?
    var undoSuffix: String = ""
    private(set) var undoCommand: String?

    private let session: Session
    private let cluster: ClusterOptions
    private let style: Style
    private let counter: LiveLine?
    private let line: LiveLine?
    private var count: Int = 0

    init(_ style: Style, _ session: Session, _ cluster: ClusterOptions) {
        (self.style, self.session, self.cluster) = (style, session, cluster)
        counter = style == .summary ? LiveLine(isSaidOnPipes: false) : nil
        line = style == .quiet ? nil : LiveLine(isSaidOnPipes: true)
    }

    static func confirm() -> Bool {
        Standard.write("Restore? [y/N] ")
        return ["y", "yes"].contains(readLine()?.lowercased())
    }

    func show(_ event: RestoreConsole.Event) {
        switch event {
        case .savedPoint(let path):
            let command: String =
                RestorePoint.undoCommand(
                    path,
                    flags: [
                        "--encryption-key-file": keyFile, "--kubeconfig": cluster.kubeconfig,
                        "--context": cluster.context, "--server": cluster.server,
                    ]) + undoSuffix
            undoCommand = command
            if style != .quiet { Standard.say("To undo this, run: " + command) }
        case .wrote(let record):
            count += 1
            counter?.show("restoring: \(count) of \(total) objects")
            if style == .objects { session.show(record, isDryRun: false) }
        case .wroteAll(let records) where style == .objects:
            Standard.say(records.summary(isDryRun: false))
        case .wroteAll(let records):
            counter?.end(records.summary(isDryRun: false))
            for record in records where record.error != nil {
                session.show(record, isDryRun: false)
            }
        case .saving(_, let text), .waiting(let text): line?.show(PlainText.line(text))
        case .saved(let claim, let message), .volumeRestored(let claim, let message):
            line?.end(PlainText.line(label(claim) + message))
        case .volumeFailed(let claim, let reason):
            show(.error((style == .claim ? "" : label(claim)) + reason))
        case .volumeDeferred(let claim):
            line?.end()
            if style != .quiet {
                Standard.say(label(claim) + "gets its data before its first pod starts")
            }
        case .workloadReady(let name): line?.end("\(name) is ready")
        case .unready(let names):
            session.attempt {
                session.explain(
                    try names.map {
                        ObjectPlace(
                            try session.directory.kind(named: $0.kind),
                            namespace: $0.namespace ?? "", name: $0.name)
                    })
            }
        case .note(let text): Standard.complain(PlainText.line(text))
        case .warning(let text): Standard.complain(PlainText.line("Warning: " + text))
        case .error(let text):
            line?.end()
            session.tell(PlainText.line("error: " + text))
        }
    }

    func end() { line?.end() }

    private func label(_ claim: ObjectName) -> String {
        style == .claim
            ? "persistentvolumeclaim/\(claim.name) "
            : "volume \(claim.namespace ?? "")/\(claim.name): "
    }
}

extension Session {
    /// Restores the data of one claim, or one path of it.
    func restoreClaim(_ given: RestoreSpec, _ cluster: ClusterOptions) throws {
        var spec: RestoreSpec = given
        spec.awaitsNodes = false
        let progress = RestoreProgress(.claim, self, cluster)
        defer { progress.end() }
        var console = RestoreConsole(
            review: { preview in
                Standard.say(
                    (preview.records.compactMap(\.volume) + preview.remarks).map {
                        PlainText.line($0)
                    })
                for (claim, backup) in preview.backups where given.options.isDryRun {
                    Standard.say(
                        "persistentvolumeclaim/\(claim.name) would be restored from \(backup.summary)"
                    )
                }
            }, show: progress.show)
        console.confirm = RestoreProgress.confirm
        try restore(spec, console)
    }
}
