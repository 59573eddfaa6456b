internal import ClusterAccess
internal import CommandSupport
internal import ModelKinds
internal import ModelPlanning
internal import Planning
internal import ResourceModel

/// What the cluster would make of a ModelDeployment, as far as the user may read its runtimes and nodes.
struct ServePreflight {
    let usesPythonServer: Bool
    let isBuiltIn: Bool
    /// Why no node can run it.
    let problem: String?

    init(_ deployment: JSON, format: String, _ session: Session) throws {
        /// Nil if that is forbidden.
        func list(_ name: String, in namespace: String = "") throws -> [JSON]? {
            do {
                return try session.list(
                    try session.directory.kind(named: name), namespace: namespace
                ).items
            } catch let failure as APIFailure where failure.code == 403 {
                return nil
            }
        }
        let own: [JSON]? = try list("servingruntimes.models.keelson.dev", in: session.namespace)
        let shared: [JSON]? = try list("clusterservingruntimes.models.keelson.dev")
        var observed = Observed()
        _ = observed[.servingRuntime].replace(with: own ?? [], resourceVersion: 0)
        _ = observed[.clusterServingRuntime].replace(with: shared ?? [], resourceVersion: 0)
        var draft = ModelsV1alpha1.ModelDeployment(deployment)
        draft.metadata.namespace = session.namespace
        draft.spec.model = ModelsV1alpha1.ModelDeploymentModel.with {
            $0.uri = "data:,"
            $0.format.name = format
        }
        draft.spec.example = .absent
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
            try found.problem
            ?? Self.shortage(of: server.resources.json, on: try list("nodes") ?? [], format)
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
