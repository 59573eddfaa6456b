import TestThreads
import Testing

@testable import EndToEndSupport

@Suite(.ownThreads) struct ReleasedRecordingTests {
    @Test(arguments: [
        (Released.fourth, "r260"), (.fifth, "r248"), (.sixth, "r248"), (.seventh, "r260"),
        (.eighth, "r260"),
    ])
    func `a released recording verifies, and has each version of an object`(
        release: Released, last: String
    ) throws {
        let scratch = try Scratch()
        try release.unpack("recording", into: scratch)
        let script = """
            cd '\(scratch.path)'
            key=--encryption-key-file=recording.key
            "$0" snapshot verify recording $key > /dev/null
            for moment in "$(cat recording.moment)" \(last); do
                "$0" get configmap settings -n default -o 'jsonpath={.data.colour},' --at "$moment" --from recording $key
            done
            """
        let answer = try ChildProcess.run(["/bin/sh", "-ec", script, Programs.keelson])
        #expect(answer.output == "red,blue,", "\(answer.errors)")
    }
}
