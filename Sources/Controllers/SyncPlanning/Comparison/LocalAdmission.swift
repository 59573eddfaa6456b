internal import Admission
internal import CustomResources
internal import Kinds
internal import Objects
internal import Patching
package import ResourceModel

/// What a server does with an object, for the cases in which no server can be asked.
package enum LocalAdmission {
    /// An object as a server stores it. One that is malformed or of an unknown kind stays as it is.
    package static func withDefaults(_ given: JSON, kinds: [KindDefinition]? = nil) -> JSON {
        guard let kind = definition(of: given, in: kinds) else { return given }
        let rules = KindRules(
            kind.groupVersionKind, kind.schema, .builtIn, table: BuiltInKinds.schemaTable)
        guard var object = try? rules.decode(given, .ignore).object else { return given }
        if !kind.traits.strategyCoversSchema { rules.setDefaults(&object) }
        kind.strategy.setDefaults(&object)
        return object
    }

    /// Lays a manifest over an object. The lists of a custom resource are replaced whole.
    package static func merged(_ declared: JSON, over live: JSON) -> JSON {
        ObjectShape(
            definition(of: live, in: nil)?.schema ?? ObjectSchema("", "", []),
            table: BuiltInKinds.schemaTable
        ).merged(declared, over: live)
    }

    /// Checks a custom resource against a CRD that the server does not have yet.
    package static func validate(_ given: JSON, definedBy definition: JSON) throws(APIFailure) {
        let kind: GroupVersionKind = Resource(given).kind
        let version = ApiextensionsV1.CustomResourceDefinition(definition).spec.versions.first {
            $0.name == kind.version
        }
        guard let schema = version?.schema.openAPIV3Schema.json,
            let metadata = KindDefinition.configMap.schema.field("metadata")
        else { return }
        let rules = KindRules(
            kind, StructuralSchema.root(schema, at: "", metadata.schema).0, .custom,
            table: BuiltInKinds.schemaTable)
        var object: JSON = try rules.decode(given, .strict).object
        rules.setDefaults(&object)
        let errors: [FieldError] =
            MetadataRules(name: .dns1123Subdomain, isNamespaced: !Resource(given).namespace.isEmpty)
            .validate(object["metadata"] ?? [:])
            + CustomSchema(schema).validate(object, old: nil).errors
        if !errors.isEmpty { throw .invalid(kind.groupKind, Resource(given).name, errors) }
    }

    static func definition(of object: JSON, in kinds: [KindDefinition]?) -> KindDefinition? {
        let kind: GroupVersionKind = Resource(object).kind
        return (kinds ?? BuiltInKinds.all).first {
            $0.kind == kind.kind && $0.groupVersionKind == kind
        }
    }
}
