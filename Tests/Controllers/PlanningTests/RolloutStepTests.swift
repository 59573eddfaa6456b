import Planning
import ResourceModel
import Testing

@testable import PlanningSupport

/// Single steps of a Deployment and its ReplicaSets.
@Suite struct RolloutStepTests {
    private static let prefix = "deployment.kubernetes.io/"

    /// Its template is that of version 3.
    private func deployment(
        _ replicas: Int, surge: Int = 0, unavailable: Int = 0, revision: JSON = "3"
    ) -> JSON {
        let limits: JSON = [
            "maxSurge": .integer(Int64(surge)), "maxUnavailable": .integer(Int64(unavailable)),
        ]
        var deployment = Samples.deployment(replicas: replicas, ["rollingUpdate": limits])
        deployment["spec"]["template"] = Samples.template(["app": "web"], image: "web:3")
        deployment["metadata"]["annotations"][Self.prefix + "revision"] = revision
        return deployment
    }

    private func set(_ version: Int, _ size: Int, available: Int? = nil) -> JSON {
        var set = Samples.replicaSet(replicas: size).owned(by: deployment(0)).with([
            "metadata": [
                "name": .string("v\(version)"), "labels": ["app": "web"],
                "creationTimestamp": Scene.ago(Int64(100 - version)),
            ],
            "status": [
                "replicas": .integer(Int64(size)),
                "availableReplicas": .integer(Int64(available ?? size)),
            ],
        ])
        set["spec"]["template"] = Samples.template(["app": "web"], image: "web:\(version)")
        set["metadata"]["annotations"][Self.prefix + "revision"] = .string("\(version)")
        return set
    }

    private func plan(_ deployment: JSON, _ others: [JSON]) -> Plan {
        Scene([deployment] + others).plan(DeploymentPlanner(), deployment)
    }

    private func sizes(of sets: [JSON], under deployment: JSON) -> [Int] {
        let plan = plan(deployment, sets)
        return sets.map { set in
            let size =
                plan.patch(of: Resource(set).name)["spec"]["replicas"] ?? set["spec"]["replicas"]
            return Int(size.integerValue ?? -1)
        }
    }

    /// The sizes are those of the newest version first.
    @Test(
        arguments: [
            ([10], 0, 12, [12]), ([10], 0, 5, [5]), ([2, 3], 0, 10, [4, 6]),
            ([2, 3], 0, 3, [1, 2]),
            ([8, 1], 0, 4, [4, 0]), ([2, 3, 2], 0, 10, [3, 4, 3]), ([2, 8, 3], 0, 8, [1, 5, 2]),
            ([1, 1, 1], 0, 4, [2, 1, 1]), ([1, 1, 1], 0, 2, [1, 1, 0]),
            ([0, 2, 2], 0, 5, [0, 3, 2]),
            ([3, 2, 1], 0, 0, [0, 0, 0]), ([0, 0, 0], 0, 6, [6, 0, 0]), ([6, 6], 2, 20, [11, 11]),
            ([0, 7, 3], 0, 14, [0, 10, 4]),
        ] as [([Int], Int, Int, [Int])])
    func `a new size is shared in proportion`(
        before: [Int], surge: Int, replicas: Int, after: [Int]
    ) {
        let most = before.reduce(0, +)
        let sets = before.enumerated().map { place, size in
            var set = set(3 - place, size)
            set["metadata"]["annotations"][Self.prefix + "desired-replicas"] = .string(
                "\(most - surge)")
            set["metadata"]["annotations"][Self.prefix + "max-replicas"] = .string("\(most)")
            return set
        }
        #expect(sizes(of: sets, under: deployment(replicas, surge: surge)) == after)
    }

