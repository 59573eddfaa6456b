import ArgumentParser
import Glibc
import Storage

/// What `--backup-continuous` costs writers.
struct ContinuousBackupBenchmark: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "continuous-backup",
        abstract: "Measures writes with and without continuous backup, in turns.",
        discussion: """
            One member, new in each turn, with every write synced. The archive is encrypted and \
            goes to the same disk. The order alternates, so that drift cancels out.
            """)

    @Option(help: "Numbers of clients, each of which waits for its response.")
    var clients: [Int] = [1, 100]
    @Option(help: "Length of each measurement, after a warm-up.") var seconds: Double = 3
    @Option(help: "Pairs of measurements.") var rounds: Int = 10
    @Option(help: "The keelson to measure.") var keelson: String = ".build/release/keelson"
    @Option(help: "A directory on the disk to measure.") var directory: String = "."

    func validate() throws {
        guard clients.allSatisfy({ 1...1_000 ~= $0 }), 0.1...3_600 ~= seconds, 2...100 ~= rounds
        else { throw ValidationError("a number is out of its range") }
    }

    func run() throws {
        Interruption.install()
        print(Machine.description)
        var report: Report = Report(filter: "")
        for count in clients {
            var rates: [Bool: [Double]] = [:]
            for round in 0..<rounds {
                for archives in [round % 2 == 0, round % 2 == 1] {
                    rates[archives, default: []].append(try rate(count, archives, seed: round + 1))
                }
            }
            let kept: [Double] = zip(rates[true] ?? [], rates[false] ?? []).map { $0 / max(1, $1) }
            let mean: Double = Self.mean(kept)
            let variance: Double = Self.mean(kept.map { ($0 - mean) * ($0 - mean) })
            let error: Double = (variance / Double(rounds - 1)).squareRoot()
            report.add(
                "writes kept, \(count) clients",
                "\(rounded(100 * mean)) % of \(grouped(Int(Self.mean(rates[false] ?? []))))/s, "
                    + "standard error \(rounded(100 * error))", goal: "95 % or more", mean >= 0.95)
        }
    }

    private func rate(_ clients: Int, _ archives: Bool, seed: Int) throws -> Double {
        let folder: FolderTree = FolderTree(path: "\(directory)/.benchmark-archive-\(getpid())")
        try folder.make()
        defer { folder.remove() }
        var contender: Contender = try Contender(executable: keelson, folder: folder.path)
        if archives {
            let key: String = folder.path + "/key"
            try PosixDisk().open(key, .new).write(Array(repeating: 1, count: 32), at: 0)
            contender.leadingArguments += [
                "--backup-dir", folder.path + "/backups", "--backup-continuous",
                "--encryption-key-file", key,
            ]
        }
        let cluster: ServerCluster = try ServerCluster(
            contender, memberCount: 1, folder: FolderTree(path: folder.path + "/store"))
        defer { cluster.discard() }
        try cluster.start()
        let figures: LoadFigures = try ClosedLoop(
            cluster, .put, clients: clients, seed: UInt64(seed)
        ).run(seconds: seconds, warmUpSeconds: 0.5)
        if let problem = figures.firstError { throw ValidationError("a write failed: \(problem)") }
        cluster.stop()
        guard !archives || PosixDisk().exists(folder.path + "/backups/segments") else {
            throw ValidationError("nothing was archived")
        }
        return figures.perSecond
    }

    private static func mean(_ values: [Double]) -> Double {
        values.reduce(0, +) / Double(max(1, values.count))
    }
}
