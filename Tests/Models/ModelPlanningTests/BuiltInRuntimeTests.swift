import ModelKinds
import ModelPlanning
import Planning
import ResourceModel
import Testing

@testable import PlanningSupport

/// Which runtime and which revision of its source a deployment's pods get.
@Suite struct BuiltInRuntimeTests {
    private let reference = ObjectReference(.modelDeployment, "a", "m")

    private func loop(
        _ model: JSON, _ settings: ServingSettings = ServingSettings(), runtime: JSON? = nil
    )
        throws -> ControlLoop
    {
        var loop = ControlLoop([ModelDeploymentPlanner(settings)])
        if let runtime { try loop.cluster.create(runtime) }
        try loop.cluster.create([
            "apiVersion": "models.keelson.dev/v1alpha1", "kind": "ModelDeployment",
            "metadata": ["name": "m", "namespace": "a"], "spec": ["model": model],
        ])
        #expect(loop.run() != nil)
        return loop
    }

    private func pod(_ loop: ControlLoop) -> JSON? {
        loop.cluster.all(.deployment).first?.json["spec"]["template"]["spec"]
    }

    private func source(_ format: JSON, _ uri: JSON = "data:,x") -> JSON {
        ["uri": uri, "format": ["name": format]]
    }

    @Test func `a format needs no stored runtime, on either container runtime`() throws {
        let container = pod(try loop(source("sklearn")))["containers"][0]
        #expect(container["image"].stringValue?.hasPrefix("ghcr.io/astral-sh/uv:") == true)
        let process = pod(try loop(source("sklearn"), ServingSettings(runsImages: false)))[
            "containers"][0]
        #expect(PythonServer.isUsed(by: process) && process["image"] == "host")
    }

    @Test func `a stored runtime comes first, and one of the same name can switch it off`() throws {
        var own = BuiltInRuntimes.all(runsImages: true)[0]
        own["spec"]["disabled"] = true
        #expect(pod(try loop(source("sklearn"), runtime: own)) == nil)
        own["metadata"]["name"] = "zebra"
        own["spec"]["disabled"] = false
        own["spec"]["containers"] = [["name": "server", "image": "mine"]]
        #expect(pod(try loop(source("sklearn"), runtime: own))["containers"][0]["image"] == "mine")
    }

    @Test func `vLLM gets no variables of Services`() throws {
        #expect(pod(try loop(source("huggingface")))["enableServiceLinks"] == false)
        #expect(pod(try loop(source("gguf")))["enableServiceLinks"] != false)
    }

    @Test(arguments: [
        ("hf://o/m:dev", "c1", "hf://o/m:c1"),
        ("oci://r.test/m:1", "sha256:1", "oci://r.test/m:1@sha256:1"),
        ("hf://o/m", nil, "hf://o/m"),
    ])
    func `pods wait for the pin of their source, and ask for it`(
        uri: String, revision: String?, asked: String
    ) throws {
        var loop = try loop(source("gguf", .string(uri)), ServingSettings(pinsSources: true))
        #expect(pod(loop) == nil)
        let pin = try #require(SourcePin(of: Resource(loop.cluster.objects[reference] ?? .null)))
        loop.cluster.edit(reference) {
            $0["metadata"]["annotations"] = [
                SourcePin.annotation: .string(pin.text(revision: revision))
            ]
        }
        #expect(loop.run() != nil)
        #expect(pod(loop)["volumes"][0]["csi"]["volumeAttributes"]["uri"] == .string(asked))
        // An upgrade, which adds the pin, must not roll it.
        let unpinned = try self.loop(source("gguf", .string(uri)))
        #expect(
            loop.cluster.all(.deployment).map(\.name)
                == unpinned.cluster.all(.deployment).map(\.name))
    }

    @Test func `an alias that is being resolved is no failure`() throws {
        var model = source("mlflow", "models:/m@champion")
        model["secretName"] = "registry"
        let status = try loop(model).cluster.objects[reference]["status"]["modelStatus"]
        #expect(status["transitionStatus"] == "InProgress")
        #expect(status["lastFailureInfo"] == nil)
    }
}
