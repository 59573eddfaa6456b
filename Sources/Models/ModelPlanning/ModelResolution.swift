internal import ModelKinds
internal import Planning
import ResourceModel

/// What a model deployment asks for, looked up: the model's files and what serves them.
struct ModelResolution {
    /// Why it cannot be looked up, with the reasons of `lastFailureInfo`.
    struct Failure: Error, Equatable {
        var reason: String
        var message: String
        /// Nothing is wrong: a registry has not answered yet.
        var isPending: Bool = false
    }

    /// The model's name.
    let name: String
    /// Its version.
    let version: String
    let format: String
    let uri: String
    let sha256: String?
    /// The name of the Model, if there is one.
    let object: String?
    private(set) var model: ModelsV1alpha1.Model = .absent
    /// The serving runtime, with the deployment's template merged over it. It has no name if the
    /// template is all there is.
    let runtime: Resource
    /// Its name and spec before that, which the revision records. Nil if the template is all there is.
    let runtimeRecord: JSON?
    let mountPath: String?
    /// The Model's spec, or the deployment's `spec.model`: both have the fields of a source.
    private var source: JSON?
    private(set) var pin: SourcePin?

    /// - Parameters:
    ///   - pinned: a version to take instead of the one that the spec selects.
    ///   - runsImages: false for a cluster on the process runtime.
    ///   - recorded: a runtime to take instead of the one that the spec selects.
    init(
        _ deployment: ModelDeployment, version pinned: String?, in observed: Observed,
        runsImages: Bool = true, runtimeRecord recorded: JSON? = nil
    ) throws(Failure) {
        let wanted = deployment.json.value(at: "spec.model")
        let format: JSON?
        if let name = wanted["name"].stringValue, !name.isEmpty {
            let model = try Self.model(
                name, pinned ?? wanted["version"].stringValue,
                alias: pinned == nil ? wanted["alias"].stringValue : nil,
                observed[.model].inNamespace(deployment.namespace))
            let spec = model.json["spec"]
            (source, pin) = (spec, SourcePin(of: model))
            self.name = name
            self.version = spec["version"].stringValue ?? ""
            uri = spec["uri"].stringValue ?? ""
            sha256 = spec["sha256"].stringValue
            object = model.name
            format = spec["format"]
        } else if let pin = RegistryPin(of: deployment) {
            (name, version, uri, object) = (deployment.name, pin.version, pin.uri, pin.model)
            (sha256, source, format) = (wanted["sha256"].stringValue, wanted, wanted["format"])
        } else if let given = wanted["uri"].stringValue, RegistryURI.hasScheme(given) {
            throw Failure(
                reason: "InvalidPredictorSpec",
                message: RegistryPin.problem(of: deployment) ?? "waiting for MLflow to resolve \(given)",
                isPending: RegistryPin.problem(of: deployment) == nil)
        } else {
            name = deployment.name
            version = wanted["version"].stringValue ?? ""
            uri = wanted["uri"].stringValue ?? ""
            sha256 = wanted["sha256"].stringValue
            object = nil
            (source, pin) = (wanted, SourcePin(of: deployment))
            format = wanted["format"]
        }
        self.format = format["name"].stringValue ?? ""
        mountPath = wanted["mountPath"].stringValue
        if source["secretName"] == nil,
            let secret = AccountCredentials.secretName(for: uri, of: deployment, in: observed)
        {
            source["secretName"] = .string(secret)
        }
        let named: String? = deployment.json.value(at: "spec.runtime").stringValue
        if recorded != nil || format == nil && named == nil {
            runtimeRecord = recorded
        } else {
            let chosen: Resource = try Self.runtime(
                named, for: format, in: deployment.namespace, observed, runsImages: runsImages,
                spec: deployment.json["spec"])
            runtimeRecord = [
                "metadata": ["name": .string(chosen.name)], "spec": chosen.json["spec"] ?? .emptyObject,
                "builtIn": .bool(chosen.uid.isEmpty), "runsImages": .bool(runsImages),
            ]
        }
        var merged: JSON = runtimeRecord ?? .emptyObject
        if let pod = deployment.json.value(at: "spec.template.spec") {
            merged["spec"] = ModelPodTemplate.merge(merged["spec"], pod)
        }
        runtime = Resource(merged)
        model = .init(object.flatMap { observed[.model][ObjectKey(deployment.namespace, $0)]?.json } ?? .null)
        if !usesPythonServer, let problem = pythonOnlyField(of: deployment) {
            throw Failure(reason: "InvalidPredictorSpec", message: problem)
        }
        guard !isFetched, sha256?.isEmpty == false else { return }
        throw Failure(
            reason: "InvalidPredictorSpec",
            message: "sha256 cannot be verified, because runtime \(GoText.quoted(runtime.name)) "
                + "downloads the model itself; remove sha256, or use a source that the node downloads")
    }

