import Planning
import ResourceModel
import Testing

@testable import PlanningSupport

/// Which pods a Job counts, keeps and replaces.
@Suite struct JobCountingTests {
    private static let indexed: JSON = ["completionMode": "Indexed"]
    private static let prefix = "batch.kubernetes.io/"

    private func job(_ spec: JSON = [:], condition: JSON? = nil) -> JSON {
        var job = Scene.object(.job, "job").with([
            "spec": [
                "completions": 3, "parallelism": 2, "selector": ["matchLabels": ["app": "web"]],
                "template": Samples.template(["app": "web"]),
            ]
        ]).with(["spec": spec])
        if let condition {
            job["status"]["conditions"] = [
                ["type": condition, "status": "True", "lastTransitionTime": Scene.ago(30)]
            ]
        }
        return job
    }

    private func pod(_ name: String, _ phase: JSON = "Running", index: JSON? = nil) -> JSON {
        var pod = Scene.pod(name).owned(by: job()).with([
            "metadata": ["finalizers": [.string(Self.prefix + "job-tracking")]],
            "status": ["phase": phase],
        ])
        if let index {
            pod["metadata"]["annotations"][Self.prefix + "job-completion-index"] = index
        }
        return pod
    }

    private func plan(_ job: JSON, _ pods: [JSON] = []) -> Plan {
        Scene([job] + pods).plan(JobPlanner(), job)
    }

    private func isReleased(_ name: String, by plan: Plan) -> Bool {
        plan.patch(of: name)["metadata"]["finalizers"] == []
    }

    @Test(arguments: ["3", "-1", "first", nil] as [JSON?])
    func `a failure outside the indexes does not count`(index: JSON?) {
        let plan = plan(
            job(Self.indexed.with(["backoffLimit": 0])), [pod("p", "Failed", index: index)])
        #expect(plan.status["uncountedTerminatedPods"] == [:])
        #expect(plan.status["conditions"] == nil)
        #expect(isReleased("p", by: plan))
    }

    @Test func `of two pods for one index the one that runs stays`() {
        let older = pod("older", "Pending", index: "0").with([
            "metadata": ["creationTimestamp": Scene.ago(900)]
        ])
        let pods = [older, pod("running", index: "0"), pod("beyond", index: "3")]
        #expect(plan(job(Self.indexed), pods).deleted == ["beyond", "older"])
    }

    @Test(arguments: ["Running", "Succeeded"] as [JSON])
    func `a pod that a failing Job stops has failed, however it exits`(phase: JSON) {
        let job = job(["podReplacementPolicy": "Failed"], condition: "FailureTarget")
        let plan = plan(job, [pod("p", phase).terminating])
        #expect(plan.status["uncountedTerminatedPods"] == ["failed": ["p"]])
    }

    @Test func `a pod that a successful Job stops has not failed`() {
        let plan = plan(job(condition: "SuccessCriteriaMet"), [pod("p")])
        #expect(isReleased("p", by: plan) && plan.deleted == ["p"])
    }

    @Test func `a Job that is being deleted releases its running pods`() {
        let plan = plan(job(["suspend": true]).terminating, [pod("p")])
        #expect(isReleased("p", by: plan) && plan.deleted.isEmpty)
        #expect(plan.status["active"] == 1 && plan.status["conditions"] == nil)
    }

    @Test func `a lower parallelism stops the newest pod, wherever it runs`() {
        let newest = pod("newest").with([
            "metadata": ["creationTimestamp": Scene.ago(90)], "spec": ["nodeName": "n2"],
        ])
        #expect(plan(job(), [pod("p"), pod("q"), newest]).deleted == ["newest"])
    }

    @Test func `a refused pod is reported once in a plan, after the status`() {
        var scene = Scene([job()])
        scene.observed.failures[Resource(job()).reference] = .badRequest("exceeded quota")
        let plan = scene.plan(JobPlanner(), job())
        #expect(plan.reasons == ["FailedCreate", "SuccessfulCreate", "SuccessfulCreate"])
        #expect(plan.description.hasPrefix("status Job"))
        #expect(plan.description.contains("Error creating: exceeded quota"))
    }

    @Test(arguments: [(30, "delete Job a/job Foreground"), (40, "requeue 10s")])
    func `the TTL also holds for a Job of another controller`(ttl: Int, wanted: String) {
        let spec: JSON = [
            "managedBy": "example.org/queue", "ttlSecondsAfterFinished": .integer(Int64(ttl)),
        ]
        #expect(plan(job(spec, condition: "Complete")).description == wanted)
        #expect(plan(job(spec)).actions.isEmpty)
    }

    @Test func `an expired Job is deleted only if it has not changed`() {
        let job = job(["ttlSecondsAfterFinished": 0], condition: "Failed")
        let deletion = Action.delete(
            Resource(job).reference, uid: "job", .foreground, resourceVersion: "1")
        #expect(plan(job).actions.first == deletion)
    }

    private func failure(secondsAgo: Int64, count: JSON) -> JSON {
        var pod = pod("p", "Failed", index: "0")
        pod["metadata"]["annotations"][Self.prefix + "job-index-failure-count"] = count
        let end: JSON = ["exitCode": 42, "finishedAt": Scene.ago(secondsAgo)]
        pod["status"]["containerStatuses"] = [["name": "web", "state": ["terminated": end]]]
        return pod
    }

