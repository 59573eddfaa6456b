import Planning
import ResourceModel
import Testing

@testable import PlanningSupport

/// The decisions of a HorizontalPodAutoscaler. Pods request 100m, and the target is half of that.
@Suite struct AutoscalerTests {
    private static let cpu: JSON = [
        "type": "Resource",
        "resource": ["name": "cpu", "target": ["type": "Utilization", "averageUtilization": 50]],
    ]
    private static let queue: JSON = [
        "type": "External",
        "external": [
            "metric": ["name": "queue"], "target": ["type": "AverageValue", "averageValue": "10"],
        ],
    ]

    /// - Parameter usage: of each pod in millicores; negative for a pod without metrics.
    private func proposal(_ usage: [Int], unready: Int = 0) throws(AutoscalingFailure)
        -> ReplicaProposal
    {
        var pods: [Pod] = []
        var items: [JSON] = []
        for (index, amount) in usage.enumerated() {
            var pod = Samples.pod("p\(index)")
            let start = WallTime(seconds: 0).json
            let ready: JSON = [
                "type": "Ready", "status": index < unready ? "False" : "True",
                "lastTransitionTime": start,
            ]
            pod["spec"]["containers"] = [
                ["name": "web", "resources": ["requests": ["cpu": "100m"]]]
            ]
            pod["status"] = ["phase": "Running", "startTime": start, "conditions": [ready]]
            pods.append(Pod(pod))
            let container: JSON = ["name": "web", "usage": ["cpu": .string("\(amount)m")]]
            if amount >= 0 {
                items.append([
                    "metadata": ["name": .string("p\(index)")], "containers": [container],
                ])
            }
        }
        return try ReplicaProposal(
            for: MetricSpec(Self.cpu), items: items, pods: pods, current: usage.count,
            behavior: nil,
            at: WallTime(seconds: 1_000))
    }

    private func queue(_ length: Int, current: Int) throws -> ReplicaProposal {
        try ReplicaProposal(
            for: MetricSpec(Self.queue), items: [["value": .string("\(length)")]], pods: [],
            current: current,
            behavior: nil, at: WallTime(seconds: 0))
    }

    private func step(_ behavior: JSON? = nil, at seconds: Int64) -> AutoscalerStep {
        var spec: JSON = ["minReplicas": 2, "maxReplicas": 10]
        spec["behavior"] = behavior
        return AutoscalerStep(Resource(["spec": spec]), at: WallTime(seconds: seconds))
    }

