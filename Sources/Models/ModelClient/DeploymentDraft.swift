package import ModelKinds
internal import ModelPlanning
internal import ModelSources
internal import Objects
internal import Primitives
package import ResourceModel

/// What the flags of `model serve` change in a ModelDeployment. What no flag names stays as it is.
package struct DeploymentDraft {
    /// On a deployment: the highest version that it has had, so that a deleted one's number is not used again.
    private static let versionAnnotation: String = "models.keelson.dev/last-version"
    /// On a deployment: the limit that `--max-changed` has set, which holds for one version.
    private static let limitAnnotation: String = "models.keelson.dev/max-changed"
    /// The same for `--tolerance`.
    private static let toleranceAnnotation: String = "models.keelson.dev/tolerance"

    package let name: String
    package var format: String
    /// The name and the format of the model that the deployment has so far.
    package var served: (model: String, format: String)?
    package var usesPythonServer: Bool = false
    package var model: ModelsV1alpha1.ModelDeploymentModel = .absent
    package var example: ModelsV1alpha1.ModelExample = .absent
    package var check: JSON?
    package var skipsChecks: Bool = false
    package var changeLimit: Int?
    package var tolerancePercent: Double?
    package var contract: ModelsV1alpha1.ModelContract = .absent
    /// Whether a flag states types or a contract, which the previous version's request need not fit.
    package var restatesInputs: Bool = false
    package var runtime: String?
    package var replicas: Int?
    package var workers: Int?
    package var arguments: [String] = []
    package var memory: String?
    package var gpus: GPURequest?
    package var content: SourceContent = .fixed
    /// The sha256 of the files that the deployment's latest revision has; empty if that is not known.
    package var fetched: String = ""
    /// Whether `select` has made a new version only because the content at the URI may have changed.
    package private(set) var isRefetched: Bool = false

    package init(name: String, format: String) {
        self.name = name
        self.format = format
    }

    static func lastVersion(of deployment: ModelsV1alpha1.ModelDeployment) -> Int64 {
        [deployment.annotation(versionAnnotation) ?? "", deployment.spec.model.version].compactMap {
            Int32($0)
        }.map(Int64.init).max() ?? 0
    }

    /// Points the deployment at a source.
    /// - Returns: the Model that it needs; nil if the URI goes into the deployment itself.
    package mutating func select(
        _ source: ModelsV1alpha1.ModelSpec, over present: ModelsV1alpha1.ModelDeployment,
        among models: () throws -> [ModelsV1alpha1.Model]
    ) rethrows -> VersionChoice? {
        var spec: ModelsV1alpha1.ModelSpec = source
        var version: VersionChoice?
        let hasURI: Bool = spec.uri == present.spec.model.uri
        isRefetched =
            hasURI && !content.isHeld(by: present.json, fetched: fetched)
            && !present.isDownloading(fetched: fetched)
        // A Model records the lock and the schema. A deployment follows a registry's alias only
        // with a URI of its own, and would roll out again if its present URI moved to a Model.
        let recordsLock: Bool =
            usesPythonServer && !spec.uri.hasPrefix("models:/")
            && (!hasURI || isRefetched)
        if spec.sizeBytes > 0 || !spec.schema.isAbsent || recordsLock {
            spec.modelName = name
            version = VersionChoice(spec, among: try models(), for: present, content: content)
            if version?.isRefetched == true { isRefetched = true }
            model.name = name
            model[optional: \.version] = version?.model.spec.version
        } else {
            example.json = spec.example.json
            spec.example = .absent
            model.json = spec.json
            // The version is part of the key under which nodes cache the files.
            if content != .fixed, hasURI, !isRefetched {
                model[optional: \.version] = present.spec.model[optional: \.version]
            } else if content != .fixed, !present.isAbsent {
                model.version = String(max(1, Self.lastVersion(of: present)) + 1)
            }
        }
        let isSame: Bool = ["name", "version", "uri", "include"].allSatisfy {
            model.json[$0] == present.spec.model.json[$0]
        }
        let isKept: Bool =
            source.example.isAbsent
            ? present.status.modelStatus.transitionStatus == "UpToDate"
            : source.example.json == present.spec.example.rows.json
        if usesPythonServer, isSame, isKept { example = present.spec.example }
        return version
    }

    private func setComparison(in object: inout ModelsV1alpha1.ModelDeployment) {
        if let written = object.annotation(Self.limitAnnotation) {
            if object.spec.rollout.maxChangedPercent == Int(written) {
                object.spec.rollout.maxChangedPercent = nil
            }
            object.metadata.annotations[Self.limitAnnotation] = nil
        }
        if let changeLimit {
            object.spec.rollout.maxChangedPercent = changeLimit
            object.metadata.annotations[Self.limitAnnotation] = String(changeLimit)
        }
        if let written = object.annotation(Self.toleranceAnnotation) {
            if object.spec.rollout.tolerancePercent == Double(written) {
                object.spec.rollout.tolerancePercent = nil
            }
            object.metadata.annotations[Self.toleranceAnnotation] = nil
        }
        if let tolerancePercent {
            object.spec.rollout.tolerancePercent = tolerancePercent
            object.metadata.annotations[Self.toleranceAnnotation] = String(tolerancePercent)
        }
        if usesPythonServer || object.spec.rollout.compare != nil {
            object.spec.rollout.compare = usesPythonServer ? !skipsChecks : nil
        }
        if !usesPythonServer { object.spec.workers = nil }
    }

    /// - Parameter now: the time, for a revision that is tried again.
    package func applied(to present: ModelsV1alpha1.ModelDeployment, now: String) -> JSON {
        var object: ModelsV1alpha1.ModelDeployment =
            present.isAbsent ? .with { $0.metadata.name = name } : present
        object.spec.model = model
        var spec: ModelsV1alpha1.ModelDeploymentSpec = object.spec
        spec.model[optional: \.mountPath] = present.spec.model[optional: \.mountPath]
        spec.model[optional: \.credentials] = present.spec.model[optional: \.credentials]
        spec.example = example
        let last: Int64 = max(Self.lastVersion(of: present), Self.lastVersion(of: object))
        if last > 0 {
            object.metadata.annotations[Self.versionAnnotation] = String(last)
        }
        if served?.format != format {
            spec[optional: \.runtime] = nil
            spec[optional: \.args] = nil
            if spec.openAI.isAbsent { spec.openAI = .init(.emptyObject) }
            if !ExampleRequest.speaksOpenAI(format) { spec.openAI = .absent }
        }
        if let runtime { spec.runtime = runtime }
        if let replicas { spec.replicas = replicas }
        if !contract.isAbsent { spec.contract = contract }
        if let workers { spec.workers = workers }
        if !arguments.isEmpty { spec.args = arguments }
        // The quantities stay as the user has spelt them, so that the server reports a bad one.
        for field in ["requests", "limits"] {
            if let memory { spec.resources.json[field]["memory"] = .string(memory) }
            guard let gpus else { continue }
            for old in spec.resources.json[field].objectValue?.members ?? []
            where old.name.hasPrefix(GPURequest.prefix) {
                spec.resources.json[field][old.name] = nil
            }
            spec.resources.json[field][gpus.resource] = .string(String(gpus.count))
        }
        let isSame: Bool = ModelDeploymentPlanner.revisionFields.allSatisfy {
            spec.json[$0] == present.spec.json[$0]
        }
        if !isSame { spec.rollback = .absent }
        if isSame, present.status.modelStatus.transitionStatus == "BlockedByFailedLoad" {
            spec.restartedAt = now
        }
        let checks: [JSON]? = spec.rollout[optional: \.checks]?.map(\.json)
        let written: String? = present.annotation(ModelAPI.exampleChecksAnnotation)
        // An annotation that is no JSON matches no checks.
        if checks == nil || checks == written.flatMap({ try? JSON(parsing: $0).arrayValue }) {
            let applies: Bool =
                !skipsChecks && !restatesInputs && served?.format == format && served?.model == name
                && spec.rollout.strategy != "Recreate"
            let all: [JSON] = [applies ? ExampleRequest(of: present.json)?.json : nil, check]
                .compactMap { $0 }
            let isSettled: Bool =
                isSame && check == nil && !skipsChecks
                && present.status.modelStatus.transitionStatus == "UpToDate"
            let wanted: [JSON]? = isSettled ? checks : all.isEmpty ? nil : all
            if wanted != checks {
                spec.rollout[optional: \.checks] = wanted?.map { .init($0) }
                object.metadata.annotations[ModelAPI.exampleChecksAnnotation] = wanted.map {
                    JSON.array($0).encodedText
                }
            }
        } else if let check, checks?.contains(check) != true {
            spec.rollout.checks.append(.init(check))
        }
        // Only a new revision is checked.
        if isSame, let check, checks?.contains(check) != true {
            spec.restartedAt = now
        }
        object.spec = spec
        if !isSame || present.status.modelStatus.transitionStatus != "UpToDate" {
            setComparison(in: &object)
        }
        return object.json
    }
}
