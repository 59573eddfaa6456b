import Planning
import ResourceModel
import Testing

@testable import PlanningSupport

@Suite struct FinishedPodTests {
    @Test func `pods that a node keeps rejecting are made ever more slowly, and few are kept`()
        throws
    {
        var loop = ControlLoop([ReplicaSetPlanner()])
        try loop.cluster.create(Samples.replicaSet(replicas: 1))
        var made: Set<String> = []
        let end = loop.cluster.now.adding(seconds: 300)
        while loop.cluster.now < end {
            _ = loop.run(roundsMax: 1)
            for pod in loop.cluster.all(.pod) where made.insert(pod.uid).inserted {
                loop.cluster.edit(pod.reference) {
                    $0["status"] = ["phase": "Failed", "message": "Pod was rejected: no free port"]
                }
            }
            loop.cluster.now = loop.cluster.now.adding(seconds: 1)
        }
        #expect((6...12).contains(made.count))
        #expect(loop.cluster.all(.pod).count { !$0.isTerminating } == 5)
    }

    @Test func `the oldest finished pods are collected, but not those of a running Job`() throws {
        var loop = ControlLoop([PodCollector(finishedMax: 2)])
        try loop.cluster.create([
            "apiVersion": "batch/v1", "kind": "Job", "metadata": ["name": "job", "namespace": "a"],
        ])
        let job = try #require(loop.cluster.all(.job).first)
        for name in ["running", "of-job", "z-old", "b", "a"] {
            var pod: JSON = [
                "apiVersion": "v1", "kind": "Pod",
                "metadata": ["name": .string(name), "namespace": "a"],
            ]
            if name == "of-job" {
                pod["metadata"]["ownerReferences"] = [
                    [
                        "apiVersion": "batch/v1", "kind": "Job", "name": "job",
                        "uid": .string(job.uid), "controller": true,
                    ]
                ]
            }
            try loop.cluster.create(pod)
            loop.cluster.edit(ObjectReference(.pod, "a", name)) {
                $0["status"] = ["phase": name == "running" ? "Running" : "Succeeded"]
            }
            loop.cluster.now = loop.cluster.now.adding(seconds: 1)
        }
        #expect(loop.run() != nil)
        #expect(loop.cluster.all(.pod).map(\.name) == ["a", "b", "of-job", "running"])
    }
}
