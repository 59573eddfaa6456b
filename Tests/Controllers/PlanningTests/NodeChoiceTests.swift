import Planning
import ResourceModel
import Testing

@testable import PlanningSupport

/// How the scheduler chooses between two nodes.
@Suite struct NodeChoiceTests {
    private let nodes = ["n1", "n2"].map { Samples.node($0, labels: ["host": .string($0)]) }

    private func plan(_ objects: [JSON]) -> Plan {
        SchedulerPlanner().plan(SchedulerPlanner.key, in: Scene(objects).observed, at: Scene.now)
    }

    private func pod(_ name: String, on node: String?, cpu: JSON, priority: Int = 0) -> JSON {
        Samples.pod(name, node: node).with([
            "spec": [
                "priority": .integer(Int64(priority)),
                "containers": [["name": "web", "resources": ["requests": ["cpu": cpu]]]],
            ]
        ])
    }

    /// Each node has two pods, given by their priority and their age; all of a node must leave.
    @Test(
        arguments: [
            ([5, 5, 1, 1], [0, 0, 0, 0], "n2"), ([5, 5, 5, 1], [0, 0, 0, 0], "n2"),
            ([5, -9, 5, 1], [0, 0, 0, 0], "n1"), ([5, 5, 5, 5], [50, 50, 40, 40], "n2"),
            ([5, 5, 5, 5], [10, 50, 40, 40], "n2"), ([5, 1, 5, 1], [50, 10, 40, 90], "n2"),
        ] as [([Int], [Int64], JSON)])
    func `preemption takes the least important and then the youngest pods`(
        priorities: [Int], ages: [Int64], node: JSON
    ) {
        let residents = (0..<4).map { place in
            pod("r\(place)", on: "n\(place / 2 + 1)", cpu: "2", priority: priorities[place])
                .with(["status": ["startTime": Scene.ago(ages[place])]])
        }
        let plan = plan(nodes + residents + [pod("p", on: nil, cpu: "4", priority: 9)])
        #expect(plan.status["nominatedNodeName"] == node)
    }