    private func pythonOnlyField(of deployment: ModelDeployment) -> String? {
        let spec: ModelsV1alpha1.ModelDeploymentSpec = deployment.spec
        let fields: [(isSet: Bool, name: String, remedy: String)] = [
            (!spec.example.isAbsent || !model.spec.example.isAbsent, "spec.example", "use spec.rollout.checks"),
            (!model.spec.python.isAbsent, "the Model's spec.python", "remove it"),
            (!model.spec.schema.isAbsent, "the Model's spec.schema", "remove it"),
            (!spec.contract.isAbsent, "spec.contract", "remove it"),
            (spec.rollout.tolerancePercent != nil && spec.rollback.isAbsent, "spec.rollout.tolerancePercent", "remove it"),
            (spec.workers != nil, "spec.workers", "use the server's own arguments"),
            (
                spec.rollout.maxChangedPercent != nil && spec.rollback.isAbsent, "spec.rollout.maxChangedPercent",
                "use spec.rollout.shadow"
            ),
        ]
        return fields.first(where: \.isSet).map { "\($0.name) needs a built-in Python runtime; \($0.remedy)" }
    }

    var usesPythonServer: Bool { PythonServer.isUsed(by: runtime.json["spec"]["containers"][0]) }

    /// Whether the node downloads it; otherwise the runtime gets the URI and does. Runtimes that
    /// were written to fetch `s3://` themselves never ask for the model's path; those for `oci://`
    /// may also ask for its URI.
    var isFetched: Bool {
        guard uri.hasPrefix("s3:") || uri.hasPrefix("oci:"), source["secretName"] == nil,
            mountPath == nil, !usesPythonServer
        else { return ModelVolume.isFetched(uri) }
        let whole: String = runtime.json["spec"]["containers"]?.encodedText ?? ""
        if uri.hasPrefix("oci:"),
            whole.contains("{{.URI}}") || whole.replacing("_MODEL_URI", with: "").contains("MODEL_URI")
        {
            return false
        }
        return (runtime.json["spec"]["containers"].arrayValue ?? []).contains { container in
            let text: String = container.encodedText
            return text.contains("MODEL_PATH") || text.contains("{{.Path}}")
                || (container["volumeMounts"].arrayValue ?? []).contains {
                    $0["name"].stringValue == ModelVolume.name
                }
        }
    }

    /// What pods ask of their node.
    var volume: ModelVolume { Self.volume(uri, source, runtime) }

    /// With the version and the pin, which keep it apart in the cache and are not part of a revision's name.
    var versionedVolume: ModelVolume {
        var result: ModelVolume = volume
        result.uri = pin?.pinnedURI ?? uri
        if !version.isEmpty { result.version = "\(name):\(version)" }
        return result
    }

    /// What a deployment of this Model, on the runtime that its format selects, would ask for.
    static func volume(of model: Resource, in observed: Observed) -> ModelVolume {
        let spec: JSON? = model.json["spec"]
        // Without a runtime it is not unpacked.
        let chosen: Resource? = try? runtime(nil, for: spec["format"], in: model.namespace, observed)
        var result: ModelVolume = volume(spec["uri"].stringValue ?? "", spec, chosen)
        result.uri = SourcePin(of: model)?.pinnedURI ?? result.uri
        result.version = "\(sharedName(of: model)):\(spec["version"].stringValue ?? "")"
        guard result.canChange else { return result }
        // Further replicas of a revision that runs must find what is prefetched.
        let running: Resource? = observed[.deployment].inNamespace(model.namespace)
            .filter { $0.annotation(ModelRevision.modelAnnotation) == model.name && $0.creation >= model.creation }
            .max { ($0.creation, $0.name) < ($1.creation, $1.name) }
        result.version =
            running.map { $0.annotation(ModelRollout.downloadAnnotation) ?? result.version } ?? model.uid
        return result
    }

