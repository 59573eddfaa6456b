import HostSystem
import ResourceModel
import Testing

@Suite struct QuarantineTests {
    @Test func `the second death sets one version of an object aside for one component`() throws {
        let work = Quarantine.Work("job-controller", kind: "Job", namespace: "shop", name: "j")
        var job: JSON = ["metadata": ["uid": "1", "resourceVersion": "5"], "spec": ["a": 1]]
        func subject(_ work: Quarantine.Work) -> String? {
            if case .proceed(let subject) = Quarantine.judge(work, job) { subject } else { nil }
        }
        for _ in 0..<2 {
            #expect(!Quarantine.hasCondemned(work))
            let suspect = Suspect(subject: try #require(subject(work)), cause: "a trap in f")
            Quarantine.heed([Suspect(suspect.json)])
        }
        job["status"] = ["active": 1]
        job["metadata"]["resourceVersion"] = "6"
        #expect(subject(work) == nil && Quarantine.hasCondemned(work))
        #expect(
            Quarantine.problems == [
                "Job shop/j is quarantined: it has stopped job-controller twice (a trap in f). "
                    + "Edit or delete it"
            ])
        #expect(
            subject(Quarantine.Work("collector", kind: "Job", namespace: "shop", name: "j")) != nil)
        Quarantine.release(work)
        #expect(Quarantine.problems == [])
        #expect(subject(work) == nil)
        job["metadata"]["labels"] = ["try": "again"]
        #expect(subject(work) != nil && Quarantine.problems == [])
    }
}
