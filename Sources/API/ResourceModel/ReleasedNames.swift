// The only names of the subject Models below it: released programs and stored objects use them.

extension GroupVersionKind {
    /// A trained model.
    public static let model: GroupVersionKind = GroupVersionKind(
        group: "models.keelson.dev", version: "v1alpha1", kind: "Model")
    /// What serves models of some formats.
    public static let servingRuntime: GroupVersionKind = GroupVersionKind(
        group: "models.keelson.dev", version: "v1alpha1", kind: "ServingRuntime")
    /// A model that is served.
    public static let modelDeployment: GroupVersionKind = GroupVersionKind(
        group: "models.keelson.dev", version: "v1alpha1", kind: "ModelDeployment")
}

package enum ReleasedNames {
    /// The resources that the libraries reach without discovery, besides the built-in ones.
    package static let resources: [GroupVersionKind: String] = [
        .model: "models", .servingRuntime: "servingruntimes", .modelDeployment: "modeldeployments",
    ]
    /// Makes a Service an entry of the gateway; the value says of which sort.
    package static let endpointAnnotation: String = "models.keelson.dev/endpoint"
    /// The hidden first argument that makes the program a gateway.
    package static let gatewayVerb: String = "model-gateway"
}
