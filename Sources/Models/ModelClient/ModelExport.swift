package import ModelKinds
internal import ModelPlanning
package import ModelSources
package import Objects
internal import Planning
internal import Primitives
package import ResourceModel

/// Manifests that give the answers of a deployment's serving revision in any cluster.
package struct ModelExport {
    package private(set) var model: ModelsV1alpha1.Model
    package private(set) var deployment: ModelsV1alpha1.ModelDeployment
    /// A runtime that is not built in, as the revision has it.
    private var runtime: JSON?

    /// - Parameters:
    ///   - stored: the revision's Model; absent if the deployment names the files itself.
    ///   - environment: nil for another server than the Python one.
    ///   - pods: the revision's.
    package init(
        _ live: ModelsV1alpha1.ModelDeployment, revision: ServingV1.RevisionData,
        model stored: ModelsV1alpha1.Model,
        environment: RevisionEnvironment?, template: CoreV1.PodTemplateSpec, pods: [JSON]
    ) throws(ModelFailure) {
        var spec: ModelsV1alpha1.ModelDeploymentSpec = live.spec
        for field in ModelDeploymentPlanner.revisionFields {
            spec.json[field] = revision.spec.json[field]
        }
        spec.rollback = .absent
        spec.example = .absent
        spec.canaryTrafficPercent = nil
        // A check that `model serve` wrote is about the version that it rolled out last.
        if live.annotation(ModelAPI.exampleChecksAnnotation)
            == JSON.array(spec.rollout.checks.map(\.json)).encodedText
        {
            spec.rollout[optional: \.checks] = nil
        }
        var source: ModelsV1alpha1.ModelSpec = stored.spec
        for field in ["uri", "format", "sha256", "secretName", "include", "unpack"] {
            if stored.isAbsent { source.json[field] = spec.model.json[field] }
            spec.model.json[field] = nil
        }
        guard !source.uri.isEmpty, !source.format.isAbsent else {
            throw .invalid(
                "modeldeployment/\(live.name) has no Model, and no URI with a format. Copy it with: keelson get modeldeployment/\(live.name) -o yaml"
            )
        }
        if stored.isAbsent {
            source.modelName = live.name
            source.version = spec.model[optional: \.version] ?? "1"
        }
        // The pods ask for a branch's commit.
        if let volume = template.spec.volumes.last.flatMap({ ModelVolume(of: $0.json) }) {
            source.uri = volume.uri
        }
        if source.sha256.isEmpty, !source.uri.hasPrefix("data:") {
            let fetched: [String] = pods.compactMap {
                if case .fetched(let digest, _) = ModelReport(of: $0) { digest } else { nil }
            }
            source[optional: \.sha256] = stored.status[optional: \.sha256] ?? fetched.first
        }
        if let environment, let lock = environment.lock {
            source.python.version = environment.pythonVersion
            if source.python.lock.isEmpty || !lock.hasSuffix(source.python.lock) {
                source.python.lock = lock
            }
            source.schema =
                stored.definition.schema.isAbsent ? environment.schema : stored.definition.schema
            source.example = environment.example
            // Another cluster has no earlier version from which to inherit the contract.
            if environment.comparison.adapted { spec.contract = environment.contract }
        }
        model = .init(
            ModelsV1alpha1.Model.named(stored.isAbsent ? live.name + "-1" : stored.name) {
                $0.spec = source
            })
        spec.model.name = model.modelName
        spec.model.version = source.version
        if let recorded = revision.runtime, !recorded.builtIn {
            runtime = ModelsV1alpha1.ServingRuntime.named(recorded.name) {
                $0.spec = ModelsV1alpha1.ServingRuntime(recorded.json).spec
            }
            spec.runtime = recorded.name
        }
        deployment = .init(ModelsV1alpha1.ModelDeployment.named(live.name) { $0.spec = spec })
    }

    package var objects: [JSON] { [runtime, model.json, deployment.json].compactMap { $0 } }

    /// Names another place for the same files.
    package mutating func move(to uri: String, secret: String?) {
        model.spec.uri = uri
        model.spec[optional: \.sizeBytes] = nil
        model.spec[optional: \.secretName] = secret
    }

    /// What the other cluster needs besides the manifests.
    /// - Parameter file: where the user has the bytes of an upload; nil for other sources.
    package func instructions(file: String?) -> [String] {
        let place: String = ModelVolume.redacted(model.spec.uri)
        var lines: [String] = []
        if ModelUpload(model.json) != nil {
            lines = [
                "After applying this, run in the other cluster: keelson model upload \(model.name) \(file ?? "FILE")"
            ]
        } else if !place.hasPrefix("data:") {
            lines = [
                file.map { "Copy \($0) to \(place)." }
                    ?? "The other cluster must be able to read the files at \(place)."
            ]
            if model.spec.sha256.isEmpty {
                lines.append(
                    "No replica has reported their digest, so a change of them is not noticed.")
            }
        }
        if !model.spec.secretName.isEmpty {
            lines.append("The namespace needs the Secret \(model.spec.secretName).")
        }
        if !model.spec.python.isAbsent {
            lines.append(
                "If the lock names a private index, the namespace needs the Secret python-index.")
        }
        return lines
    }
}