    @Test(arguments: [(0, 10, 2), (0, 5, 7), (2, 10, 2), (11, 2, 10)])
    func `the new ReplicaSet grows within maxSurge`(new: Int, old: Int, wanted: Int) {
        #expect(
            sizes(of: [set(3, new, available: 0), set(2, old)], under: deployment(10, surge: 2))[0]
                == wanted)
    }

    @Test(arguments: [
        (0, 0, 10, 9), (2, 0, 10, 8), (2, 0, 9, 8), (2, 0, 8, 8), (2, 0, 1, 8), (2, 2, 8, 8),
    ])
    func `old ReplicaSets shrink within maxUnavailable`(
        unavailable: Int, new: Int, available: Int, wanted: Int
    ) {
        let sets = [set(3, new, available: 0), set(2, 10 - new, available: available)]
        #expect(sizes(of: sets, under: deployment(10, unavailable: unavailable))[1] == wanted)
    }

    private var recreating: JSON {
        deployment(2).with(["spec": ["strategy": ["type": "Recreate"]]])
    }

    @Test(
        arguments: [
            ("Pending", 0), ("Running", 0), ("Unknown", 0), ("Failed", 1), ("Succeeded", 1),
        ] as [(JSON, Int)])
    func `the Recreate strategy waits until old pods have ended`(phase: JSON, created: Int) {
        let pod = Scene.pod("p").owned(by: set(2, 0)).with(["status": ["phase": phase]])
        #expect(plan(recreating, [set(2, 0), pod]).created.count == created)
        #expect(
            plan(recreating, [set(2, 0), set(1, 0).terminating, pod.owned(by: set(1, 0))]).created
                .count == created)
    }

    @Test func `the Recreate strategy waits for pods that only a ReplicaSet's status shows`() {
        #expect(plan(recreating, [set(2, 0).with(["status": ["replicas": 1]])]).created.isEmpty)
    }

    @Test(arguments: [
        ("", "3"), ("1", "1,3"),
        ("7," + String(repeating: "1", count: 1_998), String(repeating: "1", count: 1_998) + ",3"),
    ])
    func `a rollback records the revisions that a ReplicaSet had`(before: String, after: String) {
        var former = set(3, 0)
        former["metadata"]["annotations"][Self.prefix + "revision-history"] = .string(before)
        let patch = plan(deployment(0, revision: "5"), [former, set(4, 0)]).patch(of: "v3")
        #expect(patch["metadata"]["annotations"][Self.prefix + "revision"] == "5")
        #expect(
            patch["metadata"]["annotations"][Self.prefix + "revision-history"] == .string(after))
    }

    @Test func `a ReplicaSet that is refused shows in Progressing until it exists`() throws {
        func retry(_ deployment: JSON) -> Plan {
            var scene = Scene([deployment, set(2, 2)])
            scene.observed.failures[Resource(deployment).reference] = .badRequest("exceeded quota")
            return scene.plan(DeploymentPlanner(), deployment)
        }
        let first = retry(deployment(2))
        #expect(first.reasons.first == "ReplicaSetCreateError")
        #expect(
            first.writes.first?.description
                == "status Deployment a/web Progressing=False(ReplicaSetCreateError)")
        let failed = deployment(2).with(["status": try #require(first.status)])
        #expect(retry(failed).writes.first?.description.hasPrefix("create ReplicaSet") == true)
        #expect(
            Conditions(of: ["status": plan(failed, [set(2, 2), set(3, 0)]).status ?? [:]]).isTrue(
                "Progressing"))
    }

    private func victims(_ pods: [JSON], _ others: [JSON] = []) -> [String] {
        let set = set(2, pods.count - 1)
        return Scene([set] + pods.map { $0.owned(by: set) } + others).plan(ReplicaSetPlanner(), set)
            .deleted
    }

    @Test func `an old pod that shares a node with a new one is deleted first`() {
        let new = Scene.pod("new", on: "n2").owned(by: set(3, 1))
        #expect(victims([Scene.pod("p"), Scene.pod("q", on: "n2")], [set(3, 1), new]) == ["q"])
    }

    @Test func `the container with the most restarts decides, and then the sidecars`() {
        func pod(_ name: String, _ first: JSON, _ second: JSON, sidecar: JSON = 0) -> JSON {
            Scene.pod(name).with([
                "spec": ["initContainers": [["name": "proxy", "restartPolicy": "Always"]]],
                "status": [
                    "containerStatuses": [["restartCount": first], ["restartCount": second]],
                    "initContainerStatuses": [["name": "proxy", "restartCount": sidecar]],
                ],
            ])
        }
        #expect(victims([pod("p", 2, 2, sidecar: 9), pod("q", 3, 0)]) == ["q"])
        #expect(victims([pod("p", 1, 1), pod("q", 1, 0, sidecar: 1)]) == ["q"])
    }

    @Test func `a refused deletion is reported`() {
        var scene = Scene([set(2, 0), Scene.pod("p").owned(by: set(2, 0))])
        scene.observed.failures[Resource(set(2, 0)).reference] = .badRequest("denied")
        #expect(scene.plan(ReplicaSetPlanner(), set(2, 0)).reasons.first == "FailedDelete")
    }

    @Test func `a refused creation is not reported as a refused deletion`() {
        let condition: JSON = [
            "type": "ReplicaFailure", "status": "True", "reason": "FailedCreate",
        ]
        let shrunk = set(2, 0).with(["status": ["conditions": [condition]]])
        var scene = Scene([shrunk, Scene.pod("p").owned(by: shrunk)])
        scene.observed.failures[Resource(shrunk).reference] = .badRequest("exceeded quota")
        let plan = scene.plan(ReplicaSetPlanner(), shrunk)
        #expect(plan.reasons == ["SuccessfulDelete"] && plan.status["conditions"] == nil)
    }

    @Test func `minReadySeconds reaches the new ReplicaSet, whether it exists or not`() {
        let deployment = deployment(0).with(["spec": ["minReadySeconds": 7]])
        #expect(plan(deployment, [set(2, 0)]).created.first["spec"]["minReadySeconds"] == 7)
        #expect(plan(deployment, [set(3, 0)]).patch(of: "v3") == ["spec": ["minReadySeconds": 7]])
    }

    @Test func `a Deployment without a deadline has no Progressing condition`() {
        let deployment = deployment(2).with([
            "spec": ["progressDeadlineSeconds": 2_147_483_647],
            "status": ["conditions": [["type": "Progressing", "status": "True"]]],
        ])
        let plan = plan(deployment, [set(3, 2, available: 0)])
        #expect(plan.status["conditions"].arrayValue?.map { $0["type"] } == ["Available"])
        #expect(plan.requeueAfterSeconds == nil)
    }

    @Test func `terminating replicas are those that have not ended`() {
        let pod = Scene.pod("p").owned(by: set(2, 0)).terminating
        let ended = pod.with(["metadata": ["name": "q"], "status": ["phase": "Failed"]])
        let plan = Scene([set(2, 0), pod, ended]).plan(
            ReplicaSetPlanner(countsTerminating: true), set(2, 0))
        #expect(plan.status["terminatingReplicas"] == 1 && plan.status["replicas"] == 0)
    }
}
