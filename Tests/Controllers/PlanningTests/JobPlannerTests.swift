import Planning
import Primitives
import ResourceModel
import Testing

@testable import PlanningSupport

/// Jobs as Kubernetes runs them.
@Suite struct JobPlannerTests {
    private let job = ObjectReference(.job, "a", "pi")

    private func loop(_ spec: JSON, behaviour: String? = "succeed") throws -> ControlLoop {
        var loop = ControlLoop([JobPlanner()])
        var object: JSON = [
            "apiVersion": "batch/v1", "kind": "Job",
            "metadata": ["name": "pi", "namespace": "a"],
            "spec": [
                "completions": 1, "parallelism": 1,
                "selector": ["matchLabels": ["job": "pi"]],
                "template": Samples.template(["job": "pi"], behaviour: behaviour),
            ],
        ]
        object.merge(["spec": spec])
        try loop.cluster.create(object)
        return loop
    }

    private func status(_ loop: ControlLoop) -> String {
        let status = loop.cluster[.job, "a", "pi"]?["status"]
        let counts = ["active", "succeeded", "failed"].compactMap { name in
            status[name].integerValue.map { "\(name)=\($0)" }
        }
        let conditions = (status["conditions"].arrayValue ?? []).filter { $0["status"] == "True" }
            .map { "\($0["type"].stringValue ?? "")(\($0["reason"].stringValue ?? ""))" }
        return (counts + conditions).joined(separator: " ")
    }

    @Test func `indexes that a failed Job stops have not failed`() throws {
        var loop = try loop(
            ["completionMode": "Indexed", "completions": 3, "parallelism": 3, "backoffLimit": 0, "backoffLimitPerIndex": 0], behaviour: nil)
        #expect(loop.run() != nil)
        let pod = try #require(loop.cluster.all(.pod).first { $0.name.hasPrefix("pi-1-") })
        loop.cluster.edit(pod.reference) { $0["status"]["phase"] = "Failed" }
        #expect(loop.run() != nil)
        #expect(loop.cluster[.job, "a", "pi"]?["status"]["failedIndexes"] == "1")
    }

    @Test func `less parallelism does not cut a work queue short`() throws {
        var loop = try loop(["completions": .null, "parallelism": 3], behaviour: nil)
        #expect(loop.run() != nil)
        loop.cluster.edit(loop.cluster.all(.pod)[0].reference) { $0["status"]["phase"] = "Succeeded" }
        loop.cluster.edit(job) { $0["spec"]["parallelism"] = 0 }
        #expect(loop.run() != nil)
        #expect(status(loop) == "active=2 succeeded=1")
        loop.cluster.edit(job) { $0["spec"]["suspend"] = true }
        #expect(loop.run() != nil)
        #expect(status(loop) == "succeeded=1 SuccessCriteriaMet(CompletionsReached) Complete(CompletionsReached)")
    }

    @Test func `a failure that awaits its replacement counts towards backoffLimit`() throws {
        var loop = try loop(["completionMode": "Indexed", "backoffLimit": 0, "backoffLimitPerIndex": 1], behaviour: "fail")
        #expect(loop.run() != nil)
        #expect(status(loop) == "failed=1 FailureTarget(BackoffLimitExceeded) Failed(BackoffLimitExceeded)")
    }

    @Test func `pods run until enough have succeeded`() throws {
        var loop = try loop(["completions": 5, "parallelism": 2])
        var most = 0
        for _ in 0..<100 where loop.run(roundsMax: 1) == nil {
            most = max(most, loop.cluster.all(.pod).map { Pod($0) }.count(where: \.isActive))
        }
        #expect(most == 2)
        let end = "SuccessCriteriaMet(CompletionsReached) Complete(CompletionsReached)"
        #expect(status(loop) == "succeeded=5 " + end)
        let pods = loop.cluster.all(.pod)
        #expect(pods.count == 5 && pods.allSatisfy(\.finalizers.isEmpty))
        #expect(loop.log.last?.hasPrefix("status Job a/pi") == true)
        #expect(loop.log.contains("event Job a/pi Completed: Job completed"))
    }

