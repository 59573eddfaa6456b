package import Objects
internal import ResourceModel

extension ModelsV1alpha1.ModelDeploymentModel {
    /// The source of a ModelDeployment or of a Model, whose spec has the same fields for it.
    package init(sourceOf object: some ObjectView) {
        let spec: ModelsV1alpha1.ModelDeploymentSpec = ModelsV1alpha1.ModelDeployment(object.json)
            .spec
        self.init(spec.model.isAbsent ? spec.json : spec.model.json)
    }
}

extension ModelsV1alpha1.Model {
    /// The name that the versions of a model share.
    package var modelName: String { spec[optional: \.modelName] ?? name }
}

extension CoreV1.PodTemplateSpec {
    /// The model server is the first container.
    package var server: Container { spec.containers.first ?? .absent }
}