    @Test(arguments: [("0", 10), ("2", 40), ("8", 600), ("-5", 10)] as [(JSON, Int64)])
    func `an index backs off by its failures, even if their pods are deleted`(
        count: JSON, seconds: Int64
    ) {
        let job = job(Self.indexed.with(["completions": 1, "backoffLimitPerIndex": 9]))
        #expect(plan(job, [failure(secondsAgo: 0, count: count)]).requeueAfterSeconds == seconds)
    }

    @Test func `ignored failures of an index are counted apart`() throws {
        let rule: JSON = ["action": "Ignore", "onExitCodes": ["operator": "In", "values": [42]]]
        let spec: JSON = [
            "completions": 1, "backoffLimitPerIndex": 3, "podFailurePolicy": ["rules": [rule]],
        ]
        let plan = plan(job(Self.indexed.with(spec)), [failure(secondsAgo: 500, count: "3")])
        let next = Resource(try #require(plan.created.first))
        #expect(next.annotation(Self.prefix + "job-index-failure-count") == "3")
        #expect(next.annotation(Self.prefix + "job-index-ignored-failure-count") == "1")
    }

    @Test func `the back-off begins when the last sidecar has ended`() {
        let end: JSON = ["terminated": ["finishedAt": Scene.ago(4)]]
        let pod = failure(secondsAgo: 30, count: "0").with([
            "spec": ["initContainers": [["name": "proxy", "restartPolicy": "Always"]]],
            "status": ["initContainerStatuses": [["name": "proxy", "state": end]]],
        ])
        #expect(plan(job(), [pod]).requeueAfterSeconds == 6)
    }

    @Test(arguments: [("True", true), ("False", false)] as [(JSON, Bool)])
    func `a failure policy can ignore disrupted pods`(status: JSON, isIgnored: Bool) {
        let rule: JSON = ["action": "Ignore", "onPodConditions": [["type": "DisruptionTarget"]]]
        let pod = pod("p", "Failed").with([
            "status": ["conditions": [["type": "DisruptionTarget", "status": status]]]
        ])
        let plan = plan(job(["podFailurePolicy": ["rules": [rule]]]), [pod])
        #expect(plan.status["uncountedTerminatedPods"] == (isIgnored ? [:] : ["failed": ["p"]]))
    }

    @Test(
        arguments: [
            (0, ["MaxFailedIndexesExceeded"]), (1, ["SuccessfulCreate", "SuccessfulCreate"]),
        ] as [(JSON, [String])])
    func `a Job fails once more than maxFailedIndexes have failed`(most: JSON, reasons: [String]) {
        let job = job(Self.indexed.with(["backoffLimitPerIndex": 0, "maxFailedIndexes": most]))
        #expect(plan(job, [failure(secondsAgo: 0, count: "0")]).reasons == reasons)
    }

    @Test func `only the last failure of an index waits for its replacement`() {
        let first = failure(secondsAgo: 60, count: "0").with(["metadata": ["name": "q"]])
        let job = job(Self.indexed.with(["backoffLimitPerIndex": 4]))
        let plan = plan(job, [first, failure(secondsAgo: 0, count: "1")])
        #expect(plan.status["uncountedTerminatedPods"] == ["failed": ["q"]])
    }

    @Test func `without a limit for each index one failure delays all indexes`() {
        let plan = plan(job(Self.indexed), [failure(secondsAgo: 3, count: "0")])
        #expect(plan.created.isEmpty && plan.requeueAfterSeconds == 7)
    }

    @Test func `an Indexed Job stops pods beyond its parallelism without counting them`() {
        let pods = [pod("p", index: "0"), pod("q", "Pending", index: "1"), pod("r", index: "2")]
        let plan = plan(job(Self.indexed), pods)
        #expect(plan.deleted == ["q"] && isReleased("q", by: plan))
    }

    @Test func `a pod is released only when the cache can tell that its Job is gone`() {
        var scene = Scene([pod("p")])
        #expect(scene.plan(JobPlanner(), job()).description == "requeue 1s")
        scene.observed[.job].advance(to: 1)
        #expect(isReleased("p", by: scene.plan(JobPlanner(), job())))
    }

    @Test(arguments: [(0, 10), (2, 40)] as [(Int64, Int64)])
    func `a deleted pod delays its replacement, longer after failures whose pods are gone`(
        failed: Int64, delay: Int64
    ) {
        let plan = plan(
            job().with(["status": ["failed": .integer(failed)]]), [pod("p").terminating])
        #expect(plan.created.isEmpty && plan.requeueAfterSeconds == delay)
    }

    @Test func `a pod that the Job has dismissed causes no delay`() {
        let dismissed = pod("p").terminating.with(["metadata": ["finalizers": []]])
        #expect(plan(job(), [dismissed]).created.count == 2)
    }

    @Test func `the status lists 500 uncounted pods at most, and the rest are not replaced`() {
        let plan = plan(job(["completions": 502]), (0..<501).map { pod("p\($0)", "Succeeded") })
        #expect(plan.status["uncountedTerminatedPods"]["succeeded"].arrayValue?.count == 500)
        #expect(plan.created.count == 1)
    }

    @Test(arguments: ["Complete", "Failed"] as [JSON], [0, 30, 45] as [Int64])
    func `a finished Job is deleted when its TTL has passed`(verdict: JSON, ttl: Int64) {
        let plan = plan(
            job(["ttlSecondsAfterFinished": .integer(ttl)], condition: verdict),
            [Scene.pod("other").with(["metadata": ["labels": .null]])])
        #expect(ttl > 30 ? plan.requeueAfterSeconds == 15 : plan.deleted == ["job"])
    }
}
