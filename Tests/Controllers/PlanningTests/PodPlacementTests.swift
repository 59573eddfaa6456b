import Planning
import ResourceModel
import Testing

@testable import PlanningSupport

/// Placement by other pods: affinity, topology spread and preemption.
@Suite struct PodPlacementTests {
    private let nodes = [("n1", "x"), ("n2", "x"), ("n3", "y")].map { name, zone in
        Samples.node(name, pods: 2, labels: ["host": .string(name), "zone": .string(zone)])
    }

    private func pod(_ name: String, app: JSON = "web", on node: String? = nil, _ spec: JSON = [:])
        -> JSON
    {
        var pod = Samples.pod(name, labels: ["app": app], node: node)
        pod.merge(["spec": spec])
        return pod
    }

    private func affinity(_ kind: String, _ key: JSON, to app: JSON, weight: JSON? = nil) -> JSON {
        let term: JSON = ["topologyKey": key, "labelSelector": ["matchLabels": ["app": app]]]
        var rules: JSON = ["requiredDuringSchedulingIgnoredDuringExecution": [term]]
        if let weight {
            rules = [
                "preferredDuringSchedulingIgnoredDuringExecution": [
                    ["weight": weight, "podAffinityTerm": term]
                ]
            ]
        }
        return ["affinity": [kind: rules]]
    }

    private func settled(_ objects: [JSON]) throws -> ControlLoop {
        var loop = ControlLoop([SchedulerPlanner()])
        loop.cluster.needsBinding = true
        for object in objects { try loop.cluster.create(object) }
        #expect(loop.run() != nil)
        return loop
    }

    private func places(_ loop: ControlLoop) -> String {
        loop.cluster.all(.pod).map { "\($0.name)=\(Pod($0).nodeName ?? "-")" }.joined(
            separator: " ")
    }

    @Test func `anti-affinity keeps pods apart, in both directions`() throws {
        let apart = affinity("podAntiAffinity", "zone", to: "web")
        let loop = try settled(
            nodes + [pod("a", apart), pod("b", apart), pod("c", apart), pod("d")])
        #expect(places(loop) == "a=n1 b=n3 c=- d=-")
        #expect(
            loop.log.contains { $0.hasSuffix("3 node(s) didn't match pod anti-affinity rules.") })
        #expect(loop.log.contains { $0.hasSuffix("satisfy existing pods anti-affinity rules.") })
    }

    @Test func `affinity follows pods of the namespace, and a group can begin`() throws {
        var foreign = pod("z", app: "db", on: "n1")
        foreign["metadata"]["namespace"] = "b"
        let loop = try settled(
            nodes + [
                foreign, pod("a", app: "db", on: "n3"),
                pod("b", affinity("podAffinity", "host", to: "db")),
                pod("c", affinity("podAffinity", "host", to: "none")),
                pod("d", app: "new", affinity("podAffinity", "host", to: "new")),
            ])
        #expect(places(loop) == "a=n3 b=n3 c=- d=n2 z=n1")
    }

    @Test func `preferences outweigh free resources, and yield to necessity`() throws {
        let near = affinity("podAffinity", "host", to: "db", weight: 10)
        let term: JSON = [
            "matchExpressions": [["key": "host", "operator": "In", "values": ["n1"]]]
        ]
        let preferred: JSON = [
            "preferredDuringSchedulingIgnoredDuringExecution": [["weight": 1, "preference": term]]
        ]
        let loop = try settled(
            nodes + [
                pod("a", app: "db", on: "n3"), pod("b", near), pod("c", near),
                pod("d", ["affinity": ["nodeAffinity": preferred]]),
            ])
        #expect(places(loop) == "a=n3 b=n3 c=n1 d=n1")
    }

    @Test(arguments: [("DoNotSchedule", "-"), ("ScheduleAnyway", "n2")])
    func `topology spread bounds the skew`(mode: String, last: String) throws {
        let constraint: JSON = [
            "maxSkew": 1, "topologyKey": "zone", "whenUnsatisfiable": .string(mode),
            "labelSelector": ["matchLabels": ["app": "web"]],
        ]
        let pods = ["a", "b", "c", "d", "e", "f"].map {
            pod($0, ["topologySpreadConstraints": [constraint]])
        }
        #expect(places(try settled(nodes + pods)) == "a=n1 b=n3 c=n2 d=n3 e=n1 f=\(last)")
    }

    @Test func `preemption takes the least important pod that no budget protects`() throws {
        let budget: JSON = [
            "apiVersion": "policy/v1", "kind": "PodDisruptionBudget",
            "metadata": ["name": "db", "namespace": "a"],
            "spec": ["selector": ["matchLabels": ["app": "db"]]],
            "status": ["disruptionsAllowed": 0],
        ]
        let residents = [
            pod("a", on: "n1", ["priority": 5]), pod("b", app: "db", on: "n1"),
            pod("c", on: "n2", ["priority": 1]), pod("d", on: "n2", ["priority": 2]),
        ]
        let waiting = [
            pod("x", ["priority": 9]), pod("y", ["priority": 8, "preemptionPolicy": "Never"]),
            pod("z"),
        ]
        let loop = try settled([nodes[0], nodes[1], budget] + residents + waiting)
        #expect(places(loop) == "a=n1 b=n1 d=n2 x=n2 y=- z=-")
        #expect(
            loop.log.contains { $0.contains("Pod a/c") && $0.contains("DisruptionTarget=True") })
    }

    @Test(arguments: [(1, "a=n1 b=n1 x=n2"), (2, "c=n2 d=n2 x=n1")])
    func `preemption takes no more pods than a budget allows if another node will do`(
        allowed: Int, expected: String
    ) throws {
        let budget: JSON = [
            "apiVersion": "policy/v1", "kind": "PodDisruptionBudget",
            "metadata": ["name": "db", "namespace": "a"],
            "spec": ["selector": ["matchLabels": ["app": "db"]]],
            "status": ["disruptionsAllowed": .integer(Int64(allowed))],
        ]
        let residents = [
            pod("a", app: "db", on: "n1"), pod("b", app: "db", on: "n1"),
            pod("c", on: "n2", ["priority": 1]), pod("d", on: "n2", ["priority": 1]),
        ]
        // It needs a node to itself.
        let selector: JSON = ["matchExpressions": [["key": "app", "operator": "Exists"]]]
        let term: JSON = ["topologyKey": "host", "labelSelector": selector]
        let rules: JSON = ["requiredDuringSchedulingIgnoredDuringExecution": [term]]
        let waiting = pod("x", ["priority": 9, "affinity": ["podAntiAffinity": rules]])
        #expect(
            places(try settled([nodes[0], nodes[1], budget] + residents + [waiting])) == expected)
    }
}