    private static func volume(_ uri: String, _ source: JSON?, _ runtime: Resource?) -> ModelVolume {
        var volume: ModelVolume = ModelVolume(uri: uri, sha256: source["sha256"].stringValue ?? "")
        volume.secretName = source["secretName"].stringValue ?? ""
        volume.include = (source["include"].arrayValue ?? []).compactMap(\.stringValue)
        let path: String = uri.prefix { $0 != "?" }.lowercased()
        let isArchive: Bool = [".tar", ".tar.gz", ".tgz", ".zip"].contains { path.hasSuffix($0) }
        volume.unpacks =
            source["unpack"].boolValue
            ?? (isArchive && runtime?.json["spec"]["unpackArchives"] == true)
        return volume
    }

    /// The name that all versions of a model share.
    static func sharedName(of model: Resource) -> String {
        let name = model.json.value(at: "spec.modelName").stringValue ?? ""
        return name.isEmpty ? model.name : name
    }

    /// The model that a deployment asks for by name; nil if there is none.
    static func model(of deployment: ModelDeployment, in observed: Observed) -> Resource? {
        let wanted = deployment.json.value(at: "spec.model")
        guard let name = wanted["name"].stringValue, !name.isEmpty else {
            return RegistryPin(of: deployment).flatMap {
                observed[.model][ObjectKey(deployment.namespace, $0.model)]
            }
        }
        let models = observed[.model].inNamespace(deployment.namespace)
        // Why there is none is told by the deployment.
        return try? model(
            name, wanted["version"].stringValue, alias: wanted["alias"].stringValue, models)
    }

    /// The version that is asked for, or the newest of those with the alias, or the newest.
    static func model(
        _ name: String, _ version: String?, alias: String?, _ models: [Resource]
    ) throws(Failure) -> Resource {
        func label(_ model: Resource) -> String { model.json["spec"]["version"].stringValue ?? "" }
        let matching = models.filter { model in
            let aliases: [JSON] = model.json["spec"]["aliases"].arrayValue ?? []
            // The record of what one deployment took from a registry is no version for another.
            guard model.controller?.kind != .modelDeployment else { return false }
            return sharedName(of: model) == name && (version == nil || label(model) == version)
                && (alias.map { aliases.contains(.string($0)) } ?? true)
        }
        let candidates: [Resource] = matching.filter { ModelUpload($0.json).map { $0.phase != nil } ?? true }
        if candidates.isEmpty, let pending = matching.first {
            throw Failure(
                reason: "InvalidPredictorSpec",
                message: "the file of Model \(pending.name) has not been uploaded: run keelson model upload \(pending.name) FILE")
        }
        let isOrdered: Bool = VersionOrder.canOrder(candidates.map(label))
        let newest = candidates.max { left, right in
            // One that is being deleted serves only until another can take its place.
            if left.isTerminating != right.isTerminating { return left.isTerminating }
            if isOrdered, VersionOrder.precedes(label(left), label(right)) { return true }
            if isOrdered, VersionOrder.precedes(label(right), label(left)) { return false }
            return (left.creation, left.name) < (right.creation, right.name)
        }
        guard let newest else {
            let detail =
                version.map { " of version \(GoText.quoted($0))" }
                ?? alias.map { " with alias \(GoText.quoted($0))" } ?? ""
            throw Failure(
                reason: "InvalidPredictorSpec",
                message: "there is no model \(GoText.quoted(name))\(detail)")
        }
        return newest
    }

