internal import HostSystem
internal import Primitives
internal import ResourceModel

/// Backups, restores, undos and lost machines, chosen by the seed. After each, the applications have either all
/// their rows, or exactly those that the command has promised.
final class BackupLife {
    private struct Backup {
        /// What `--to` takes.
        let moment: String
        /// The volumes were saved between these times.
        let start: Int64
        let end: Int64
    }

    private let team: BackupTeam
    /// Those that were reported as complete.
    private var backups: [Backup] = []
    private var count: Int = 0
    private var hasLostMachine: Bool = false

    private var story: Story { team.story }

    init(_ team: BackupTeam) { self.team = team }

    private func pick(_ bound: Int) -> Int { Scheduler.shared.random.below(bound) }

    /// The application, if a fault is to strike.
    private func maybe(_ ledger: Ledger) -> Ledger? { pick(5) < 3 ? ledger : nil }

    func run(steps: Int) throws {
        try team.found()
        try backUp(disturbing: nil)
        for _ in 0..<steps {
            block(for: .milliseconds(pick(9_000)))
            let ledger: Ledger = team.ledgers[pick(team.ledgers.count)]
            switch pick(10) {
            case 0, 1: try backUp(disturbing: maybe(ledger))
            case 2, 3, 4:
                try restore(ledger, to: backups[pick(backups.count)], disturbing: maybe(ledger))
            case 5: try restoreScheduled(ledger)
            case 6, 7: try deleteNamespace(of: ledger)
            case 8: try restoreFile(of: ledger)
            default: try loseMachine(of: ledger)
            }
        }
        story.tell("a name still gives its rows")
        try restore(
            team.ledgers[pick(team.ledgers.count)], to: backups[pick(backups.count)],
            disturbing: nil)
    }

    private func backUp(disturbing victim: Ledger?) throws {
        count += 1
        let (name, start): (String, Int64) = ("backup-\(count)", Ledger.now)
        if try team.keelson("backup now " + name, disturbing: victim).isSuccess {
            backups.append(Backup(moment: name, start: start, end: Ledger.now))
        }
        try team.settle()
    }

    /// A scheduled backup holds the rows of its own run, which began an interval after the one before.
    private func restoreScheduled(_ ledger: Ledger) throws {
        block(for: .seconds(BackupTeam.intervalSeconds + 15))
        let listed: [JSON] = try team.desk.list("/keelson/v1/history/backups").filter {
            $0["name"] == nil
        }
        let times: [Int64] = listed.compactMap { Timestamp.seconds($0.string("time")) }
        guard times.count > 1, listed[0]["state"] == "complete" else { return }
        let backup = Backup(
            moment: listed[0].string("time"),
            start: (times[1] + BackupTeam.intervalSeconds - 1) * 1_000,
            end: (times[0] + 1) * 1_000)
        try restore(ledger, to: backup, disturbing: maybe(ledger))
    }

    private func restore(_ ledger: Ledger, to backup: Backup, disturbing victim: Ledger?) throws {
        let line: String =
            "restore -n \(ledger.namespace) --to \(backup.moment) --overwrite-volumes"
        let wanted: Set<Int> = ledger.states(from: backup.start, until: backup.end)
        guard var last = try overwrite(ledger, line, wanted: wanted, disturbing: victim) else {
            return
        }
        // An undo loses no row, and can be undone in turn.
        for _ in 0..<pick(3) {
            block(for: .milliseconds(pick(2) == 0 ? 2_000 : pick(70_000)))
            guard
                let undone = try overwrite(
                    ledger, "restore --undo " + last.point, wanted: [last.replaced],
                    disturbing: maybe(ledger))
            else { return }
            last = undone
        }
    }

