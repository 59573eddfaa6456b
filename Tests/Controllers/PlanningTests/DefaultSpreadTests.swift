import Glibc
import Planning
import Primitives
import ResourceModel
import Testing

@testable import PlanningSupport

/// Where replicas go that have no constraints of their own.
@Suite struct DefaultSpreadTests {
    private func node(_ name: String, cores: Int = 4, zone: String? = nil, isCached: Bool = false)
        -> JSON
    {
        var node = Samples.node(name, pods: 110, labels: ["pool": "x", "host": .string(name)])
        node["metadata"]["labels"]["topology.kubernetes.io/zone"] = zone.map(JSON.string)
        if isCached { node["metadata"]["labels"]["cache.files.keelson.dev/1"] = "" }
        node["status"]["allocatable"] = [
            "cpu": .string("\(cores)"), "memory": .string("\(cores)Gi"), "pods": "110",
        ]
        return node
    }

    private func replica(
        _ number: Int, of kind: String? = "ReplicaSet", on node: String? = nil, _ spec: JSON = [:]
    ) -> JSON {
        var pod = Samples.pod("p\(100 + number)", labels: ["app": "web"], node: node)
        pod.merge(["spec": spec])
        pod["spec"]["containers"] = [
            [
                "name": "c", "image": "i",
                "resources": ["requests": ["cpu": "250m", "memory": "256Mi"]],
            ]
        ]
        pod["metadata"]["ownerReferences"] = kind.map {
            [
                [
                    "apiVersion": "apps/v1", "kind": .string($0), "name": "web", "uid": .string($0),
                    "controller": true,
                ]
            ]
        }
        return pod
    }

    /// The nodes of all pods, after each batch of objects has been created and placed.
    private func places(_ batches: [[JSON]]) throws -> [String] {
        var loop = ControlLoop([SchedulerPlanner()])
        for batch in batches {
            for object in batch { try loop.cluster.create(object) }
            #expect(loop.run() != nil)
        }
        return loop.cluster.all(.pod).map { Pod($0).nodeName ?? "-" }
    }

    private var unequal: [JSON] { [node("a"), node("b"), node("c", cores: 64)] }

    @Test(arguments: ["ReplicaSet", "StatefulSet", "ReplicationController"])
    func `a large node does not get all replicas`(kind: String) throws {
        #expect(try places([unequal + (0..<3).map { replica($0, of: kind) }]) == ["c", "a", "b"])
    }

    @Test(arguments: ["Job", nil])
    func `other pods spread only behind a Service`(kind: String?) throws {
        let pods = (0..<3).map { replica($0, of: kind) }
        let service: JSON = [
            "apiVersion": "v1", "kind": "Service", "metadata": ["name": "web", "namespace": "a"],
            "spec": ["selector": ["app": "web"], "ports": [["port": 80]]],
        ]
        #expect(try places([unequal + pods]) == ["c", "c", "c"])
        #expect(try places([unequal + [service], pods]) == ["c", "a", "b"])
    }

    @Test func `pods that end, and those of other workloads, do not count`() throws {
        var loop = ControlLoop([SchedulerPlanner()])
        let others = [
            replica(0, on: "c"), replica(1, on: "c"), replica(2, of: "StatefulSet", on: "c"),
        ]
        for object in unequal + others { try loop.cluster.create(object) }
        #expect(loop.run() != nil)
        loop.cluster.edit(Resource(others[0]).reference) { $0["status"]["phase"] = "Failed" }
        loop.cluster.edit(Resource(others[1]).reference) {
            $0["metadata"]["finalizers"] = ["test/hold"]
            $0["metadata"]["deletionTimestamp"] = "2030-01-01T00:00:00Z"
        }
        try loop.cluster.create(replica(3))
        #expect(loop.run() != nil)
        #expect(loop.cluster.all(.pod).last.flatMap { Pod($0).nodeName } == "c")
    }

    @Test func `a replica on a deleted node hides no other`() throws {
        let pods = [replica(0, on: "a"), replica(1, on: "a-gone"), replica(2, on: "c"), replica(3)]
        #expect(try places([unequal + pods]).last == "b")
    }

    @Test func `a node's cache attracts replicas only where they stay spread`() throws {
        let nodes = [
            node("a", cores: 64, zone: "x"), node("b", cores: 16, zone: "x", isCached: true),
            node("c", zone: "x", isCached: true), node("d", zone: "y"),
        ]
        let cached: JSON = [
            "matchExpressions": [["key": "cache.files.keelson.dev/1", "operator": "Exists"]]
        ]
        var spec: JSON = [:]
        spec["affinity"]["nodeAffinity"]["preferredDuringSchedulingIgnoredDuringExecution"] = [
            ["weight": 1, "preference": cached]
        ]
        #expect(try places([nodes + (0..<4).map { replica($0, spec) }]) == ["b", "d", "c", "a"])
        spec["topologySpreadConstraints"] = [
            [
                "maxSkew": 1, "topologyKey": "host", "whenUnsatisfiable": "ScheduleAnyway",
                "labelSelector": ["matchLabels": ["app": "web"]],
            ]
        ]
        #expect(try places([nodes + (0..<4).map { replica($0, spec) }]) == ["b", "c", "a", "d"])
    }

    @Test(arguments: 0..<12)
    func `each choice is that of kube-scheduler's formula, computed node by node`(seed: Int) throws
    {
        var random = SplitMix64(seed: UInt64(seed))
        let nodes = (0..<Int.random(in: 3...30, using: &random)).map { number in
            let zone = Int.random(in: 0...3, using: &random)
            return (
                name: "n\(100 + number)", cores: 4 << Int.random(in: 0...3, using: &random),
                zone: zone == 0 && seed % 3 == 0 ? nil : "z\(zone)"
            )
        }
        var chosen: [Int] = []
        for _ in 0..<15 {
            let counts = nodes.indices.map { place in chosen.count { $0 == place } }
            let raw = nodes.indices.map { place in
                let inZone = Double(chosen.count { nodes[$0].zone == nodes[place].zone })
                let zone = inZone * log(Double(Set(nodes.map(\.zone)).count + 2)) + 4
                let host = Double(counts[place]) * log(Double(nodes.count + 2)) + 2
                return Int((host + (nodes[place].zone == nil ? 0 : zone)).rounded())
            }
            let (low, high) = (try #require(raw.min()), try #require(raw.max()))
            func rank(_ place: Int) -> (Int, Int) {
                let slots = 4 * nodes[place].cores
                let free: Int = 100 * (slots - counts[place] - 1) / slots
                let spread: Int = 100 * (high + low - raw[place]) / high
                return (-free - 2 * spread, counts[place])
            }
            chosen.append(try #require(nodes.indices.min { rank($0) < rank($1) }))
        }
        let machines = nodes.map { node($0.name, cores: $0.cores, zone: $0.zone) }
        let pods = (0..<15).map {
            replica($0, seed % 2 == 0 ? [:] : ["nodeSelector": ["pool": "x"]])
        }
        #expect(try places([machines, pods]) == chosen.map { nodes[$0].name })
        #expect(try places([machines] + pods.map { [$0] }) == chosen.map { nodes[$0].name })
    }
}
