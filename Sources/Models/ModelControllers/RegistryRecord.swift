internal import ModelKinds
internal import ModelSources
internal import ModelStorage
internal import Planning
internal import ResourceModel

/// What MLflow knows of a version and of its run, in the terms of a Model.
struct RegistryRecord {
    /// It names one version for good.
    let uri: String
    let version: String
    /// `lineage`, `metrics` and `parameters`.
    private(set) var spec = ModelsV1alpha1.ModelSpec(.emptyObject)

    /// - Parameter known: the registry's record of the version, if it was just read.
    init(
        _ source: RegistryURI, _ text: String, _ registry: MLflowClient, version known: JSON? = nil
    )
        async throws(ModelFailure)
    {
        var record: JSON? = known
        if record == nil { record = try await registry.version(source) }
        var runID: String? = record["run_id"].stringValue
        var run: JSON?
        switch source {
        case .run(let id, _):
            (uri, version, runID) = (text, Self.label(id), id)
            run = try await registry.run(id)
        case .logged(let id):
            (uri, version) = (text, Self.label(id))
            runID = try await registry.loggedModel(id)["source_run_id"].stringValue
        case .alias(let name, _), .stage(let name, _), .version(let name, _):
            version = String(MLflowClient.number(of: record))
            uri = "models:/\(name)/\(version)"
        }
        spec.lineage.registryURI = uri
        guard let runID, !runID.isEmpty else { return }
        spec.lineage.runID = runID
        // A version outlives its run.
        if run == nil { run = try? await registry.run(runID) }
        let tags: [JSON] = run["data"]["tags"].arrayValue ?? []
        func tag(_ key: JSON) -> String? { tags.first { $0["key"] == key }["value"].stringValue }
        spec.lineage[optional: \.commit] = tag("mlflow.source.git.commit")
        spec.lineage[optional: \.createdBy] = tag("mlflow.user")
        spec.lineage[optional: \.sourceURI] =
            (tag("mlflow.source.git.repoURL") ?? tag("mlflow.source.name")).map {
                ModelVolume.redacted($0)
            }
        let datasets: [String] = (run["inputs"]["dataset_inputs"].arrayValue ?? []).prefix(100)
            .compactMap { $0["dataset"]["name"].stringValue }
        if !datasets.isEmpty { spec.lineage.datasets = datasets }
        for metric in (run["data"]["metrics"].arrayValue ?? []).prefix(100) {
            guard let key = metric["key"].stringValue, let value = metric["value"].numberValue
            else { continue }
            spec.metrics[key] = "\(value)"
        }
        for parameter in (run["data"]["params"].arrayValue ?? []).prefix(100) {
            guard let key = parameter["key"].stringValue, let value = parameter["value"].stringValue
            else { continue }
            spec.parameters[key] = String(value.prefix(250))
        }
    }

    private static func label(_ id: String) -> String {
        String(id.filter { $0.isASCII && ($0.isLetter || $0.isNumber) }.prefix(40))
    }

    /// The Model that stands for this version of a deployment's model.
    func model(for deployment: Resource) -> JSON {
        let source = ModelsV1alpha1.ModelDeploymentModel(sourceOf: deployment)
        var result: ModelsV1alpha1.ModelSpec = spec
        result.uri = uri
        result.version = version
        result.modelName = deployment.name
        result.format = source.format.isAbsent ? .with { $0.name = "mlflow" } : source.format
        result[optional: \.secretName] = source[optional: \.secretName]
        result[optional: \.include] = source[optional: \.include]
        // Version 1 of another registered model is another Model.
        let suffix: String =
            "v\(version.lowercased().prefix(8))-"
            + ChildNames.hash(.string(uri), collisions: 0).prefix(5)
        return ModelsV1alpha1.Model.with {
            $0.metadata = .init(
                name: ChildNames.name(of: deployment, suffix), controlledBy: deployment)
            $0.spec = result
        }.json
    }
}
