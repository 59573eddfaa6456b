import TestThreads
import Testing

@testable import EndToEndSupport

/// What stock kubectl says to its user on Keelson; `make golden` records it anew, with the oldest
/// kubectl. Read the diff.
@Suite(.ownThreads) struct KubectlTranscriptTests {
    struct Reading: Sendable, CustomTestStringConvertible {
        var name: String
        var tool: Programs.Tool

        var testDescription: String { "\(name) with kubectl \(tool)" }
    }

    private static let readings = TranscriptFolder.kubectls.names.flatMap { name in
        Programs.kubectls.prefix(TranscriptFolder.isRecording ? 1 : Int.max)
            .map { Reading(name: name, tool: $0) }
    }

    @Test(arguments: readings)
    func `kubectl says what is recorded`(_ reading: Reading) throws {
        let isRecording = TranscriptFolder.isRecording
        var transcript = Transcript(parsing: try TranscriptFolder.kubectls.read(reading.name))
        let plane = try ControlPlane(reading.tool)
        for position in transcript.steps.indices {
            let step = transcript.steps[position]
            let answer = try plane.shell(step.line)
            var output = TranscriptNames.normalize(
                answer.output, port: plane.apiPort, scratch: plane.scratch.path)
            if answer.exitCode != 0 { output.append("[exit \(answer.exitCode)]") }
            if isRecording {
                transcript.steps[position].output = output
            } else {
                let isSame = TranscriptNames.areSame(step.output, output)
                #expect(isSame, "$ \(step.line)\n\(Transcript.difference(step.output, output))")
            }
        }
        if isRecording { try TranscriptFolder.kubectls.write(transcript.text, to: reading.name) }
    }
}
