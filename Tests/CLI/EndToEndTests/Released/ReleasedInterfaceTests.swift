import Foundation
import TestSupport
import TestThreads
import Testing

@testable import EndToEndSupport

/// Programs written against a release keep working.
@Suite(.ownThreads) struct ReleasedInterfaceTests {
    @Test func `every released subcommand and flag is still there`() throws {
        #expect(try missing(from: "commands.txt", ["commands", Programs.keelson]) == [])
    }

    /// A changed declaration counts as missing: keep the old one beside the new.
    @Test func `every released declaration of the libraries is still there`() throws {
        let arguments = [
            "library", BuiltPrograms.besideTests("Modules"), Programs.root + "/Sources",
        ]
        #expect(try missing(from: "library.txt", arguments) == [])
    }

    private func missing(from file: String, _ arguments: [String]) throws -> [String] {
        var released: Set<String> = []
        for release in Released.allCases {
            let lines = try String(contentsOfFile: release.path(file), encoding: .utf8)
                .split(separator: "\n").map(String.init)
            #expect(lines.count > 500)
            released.formUnion(lines)
        }
        let script = Programs.root + "/Tests/CLI/EndToEndTests/Python/interface.py"
        let path = ProcessInfo.processInfo.environment["PATH"] ?? ""
        let answer = try ChildProcess.run(
            ["/usr/bin/env", "PATH=" + path, "/usr/bin/python3", script] + arguments,
            within: .seconds(600))
        try #require(answer.exitCode == 0, "\(answer.errors)")
        return released.subtracting(answer.lines).sorted()
    }
}
