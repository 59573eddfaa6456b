import Planning
import ResourceModel
import Testing

@testable import KServe

@Suite struct TranslationTests {
    private func runtime(
        _ name: String, priority: Int64, protocols: JSON = ["v1"], namespace: String = ""
    ) -> JSON {
        [
            "apiVersion": "serving.kserve.io/v1alpha1",
            "kind": namespace.isEmpty ? "ClusterServingRuntime" : "ServingRuntime",
            "metadata": [
                "name": .string(name), "namespace": .string(namespace), "uid": .string(name),
                "resourceVersion": "1",
            ],
            "spec": [
                "supportedModelFormats": [
                    ["name": "xgboost", "autoSelect": true, "priority": .integer(priority)]
                ],
                "protocolVersions": protocols,
                "containers": [
                    [
                        "name": "kserve-container", "image": "r.test:5000/server:1",
                        "args": ["{{.Name}}", "{{ .Labels.modelClass }}"],
                    ]
                ],
            ],
        ]
    }

    private func predictor(_ model: JSON, _ runtimes: [JSON]) throws -> ServiceComponent {
        var observed = Observed()
        for kind in [KServeDefinitions.runtime, KServeDefinitions.clusterRuntime] {
            _ = observed[kind].replace(
                with: runtimes.filter { Resource($0).kind == kind }, resourceVersion: 1)
        }
        let service = Resource([
            "metadata": ["name": "iris", "namespace": "a"],
            "spec": ["predictor": ["xgboost": model]],
        ])
        return try ServiceComponent("predictor", of: service, in: observed)
    }

    @Test func `a runtime is chosen by scope, protocol and priority`() throws {
        let shared = [
            runtime("low", priority: 1), runtime("high", priority: 2),
            runtime("two", priority: 3, protocols: ["v2"]),
        ]
        #expect(try predictor([:], shared).runtime?.name == "high")
        #expect(try predictor(["protocolVersion": "v2"], shared).runtime?.name == "two")
        #expect(
            try predictor([:], shared + [runtime("own", priority: 0, namespace: "a")]).runtime?.name
                == "own")
        #expect(
            try predictor([:], shared + [runtime("other", priority: 9, namespace: "b")]).runtime?
                .name == "high")
        #expect(throws: InvalidService.self) {
            try predictor(["protocolVersion": "grpc-v2"], shared)
        }
    }

    @Test func `the runtime's container gets the version, the arguments and its server's defaults`()
        throws
    {
        let model: JSON = [
            "runtimeVersion": "2", "args": ["-v"], "storageUri": "oci+native://r.test/m:1",
        ]
        let spec = try predictor(model, [runtime("kserve-mlserver", priority: 1)]).spec
        let server = spec.json["template"]["spec"]["containers"][0]
        #expect(server["image"] == "r.test:5000/server:2")
        #expect(server["args"] == ["iris", "mlserver_xgboost.XGBoostModel", "-v"])
        #expect(server["env"][1] == ["name": "MLSERVER_MODEL_URI", "value": "/mnt/models"])
        #expect(spec.json["model"]["uri"] == "oci://r.test/m:1")
    }

    @Test func `a claim's directory is mounted, its file copied, and an archive unpacked`() throws {
        func spec(_ uri: JSON) throws -> JSON {
            try predictor(["storageUri": uri], [runtime("r", priority: 1)]).spec.json
        }
        #expect(
            try spec("pvc://c/llama-3.1")["template"]["spec"]["containers"][0]["volumeMounts"][0][
                "subPath"] == "llama-3.1")
        #expect(try spec("pvc://c/model.bst")["model"]["uri"] == "pvc://c/model.bst")
        #expect(try spec("https://h.test/m.tar.gz?raw=true")["model"]["unpack"] == true)
    }
}