    @Test(arguments: [false, true], [false, true])
    func `pods whose job is gone are kept no longer`(isReplaced: Bool, isLabelled: Bool) throws {
        // Where a selector is given by hand, the server adds no labels.
        var labels: JSON = ["job": "pi"]
        if isLabelled { labels["batch.kubernetes.io/job-name"] = "pi" }
        var loop = try loop(
            ["template": Samples.template(labels)], behaviour: nil)
        #expect(loop.run() != nil)
        let old = try #require(loop.cluster.all(.pod).first)
        #expect(!old.finalizers.isEmpty)
        loop.cluster.delete(job, .background)
        if isReplaced {
            let next = try self.loop(["template": Samples.template(labels)], behaviour: nil)
            try loop.cluster.create(try #require(next.cluster[.job, "a", "pi"]))
        }
        loop.cluster.delete(old.reference, .background)
        #expect(loop.run() != nil)
        #expect(!loop.cluster.all(.pod).contains { $0.uid == old.uid })
        #expect(loop.cluster.all(.pod).count == (isReplaced ? 1 : 0))
    }

    // As by `--cascade=orphan`, where the selector was given by hand.
    @Test func `pods that a job has left behind can be deleted`() throws {
        var loop = try loop([:], behaviour: nil)
        #expect(loop.run() != nil)
        let pod = try #require(loop.cluster.all(.pod).first)
        loop.cluster.delete(job, .background)
        loop.cluster.edit(pod.reference) { $0["metadata"]["ownerReferences"] = nil }
        loop.cluster.delete(pod.reference, .background)
        #expect(loop.run() != nil)
        #expect(loop.cluster.all(.pod).isEmpty)
    }

    @Test func `pods that an earlier job of the name has left behind can be deleted`() throws {
        var loop = try loop([:], behaviour: nil)
        var pod = Samples.pod("old", labels: ["batch.kubernetes.io/job-name": "pi"])
        pod["metadata"]["finalizers"] = ["batch.kubernetes.io/job-tracking"]
        let old = Resource(try loop.cluster.create(pod))
        loop.cluster.delete(old.reference, .background)
        #expect(loop.run() != nil)
        #expect(!loop.cluster.all(.pod).contains { $0.uid == old.uid })
    }

    @Test func `a pod that its job no longer selects can be deleted`() throws {
        var loop = try loop([:], behaviour: nil)
        #expect(loop.run() != nil)
        let pod = try #require(loop.cluster.all(.pod).first)
        loop.cluster.edit(pod.reference) { $0["metadata"]["labels"] = ["job": "other"] }
        #expect(loop.run() != nil)
        #expect(loop.cluster.all(.pod).count == 2)
        loop.cluster.delete(pod.reference, .background)
        #expect(loop.run() != nil)
        #expect(!loop.cluster.all(.pod).contains { $0.uid == pod.uid })
    }

    // Kubernetes' `adoptPod`; a selector given by hand selects what others have made.
    @Test func `what becomes of pods that a job has taken in counts`() throws {
        var loop = try loop([:])
        var pod = Samples.pod("mine", labels: ["job": "pi"])
        pod["metadata"]["annotations"] = ["behaviour": "succeed"]
        try loop.cluster.create(pod)
        #expect(loop.run() != nil)
        #expect(status(loop).hasPrefix("succeeded=1 SuccessCriteriaMet"))
        #expect(loop.cluster.all(.pod).map(\.name) == ["mine"])
        // One that comes when the job has ended is none of its business.
        try loop.cluster.create(Samples.pod("late", labels: ["job": "pi"]))
        #expect(loop.run() != nil)
        #expect(loop.cluster.all(.pod).map(\.name) == ["late", "mine"])
    }

    @Test func `too many failures end a job, after waiting twice as long each time`() throws {
        var loop = try loop(["backoffLimit": 2], behaviour: "fail")
        let start = loop.cluster.now
        #expect(loop.run() != nil)
        #expect(
            status(loop)
                == "failed=3 FailureTarget(BackoffLimitExceeded) Failed(BackoffLimitExceeded)")
        #expect((30...60).contains(loop.cluster.now.seconds(since: start)))
    }

    // Kubernetes' `pastBackoffLimitOnFailure`.
    @Test(arguments: [(0, 1), (1, 1), (3, 3)])
    func `containers that begin anew in their pod too often end a job`(
        _ limit: Int, _ most: Int
    ) throws {
        var template = Samples.template(["job": "pi"])
        template["spec"]["restartPolicy"] = "OnFailure"
        var loop = try loop(
            ["backoffLimit": .integer(Int64(limit)), "template": template], behaviour: nil)
        #expect(loop.run() != nil)
        let pod = try #require(loop.cluster.all(.pod).first)
        for count in [most - 1, most] {
            loop.cluster.edit(pod.reference) {
                $0["status"]["containerStatuses"] = [["restartCount": .integer(Int64(count))]]
            }
            #expect(loop.run() != nil)
            #expect(status(loop).contains("BackoffLimitExceeded") == (count == most))
        }
        #expect(loop.cluster.all(.pod).isEmpty)
    }

