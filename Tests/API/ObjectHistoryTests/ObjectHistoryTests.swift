import ObjectHistory
import Primitives
import ResourceModel
import Testing

struct ObjectHistoryTests {
    @Test(arguments: ["r4711", "2026-01-31T12:00:00.250Z"])
    func `a moment is printed as it is read`(text: String) {
        #expect(Moment(text)?.description == text)
    }

    @Test(arguments: ["", "r", "r0", "r-1", "r9223372036854775807", "4711", "10m", "2026-01-31"])
    func `what is no moment is refused`(text: String) {
        #expect(Moment(text) == nil)
    }

    @Test func `a write's author may have a manager, which a user's name cannot forge`() {
        let restore = WriteAuthor(user: "jane", manager: "keelson-restore")
        #expect(WriteAuthor(decoding: restore.encoded) == restore)
        #expect(
            WriteAuthor(decoding: Bytes("jane".utf8)) == WriteAuthor(user: "jane", manager: nil))
        #expect(
            WriteAuthor(decoding: WriteAuthor(user: "a\0b", manager: nil).encoded).manager == nil)
    }

    @Test func `the clock maps times and revisions, also when the machine's is set back`() {
        var clock = RevisionClock()
        for (revision, time) in [(10, 1_000), (13, 2_000), (13, 2_500), (14, 1_500), (20, 4_000)] {
            clock.note(Revision(Int64(revision)), at: Int64(time))
        }
        #expect(
            [999, 1_999, 2_000, 9_000].map { clock.revision(at: $0)?.rawValue } == [
                nil, 10, 14, 20,
            ])
        #expect(
            [11, 14, 20, 21].map { clock.milliseconds(of: Revision($0)) }
                == [2_000, 2_000, 4_000, nil])
    }

    @Test func `the clock forgets its oldest marks`() {
        var clock = RevisionClock()
        for number in 1...Int64(RevisionClock.marksMax + 1) {
            clock.note(Revision(number), at: number)
        }
        #expect(clock.first?.milliseconds == Int64(RevisionClock.marksMax / 4 + 1))
    }

    private func object(replicas: Int, image: String, more: String = "") throws -> JSON {
        try JSON(
            parsing: #"""
                {"metadata": {"managedFields": [
                  {"manager": "deployer", "fieldsV1": {"f:spec": {"f:containers": {
                    "k:{\"name\":\"a\"}": {".": {}, "f:image": {}, "f:name": {}}}}}},
                  {"manager": "scaler", "fieldsV1": {"f:spec": {".": {}, "f:replicas": {}}}}]},
                 "spec": {"replicas": \#(replicas), \#(more)
                          "containers": [{"name": "a", "image": "\#(image)"}]}}
                """#)
    }

    @Test func `a change belongs to the manager that owns the changed value`() throws {
        let first = try object(replicas: 1, image: "one")
        let scaled = ChangeSummary(from: first, to: try object(replicas: 2, image: "one"))
        #expect(scaled.manager == "scaler" && scaled.fields == ["spec.replicas"])
        let deployed = ChangeSummary(from: first, to: try object(replicas: 1, image: "two"))
        #expect(deployed.manager == "deployer" && deployed.fields == ["spec.containers"])
    }

    @Test func `no manager is guessed`() throws {
        let plain = try object(replicas: 1, image: "one")
        let paused = try object(replicas: 1, image: "one", more: #""paused": true,"#)
        let removal = ChangeSummary(from: paused, to: plain)
        #expect(removal.manager == nil && removal.fields == ["spec.paused"])
        #expect(ChangeSummary(from: nil, to: plain).manager == nil)
    }
}
