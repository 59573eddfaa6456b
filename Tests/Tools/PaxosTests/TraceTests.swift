import Foundation
import Paxos
import Primitives
import Testing

/// Each file in Traces is a script with its own output: lines with `>` are commands, indented lines
/// are what followed.
@Suite struct TraceTests {
    @Test(arguments: ["normal-round", "half-chosen-value", "duelling-proposers", "leader-change"])
    func `the script gives the recorded trace`(name: String) throws {
        let file = URL(fileURLWithPath: #filePath).deletingLastPathComponent()
            .appendingPathComponent("Traces/\(name).txt")
        let recorded = try String(contentsOf: file, encoding: .utf8)
        var cluster = ScriptedCluster()
        for line in recorded.split(separator: "\n", omittingEmptySubsequences: false)
        where !line.hasPrefix(" ") {
            cluster.trace.append(String(line))
            if line.hasPrefix("> ") { try cluster.run(line.split(separator: " ").map(String.init)) }
        }
        let found = cluster.trace.joined(separator: "\n")
        if ProcessInfo.processInfo.environment["KEELSON_REWRITE_GOLDEN"] != nil {
            try found.write(to: file, atomically: true, encoding: .utf8)
        } else {
            #expect(found == recorded)
        }
    }
}

/// Three members whose disks sync at once. Messages between them wait for the script.
private struct ScriptedCluster {
    var trace: [String] = []
    private var mode = PaxosConfiguration.Mode.leaderless
    private var nodes: [UInt64: PaxosNode] = [:]
    private var disks: [UInt64: [PaxosRecord]] = [:]
    private var network: [PaxosMessage] = []

    mutating func run(_ words: [String]) throws {
        let members = words.compactMap { UInt64($0) }
        switch words[1] {
        case "start":
            if words[2] == "leader" { mode = .leader }
            for member in members {
                let configuration = PaxosConfiguration(
                    id: PeerID(member), members: [1, 2, 3].map { PeerID($0) }, mode: mode)
                nodes[member] = PaxosNode(configuration, records: disks[member] ?? [])
            }
        case "crash":
            nodes[members[0]] = nil
            network.removeAll { $0.from.rawValue == members[0] }
        case "propose": step(members[0], .propose([Bytes(words[3].utf8)]))
        case "retry": step(members[0], .backoffElapsed)
        case "timeout":
            let count = network.count
            for _ in 0..<20 where network.count == count { step(members[0], .tick) }
        case "deliver", "drop":
            let isMeant = { (message: PaxosMessage) in
                [message.from.rawValue, message.to.rawValue] == members
            }
            let messages = network.filter(isMeant)
            try #require(!messages.isEmpty, "nothing is in flight: \(words)")
            network.removeAll(where: isMeant)
            for message in messages { deliver(message, isLost: words[1] == "drop") }
        case "settle": while !network.isEmpty { deliver(network.removeFirst()) }
        default: Issue.record("unknown command: \(words)")
        }
    }

    private mutating func deliver(_ message: PaxosMessage, isLost: Bool = false) {
        let isLost = isLost || nodes[message.to.rawValue] == nil
        let text = message.text { String(decoding: $0, as: UTF8.self) }
        trace.append("    \(message.from) -> \(message.to)  \(text)\(isLost ? "  (lost)" : "")")
        if !isLost { step(message.to.rawValue, .message(message)) }
    }

    private mutating func step(_ member: UInt64, _ input: PaxosInput) {
        guard let output = nodes[member]?.step(input) else { return }
        disks[member, default: []] += output.records
        for command in output.commands {
            trace.append("    \(member) applies \(String(decoding: command, as: UTF8.self))")
        }
        if output.backoffNanoseconds != nil { trace.append("    \(member) backs off") }
        network += output.messages.filter { $0.to != $0.from }
        for message in output.messages where message.to == message.from { deliver(message) }
        if let mark = output.syncMark {
            trace.append("    \(member) syncs")
            step(member, .persisted(mark))
        }
    }
}
