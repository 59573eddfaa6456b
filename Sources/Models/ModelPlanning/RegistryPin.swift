package import Planning
internal import ResourceModel

/// The version of MLflow's registry that a deployment's URI named when the registry last answered.
/// It is kept in an annotation, so that the rollout never depends on the registry being up.
package struct RegistryPin: Sendable, Equatable {
    package static let annotation: String = "models.keelson.dev/resolved"

    /// `models:/NAME/VERSION`, or the URI of a run or a logged model.
    package var uri: String
    package var version: String
    /// The name of the Model that records its lineage.
    package var model: String

    package init(uri: String, version: String, model: String) {
        (self.uri, self.version, self.model) = (uri, version, model)
    }

    /// Nil unless the annotation is about the deployment's present URI.
    package init?(of deployment: some ObjectView) {
        guard let json = Self.recorded(deployment), let uri = json["uri"].stringValue,
            uri.hasPrefix("models:/") || uri.hasPrefix("runs:/")
        else { return nil }
        self.init(
            uri: uri, version: json["version"].stringValue ?? "",
            model: json["model"].stringValue ?? "")
    }

    /// Why the URI has never been resolved.
    static func problem(of deployment: some ObjectView) -> String? {
        recorded(deployment)["problem"].stringValue
    }

    private static func recorded(_ deployment: some ObjectView) -> JSON? {
        // An annotation that was damaged is written again.
        let json: JSON? = deployment.annotation(annotation).flatMap { try? JSON(parsing: $0) }
        return json["for"] == .string(ModelDeployment(deployment.json).spec.model.uri) ? json : nil
    }

    package static func text(_ pin: RegistryPin?, problem: String?, for uri: String) -> String {
        var json: JSON = ["for": .string(uri)]
        json["uri"] = pin.map { .string($0.uri) }
        json["version"] = pin.map { .string($0.version) }
        json["model"] = pin.map { .string($0.model) }
        json["problem"] = problem.map(JSON.string)
        return json.encodedText
    }
}
