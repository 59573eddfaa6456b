import Planning
import Primitives
import ResourceModel
import Testing

@testable import PlanningSupport

/// Stateful sets as Kubernetes keeps them.
@Suite struct StatefulSetPlannerTests {
    private let set = ObjectReference(.statefulSet, "a", "db")

    private func loop(_ spec: JSON = [:]) throws -> ControlLoop {
        var loop = ControlLoop([StatefulSetPlanner()])
        try loop.cluster.create(Samples.statefulSet(spec))
        return loop
    }

    private func pod(_ ordinal: Int) -> ObjectReference {
        ObjectReference(.pod, "a", "db-\(ordinal)")
    }

    private func names(_ loop: ControlLoop) -> [String] { loop.cluster.all(.pod).map(\.name) }

    /// The images of the pods, in order.
    private func images(_ loop: ControlLoop) -> [String] {
        loop.cluster.all(.pod).map { pod in
            pod.json["spec"]["containers"][0]["image"].stringValue ?? ""
        }
    }

    private func deletions(_ loop: ControlLoop) -> [String] {
        loop.log.filter { $0.hasPrefix("delete") }
    }

    private func count(_ name: String, _ loop: ControlLoop) -> Int64? {
        loop.cluster[.statefulSet, "a", "db"]?["status"][name].integerValue
    }

    @Test(arguments: [(1, 1), (2, 2), ("70%", 3)] as [(JSON, Int)])
    func `an update takes down maxUnavailable pods, and a fix replaces those first`(most: JSON, down: Int) throws {
        let strategy: JSON = ["type": "RollingUpdate", "rollingUpdate": ["maxUnavailable": most]]
        var loop = try loop(["replicas": 5, "podManagementPolicy": "Parallel", "updateStrategy": strategy])
        #expect(loop.run() != nil)
        let good = loop.cluster[.statefulSet, "a", "db"]?["spec"]["template"]
        loop.cluster.edit(set) { $0["spec"]["template"] = Samples.template(["app": "db"], behaviour: "never-ready") }
        #expect(loop.run() != nil)
        #expect(count("readyReplicas", loop) == Int64(5 - down))
        loop.cluster.edit(set) { $0["spec"]["template"] = good }
        #expect(loop.run() != nil)
        #expect(count("readyReplicas", loop) == 5)
    }

    @Test func `a stuck update does not spread to a member that is deleted`() throws {
        var loop = try loop(["updateStrategy": ["type": "RollingUpdate"]])
        #expect(loop.run() != nil)
        func revisions() -> [JSON?] { loop.cluster.all(.pod).map { $0.labels["controller-revision-hash"] } }
        let good = revisions()[0]
        loop.cluster.edit(set) { $0["spec"]["template"] = Samples.template(["app": "db"], behaviour: "never-ready") }
        #expect(loop.run() != nil)
        loop.cluster.delete(pod(0), .background)
        #expect(loop.run() != nil)
        #expect(revisions().map { $0 == good } == [true, true, false])
    }

