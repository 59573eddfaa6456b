import TestThreads
import Testing

@testable import EndToEndSupport

/// Keelson's verbs against the transcripts of kubectl, which `KubectlTranscriptTests` records.
@Suite(.ownThreads) struct TranscriptTests {
    @Test func `there are transcripts and a kubectl`() {
        #expect(TranscriptFolder.kubectls.names.count >= 10)
        #expect(TranscriptFolder.keelsons.names.count >= 2)
        #expect(!Programs.kubectls.isEmpty, "no kubectl: run `make tools`")
    }

    /// The verbs that keelson has, and the flags and messages in which it differs on purpose
    /// (docs/guides/APPLICATIONS.md); calls with these go to kubectl even so.
    private static let ownVerbs =
        "get*|create*|delete*|scale*|label*|annotate*|patch*|set' 'image*|apply' '-*|wait*"
        + "|rollout*|events*|api-resources*|diff*|describe*|explain*|-n*"
    private static let otherwise = "*go-template*|*--kustomize*|get' 'boats"
    /// custom.txt has kubectl's own words for a refused patch, and relies on its cache of kinds.
    private static let otherwiseOfCustom = otherwise + "|apply' '--filename*"

    /// Where keelson says more than kubectl: the places of fields.
    private static func inKubectlsWords(_ output: String) -> String {
        output.replacing(#/(?m)^\S+:\d+:\d+: .*\n/#, with: "")
            .replacing(#/(STDIN|\S+[.]yaml):\d+:\d+: /#, with: "")
            .replacing("yaml: line 4, column 1:", with: "yaml: line 3:")
    }

    @Test(arguments: TranscriptFolder.kubectls.names)
    func `keelson says what kubectl says`(_ name: String) throws {
        let transcript = Transcript(parsing: try TranscriptFolder.kubectls.read(name))
        let plane = try ControlPlane()
        let otherwise = name == "custom.txt" ? Self.otherwiseOfCustom : Self.otherwise
        for step in transcript.steps {
            let answer = try plane.shell(step.line, keelson: Self.ownVerbs, but: otherwise)
            var output = TranscriptNames.normalize(
                Self.inKubectlsWords(answer.output), port: plane.apiPort,
                scratch: plane.scratch.path)
            if answer.exitCode != 0 { output.append("[exit \(answer.exitCode)]") }
            let isSame = TranscriptNames.areSame(step.output, output)
            #expect(isSame, "$ \(step.line)\n\(Transcript.difference(step.output, output))")
        }
    }

    @Test func `only ages of minutes may move the columns behind them`() {
        let recorded = ["NAME   AGE   KIND", "a      AGE   odd"]
        func isSame(_ said: String...) -> Bool { TranscriptNames.areSame(recorded, said) }
        #expect(isSame("NAME   AGE   KIND", "a      AGE   odd"))
        #expect(isSame("NAME   AGE    KIND", "a      2m1s   odd"))
        #expect(isSame("NAME   AGE    KIND", "a      104s   odd"))
        #expect(!isSame("NAME   AGE    KIND", "a      AGE    odd"))
        #expect(!isSame("NAME   AGE    KIND", "a      2m1s   even"))
    }

    @Test func `a transcript is written as it was read`() {
        let text = "# A.\n\n# B.\n$ one <<END\n> x\n> END\n1\n\n2\n\n# C.\n$ two\n$ three\n3\n"
        let transcript = Transcript(parsing: text)
        #expect(transcript.text == text)
        #expect(transcript.steps.map(\.line) == ["one <<END\nx\nEND", "two", "three"])
        #expect(transcript.steps.map(\.output) == [["1", "", "2"], [], ["3"]])
    }
}
