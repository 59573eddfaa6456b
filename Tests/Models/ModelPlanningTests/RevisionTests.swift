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

    private var queries: [String] {
        (status["queries"].arrayValue ?? []).compactMap { $0["type"].stringValue }
    }
    private var ready: JSON? {
        (status["conditions"].arrayValue ?? []).first { $0["type"] == "Ready" }["status"]
    }
    private var environment: ObjectReference {
        ObjectReference(
            ModelDeploymentPlanner.configMapKind, "a",
            status["latestCreatedRevision"].stringValue ?? "")
    }

    private mutating func report(lock: String = "a==1", _ comparison: JSON = .null) {
        edit(environment) {
            $0["data"][RevisionEnvironment.lockKey] = .string("# python 3.12\n" + lock)
            $0["data"]["KEELSON_COMPARISON"] = .string(comparison.encodedText)
        }
    }

    @Test mutating func `a revision that has its runtime's name as its image gets the image host`()
        throws
    {
        var own = runtime("plain", image: .null)
        own["containers"]?.withItems { $0[0]["image"] = nil }
        try create("ServingRuntime", "logistic", own)
        try serve("plain")
        let revision = status["latestCreatedRevision"]
        edit(ObjectReference(.deployment, "a", revision.stringValue ?? "")) {
            $0["spec"]["template"]["spec"]["containers"]?.withItems { $0[0]["image"] = "logistic" }
        }
        #expect(
            pod["containers"][0]["image"] == "host" && status["latestCreatedRevision"] == revision)
    }

    @Test mutating func `history that was restored without its owner is adopted`() throws {
        try serve("python")
        let name = try #require(status["latestCreatedRevision"].stringValue)
        for kind in [ModelDeploymentPlanner.configMapKind, .controllerRevision] {
            let child = ObjectReference(kind, "a", name)
            let owners = try #require(loop.cluster.objects[child]["metadata"]["ownerReferences"])
            edit(child) { $0["metadata"]["ownerReferences"] = nil }
            #expect(loop.cluster.objects[child]["metadata"]["ownerReferences"] == owners)
        }
    }

    @Test mutating func `one replica resolves the lock, and the others wait for it`() throws {
        try serve("sklearn", ["replicas": 3])
        #expect(loop.cluster.all(.pod).count == 1 && queries == ["Report"])
        #expect(status["latestReadyRevision"] == nil)
        report()
        #expect(loop.cluster.all(.pod).count == 3 && queries == ["Health", "Health", "Health"])
        #expect(status["modelStatus"]["transitionStatus"] == "UpToDate")
    }

    @Test mutating func `a Model keeps its first lock, and stating it rolls out nothing`() throws {
        let model = ObjectReference(.model, "a", "m")
        try create("Model", "m", ["version": "1", "uri": "data:,x", "format": ["name": "python"]])
        try create("ModelDeployment", "m", ["model": ["name": "m"], "rollout": ["compare": false]])
        report()
        edit(reference) { $0["spec"]["restartedAt"] = "now" }
        #expect(
            loop.cluster.objects[environment]["data"]["KEELSON_PYTHON_100"].stringValue?.contains(
                "a==1") == true)
        report(lock: "a==2")
        let recorded = try #require(loop.cluster.objects[model])
        #expect(recorded["status"]["python"] == ["version": "3.12", "lock": "# python 3.12\na==1"])
        let revision = environment
        edit(model) { $0["spec"]["python"] = recorded["status"]["python"] }
        #expect(environment == revision)
        var stated = try #require(loop.cluster.objects[model])
        #expect(KindDefinition.model.strategy.validate(stated, recorded).isEmpty)
        #expect(
            [recorded, stated].map { KindDefinition.model.strategy.warnings($0, nil).count } == [
                1, 0,
            ])
        stated["spec"]["python"]["lock"] = "a==2"
        #expect(KindDefinition.model.strategy.validate(stated, recorded).count == 1)
    }

    @Test(
        arguments: [
            (["maxChangedPercent": 25], ["rows": 4, "changed": 1], nil),
            (["maxChangedPercent": 24], ["rows": 4, "changed": 1], "limit of 24%"),
            (["maxChangedPercent": 50], ["rows": 4, "generated": true], "only generated rows"),
            (["maxChangedPercent": 50], ["message": "it has no example"], "it has no example"),
            (["compare": true], ["rows": 4, "changed": 4], nil),
            (["compare": true], ["rows": 4, "fails": true], "--no-check"),
            ([:], ["rows": 4, "fails": true], nil),
            ([:], ["breach": "it needs age"], "--contract FILE"),
        ] as [(JSON, JSON, String?)])
    mutating func `a new version is compared with the serving one`(
        rollout: JSON, found: JSON, refusal: String?
    ) throws {
        try serve("python", ["rollout": rollout])
        report()
        edit(reference) { $0["spec"]["model"]["uri"] = "data:,y" }
        #expect(queries.first == "Baseline" && pod == nil && ready == "Unknown")
        edit(environment) { $0["data"]["KEELSON_BASELINE_100"] = "{}" }
        report(found)
        if let refusal {
            #expect(
                status["modelStatus"]["lastFailureInfo"]["message"].stringValue?.contains(refusal)
                    == true)
            #expect(status["rollout"]["phase"] == "RolledBack" && ready == "False")
            edit(reference) { $0["spec"]["rollout"]["compare"] = false }
        }
        #expect(status["latestReadyRevision"].stringValue == environment.name && ready == "True")
    }

    /// Release cbfe913c recorded only a schema.
    @Test(arguments: ["KEELSON_SCHEMA_100", "KEELSON_CONTRACT_100"])
    mutating func `a new version inherits the contract unless the spec states one`(key: String)
        throws
    {
        let inherited: JSON = ["layout": "Records", "inputs": [["name": "a", "type": "number"]]]
        let stated: JSON = ["inputs": [["name": "b", "type": "string"]]]
        try serve("python")
        report()
        let pods = loop.cluster.all(.pod).map(\.uid)
        edit(environment) {
            $0["data"][key] = .string(inherited.encodedText)
            $0["data"]["KEELSON_TOLERANCE_PERCENT"] = nil
        }
        #expect(status["contract"] == inherited && loop.cluster.all(.pod).map(\.uid) == pods)
        edit(reference) { $0["spec"]["model"]["uri"] = "data:,y" }
        #expect(
            RevisionEnvironment(loop.cluster.objects[environment] ?? .null).contract.json
                == inherited)
        edit(reference) { $0["spec"]["contract"] = stated }
        #expect(
            RevisionEnvironment(loop.cluster.objects[environment] ?? .null).contract.json == stated)
    }

    private func contract(_ names: String...) -> JSON {
        ["inputs": .array(names.map { ["name": .string($0), "type": "number"] })]
    }

    /// Serves the file x, and then y with a wider contract.
    /// - Returns: the ConfigMap of the first revision.
    private mutating func serveTwo(fallbackSeconds: JSON) throws -> ObjectReference {
        try serve("python", ["rollout": ["fallbackSeconds": fallbackSeconds]])
        let (first, narrow, wide) = (environment, contract("a", "b"), contract("b", "a", "c"))
        edit(first) { $0["data"]["KEELSON_CONTRACT_100"] = .string(narrow.encodedText) }
        report()
        edit(reference) { $0["spec"]["model"]["uri"] = "data:,y" }
        edit(environment) {
            $0["data"]["KEELSON_BASELINE_100"] = "{}"
            $0["data"]["KEELSON_CONTRACT_100"] = .string(wide.encodedText)
        }
        report(lock: "a==2")
        #expect(status["contract"] == wide)
        edit(reference) { $0["spec"]["rollout"]["maxChangedPercent"] = 10 }
        return first
    }

    private func inputs(of map: ObjectReference) -> [String] {
        RevisionEnvironment(loop.cluster.objects[map] ?? .null).contract.inputs.map {
            $0.name + ($0.optional ? "?" : "")
        }
    }

    @Test(arguments: [0, 600] as [JSON])
    mutating func `a file that has served before is compared again`(fallbackSeconds: JSON) throws {
        let first = try serveTwo(fallbackSeconds: fallbackSeconds)
        let fallback = status["fallback"]
        edit(reference) {
            $0["spec"]["model"]["uri"] = "data:,x"
            $0["spec"]["rollout"]["checks"] = [["path": "/", "body": "{}"]]
        }
        #expect(environment == first && queries.first == "Baseline")
        #expect(inputs(of: first) == ["b", "a", "c"])
        #expect(
            loop.cluster.objects[first]["data"]["KEELSON_PREVIOUS_LOCK"] == "# python 3.12\na==1")
        edit(first) { $0["data"]["KEELSON_BASELINE_100"] = "{}" }
        report(["rows": 4, "changed": 4])
        #expect(status["rollout"]["phase"] == "RolledBack" && status["fallback"] == fallback)
        let entry = loop.cluster.objects[ObjectReference(.controllerRevision, "a", first.name)]
        #expect(
            Resource(entry ?? .null).annotation(ModelDeploymentPlanner.checksAnnotation) == "[]")
        #expect(
            Resource(entry ?? .null).annotation(ModelDeploymentPlanner.outcomeAnnotation)
                == "Promoted")
    }

    @Test(arguments: [0, 600] as [JSON])
    mutating func `an undo and a fallback get the present contract without a comparison`(
        fallbackSeconds: JSON
    ) throws {
        let first = try serveTwo(fallbackSeconds: fallbackSeconds)
        #expect(inputs(of: first) == (fallbackSeconds == 0 ? ["a", "b"] : ["b", "a", "c?"]))
        let rollback: JSON = ["to": .string(first.name), "from": .string(environment.name)]
        edit(reference) {
            $0["spec"]["model"]["uri"] = "data:,x"
            $0["spec"]["rollback"] = rollback
        }
        #expect(status["latestReadyRevision"].stringValue == first.name)
        #expect(inputs(of: first) == ["b", "a", "c?"])
    }

    @Test
    func `a returning revision takes the order of classes, and keeps inputs that nobody sends`() {
        func classes(_ inputs: JSON, _ names: JSON) -> ModelsV1alpha1.ModelContract {
            var json = inputs
            json["outputs"] = [["name": "predict_proba", "type": "number", "categories": names]]
            return .init(json)
        }
        let own = classes(contract("a", "b"), ["no", "yes"])
        let swapped = classes(contract("b", "a"), ["yes", "no"])
        #expect(own.adapted(to: swapped, schema: .absent).json == swapped.json)
        #expect(own.breaches(of: swapped).isEmpty)
        let other = classes(contract("c", "b"), ["no", "maybe"])
        #expect(own.adapted(to: other, schema: .absent).json == own.json)
        #expect(
            own.breaches(of: other) == [
                "it needs the input a", "the output predict_proba has other classes",
            ])
    }

    @Test mutating func `an upgrade does not retry a revision that its comparison has refused`()
        throws
    {
        try serve("python", ["rollout": ["maxChangedPercent": 10]])
        report()
        edit(reference) { $0["spec"]["model"]["uri"] = "data:,y" }
        edit(environment) { $0["data"]["KEELSON_BASELINE_100"] = "{}" }
        report(["rows": 4, "changed": 1])
        let pods = loop.cluster.all(.pod).map(\.uid)
        for map in loop.cluster.all(ModelDeploymentPlanner.configMapKind) {
            edit(map.reference) {
                $0["data"]["KEELSON_DEFAULT_TOLERANCE"] = nil
                $0["metadata"]["annotations"]["models.keelson.dev/present-contract"] = nil
            }
        }
        #expect(ready == "False" && loop.cluster.all(.pod).map(\.uid) == pods)
    }

    @Test mutating func `another tolerance repeats a comparison that has failed`() throws {
        try serve("python", ["rollout": ["maxChangedPercent": 0]])
        report()
        edit(reference) { $0["spec"]["model"]["uri"] = "data:,y" }
        edit(environment) { $0["data"]["KEELSON_BASELINE_100"] = "{}" }
        report(["rows": 4, "changed": 1])
        #expect(ready == "False")
        edit(reference) { $0["spec"]["rollout"]["tolerancePercent"] = 5 }
        let fresh = RevisionEnvironment(loop.cluster.objects[environment] ?? .null)
        #expect(queries.first == "Baseline" && fresh.tolerancePercent == 5 && fresh.lock == nil)
    }

    @Test mutating func `a revision that an earlier release left without a lock starts anew`()
        throws
    {
        try serve("python")
        let pods = loop.cluster.all(.pod).map(\.uid)
        edit(environment) { $0["data"]["KEELSON_TOKEN"] = nil }
        #expect(loop.cluster.all(.pod).map(\.uid) != pods && queries == ["Report"])
    }

    @Test mutating func `the user of the template replaces that of a built-in runtime`() throws {
        try serve("python", ["template": ["spec": ["securityContext": ["runAsUser": 7]]]])
        #expect(pod["containers"][0]["securityContext"]["runAsUser"] == 7)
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
        ("gguf", "nvidia.com/gpu", "1", "--list-devices"),
        ("onnx", "nvidia.com/gpu", "1", "KEELSON_GPUS"),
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
