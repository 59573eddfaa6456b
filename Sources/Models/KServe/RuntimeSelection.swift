internal import ModelKinds
internal import Planning
internal import ResourceModel

/// Why an InferenceService cannot be run, with a reason of `lastFailureInfo`.
struct InvalidService: Error, Equatable {
    var reason: String = "InvalidPredictorSpec"
    var message: String
}

/// KServe's choice of a runtime for a predictor's `model`.
enum RuntimeSelection {
    static func runtime(for model: KServeV1beta1.Model, in namespace: String, _ observed: Observed)
        throws(InvalidService) -> KServeV1beta1.ServingRuntime
    {
        let scopes: [[KServeV1beta1.ServingRuntime]] = [
            observed[KServeDefinitions.runtime].inNamespace(namespace),
            observed[KServeDefinitions.clusterRuntime].all,
        ].map { $0.map { KServeV1beta1.ServingRuntime($0.json) } }
        let format: String = GoText.quoted(model.modelFormat.name)
        if let name = model.runtime {
            let shown: String = "runtime \(GoText.quoted(name))"
            guard let found = scopes.joined().first(where: { $0.name == name }) else {
                throw InvalidService(
                    reason: "RuntimeNotRecognized", message: "there is no " + shown)
            }
            guard !found.spec.disabled else {
                throw InvalidService(reason: "RuntimeDisabled", message: shown + " is disabled")
            }
            guard !entries(of: found, for: model).isEmpty,
                model.protocolVersion.map({ speaks(found, $0) }) ?? true
            else {
                throw InvalidService(
                    reason: "NoSupportingRuntime",
                    message: "\(shown) does not serve format \(format) in this version and protocol"
                )
            }
            return found
        }
        let spoken: String = model.protocolVersion ?? "v1"
        for scope in scopes {
            let fitting: [KServeV1beta1.ServingRuntime] = scope.filter { runtime in
                !runtime.spec.disabled && speaks(runtime, spoken)
                    && !runtime.spec.multiModel
                    && entries(of: runtime, for: model).contains { $0.autoSelect }
            }
            if let best = fitting.min(by: { rank($0, model) < rank($1, model) }) { return best }
        }
        throw InvalidService(
            reason: "NoSupportingRuntime",
            message: "no ServingRuntime or ClusterServingRuntime of \(KServeDefinitions.group) "
                + "serves format \(format) with protocol \(spoken)")
    }

    /// By priority, then by the oldest protocol, then the newest runtime.
    private static func rank(_ runtime: KServeV1beta1.ServingRuntime, _ model: KServeV1beta1.Model)
        -> (Int64, Int, Int64, String)
    {
        let order: [String] = ["v1", "v2", "grpc-v1", "grpc-v2"]
        let protocols: [String] = runtime.spec.protocolVersions
        let priority: Int64? = entries(of: runtime, for: model).first?.priority
        return (
            ~(priority ?? .min), order.firstIndex(where: protocols.contains) ?? order.count,
            ~runtime.creation.seconds, runtime.name
        )
    }

    private static func speaks(_ runtime: KServeV1beta1.ServingRuntime, _ version: String) -> Bool {
        let protocols: [String] = runtime.spec.protocolVersions
        return protocols.isEmpty || protocols.contains(version)
    }

    private static func entries(
        of runtime: KServeV1beta1.ServingRuntime, for model: KServeV1beta1.Model
    ) -> [KServeV1beta1.ModelFormat] {
        let format: KServeV1beta1.ModelFormat = model.modelFormat
        return runtime.spec.supportedModelFormats.filter {
            $0.name == format.name && (format.version ?? $0.version) == $0.version
        }
    }
}