    @Test(arguments: [(true, 10, 1), (true, 25, 3), (true, 0, 0), (false, 25, 0)])
    func `a target wakes from zero only if the autoscaler took it there`(
        isOwn: Bool, length: Int, wanted: Int
    ) throws {
        var step = AutoscalerStep(
            Resource(["spec": ["minReplicas": 0, "maxReplicas": 9]]), at: WallTime(seconds: 0))
        var history = ScalingHistory()
        step.noteZero(isOwn)
        #expect(
            step.decide(current: 0, [.success(try queue(length, current: 0))], &history) == wanted)
    }

    @Test(
        arguments: [
            ([100, 100], 0, 4), ([54, 54], 0, 2), ([10, 10, 10, 10], 0, 1), ([0, 0], 0, 0),
            ([80, -1], 0, 2), ([10, 10, 10, -1], 0, 3), ([900, 60, 60], 1, 3),
            ([900, 150, 150], 1, 6), ([10, 10, 10, -1], 1, 3), ([10, 200, -1], 1, 4),
            ([10, 45, -1], 1, 3), ([10, 30, 50, 25, 25], 2, 2), ([100, 101], 0, 4),
            ([55, 56], 0, 2),
        ] as [([Int], Int, Int)])
    func `replicas follow utilization, damped by pods that are unknown`(
        usage: [Int], unready: Int, wanted: Int
    ) throws {
        #expect(try proposal(usage, unready: unready).replicas == wanted)
    }

    @Test func `the status shows the current value`() throws {
        let current = try proposal([100, 50]).status["resource"]["current"]
        #expect(current["averageUtilization"] == 75 && current["averageValue"] == "75m")
        #expect(throws: AutoscalingFailure.self) { try proposal([-1]) }
    }

    @Test func `an average for each pod is rounded up`() throws {
        #expect(try queue(10, current: 3).status["external"]["current"]["averageValue"] == "3334m")
    }

    @Test func `a value is not divided among no pods`() {
        let metric = Self.queue.with([
            "external": ["target": ["type": "Value", "value": "10", "averageValue": .null]]
        ])
        #expect(
            throws: AutoscalingFailure(
                "FailedGetExternalMetric", "the target's selector matches no pods")
        ) {
            try ReplicaProposal(
                for: MetricSpec(metric), items: [["value": "50"]], pods: [], current: 3,
                behavior: nil, at: Scene.now)
        }
    }

    @Test func `a pod that lacks the metric of one container has none`() throws {
        let metric: JSON = [
            "type": "Resource", "resource": ["name": "memory", "target": ["averageValue": "10"]],
        ]
        let used: JSON = ["name": "web", "usage": ["memory": "4"]]
        let items: [JSON] = [
            ["metadata": ["name": "p"], "containers": [used]],
            ["metadata": ["name": "q"], "containers": [used, ["name": "other"]]],
        ]
        let proposal = try ReplicaProposal(
            for: MetricSpec(metric), items: items,
            pods: [Pod(Scene.pod("p")), Pod(Scene.pod("q"))], current: 2,
            behavior: nil, at: Scene.now)
        #expect(proposal.replicas == 2)
    }

    @Test func `an autoscaler without any metric says that it cannot compute a size`() {
        var step = step(at: 0)
        var history = ScalingHistory()
        #expect(
            step.decide(
                current: 3, [.failure(MetricSpec(Self.cpu).failure("no metrics"))], &history) == 3)
        #expect(
            step.notes.map(\.reason) == ["FailedGetResourceMetric", "FailedComputeMetricsReplicas"])
    }

    /// The sizes after evaluations 15 seconds apart, each with a queue of the given length.
    private func sizes(_ lengths: [Int], from start: Int, _ behavior: JSON? = nil) throws -> [Int] {
        var history = ScalingHistory()
        var sizes = [start]
        for (round, length) in lengths.enumerated() {
            var step = step(behavior, at: Int64(15 * round))
            let size = step.decide(
                current: sizes[round], [.success(try queue(length, current: sizes[round]))],
                &history)
            history.noteChange(by: size - sizes[round], at: WallTime(seconds: Int64(15 * round)))
            sizes.append(size)
        }
        return Array(sizes.dropFirst())
    }

    @Test func `by default the size doubles at most, and falls after five minutes`() throws {
        let found = try sizes([500, 500, 500] + Array(repeating: 0, count: 20), from: 2)
        #expect(found == [4, 8] + Array(repeating: 10, count: 20) + [2])
        #expect(try sizes([500], from: 0) == [0])
        #expect(try sizes([500], from: 30) == [10])
    }

    @Test func `policies limit the change in each period`() throws {
        let policy: JSON = ["type": "Pods", "value": 3, "periodSeconds": 30]
        let slow: JSON = ["scaleDown": ["stabilizationWindowSeconds": 0, "policies": [policy]]]
        #expect(try sizes([0, 0, 0, 0, 0], from: 10, slow) == [7, 7, 4, 4, 2])
        let never: JSON = ["scaleUp": ["selectPolicy": "Disabled", "policies": [policy]]]
        #expect(try sizes([500], from: 2, never) == [2])
    }

    @Test(arguments: [(20, 4), (60, 6)])
    func `while a metric is unknown the size only grows`(length: Int, wanted: Int) throws {
        var history = ScalingHistory()
        var step = step(["scaleDown": ["stabilizationWindowSeconds": 0]], at: 0)
        let failure = AutoscalingFailure("FailedGetResourceMetric", "away")
        let size = step.decide(
            current: 4, [.failure(failure), .success(try queue(length, current: 4))], &history)
        let held = size == 4 ? ["FailedComputeMetricsReplicas"] : []
        #expect(size == wanted && step.notes.map(\.reason) == ["FailedGetResourceMetric"] + held)
    }

    @Test(
        arguments: [(nil, 8), (["scaleDown": ["stabilizationWindowSeconds": 300]], 4)]
            as [(JSON?, Int)])
    func `only without a behavior does an earlier recommendation raise the size`(
        behavior: JSON?, wanted: Int
    ) throws {
        var history = ScalingHistory()
        var first = step(behavior, at: 0)
        var second = step(behavior, at: 15)
        #expect(first.decide(current: 2, [.success(try queue(80, current: 2))], &history) == 4)
        #expect(
            second.decide(current: 4, [.success(try queue(20, current: 4))], &history) == wanted)
    }
}