    @Test func `of equal pods on a node the one that started last is preempted`() {
        let residents = [("a", 10), ("b", 90)].map { (name: String, age: Int64) in
            pod(name, on: "n1", cpu: "2").with(["status": ["startTime": Scene.ago(age)]])
        }
        #expect(
            plan([nodes[0], pod("p", on: nil, cpu: "2", priority: 9)] + residents).deleted == ["a"])
    }

    @Test func `a pod whose eviction was allowed does not break its budget again`() {
        let budget = Scene.object(.disruptionBudget, "web").with([
            "spec": ["selector": ["matchLabels": ["app": "web"]]],
            "status": ["disruptionsAllowed": 0, "disruptedPods": ["b": Scene.ago(1)]],
        ])
        let pods = [
            pod("a", on: "n1", cpu: "4"), pod("b", on: "n2", cpu: "4"),
            pod("p", on: nil, cpu: "4", priority: 9),
        ]
        #expect(plan(nodes + pods + [budget]).deleted == ["b"])
    }

    @Test(arguments: [(100, 99, "n2"), (100, 10, "n1")] as [(JSON, JSON, String)])
    func `preferred node affinity counts in proportion to its weights`(
        first: JSON, second: JSON, node: String
    ) {
        let terms = [("n1", first), ("n2", second)].map { (name: String, weight: JSON) -> JSON in
            let rule: JSON = ["key": "host", "operator": "In", "values": [.string(name)]]
            return ["weight": weight, "preference": ["matchExpressions": [rule]]]
        }
        var waiting = pod("p", on: nil, cpu: "1")
        waiting["spec"]["affinity"]["nodeAffinity"][
            "preferredDuringSchedulingIgnoredDuringExecution"] = .array(terms)
        #expect(
            plan(nodes + [pod("a", on: "n1", cpu: "2"), waiting]).writes.map(\.description) == [
                "bind Pod a/p to \(node)"
            ])
    }

    @Test func `a pod goes where it evens out the use of CPU and memory`() {
        var cache = pod("cache", on: "n2", cpu: "100m")
        cache["spec"]["containers"] = [
            ["resources": ["requests": ["cpu": "100m", "memory": "4Gi"]]]
        ]
        let pods = [pod("a", on: "n1", cpu: "1500m"), cache, pod("p", on: nil, cpu: "2")]
        #expect(plan(nodes + pods).writes.map(\.description) == ["bind Pod a/p to n2"])
    }

    /// The node without a replica is much fuller.
    @Test(
        arguments: [("host", 1, "n2"), ("host", 9, "n1"), ("rack", 1, "n1")]
            as [(JSON, JSON, String)])
    func `a larger maxSkew weakens a ScheduleAnyway constraint`(
        key: JSON, maxSkew: JSON, node: String
    ) {
        let constraint: JSON = [
            "maxSkew": maxSkew, "topologyKey": key, "whenUnsatisfiable": "ScheduleAnyway",
            "labelSelector": ["matchLabels": ["app": "web"]],
        ]
        let pods = [
            pod("a", on: "n1", cpu: "100m"),
            pod("b", on: "n2", cpu: "3").with(["metadata": ["labels": ["app": "db"]]]),
            pod("p", on: nil, cpu: "100m").with([
                "spec": ["topologySpreadConstraints": [constraint]]
            ]),
        ]
        #expect(plan(nodes + pods).writes.map(\.description) == ["bind Pod a/p to \(node)"])
    }

    @Test(
        arguments: [(1, "exceed max volume count"), (2, "bind Pod a/p to n1")] as [(JSON, String)])
    func `a claim without a volume counts towards the limit of its pod's node`(
        limit: JSON, outcome: String
    ) {
        let driver: JSON = ["name": "disks.test", "allocatable": ["count": limit]]
        func user(_ name: String, of claim: JSON, on node: String?) -> JSON {
            Samples.pod(name, node: node).with([
                "spec": ["volumes": [["persistentVolumeClaim": ["claimName": claim]]]]
            ])
        }
        let objects = [
            nodes[0], user("a", of: "new", on: "n1"), user("b", of: "new", on: "n1"),
            user("p", of: "data", on: nil),
            Scene.object(.csiNode, "n1", in: "").with(["spec": ["drivers": [driver]]]),
            Scene.object(.storageClass, "disks", in: "").with(["provisioner": "disks.test"]),
            Scene.object(.persistentVolumeClaim, "new").with(["spec": ["storageClassName": "disks"]]
            ),
            Scene.object(.persistentVolumeClaim, "data").with(["spec": ["volumeName": "disk"]]),
            Scene.object(.persistentVolume, "disk", in: "").with([
                "spec": ["claimRef": ["uid": "data"], "csi": ["driver": "disks.test"]]
            ]),
        ]
        #expect(plan(objects).description.contains(outcome))
        let urgent = user("p", of: "data", on: nil).with(["spec": ["priority": 9]])
        let others = objects.filter { Resource($0).name != "p" } + [Samples.pod("c", node: "n1")]
        #expect(plan(others + [urgent]).deleted == (limit == 1 ? ["a", "b"] : []))
    }

    @Test(arguments: [(9, ["holder"]), (0, [])])
    func `a pod of higher priority preempts the holder of its ReadWriteOncePod claim`(
        priority: Int, victims: [String]
    ) {
        let mount: JSON = ["spec": ["volumes": [["persistentVolumeClaim": ["claimName": "data"]]]]]
        let plan = plan(
            nodes + [
                pod("holder", on: "n2", cpu: "1").with(mount), pod("other", on: "n2", cpu: "1"),
                pod("p", on: nil, cpu: "1", priority: priority).with(mount),
                Scene.object(.persistentVolumeClaim, "data").with([
                    "spec": ["volumeName": "disk", "accessModes": ["ReadWriteOncePod"]]
                ]),
                Scene.object(.persistentVolume, "disk", in: "").with([
                    "spec": ["claimRef": ["uid": "data"]]
                ]),
            ])
        #expect(plan.deleted == victims)
        #expect(plan.description.contains("2 node has pod using"))
    }

    @Test(
        arguments: [
            ("nginx", 900, "n2"), ("docker.io/library/nginx:latest", 900, "n2"),
            ("nginx", 40, "n1"), ("nginx:2", 900, "n1"),
        ] as [(JSON, Int64, String)], [false, true])
    func `a pod prefers the node that has its large image`(
        _ row: (image: JSON, megabytes: Int64, node: String), hasPort: Bool
    ) {
        let image: JSON = [
            "names": ["docker.io/library/nginx:latest"], "sizeBytes": .integer(row.megabytes << 20),
        ]
        let container: JSON = [
            "name": "web", "image": row.image, "ports": hasPort ? [["hostPort": 80]] : [],
        ]
        let objects = [
            nodes[0], nodes[1].with(["status": ["images": [image]]]),
            Samples.pod("p", node: nil).with(["spec": ["containers": [container]]]),
        ]
        #expect(plan(objects).writes.map(\.description) == ["bind Pod a/p to \(row.node)"])
    }

    @Test func `a pod is drawn to the pods that require it`() {
        var client = pod("client", on: "n2", cpu: "1").with([
            "metadata": ["labels": ["app": "client"]]
        ])
        client["spec"]["affinity"]["podAffinity"][
            "requiredDuringSchedulingIgnoredDuringExecution"] = [
                ["topologyKey": "host", "labelSelector": ["matchLabels": ["app": "web"]]]
            ]
        #expect(
            plan(nodes + [client, pod("p", on: nil, cpu: "1")]).writes.map(\.description) == [
                "bind Pod a/p to n2"
            ])
    }

    @Test(
        arguments: [
            ("topology.kubernetes.io/zone", "east", ["topology.kubernetes.io/zone": "east"], true),
            ("topology.kubernetes.io/zone", "west", ["topology.kubernetes.io/zone": "east"], false),
            (
                "topology.kubernetes.io/zone", "west__east",
                ["topology.kubernetes.io/zone": "east"], true
            ),
            (
                "failure-domain.beta.kubernetes.io/zone", "east",
                ["topology.kubernetes.io/zone": "east"], true
            ),
            ("topology.kubernetes.io/region", "eu", ["topology.kubernetes.io/zone": "east"], false),
            ("topology.kubernetes.io/zone", "west", [:], true),
        ] as [(String, JSON, JSON, Bool)])
    func `a volume's zone labels limit the nodes of its pods`(
        key: String, value: JSON, labels: JSON, fits: Bool
    ) {
        var volume = Scene.object(.persistentVolume, "disk", in: "").with([
            "spec": ["claimRef": ["uid": "data"]]
        ])
        volume["metadata"]["labels"][key] = value
        let claim = Scene.object(.persistentVolumeClaim, "data").with([
            "spec": ["volumeName": "disk"]
        ])
        let pod = Samples.pod("p").with([
            "spec": ["volumes": [["persistentVolumeClaim": ["claimName": "data"]]]]
        ])
        let plan = plan([Samples.node("n1", labels: labels), volume, claim, pod])
        #expect(
            plan.description.contains(
                fits ? "bind Pod a/p to n1" : "1 node(s) had no available volume zone"))
    }
}