    @Test func `each pod has a name of its own, and knows it`() throws {
        var loop = try loop(["ordinals": ["start": 4]])
        #expect(loop.run() != nil)
        #expect(names(loop) == ["db-4", "db-5", "db-6"])
        let pod = try #require(loop.cluster.all(.pod).last)
        #expect(pod.labels["app"] == "db")
        #expect(pod.labels["statefulset.kubernetes.io/pod-name"] == "db-6")
        #expect(pod.labels["apps.kubernetes.io/pod-index"] == "6")
        #expect(pod.json.value(at: "spec.hostname") == "db-6")
        #expect(pod.json.value(at: "spec.subdomain") == "data")
        #expect(pod.controller?.name == "db")
        let status = loop.cluster[.statefulSet, "a", "db"]?["status"]
        let revision = pod.labels["controller-revision-hash"]
        #expect(revision.stringValue?.hasPrefix("db-") == true)
        #expect(status["currentRevision"] == revision && status["updateRevision"] == revision)
        for name in ["replicas", "readyReplicas", "availableReplicas", "updatedReplicas"] {
            #expect(status[name] == 3)
        }
        #expect(status["currentReplicas"] == 3 && status["observedGeneration"] == 1)
        #expect(
            loop.log.contains(
                "event StatefulSet a/db SuccessfulCreate: "
                    + "create Pod db-4 in StatefulSet db successful"))
    }

    @Test(arguments: ["OrderedReady", "Parallel"])
    func `each pod waits for those before it, unless all may come at once`(
        policy: String
    ) throws {
        var loop = try loop([
            "podManagementPolicy": .string(policy),
            "template": Samples.template(["app": "db"], behaviour: "never-ready"),
        ])
        #expect(loop.run() != nil)
        #expect(names(loop) == (policy == "Parallel" ? ["db-0", "db-1", "db-2"] : ["db-0"]))
        guard policy == "OrderedReady" else { return }
        loop.cluster.setReady(true, pod(0))
        #expect(loop.run() != nil)
        #expect(names(loop) == ["db-0", "db-1"])
    }

    @Test func `the next pod comes once the one before was ready for long enough`() throws {
        var loop = try loop(["minReadySeconds": 100])
        #expect(loop.run() != nil)
        #expect(names(loop) == ["db-0"] && count("availableReplicas", loop) == 0)
        let wait = try #require(loop.plans()[0].1.requeueAfterSeconds)
        loop.cluster.now = loop.cluster.now.adding(seconds: wait)
        #expect(loop.run() != nil)
        #expect(names(loop) == ["db-0", "db-1"] && count("availableReplicas", loop) == 1)
    }

    @Test func `pods that are too many go from the highest down, each when the last is gone`()
        throws
    {
        var loop = try loop()
        #expect(loop.run() != nil)
        loop.cluster.edit(pod(2)) { $0["metadata"]["finalizers"] = ["tests/wait"] }
        loop.cluster.setReady(false, pod(0))
        loop.cluster.edit(set) { $0["spec"]["replicas"] = 1 }
        #expect(loop.run() != nil)
        #expect(deletions(loop).isEmpty)
        loop.cluster.setReady(true, pod(0))
        #expect(loop.run() != nil)
        #expect(deletions(loop) == ["delete Pod a/db-2"])
        loop.cluster.edit(pod(2)) { $0["metadata"]["finalizers"] = nil }
        #expect(loop.run() != nil)
        #expect(deletions(loop) == ["delete Pod a/db-2", "delete Pod a/db-1"])
        #expect(names(loop) == ["db-0"])
    }

    @Test(arguments: ["Failed", "Succeeded"])
    func `a pod that has ended is made anew, once its name is free`(phase: String) throws {
        var loop = try loop()
        #expect(loop.run() != nil)
        let old = try #require(loop.cluster.all(.pod).first)
        loop.cluster.edit(old.reference) {
            $0["metadata"]["finalizers"] = ["tests/wait"]
            $0["status"]["phase"] = .string(phase)
        }
        #expect(loop.run() != nil)
        #expect(loop.cluster.all(.pod).first?.uid == old.uid)
        loop.cluster.edit(old.reference) { $0["metadata"]["finalizers"] = nil }
        #expect(loop.run() != nil)
        #expect(names(loop) == ["db-0", "db-1", "db-2"])
        #expect(loop.cluster.all(.pod).first?.uid != old.uid)
        #expect(deletions(loop) == ["delete Pod a/db-0"])
        #expect(!loop.log.contains { $0.contains("refused") })
    }

    @Test(arguments: ["OrderedReady", "Parallel"])
    func `a pod that fails at once is made anew again and again, but not without a pause`(
        policy: String
    ) throws {
        var loop = try loop([
            "podManagementPolicy": .string(policy),
            "template": Samples.template(["app": "db"], behaviour: "fail"),
        ])
        #expect(loop.run(roundsMax: 60) == nil)
        let pods = loop.cluster.history.map { Resource($0.object) }.filter { $0.name == "db-0" }
        let births = Set(pods.map(\.creation)).sorted()
        #expect(births.count > 3)
        for (birth, next) in zip(births, births.dropFirst()) {
            #expect(next.seconds(since: birth) >= 10)
        }
    }

    @Test func `a new version comes from the highest pod down, and stops where it fails`() throws {
        var loop = try loop()
        #expect(loop.run() != nil)
        loop.cluster.edit(set) {
            $0["spec"]["template"] = Samples.template(["app": "db"], image: "web:2")
        }
        #expect(loop.run() != nil)
        #expect(images(loop) == ["web:2", "web:2", "web:2"])
        let all = ["delete Pod a/db-2", "delete Pod a/db-1", "delete Pod a/db-0"]
        #expect(deletions(loop) == all)
        let status = loop.cluster[.statefulSet, "a", "db"]?["status"]
        #expect(status["currentRevision"] == status["updateRevision"])
        loop.cluster.edit(set) {
            $0["spec"]["template"] = Samples.template(
                ["app": "db"], image: "web:3", behaviour: "never-ready")
        }
        #expect(loop.run() != nil)
        #expect(images(loop) == ["web:2", "web:2", "web:3"])
        #expect(count("updatedReplicas", loop) == 1 && count("currentReplicas", loop) == 2)
    }

    @Test func `a new version is not the current one while its only pod is missing`() throws {
        var loop = try loop(["replicas": 1])
        #expect(loop.run() != nil)
        let before = loop.cluster[.statefulSet, "a", "db"]?["status"]
        loop.cluster.edit(set) {
            $0["spec"]["template"] = Samples.template(
                ["app": "db"], image: "web:2", behaviour: "never-ready")
        }
        #expect(loop.run() != nil)
        #expect(images(loop) == ["web:2"])
        let status = loop.cluster[.statefulSet, "a", "db"]?["status"]
        #expect(status["currentRevision"] == before["currentRevision"])
        #expect(status["updateRevision"] != before["updateRevision"])
        loop.cluster.setReady(true, pod(0))
        #expect(loop.run() != nil)
        let end = loop.cluster[.statefulSet, "a", "db"]?["status"]
        #expect(end["currentRevision"] == status["updateRevision"])
    }

    @Test func `pods below the partition keep their version, also if they are made anew`() throws {
        var loop = try loop(["updateStrategy": ["rollingUpdate": ["partition": 2]]])
        #expect(loop.run() != nil)
        loop.cluster.edit(set) {
            $0["spec"]["template"] = Samples.template(["app": "db"], image: "web:2")
        }
        #expect(loop.run() != nil)
        #expect(images(loop) == ["web:1", "web:1", "web:2"])
        loop.cluster.delete(pod(0), .background)
        #expect(loop.run() != nil)
        #expect(images(loop) == ["web:1", "web:1", "web:2"])
        #expect(deletions(loop) == ["delete Pod a/db-2"])
    }

    @Test func `a set that updates on deletion leaves old pods alone`() throws {
        var loop = try loop(["updateStrategy": ["type": "OnDelete"]])
        #expect(loop.run() != nil)
        loop.cluster.edit(set) {
            $0["spec"]["template"] = Samples.template(["app": "db"], image: "web:2")
        }
        #expect(loop.run() != nil)
        #expect(images(loop) == ["web:1", "web:1", "web:1"])
        loop.cluster.delete(pod(1), .background)
        #expect(loop.run() != nil)
        #expect(images(loop) == ["web:1", "web:2", "web:1"])
    }

    // As by `--cascade=orphan`.
    @Test func `pods that a set has left behind belong to the next one as they are`() throws {
        var loop = try loop()
        #expect(loop.run() != nil)
        let uids = loop.cluster.all(.pod).map(\.uid)
        loop.cluster.delete(set, .background)
        for pod in loop.cluster.all(.pod) {
            loop.cluster.edit(pod.reference) { $0["metadata"]["ownerReferences"] = nil }
        }
        try loop.cluster.create(Samples.pod("stranger", labels: ["app": "db"]))
        try loop.cluster.create(Samples.statefulSet())
        #expect(loop.run() != nil)
        let pods = loop.cluster.all(.pod)
        #expect(pods.prefix(3).map(\.uid) == uids)
        let uid = loop.cluster[.statefulSet, "a", "db"].map { Resource($0).uid }
        #expect(pods.prefix(3).allSatisfy { $0.controller?.uid == uid })
        #expect(pods.count == 4 && pods.last?.controller == nil)
    }

    @Test func `a pod that was taken in gets the labels of its name`() throws {
        var loop = try loop(["updateStrategy": ["type": "OnDelete"]])
        try loop.cluster.create(Samples.pod("db-1", labels: ["app": "db"]))
        #expect(loop.run() != nil)
        let pod = try #require(loop.cluster[.pod, "a", "db-1"].map(Resource.init))
        #expect(pod.labels["statefulset.kubernetes.io/pod-name"] == "db-1")
        #expect(pod.labels["apps.kubernetes.io/pod-index"] == "1")
        #expect(pod.controller?.name == "db" && names(loop).count == 3)
    }

    @Test func `a set waits for a name that somebody else has`() throws {
        var loop = try loop()
        let other = Resource(
            try loop.cluster.create(Samples.pod("db-1", labels: ["app": "other"])))
        #expect(loop.run() != nil)
        #expect(names(loop) == ["db-0", "db-1"])
        #expect(loop.log.contains { $0.hasPrefix("warn StatefulSet a/db FailedCreate") })
        #expect(!loop.log.contains { $0.contains("refused") })
        #expect(StatefulSetPlanner().keys(affectedBy: other, in: loop.observed) == [set])
        loop.cluster.delete(other.reference, .background)
        #expect(loop.run() != nil)
        #expect(names(loop) == ["db-0", "db-1", "db-2"])
    }

    @Test func `a set that is on its way out makes nothing`() throws {
        var loop = try loop()
        loop.cluster.delete(set, .foreground)
        #expect(loop.run() != nil)
        #expect(names(loop).isEmpty)
    }

    @Test func `what it writes is valid, and what the server fills in leaves it at rest`() throws {
        var loop = ControlLoop([StatefulSetPlanner(), GarbageCollector()])
        loop.cluster.realKinds = RealKinds()
        try loop.cluster.create(Samples.statefulSet())
        #expect(loop.run() != nil)
        #expect(names(loop).count == 3 && loop.cluster.refusals.isEmpty)
        loop.cluster.delete(set, .foreground)
        #expect(loop.run() != nil)
        #expect(loop.cluster.objects.isEmpty && loop.cluster.refusals.isEmpty)
    }

    @Test(arguments: ["OrderedReady", "Parallel"])
    func `old caches and lost pods change nothing in the end`(policy: String) throws {
        for seed in 0..<40 {
            var random = SplitMix64(seed: UInt64(seed))
            var loop = try loop(["podManagementPolicy": .string(policy)])
            loop.lag = random.split()
            loop.writesBeforeCrash = random.below(30)
            for version in 0..<3 {
                let count = random.below(5)
                loop.cluster.edit(set) {
                    $0["spec"]["replicas"] = .integer(Int64(count))
                    $0["spec"]["template"] = Samples.template(
                        ["app": "db"], image: "web:\(version)")
                }
                for pod in loop.cluster.all(.pod) where random.chance(0.2) {
                    loop.cluster.delete(pod.reference, .background)
                }
                #expect(loop.run(roundsMax: 400) != nil, "seed \(seed): no end")
                #expect(names(loop) == (0..<count).map { "db-\($0)" }, "seed \(seed)")
                #expect(images(loop).allSatisfy { $0 == "web:\(version)" }, "seed \(seed)")
            }
        }
    }
}