    /// A namespace's own runtimes come before the cluster's, and those before the built-in ones. Each
    /// hides later ones of the same name.
    private static func runtime(
        _ name: String?, for format: JSON?, in namespace: String, _ observed: Observed,
        runsImages: Bool = true, spec: JSON? = nil
    ) throws(Failure) -> Resource {
        let own: [Resource] = observed[.servingRuntime].inNamespace(namespace)
        if let found = try? runtime(name, for: format, own) { return found }
        let shared: [Resource] = observed[.clusterServingRuntime].all.filter { other in
            !own.contains { $0.name == other.name }
        }
        let stored: [Resource] = own + shared
        if let found = try? runtime(name, for: format, stored) { return found }
        let builtIn: [Resource] = BuiltInRuntimes.all(runsImages: runsImages, for: spec).map { Resource($0) }
            .filter { other in !stored.contains { $0.name == other.name } }
        return try runtime(name, for: format, stored + builtIn)
    }

    /// The runtime that is asked for, or the one that serves the format best.
    private static func runtime(
        _ name: String?, for format: JSON?, _ runtimes: [Resource]
    ) throws(Failure) -> Resource {
        let formatName = format["name"].stringValue ?? ""
        guard let name, !name.isEmpty else {
            let ranked = runtimes.compactMap { runtime -> (Resource, Int64)? in
                guard !isDisabled(runtime), let entry = support(runtime, format),
                    entry["autoSelect"] == true
                else { return nil }
                return (runtime, entry["priority"].integerValue ?? 0)
            }
            let best = ranked.max { ($0.1, $1.0.name) < ($1.1, $0.0.name) }
            guard let best else {
                throw Failure(
                    reason: "NoSupportingRuntime",
                    message: "no runtime serves format \(GoText.quoted(formatName)) by itself")
            }
            return best.0
        }
        guard let runtime = runtimes.first(where: { $0.name == name }) else {
            throw Failure(
                reason: "RuntimeNotRecognized",
                message: "there is no runtime \(GoText.quoted(name))")
        }
        if isDisabled(runtime) {
            throw Failure(
                reason: "RuntimeDisabled", message: "runtime \(GoText.quoted(name)) is disabled")
        }
        guard format == nil || support(runtime, format) != nil else {
            throw Failure(
                reason: "NoSupportingRuntime",
                message: "runtime \(GoText.quoted(name)) does not serve format "
                    + GoText.quoted(formatName))
        }
        return runtime
    }

    private static func isDisabled(_ runtime: Resource) -> Bool {
        runtime.json.value(at: "spec.disabled") == true || runtime.isTerminating
    }

    /// The entry of the format's name, and of its version unless either leaves it open.
    private static func support(_ runtime: Resource, _ format: JSON?) -> JSON? {
        let version = format["version"].stringValue ?? ""
        return (runtime.json.value(at: "spec.supportedModelFormats").arrayValue ?? []).first {
            let served = $0["version"].stringValue ?? ""
            return $0["name"] == format["name"]
                && (served.isEmpty || version.isEmpty || served == version)
        }
    }
}

/// What planners ask of a model deployment.
struct ModelDeployment: ObjectView {
    let json: JSON

    init(_ json: JSON) {
        self.json = json
    }

    /// How many copies there are to be.
    var replicas: Int {
        let wanted = integer("spec.replicas") ?? 1
        let least = integer("spec.minReplicas") ?? 0
        return min(max(wanted, least), integer("spec.maxReplicas") ?? .max)
    }
    /// The share of requests for a version on trial, below 100; nil if there is to be no trial.
    var canaryPercent: Int? {
        integer("spec.canaryTrafficPercent").flatMap { $0 < 100 ? $0 : nil }
    }
    /// The version that a canary is compared with, if the manifest names it.
    var stableVersion: String? {
        canaryPercent == nil ? nil : json.value(at: "spec.model.stableVersion").stringValue
    }
    /// Whether the old replicas stop before the new ones start.
    var recreates: Bool { json.value(at: "spec.rollout.strategy") == "Recreate" }
    /// How long a version may take to become ready.
    var progressDeadlineSeconds: Int { integer("spec.progressDeadlineSeconds") ?? 600 }
    /// The newest revision that was ready.
    var latestReadyRevision: String? {
        json.value(at: "status.latestReadyRevision").stringValue
    }
}
