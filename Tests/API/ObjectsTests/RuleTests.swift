import Foundation
import Kinds
import Objects
import ResourceModel
import TestSupport
import Testing

@Suite struct ObjectRuleTests {
    private func container(_ name: String, cpu: JSON, isSidecar: Bool = false) -> JSON {
        var container: JSON = [
            "name": .string(name), "resources": ["requests": ["cpu": cpu], "limits": ["cpu": cpu]],
        ]
        if isSidecar { container["restartPolicy"] = "Always" }
        return container
    }

    /// The recording holds the responses of kube-apiserver 1.34.3 to a dry run of each spec.
    @Test func `pod-level resources are defaulted, validated and classed as by Kubernetes`() throws
    {
        let path = BuiltPrograms.root + "/Tests/API/ObjectsTests/Recorded/pod-resources.json"
        let cases = try JSON(parsing: Array(Data(contentsOf: URL(fileURLWithPath: path))))
        let strategy = KindDefinition.pod.strategy
        for recorded in try #require(cases.arrayValue) {
            var pod: JSON = ["metadata": ["name": "p"], "spec": recorded["spec"] ?? .null]
            strategy.setDefaults(&pod)
            strategy.prepareForCreate(&pod)
            let errors = strategy.validate(pod, nil).map { JSON.string($0.text) }
            #expect(errors == recorded["errors"].arrayValue ?? [])
            guard errors.isEmpty else { continue }
            #expect(pod["spec"]["resources"] == recorded["resources"])
            #expect(pod["status"]["qosClass"] == recorded["qosClass"])
        }
    }

    @Test func `an empty pod-level field leaves the class to the containers`() {
        let spec = PodSpec(["resources": [:], "containers": [container("a", cpu: "1")]])
        #expect(spec.qosClass == .burstable)
    }

    @Test func `an init container runs beside the sidecars before it, not those after it`() {
        let spec = PodSpec([
            "initContainers": [
                container("early", cpu: "100m", isSidecar: true), container("setup", cpu: "2"),
                container("late", cpu: "300m", isSidecar: true),
            ],
            "containers": [container("a", cpu: "1")], "overhead": ["cpu": "5m", "memory": "1Mi"],
        ])
        #expect(spec.requests.json == ["cpu": "2100m"])
        #expect(spec.effectiveRequests.json == ["cpu": "2105m", "memory": "1Mi"])
        #expect(spec.effectiveLimits.json == ["cpu": "2105m"])
    }

    @Test func `a pod-level request that was stored unchecked does not hide the containers'`() {
        let spec = PodSpec([
            "resources": ["requests": ["cpu": "1m"]], "containers": [container("a", cpu: "2")],
        ])
        #expect(spec.effectiveRequests.json == ["cpu": "2"])
    }

    @Test(
        arguments: [
            ("3", nil, "3"), ("1", nil, "2"), ("3", 2, "2"), ("3", 1, "3"),
        ] as [(JSON, Int64?, JSON)])
    func `a resize counts with the larger size, unless this generation is infeasible`(
        wanted: JSON, infeasibleAt generation: Int64?, counted: JSON
    ) {
        var json: JSON = [
            "metadata": ["generation": 2], "spec": ["containers": [container("a", cpu: wanted)]],
            "status": ["containerStatuses": [container("a", cpu: "2")]],
        ]
        json["status"]["conditions"] = generation.map {
            [
                [
                    "type": "PodResizePending", "reason": "Infeasible",
                    "observedGeneration": .integer($0),
                ]
            ]
        }
        #expect(Pod(json).effectiveRequests.json == ["cpu": counted])
        #expect(Pod(json).effectiveLimits.json == ["cpu": counted])
        #expect(Pod(json).spec.effectiveRequests.json == ["cpu": wanted])
    }

    @Test func `a pod with pod-level resources cannot be resized`() {
        let pod: JSON = ["spec": ["resources": ["requests": ["cpu": "1"]]]]
        #expect(
            SubresourceChecks.resize(pod, old: pod).map(\.text) == [
                "spec: Forbidden: pods with pod-level resources cannot be resized"
            ])
    }

    @Test(
        arguments: [
            (["operator": "Exists"], true), (["key": "gpu", "operator": "Exists"], true),
            (["key": "gpu", "value": "a", "effect": "NoSchedule"], true),
            (["key": "gpu", "value": "b"], false), (["key": "gpu"], false),
            (["key": "disk", "operator": "Exists"], false),
            (["operator": "Exists", "effect": "NoExecute"], false),
        ] as [(JSON, Bool)])
    func `a toleration matches by key, value and effect`(toleration: JSON, matches: Bool) {
        let taint = Taint(["key": "gpu", "value": "a", "effect": "NoSchedule"])
        #expect(Toleration(toleration).tolerates(taint) == matches)
    }

    @Test func `a named port is found by protocol, in containers and sidecars`() {
        let spec = PodSpec([
            "containers": [["ports": [["name": "dns", "containerPort": 53, "protocol": "UDP"]]]],
            "initContainers": [
                ["ports": [["name": "setup", "containerPort": 1]]],
                ["restartPolicy": "Always", "ports": [["name": "proxy", "containerPort": 2]]],
            ],
        ])
        #expect(
            ["dns", "setup", "proxy"].map { spec.port(named: $0, transport: "TCP") } == [
                nil, nil, 2,
            ])
        #expect(spec.containers[0].port(named: "dns") == 53)
    }

    @Test func `a pod is finished once it has succeeded or failed`() {
        let phases: [JSON] = [.null, "Pending", "Running", "Unknown", "Succeeded", "Failed"]
        #expect(
            phases.filter { Pod(["status": ["phase": $0]]).isFinished } == ["Succeeded", "Failed"])
    }
}
