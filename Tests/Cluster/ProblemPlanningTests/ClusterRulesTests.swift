import ClusterPlanning
import Diagnosis
import Objects
import ProblemPlanning
import ResourceModel
import Testing

@Suite struct ClusterRulesTests {
    @Test(arguments: [("gone", false, 1), ("repaired", false, 0), ("gone", true, 0)])
    func `a tenant learns from the Problem that a workload is pinned to a missing node`(
        node: String, listsNodes: Bool, count: Int
    ) {
        var cluster = Cluster()
        let recorded = Finding(ObjectID("Deployment", "shop", "web"), pinnedTo: "gone")
        cluster.run([recorded], for: 20)
        var snapshot = ClusterSnapshot(now: cluster.now)
        snapshot.lists["Problem"] = cluster.stored.map { Resource($0.json) }
        let deployment: JSON = [
            "kind": "Deployment", "metadata": ["name": "web", "namespace": "shop"],
            "spec": ["template": ["spec": ["nodeName": .string(node)]]],
        ]
        snapshot.lists["Deployment"] = [Resource(deployment)]
        if listsNodes { snapshot.lists["Node"] = [] }
        let found = DiagnosisRules.all().findings(snapshot).filter { $0.key == recorded.key }
        #expect(found.count == count)
    }
}