    /// - Returns: the restore point and the state that it has replaced; nil if the data was left as it was.
    private func overwrite(
        _ ledger: Ledger, _ line: String, wanted: Set<Int>, disturbing victim: Ledger?
    )
        throws -> (point: String, replaced: Int)?
    {
        ledger.expectChanges()
        let result: BackupTeam.Result = try team.keelson(line + " --yes", disturbing: victim)
        try team.settle()
        let changes: [Ledger.Change] = ledger.takeChanges()
        guard let first = changes.first else {
            if result.isSuccess {
                story.fail("restore", "the command has succeeded, and the rows are not back")
            }
            return nil
        }
        guard changes.count == 1, wanted.contains(first.to) else {
            story.fail(
                "restore",
                "\(ledger.namespace) has had \(changes), and should have one of \(wanted.sorted())")
        }
        guard result.text(after: "nothing was changed") == nil,
            let point = result.text(after: "keelson restore --undo ")?.split(separator: " ").first
        else { story.fail("undo", "the rows were replaced, and no undo was printed") }
        return (String(point), first.from)
    }

    /// The node keeps the directory, so no row is lost.
    private func deleteNamespace(of ledger: Ledger) throws {
        let path: String = "/api/v1/namespaces/" + ledger.namespace
        let note: JSON = ["metadata": ["annotations": ["noted": .string("\(Ledger.now)")]]]
        let revision: String = try team.desk.request("PATCH", path, note).string(
            "metadata.resourceVersion")
        story.tell("delete the namespace \(ledger.namespace) by mistake")
        try team.desk.request("DELETE", path)
        guard
            team.admin.wait(
                seconds: 120, for: { (try? team.desk.request("GET", path, unless: 404)) == .null })
        else { story.fail("request", "the namespace does not go") }
        block(for: .milliseconds(pick(5_000)))
        let line: String = "restore -n \(ledger.namespace) --to r\(revision) --yes"
        if try !team.keelson(line, disturbing: maybe(ledger)).isSuccess {
            block(for: .seconds(60))
            _ = try team.keelson(line)
        }
        try team.settle()
    }

    /// It loses no row either.
    private func restoreFile(of ledger: Ledger) throws {
        story.tell("delete a file of \(ledger.namespace) by mistake")
        try HostFiles.remove(ledger.path(of: Ledger.photo))
        let line: String =
            "restore pvc/\(Ledger.claim) -n \(ledger.namespace) --to \(backups[0].moment) --path \(Ledger.photo)"
        let isSuccess: Bool = try team.keelson(line, disturbing: maybe(ledger)).isSuccess
        try team.settle()
        if !isSuccess, HostFiles.text(ledger.path(of: Ledger.photo)) == nil {
            _ = try team.keelson(line)
        }
        guard HostFiles.text(ledger.path(of: Ledger.photo)) == " 1" else {
            story.fail("restore", "the file is not back")
        }
    }

    /// The rows since the backup that the command names are lost, and no others.
    private func loseMachine(of ledger: Ledger) throws {
        guard !exchange(&hasLostMachine, with: true), let machine = ledger.place?.machine else {
            return
        }
        let affected: [Ledger] = team.ledgers.filter { $0.place?.machine === machine }
        let hasFreshBackup: Bool = pick(2) == 0
        if hasFreshBackup { try backUp(disturbing: nil) }
        block(for: .milliseconds(pick(20_000)))
        story.tell("\(machine.name) is lost for good")
        team.cluster.discard(machine)
        block(for: .seconds(60))
        var promises: [Set<Int>] = []
        for ledger in affected {
            ledger.expectChanges()
            let result: BackupTeam.Result = try team.keelson(
                "volume move \(Ledger.claim) -n \(ledger.namespace)")
            guard
                let seconds = result.text(after: "as of the backup of ").flatMap({
                    Timestamp.seconds(String($0.prefix(20)))
                })
            else { story.fail("restore", "the command has not said which rows are lost") }
            let floor: Int64 = hasFreshBackup ? backups[backups.count - 1].start : 0
            // A backup is dated when it ends.
            promises.append(
                ledger.states(
                    from: max(floor, (seconds - 60) * 1_000), until: (seconds + 1) * 1_000))
        }
        try team.settle()
        for (ledger, wanted) in zip(affected, promises) {
            let changes: [Ledger.Change] = ledger.takeChanges()
            guard changes.count <= 1, changes.allSatisfy({ wanted.contains($0.to) }) else {
                story.fail(
                    "restore",
                    "\(ledger.namespace) has had \(changes), and should have one of \(wanted.sorted())"
                )
            }
        }
    }
}
