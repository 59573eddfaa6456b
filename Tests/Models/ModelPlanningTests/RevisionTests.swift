import ModelKinds
import ModelPlanning
import Planning
import ResourceModel
import Testing

@testable import PlanningSupport

/// What a revision keeps: its lock, its runtime and its Model.
@Suite struct RevisionTests {
    private let reference = ObjectReference(.modelDeployment, "a", "m")
    private var loop = ControlLoop([
        ModelDeploymentPlanner(), ModelPlanner(), DeploymentPlanner(), ReplicaSetPlanner(),
        GarbageCollector(),
    ])

    private var status: JSON? { loop.cluster.objects[reference]["status"] }
    private var pod: JSON? {
        loop.cluster.objects[
            ObjectReference(.deployment, "a", status["latestCreatedRevision"].stringValue ?? "")][
                "spec"]["template"]["spec"]
    }

    private mutating func create(_ kind: JSON, _ name: JSON, _ spec: JSON) throws {
        try loop.cluster.create([
            "apiVersion": "models.keelson.dev/v1alpha1", "kind": kind,
            "metadata": ["name": name, "namespace": "a"], "spec": spec,
        ])
        #expect(loop.run() != nil)
    }

    private mutating func serve(_ format: JSON, _ spec: JSON = [:]) throws {
        try create(
            "ModelDeployment", "m",
            ModelPodTemplate.merge(
                [
                    "model": ["uri": "data:,x", "format": ["name": format]],
                    "rollout": ["verifySeconds": 0],
                ], spec))
    }

    private mutating func edit(_ reference: ObjectReference, _ change: (inout JSON) -> Void) {
        loop.cluster.edit(reference, change)
        #expect(loop.run() != nil)
    }

    private func runtime(_ format: JSON, image: JSON) -> JSON {
        [
            "supportedModelFormats": [["name": format, "autoSelect": true]],
            "containers": [
                ["name": "server", "image": image, "command": ["python3", "served.py"]]
            ],
        ]
    }

    @Test mutating func `one replica resolves the lock, and the others wait for it`() throws {
        try serve("sklearn", ["replicas": 3])
        #expect(loop.cluster.all(.pod).map(\.name) == [status["locking"][0]["pod"].stringValue])
        #expect(status["latestReadyRevision"] == nil)
        let environment = try #require(loop.cluster.all(ModelDeploymentPlanner.configMapKind).first)
        edit(environment.reference) { $0["data"][PythonServer.lockKey] = "a==1" }
        #expect(loop.cluster.all(.pod).count == 3 && status["locking"] == nil)
        #expect(status["modelStatus"]["transitionStatus"] == "UpToDate")
    }

    @Test(arguments: [true, false])
    mutating func `another built-in runtime rolls out nothing until the spec changes`(
        isRecorded: Bool
    ) throws {
        try create("ServingRuntime", "keelson-sklearn", runtime("sklearn", image: "earlier"))
        try serve("sklearn")
        let pods = loop.cluster.all(.pod).map(\.uid)
        edit(loop.cluster.all(.controllerRevision)[0].reference) {
            if isRecorded {
                $0["data"]["runtime"]["builtIn"] = true
            } else {
                $0["data"]["runtime"] = nil
            }
        }
        loop.cluster.delete(ObjectReference(.servingRuntime, "a", "keelson-sklearn"), .background)
        edit(reference) { $0["spec"]["timeoutSeconds"] = 5 }
        #expect(
            loop.cluster.all(.pod).map(\.uid) == pods && pod["containers"][0]["image"] == "earlier")
        edit(reference) { $0["spec"]["restartedAt"] = "now" }
        #expect(PythonServer.isUsed(by: pod["containers"][0]))
    }

    @Test mutating func `a rollback returns to the runtime as it was, until that is edited again`()
        throws
    {
        let stored = ObjectReference(.servingRuntime, "a", "own")
        try create("ServingRuntime", "own", runtime("own", image: "one"))
        try serve("own")
        let (first, two, three) = (
            status["latestReadyRevision"], runtime("own", image: "two"),
            runtime("own", image: "three")
        )
        edit(stored) { $0["spec"] = two }
        #expect(pod["containers"][0]["image"] == "two")
        let rollback: JSON = ["to": first ?? "", "from": status["latestCreatedRevision"] ?? ""]
        edit(reference) { $0["spec"]["rollback"] = rollback }
        #expect(pod["containers"][0]["image"] == "one" && status["latestReadyRevision"] == first)
        edit(stored) { $0["spec"] = three }
        #expect(pod["containers"][0]["image"] == "three")
    }

    @Test mutating func `the Models that serve and stand by are protected`() throws {
        func version(_ number: JSON) -> JSON {
            ["modelName": "m", "version": number, "uri": "data:,x", "format": ["name": "gguf"]]
        }
        try create("Model", "m-1", version("1"))
        try create(
            "ModelDeployment", "m", ["model": ["name": "m"], "rollout": ["verifySeconds": 0]])
        try create("Model", "m-2", version("2"))
        #expect(loop.cluster.all(.model).map(\.finalizers.count) == [1, 1])
        edit(reference) { $0["spec"]["rollout"]["fallbackSeconds"] = 0 }
        #expect(loop.cluster.all(.model).map(\.finalizers.count) == [0, 1])
    }

    @Test(arguments: [
        ("gguf", "nvidia.com/gpu", "1", "server-cuda-b"),
        ("huggingface", "nvidia.com/gpu", "4", #""--tensor-parallel-size","4"]"#),
        (
            "huggingface", "nvidia.com/gpu", "6",
            #""--tensor-parallel-size","2","--pipeline-parallel-size","3"]"#
        ),
        ("huggingface", "nvidia.com/mig-1g.10gb", "1", #""limits":{"nvidia.com/mig-1g.10gb":"1"}"#),
    ])
    mutating func `GPUs choose the image, the parallel size and the runtime class`(
        format: String, resource: String, count: String, expected: String
    ) throws {
        try loop.cluster.create([
            "apiVersion": "node.k8s.io/v1", "kind": "RuntimeClass", "metadata": ["name": "nvidia"],
            "handler": "nvidia",
        ])
        try serve(.string(format), ["resources": ["limits": [resource: .string(count)]]])
        #expect(pod?.encodedText.contains(expected) == true && pod["runtimeClassName"] == "nvidia")
    }
}
