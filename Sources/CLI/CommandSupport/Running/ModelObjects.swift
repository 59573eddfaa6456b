internal import ClusterAccess
package import ModelKinds
internal import ResourceModel

/// Finds the objects of the model API.
package enum ModelObjects {
    package static func place(_ kind: String, _ name: String, _ session: Session) throws
        -> ObjectPlace
    {
        guard
            let served = try session.directory.kind(
                apiVersion: "models.keelson.dev/v1alpha1", kind: kind)
        else {
            throw CommandFailure("the server does not serve models: run keelson model install")
        }
        return ObjectPlace(served, namespace: session.namespace, name: name)
    }

    /// The Models that share a name.
    package static func versions(of name: String, in namespace: String, _ session: Session) throws
        -> [ModelsV1alpha1.Model]
    {
        try session.list(try place("Model", name, session).kind, namespace: namespace)
            .items.map(ModelsV1alpha1.Model.init).filter { $0.modelName == name }
    }
}
