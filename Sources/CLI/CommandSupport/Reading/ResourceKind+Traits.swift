internal import ClusterAccess
internal import Kinds
internal import ModelKinds
package import ResourceModel

extension ResourceKind {
    /// The defaults for a custom resource.
    package var traits: KindTraits {
        BuiltInKinds.traits(of: ["apiVersion": .string(apiVersion), "kind": .string(kind)])
    }
}