    @Test func `a job that takes too long ends with its pods`() throws {
        var loop = try loop(
            ["activeDeadlineSeconds": 25, "parallelism": 3, "completions": 3],
            behaviour: "never-ready")
        #expect(loop.run() != nil)
        #expect(status(loop) == "failed=3 FailureTarget(DeadlineExceeded) Failed(DeadlineExceeded)")
        #expect(loop.cluster.all(.pod).isEmpty)
    }

    @Test func `a pod that is deleted while it runs has failed, and is replaced`() throws {
        var loop = try loop([:], behaviour: "never-ready")
        #expect(loop.run() != nil)
        loop.cluster.delete(loop.cluster.all(.pod)[0].reference, .background)
        #expect(loop.run() != nil)
        #expect(status(loop) == "active=1 failed=1")
    }

    @Test func `a suspended job has no pods, and begins anew`() throws {
        var loop = try loop(["suspend": true])
        #expect(loop.run() != nil)
        #expect(status(loop) == "Suspended(JobSuspended)")
        #expect(loop.cluster[.job, "a", "pi"]?.value(at: "status.startTime") == nil)
        loop.cluster.edit(job) { $0["spec"]["suspend"] = false }
        loop.cluster.edit(job) { $0["spec"]["template"]["metadata"]["annotations"] = nil }
        #expect(loop.run() != nil)
        #expect(status(loop) == "active=1")
        #expect(loop.cluster[.job, "a", "pi"]?.value(at: "status.startTime") != nil)
        loop.cluster.edit(job) { $0["spec"]["suspend"] = true }
        #expect(loop.run() != nil)
        #expect(loop.cluster.all(.pod).isEmpty)
    }

    // Kubernetes' `deleteJobPods`.
    @Test func `pods of a job that is held or gets fewer of them do not count as failed`() throws {
        var loop = try loop(
            ["completions": 9, "parallelism": 9, "backoffLimit": 1], behaviour: nil)
        #expect(loop.run() != nil)
        loop.cluster.edit(job) { $0["spec"]["parallelism"] = 5 }
        #expect(loop.run() != nil)
        #expect(status(loop) == "active=5")
        loop.cluster.edit(job) { $0["spec"]["suspend"] = true }
        #expect(loop.run() != nil)
        #expect(status(loop) == "Suspended(JobSuspended)" && loop.cluster.all(.pod).isEmpty)
        loop.cluster.edit(job) { $0["spec"]["suspend"] = false }
        #expect(loop.run() != nil)
        #expect(status(loop) == "active=5")
    }

    @Test func `without a number of completions one success lets the others end`() throws {
        var loop = try loop(["completions": .null, "parallelism": 3])
        #expect(loop.run() != nil)
        #expect(status(loop).hasPrefix("succeeded=3 SuccessCriteriaMet"))
        #expect(loop.cluster.all(.pod).count == 3)
    }

    @Test func `a job that has ended goes after a while, if it says so`() throws {
        var loop = try loop(["ttlSecondsAfterFinished": 100])
        #expect(loop.run() != nil)
        #expect(loop.plans()[0].1.requeueAfterSeconds != nil)
        loop.cluster.now = loop.cluster.now.adding(seconds: 101)
        let text = loop.plans()[0].1.description
        #expect(text == "delete Job a/pi Foreground")
    }

    private func indexes(_ loop: ControlLoop) -> [String] {
        loop.cluster.all(.pod).compactMap {
            $0.annotation("batch.kubernetes.io/job-completion-index")
        }.sorted()
    }

