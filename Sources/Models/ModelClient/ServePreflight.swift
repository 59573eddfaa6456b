internal import ModelKinds
internal import ModelPlanning
internal import Planning
package import ResourceModel

/// What the cluster would make of a ModelDeployment, as far as the user may read its runtimes and nodes.
package struct ServePreflight {
    package let usesPythonServer: Bool
    package let isBuiltIn: Bool
    /// Why no node can run it.
    package let problem: String?

    /// Each list is nil if the user may not read it.
    package init(
        _ deployment: JSON, format: String, namespace: String, runtimes own: [JSON]?,
        clusterRuntimes shared: [JSON]?, nodes: [JSON]?
    ) {
        var observed = Observed()
        _ = observed[.servingRuntime].replace(with: own ?? [], resourceVersion: 0)
        _ = observed[.clusterServingRuntime].replace(with: shared ?? [], resourceVersion: 0)
        var draft = ModelsV1alpha1.ModelDeployment(deployment)
        draft.metadata.namespace = namespace
        draft.spec.model = ModelsV1alpha1.ModelDeploymentModel.with {
            $0.uri = "data:,"
            $0.format.name = format
        }
        draft.spec.example = .absent
        draft.spec.workers = nil
        draft.spec.rollout = .absent
        let found: (pod: JSON?, isBuiltIn: Bool, problem: String?) = ModelDeploymentPlanner.preview(
            draft.json, in: observed)
        let server: Container = PodSpec(found.pod ?? .null).containers.first ?? .absent
        usesPythonServer = PythonServer.isUsed(by: server.json)
        isBuiltIn = found.isBuiltIn
        guard own != nil, shared != nil else {
            problem = nil
            return
        }
        problem =
            found.problem
            ?? Self.shortage(of: server.resources.json, on: nodes ?? [], format)
    }

    private static func shortage(of resources: JSON?, on nodes: [JSON], _ format: String) -> String?
    {
        func amount(_ json: JSON?) -> Quantity? {
            // The API server reports what is no quantity.
            try? Quantity(parsing: json.map { $0.stringValue ?? $0.encodedText } ?? "0")
        }
        var left: [JSON] = nodes
        for request in ModelPodTemplate.merge(resources["limits"], resources["requests"])
            .objectValue?.members ?? [] where !nodes.isEmpty
        {
            guard let wanted = amount(request.value) else { continue }
            left.removeAll {
                Node($0).status.capacity[request.name]?.billionths ?? 0 < wanted.billionths
            }
            guard left.isEmpty else { continue }
            let remedy: String =
                format == "huggingface" && request.name.hasPrefix(GPURequest.prefix)
                ? ", which vLLM needs. On a CPU, serve a GGUF file of the model, or a predict.py that loads it"
                : ""
            return
                "no node has \(request.value.stringValue ?? request.value.encodedText) of \(request.name)"
                + remedy
        }
        return nil
    }
}
