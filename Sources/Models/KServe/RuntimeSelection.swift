internal import Planning
internal import ResourceModel

/// Why an InferenceService cannot be run, with a reason of `lastFailureInfo`.
struct InvalidService: Error, Equatable {
    var reason: String = "InvalidPredictorSpec"
    var message: String
}

/// KServe's choice of a runtime for a predictor's `model`.
enum RuntimeSelection {
    static func runtime(for model: JSON, in namespace: String, _ observed: Observed)
        throws(InvalidService) -> Resource
    {
        let scopes: [[Resource]] = [
            observed[KServeDefinitions.runtime].inNamespace(namespace),
            observed[KServeDefinitions.clusterRuntime].all,
        ]
        let format: String = GoText.quoted(model["modelFormat"]["name"].stringValue ?? "")
        if let name = model["runtime"].stringValue {
            let shown: String = "runtime \(GoText.quoted(name))"
            guard let found = scopes.joined().first(where: { $0.name == name }) else {
                throw InvalidService(
                    reason: "RuntimeNotRecognized", message: "there is no " + shown)
            }
            guard found.json["spec"]["disabled"] != true else {
                throw InvalidService(reason: "RuntimeDisabled", message: shown + " is disabled")
            }
            guard !entries(of: found, for: model).isEmpty,
                model["protocolVersion"].map({ speaks(found, $0) }) ?? true
            else {
                throw InvalidService(
                    reason: "NoSupportingRuntime",
                    message: "\(shown) does not serve format \(format) in this version and protocol"
                )
            }
            return found
        }
        let spoken: JSON = model["protocolVersion"] ?? "v1"
        for scope in scopes {
            let fitting: [Resource] = scope.filter { runtime in
                runtime.json["spec"]["disabled"] != true && speaks(runtime, spoken)
                    && runtime.json["spec"]["multiModel"] != true
                    && entries(of: runtime, for: model).contains { $0["autoSelect"] == true }
            }
            if let best = fitting.min(by: { rank($0, model) < rank($1, model) }) { return best }
        }
        throw InvalidService(
            reason: "NoSupportingRuntime",
            message: "no ServingRuntime or ClusterServingRuntime of \(KServeDefinitions.group) "
                + "serves format \(format) with protocol \(spoken.stringValue ?? "")")
    }

    /// By priority, then by the oldest protocol, then the newest runtime.
    private static func rank(_ runtime: Resource, _ model: JSON) -> (Int64, Int, Int64, String) {
        let order: [JSON] = ["v1", "v2", "grpc-v1", "grpc-v2"]
        let protocols: [JSON] = runtime.json["spec"]["protocolVersions"].arrayValue ?? []
        let priority: Int64? = entries(of: runtime, for: model).first["priority"].integerValue
        return (
            ~(priority ?? .min), order.firstIndex(where: protocols.contains) ?? order.count,
            ~(WallTime(runtime.metadata["creationTimestamp"])?.seconds ?? 0), runtime.name
        )
    }

    private static func speaks(_ runtime: Resource, _ version: JSON) -> Bool {
        let protocols: [JSON] = runtime.json["spec"]["protocolVersions"].arrayValue ?? []
        return protocols.isEmpty || protocols.contains(version)
    }

    private static func entries(of runtime: Resource, for model: JSON) -> [JSON] {
        let format: JSON? = model["modelFormat"]
        return (runtime.json["spec"]["supportedModelFormats"].arrayValue ?? []).filter {
            $0["name"] == format["name"] && (format["version"] ?? $0["version"]) == $0["version"]
        }
    }
}