    /// Ends the running pod of an index, or any running pod.
    private func end(_ loop: inout ControlLoop, index: String? = nil, code: Int64) throws {
        let pod = try #require(
            loop.cluster.all(.pod).first {
                Pod($0).isActive && $0.annotation("batch.kubernetes.io/job-completion-index") == index
            })
        let state: JSON = ["name": "web", "state": ["terminated": ["exitCode": .integer(code)]]]
        loop.cluster.edit(pod.reference) {
            $0["status"]["phase"] = code == 0 ? "Succeeded" : "Failed"
            $0["status"]["containerStatuses"] = [state]
        }
        #expect(loop.run() != nil)
    }

    @Test func `each index gets one pod, which knows it`() throws {
        for seed in 0..<10 {
            var loop = try loop(["completionMode": "Indexed", "completions": 5, "parallelism": 2])
            loop.lag = SplitMix64(seed: UInt64(seed))
            loop.writesBeforeCrash = 3 * seed
            #expect(loop.run(roundsMax: 400) != nil)
            #expect(status(loop).hasPrefix("succeeded=5 ") && status(loop).contains("Complete("))
            #expect(loop.cluster[.job, "a", "pi"]["status"]["completedIndexes"] == "0-4")
            #expect(indexes(loop) == ["0", "1", "2", "3", "4"])
            let pod = try #require(loop.cluster.all(.pod).last)
            #expect(pod.name.hasPrefix("pi-4-") && pod.json["spec"]["hostname"] == "pi-4")
            #expect(pod.json["spec"]["containers"][0]["env"][0]["name"] == "JOB_COMPLETION_INDEX")
        }
    }

    @Test func `an index fails alone once it has used its own retries`() throws {
        let spec: JSON = [
            "completionMode": "Indexed", "completions": 2, "parallelism": 2, "backoffLimitPerIndex": 1,
        ]
        var loop = try loop(spec, behaviour: nil)
        #expect(loop.run() != nil)
        try end(&loop, index: "1", code: 1)
        try end(&loop, index: "1", code: 1)
        #expect(indexes(loop) == ["0", "1", "1"] && status(loop) == "active=1 failed=2")
        try end(&loop, index: "0", code: 0)
        #expect(status(loop).hasSuffix("Failed(FailedIndexes)"))
        #expect(loop.cluster[.job, "a", "pi"]["status"]["failedIndexes"] == "1")
    }

    @Test func `a success policy ends the job early`() throws {
        let spec: JSON = [
            "completionMode": "Indexed", "completions": 3, "parallelism": 3,
            "successPolicy": ["rules": [["succeededIndexes": "0"]]],
        ]
        var loop = try loop(spec, behaviour: nil)
        #expect(loop.run() != nil)
        try end(&loop, index: "2", code: 0)
        #expect(status(loop) == "active=2 succeeded=1")
        try end(&loop, index: "0", code: 0)
        #expect(status(loop) == "succeeded=2 SuccessCriteriaMet(SuccessPolicy) Complete(SuccessPolicy)")
    }

    @Test func `a pod failure policy ignores, counts or fails by exit code`() throws {
        let ignore: JSON = ["action": "Ignore", "onExitCodes": ["operator": "In", "values": [3]]]
        let fail: JSON = ["action": "FailJob", "onExitCodes": ["operator": "NotIn", "values": [1]]]
        var loop = try loop(["podFailurePolicy": ["rules": [ignore, fail]]], behaviour: nil)
        #expect(loop.run() != nil)
        try end(&loop, code: 3)
        #expect(status(loop) == "active=1")
        try end(&loop, code: 1)
        #expect(status(loop) == "active=1 failed=1")
        try end(&loop, code: 42)
        #expect(status(loop) == "failed=2 FailureTarget(PodFailurePolicy) Failed(PodFailurePolicy)")
    }

    @Test func `every success is counted once, whatever dies or is deleted`() throws {
        for seed in 0..<80 {
            var random = SplitMix64(seed: UInt64(seed))
            var loop = try loop(["completions": 4, "parallelism": 2, "backoffLimit": 100])
            loop.lag = random.split()
            loop.writesBeforeCrash = random.below(40)
            for _ in 0..<12 {
                _ = loop.run(roundsMax: 3)
                for pod in loop.cluster.all(.pod) where random.chance(0.15) {
                    loop.cluster.delete(pod.reference, .background)
                }
            }
            #expect(loop.run(roundsMax: 400) != nil, "seed \(seed): no end")
            let successes = loop.cluster.history.map(\.object).filter {
                $0["kind"] == "Pod" && $0.value(at: "status.phase") == "Succeeded"
            }
            let uids = Set(successes.map { Resource($0).uid })
            #expect(status(loop).contains("Complete(CompletionsReached)"), "seed \(seed)")
            let count = loop.cluster[.job, "a", "pi"]?.value(at: "status.succeeded").integerValue
            #expect(count == Int64(uids.count) && uids.count >= 4, "seed \(seed)")
            let held = loop.cluster.all(.pod).filter { !$0.finalizers.isEmpty }
            #expect(held.isEmpty, "seed \(seed)")
        }
    }
}
