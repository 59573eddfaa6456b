import ArgumentParser
import Glibc
import Storage

/// What backups cost those who write meanwhile.
struct BackupBenchmark: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "backup",
        abstract: "Measures writes with and without backups under way, in turns.",
        discussion: """
            One member on this machine, every write synced, new in each turn. Writes are measured \
            alone, with backups and alone again, since the store grows meanwhile; what is kept \
            counts from the mean of the two. With backups means that one follows the other \
            without a pause, which nobody does: the server reads and sends the store, and \
            `keelson snapshot save` beside it receives, verifies and syncs it.
            """)

    @Option(help: "How many keys the store holds at first.")
    var keys = 200_000

    @Option(help: "Clients that write, each waiting for its answer.")
    var clients = 100

    @Option(help: "How long each measurement takes; a warm-up comes before.")
    var seconds = 8.0

    @Option(help: "How many turns there are: one alone may be off by a fifth on a shared machine.")
    var rounds = 12

    @Option(help: "Seconds between the starts of two backups; 0 for no pause.")
    var every = 0

    @Option(help: "The keelson to measure.")
    var keelson = ".build/release/keelson"

    @Option(help: "A folder on the disk to be measured; a temporary one in it is used and removed.")
    var directory = "."

    func validate() throws {
        guard 1_000...10_000_000 ~= keys, 1...1_000 ~= clients, 0.1...3_600 ~= seconds,
            1...100 ~= rounds, 0...3_600 ~= every
        else { throw ValidationError("a number is out of its range") }
    }

    func run() throws {
        Interruption.install()
        let folder = FolderTree(path: "\(directory)/.benchmark-backup-\(getpid())")
        try folder.make()
        defer { folder.remove() }
        let contender = try Contender(executable: keelson, folder: folder.path)
        print(Machine.description)
        var turns: [Turn] = []
        for round in 1...rounds {
            let turn = try measure(round, contender, folder)
            let kept = rounded(100 * turn.kept)
            print("turn \(round): \(kept) % beside backups, \(turn.backups) finished")
            turns.append(turn)
        }
        report(turns)
    }

    /// What was measured on one store.
    private struct Turn {
        /// Before the backups and after them.
        var alone: [LoadFigures] = []
        var beside = LoadFigures()
        /// Backups that were finished meanwhile.
        var backups = 0

        /// The part of the writes that backups leave.
        var kept: Double {
            let perSecond = alone.reduce(0) { $0 + $1.perSecond } / Double(max(1, alone.count))
            return beside.perSecond / max(1, perSecond)
        }
    }

    private func measure(
        _ round: Int, _ contender: Contender, _ folder: FolderTree
    ) throws -> Turn {
        let cluster = try ServerCluster(
            contender, memberCount: 1, folder: FolderTree(path: "\(folder.path)/store"))
        defer { cluster.discard() }
        try cluster.start()
        _ = try ClosedLoop(cluster, .fill(keys: keys), clients: 1_000, seed: 1).runToEnd()
        var turn = Turn()
        for withBackups in [false, true, false] {
            try Interruption.pause(milliseconds: 500)
            let saving = withBackups ? try startSaving(cluster, folder) : nil
            defer { saving?.end() }
            let load = try ClosedLoop(cluster, .put, clients: clients, seed: UInt64(round))
            let measured = try load.run(seconds: seconds, warmUpSeconds: 1)
            if withBackups {
                turn.beside = measured
                turn.backups = count(folder)
                // One may take longer than the turn, but there must have been one.
                let isUnderWay = PosixDisk().exists(folder.path + "/backup.part")
                guard turn.backups > 0 || isUnderWay else {
                    throw ValidationError("no backup: " + TextFile.read(folder.path + "/said"))
                }
            } else {
                turn.alone.append(measured)
            }
        }
        return turn
    }

    private func startSaving(
        _ cluster: ServerCluster, _ folder: FolderTree
    ) throws -> ServerProcess {
        let endpoint = "http://127.0.0.1:\(cluster.clientPorts[0])"
        let file = folder.path + "/backup"
        let script = """
            : > '\(folder.path)/log'
            while :; do
                sleep \(every) &
                '\(keelson)' snapshot save '\(file)' --force --endpoints \(endpoint) \
                    && echo saved >> '\(folder.path)/log'
                wait
            done
            """
        return try ServerProcess(
            "/bin/sh", ["-c", script], logPath: folder.path + "/said")
    }

    private func count(_ folder: FolderTree) -> Int {
        TextFile.read(folder.path + "/log").split(separator: "\n").count
    }

    private func report(_ turns: [Turn]) {
        let alone = LoadFigures.median(turns.flatMap(\.alone))
        let beside = LoadFigures.median(turns.map(\.beside))
        let backups = turns.reduce(0) { $0 + $1.backups }
        var report = Report(filter: "")
        func line(_ figures: LoadFigures) -> String {
            "\(grouped(Int(figures.perSecond)))/s, p50 \(rounded(figures.p50)) us, "
                + "p99 \(rounded(figures.p99)) us"
        }
        report.add("puts, \(clients) clients", line(alone), goal: "", nil)
        report.add("puts beside backups, \(backups) finished", line(beside), goal: "", nil)
        let count = Double(turns.count)
        let mean = turns.reduce(0) { $0 + $1.kept } / count
        let squares = turns.reduce(0) { $0 + ($1.kept - mean) * ($1.kept - mean) }
        let error = (squares / max(1, count - 1) / count).squareRoot()
        report.add(
            "writes kept", "\(rounded(100 * mean)) %, standard error \(rounded(100 * error))",
            goal: "90 % or more", mean >= 0.9)
        if let problem = alone.firstError ?? beside.firstError { print("errors: \(problem)") }
    }
}
