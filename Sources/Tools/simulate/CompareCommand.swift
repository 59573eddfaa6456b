internal import ArgumentParser
internal import Foundation
internal import Simulator

struct CompareCommand: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "compare", abstract: "Measures Raft and both modes of Paxos on the same seeds."
    )

    @Option(help: "Seeds for each figure; recovery takes five times as many.")
    var seeds: UInt64 = 3

    @Option(help: "The Sources directory, for the line counts.")
    var sources: String = "Sources"

    func validate() throws {
        guard (1...1_000).contains(seeds) else { throw ValidationError("--seeds is 1 to 1000") }
    }

    func run() throws {
        let lines: [Int] = try Consensus.allCases.map(lineCount)
        let columns: [[(name: String, text: String)]] = try [3, 5].flatMap { members in
            try zip(Consensus.allCases, lines).map { consensus, count in
                try figures(Comparison(consensus, members: members, seeds: 1...seeds))
                    + [("lines of code", "\(count)")]
            }
        }
        say("| members | 3: Raft | Multi-Paxos | leaderless | 5: Raft | Multi-Paxos | leaderless |")
        say("|---|--:|--:|--:|--:|--:|--:|")
        for (row, cell) in columns[0].enumerated() {
            say("| \(cell.name) | " + columns.map { $0[row].text }.joined(separator: " | ") + " |")
        }
    }

    private func figures(_ comparison: Comparison) throws -> [(name: String, text: String)] {
        let one: Comparison.Figures = try comparison.atLeader(clients: 1)
        let many: Comparison.Figures = try comparison.atLeader(clients: 15)
        let lossy: Comparison.Figures = try comparison.atLeader(clients: 15, lossPercent: 5)
        let rows: [(name: String, value: Double, digits: Int)] = [
            ("1 client: messages a write", one.messagesPerWrite, 1),
            ("1 client: bytes a write", one.bytesPerWrite, 0),
            ("1 client: syncs a write", one.syncsPerWrite, 1),
            ("1 client: median latency, ms", one.medianMilliseconds, 1),
            ("the same at a follower", try comparison.atFollower().medianMilliseconds, 1),
            ("15 clients: messages a write", many.messagesPerWrite, 1),
            ("15 clients: bytes a write", many.bytesPerWrite, 0),
            ("15 clients: syncs a write", many.syncsPerWrite, 2),
            ("15 clients: writes/s", many.writesPerSecond, 0),
            ("the same with 5 % loss", lossy.writesPerSecond, 0),
            ("the same at all members", try comparison.competing(clients: 15).writesPerSecond, 0),
            ("leader lost: next write, ms", try comparison.recoveryMilliseconds(), 0),
        ]
        return rows.map { ($0.name, String(format: "%.\($0.digits)f", $0.value)) }
    }

    /// Lines that are neither blank nor comments, without the files of features that another
    /// column lacks.
    private func lineCount(_ consensus: Consensus) throws -> Int {
        let directory: String = sources + (consensus == .raft ? "/Store/Raft" : "/Tools/Paxos")
        let excluded: [String] =
            switch consensus {
            case .raft: ["Membership.swift", "Snapshot.swift", "Invariants.swift"]
            case .multiPaxos: ["Leaderless.swift", "Describing.swift", "Mutation.swift"]
            case .leaderlessPaxos: ["Leader.swift", "Describing.swift", "Mutation.swift"]
            }
        return try FileManager.default.subpathsOfDirectory(atPath: directory)
            .filter { $0.hasSuffix(".swift") && !excluded.contains(where: $0.hasSuffix) }
            .flatMap {
                try String(contentsOfFile: directory + "/" + $0, encoding: .utf8)
                    .split(separator: "\n")
            }
            .count { !$0.drop(while: \.isWhitespace).hasPrefix("//") }
    }
}
