import Foundation
import TestThreads
import Testing

@testable import EndToEndSupport

@Suite(.ownThreads) struct HelpTests {
    private struct Command: Decodable {
        var commandName: String
        var shouldDisplay: Bool?
        var subcommands: [Command]?

        /// The words of each command below it that does something itself.
        var leaves: [[String]] {
            guard shouldDisplay != false, commandName != "help" else { return [] }
            guard let subcommands, !subcommands.isEmpty else { return [[commandName]] }
            return subcommands.flatMap(\.leaves).map { [commandName] + $0 }
        }
    }

    private struct Dump: Decodable {
        var command: Command
    }

    @Test func `the summary fits two screens, and leads to every command`() throws {
        let summary = try ChildProcess.run([Programs.keelson, "--help"])
        #expect(summary.output.count { $0 == "\n" } <= 48)
        #expect(summary.output.contains("keelson status"))
        let words = summary.output.split(whereSeparator: \.isWhitespace).map(String.init)
        let store = try ChildProcess.run([Programs.keelson, "store", "--help"]).output
        let dump = try ChildProcess.run([Programs.keelson, "--experimental-dump-help"]).output
        let leaves = try JSONDecoder().decode(Dump.self, from: Data(dump.utf8)).command.leaves
        for name in Set(leaves.map { $0[1] }) where !words.contains(name) {
            #expect(store.contains("keelson store \(name):"))
            let help = try ChildProcess.run([Programs.keelson, "store", name, "--help"]).output
            #expect(try help == ChildProcess.run([Programs.keelson, name, "--help"]).output)
        }
    }

    @Test func `the connection flags are described only on request`() throws {
        #expect(
            try !ChildProcess.run([Programs.keelson, "get", "--help"]).output.contains(
                "--client-key"))
        #expect(
            try ChildProcess.run([Programs.keelson, "get", "--help-hidden"]).output.contains(
                "--client-key"))
    }

    @Test(arguments: [("undo", "restore"), ("diagnose", "status")])
    func `a synonym gets a suggestion`(word: String, meant: String) throws {
        #expect(try ChildProcess.run([Programs.keelson, word]).errors.contains("\t" + meant))
    }

    @Test func `the help of every command has an example`() throws {
        let dump = try ChildProcess.run([Programs.keelson, "--experimental-dump-help"]).output
        let leaves = try JSONDecoder().decode(Dump.self, from: Data(dump.utf8)).command.leaves
        #expect(leaves.count > 70)
        for words in leaves {
            let name = words.joined(separator: " ")
            let help = try ChildProcess.run([Programs.keelson] + words.dropFirst() + ["--help"])
            let examples = help.lines.filter {
                $0.contains(name) && !$0.lowercased().hasPrefix("usage:")
            }
            #expect(!examples.isEmpty, "\(name) has no example")
            let block = help.output.components(separatedBy: "\n\n").first {
                $0.hasPrefix("keelson ")
            }
            #expect(block?.contains("\n-") != true, "an example of \(name) is wrapped")
            #expect(
                help.lines.filter(["OPTIONS:", "CONNECTION:"].contains).first != "CONNECTION:",
                "\(name)")
        }
    }
}
