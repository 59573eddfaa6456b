internal import Admission
internal import CustomResources
internal import Kinds
internal import ResourceModel

/// Takes an object on its way into the store through what its kind demands. Pure.
enum ObjectAdmission {
    /// Which part of an object a request writes.
    enum Part {
        /// All but the status, where there is a status subresource.
        case main
        /// The status alone.
        case status
        /// What holds a namespace, alone.
        case finalizers
        case ephemeralContainers, resize, approval
    }

    /// The object with defaults, adapted and found valid.
    /// - Parameter old: the stored object; nil for one that is new.
    /// - Throws: 422 with all that is wrong.
    static func admitted(
        _ given: JSON, old: JSON?, _ resource: ServedResource, _ part: Part,
        hasDefaults: Bool = false, warnings: ResponseWarnings? = nil
    ) throws(APIFailure) -> JSON {
        var object = given
        let kind = resource.kind
        if !hasDefaults {
            if old == nil { object = defaulted(new: object, resource) } else { setDefaults(&object, resource) }
        }
        let dropped: [String] = resource.release.dropNewerFields(in: &object, old: old, kind)
        if !dropped.isEmpty { warnings?.add(dropped) }
        let usesRules = !kind.traits.strategyCoversSchema
        if let old {
            if part == .main { kind.strategy.prepareForUpdate(&object, old) }
        } else {
            kind.strategy.prepareForCreate(&object)
        }
        let custom = resource.customSchema?.schema.validate(object, old: old, isStatus: part == .status)
        warnings?.add(custom?.warnings ?? [])
        if part == .main { warnings?.add(kind.strategy.warnings(object, old)) }
        let errors =
            metadataErrors(of: object, resource) + ObjectMetadata.errors(of: object, old: old)
            + (custom?.errors ?? (usesRules ? resource.rules.validate(object) : []))
            + ownErrors(of: object, old: old, kind, part)
        guard errors.isEmpty else {
            throw .invalid(kind, object["metadata"]["name"].stringValue ?? "", errors)
        }
        return object
    }

    /// An object that is to be created, with its defaults and without a status of its client's.
    static func defaulted(new given: JSON, _ resource: ServedResource) -> JSON {
        var object = given
        let kind = resource.kind
        // A node registers with its status.
        let isNode = kind.group.isEmpty && kind.kind == "Node"
        if kind.hasStatus, !isNode { object["status"] = nil }
        setDefaults(&object, resource)
        return object
    }

    static func setDefaults(_ object: inout JSON, _ resource: ServedResource) {
        if !resource.kind.traits.strategyCoversSchema {
            resource.rules.setDefaults(&object)
            // Metadata is a Go type in every kind, which leaves out what is empty.
            for field in ["labels", "annotations", "finalizers", "ownerReferences"]
            where object["metadata"][field] == [] || object["metadata"][field] == [:] {
                object["metadata"][field] = nil
            }
        }
        resource.kind.strategy.setDefaults(&object)
    }

    private static func ownErrors(
        of object: JSON, old: JSON?, _ kind: KindDefinition, _ part: Part
    ) -> [FieldError] {
        // The rules of a pod's update would refuse what these subresources are for.
        let errors: [FieldError] = kind.strategy.validate(object, part.writesPodSpec ? nil : old)
        if let old { return errors + part.errors(of: object, old: old, kind) }
        guard kind.traits.podSpecPath == "spec", object["spec"]["ephemeralContainers"] != nil else {
            return errors
        }
        let detail = "cannot be set on create; use the ephemeralcontainers updates instead"
        return errors + [FieldError.forbidden("spec.ephemeralContainers", detail)]
    }

    private static func metadataErrors(
        of object: JSON, _ resource: ServedResource
    ) -> [FieldError] {
        let metadata = object["metadata"] ?? .emptyObject
        let errors = MetadataRules(resource.kind).validate(metadata)
        guard resource.kind.group == "rbac.authorization.k8s.io",
            let name = metadata["name"].stringValue, !name.isEmpty
        else { return errors }
        // Names of RBAC's objects need only fit into an address.
        return errors.filter { !["metadata.name", "metadata.generateName"].contains($0.path) }
            + ["/", "%"].filter(name.contains).map {
                .invalid("metadata.name", .string(name), "may not contain '\($0)'")
            }
    }
}
