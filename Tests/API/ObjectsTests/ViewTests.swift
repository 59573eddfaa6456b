import Foundation
import Objects
import ResourceModel
import TestSupport
import Testing

@Suite struct ViewTests {
    @Test func `the generated views are current`() throws {
        let directory = BuiltPrograms.root + "/Sources/API/Objects/Generated/"
        let sources = ViewGenerator.sources()
        let library = (
            "../../../Controllers/Operators/BuiltInKinds.swift", ViewGenerator.librarySource()
        )
        for (name, text) in sources.map({ ($0.key, $0.value) }) + [library] {
            if ProcessInfo.processInfo.environment["KEELSON_GENERATE"] != nil {
                try text.write(toFile: directory + name, atomically: true, encoding: .utf8)
            }
            let isCurrent = try String(contentsOfFile: directory + name, encoding: .utf8) == text
            #expect(isCurrent, "\(name) is stale: run this test with KEELSON_GENERATE=1")
        }
        let present = try FileManager.default.contentsOfDirectory(atPath: directory)
        #expect(Set(present) == Set(sources.keys))
    }

    @Test func `a view keeps unknown fields, and reads a wrong type as absent`() {
        let json: JSON = ["spec": ["replicas": "many", "paused": 1, "future": true]]
        let spec = Deployment(json).spec
        #expect(spec.replicas == nil && !spec.paused && spec.minReadySeconds == 0)
        #expect(spec.json["future"] == true)
    }

    @Test func `a time plus a duration saturates`() throws {
        let seconds = try #require(
            Toleration(["tolerationSeconds": .integer(.max)]).tolerationSeconds)
        #expect(WallTime(seconds: 10) + seconds == WallTime(seconds: .max))
    }
}
