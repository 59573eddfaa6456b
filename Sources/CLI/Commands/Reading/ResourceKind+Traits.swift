internal import ClusterAccess
internal import Kinds
internal import ModelKinds
internal import ResourceModel

extension ResourceKind {
    /// The defaults for a custom resource.
    var traits: KindTraits {
        BuiltInKinds.traits(of: ["apiVersion": .string(apiVersion), "kind": .string(kind)])
    }
}
