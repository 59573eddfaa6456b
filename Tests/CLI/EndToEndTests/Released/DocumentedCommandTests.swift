import TestThreads
import Testing

@testable import EndToEndSupport

/// A program that follows the user docs keeps working, or the changelog has its upgrade step.
@Suite(.ownThreads) struct DocumentedCommandTests {
    @Test(arguments: [[], Released.allCases.suffix(1).map(\.rawValue)])
    func `the commands and flags of today's docs and of the last release's exist`(commit: [String])
        throws
    {
        let script = Programs.root + "/Tests/CLI/EndToEndTests/Python/documented.py"
        let answer = try ChildProcess.run(
            [
                "/usr/bin/env", "PATH=/usr/bin:/bin", "/usr/bin/python3", script, Programs.keelson,
                Programs.root,
            ] + commit)
        try #require(answer.exitCode == 0, "\(answer.errors)")
        #expect(answer.lines.filter { !$0.isEmpty } == [])
    }
}
