package import ResourceModel

/// The kinds of objects that are served without being defined first. Kubernetes' own
/// have their schemas in `SchemaCatalog`, and their columns and strategies in Served.
package enum BuiltInKinds {
    /// All kinds that are stored.
    package static let all: [KindDefinition] = [
        .namespace, .node, .pod, .service, .configMap, .secret, .serviceAccount, .coreEvent,
        .replicaSet, .deployment, .statefulSet, .daemonSet, .controllerRevision, .job, .cronJob,
        .endpointSlice, .event, .leaseResource, .role, .clusterRole, .roleBinding,
        .clusterRoleBinding,
        .customResourceDefinition.with(.frames, .condition("Established")),
        .persistentVolume, .persistentVolumeClaim, .storageClass, .endpoints, .ingress,
        .ingressClass, .networkPolicy, .ipAddress, .serviceCIDR, .limitRange, .resourceQuota,
        .priorityClass, .podDisruptionBudget, .horizontalPodAutoscaler, .runtimeClass,
        .replicationController, .podTemplate, .mutatingWebhookConfiguration,
        .validatingWebhookConfiguration, .validatingAdmissionPolicy,
        .validatingAdmissionPolicyBinding, .apiService, .certificateSigningRequest, .flowSchema,
        .priorityLevelConfiguration, .csiDriver, .csiNode, .csiStorageCapacity, .volumeAttachment,
        .volumeAttributesClass, .deviceClass, .resourceClaim, .resourceClaimTemplate,
        .resourceSlice, .backupPolicy, .mutatingAdmissionPolicy, .mutatingAdmissionPolicyBinding,
        .clusterTrustBundle, .podCertificateRequest, .deviceTaintRule, .storageVersionMigration,
        .manifestSet,
    ]

    /// Kinds of requests and answers that are never stored, by their place in the API.
    package static let virtual: [VirtualKind] = [
        VirtualKind("authorization.k8s.io", "v1", .selfSubjectAccessReview),
        VirtualKind("authorization.k8s.io", "v1", .selfSubjectRulesReview),
        VirtualKind("authorization.k8s.io", "v1", .subjectAccessReview),
        VirtualKind("authorization.k8s.io", "v1", .localSubjectAccessReview),
        VirtualKind("authentication.k8s.io", "v1", .selfSubjectReview),
        VirtualKind("authentication.k8s.io", "v1", .tokenReview),
        VirtualKind("authentication.k8s.io", "v1", .tokenRequest),
        VirtualKind("autoscaling", "v1", .scale),
        VirtualKind("", "v1", .deleteOptions),
        VirtualKind("", "v1", .status),
    ]

    /// Schemas that refer to themselves, by name: what `Schema.reference` means.
    package static let schemas: [String: ObjectSchema] = [
        ObjectSchema.jsonSchemaProps.name: .jsonSchemaProps
    ]

    /// A pod template with the zeros and defaults that the server stores.
    package static func normalized(template: JSON) -> JSON {
        var template: JSON = template
        SchemaCatalog.type("core.v1.PodTemplateSpec").normalize(&template)
        template["spec"]?.setPodSpecDefaults()
        return template
    }

    /// Whether writing a status would leave an object as it is. The server stores a status with
    /// the zeros that Kubernetes writes, and without those that it leaves out.
    package static func isStored(_ status: JSON, in object: JSON) -> Bool {
        let stored: JSON = object["status"] ?? .emptyObject
        if status == stored { return true }
        let name: String = "\(object["apiVersion"].stringValue ?? "") \(object["kind"].stringValue ?? "")"
        guard let type = statusTypes[name] else { return false }
        var normalized: JSON = status
        type.normalize(&normalized)
        return normalized == stored
    }

    /// By API version and kind.
    private static let statusTypes: [String: SchemaType] = all.reduce(into: [:]) { types, kind in
        guard kind.traits.strategyCoversSchema, case .object(let status)? = kind.schema.field("status")?.schema
        else { return }
        let name: String = status.name.split(separator: ".").suffix(3).joined(separator: ".")
        types["\(kind.apiVersion) \(kind.kind)"] = SchemaCatalog.type(name)
    }

    /// `schemas`, as what follows references wants them.
    package static let schemaTable = SchemaTable(schemas.mapValues { .object($0) })
}

/// A kind of request or answer that is never stored.
package struct VirtualKind: Sendable {
    /// The API group; empty for those of every group.
    package var group: String
    /// The version.
    package var version: String
    /// The whole object.
    package var schema: ObjectSchema

    init(_ group: String, _ version: String, _ schema: ObjectSchema) {
        self.group = group
        self.version = version
        self.schema = schema
    }

    /// The kind, as in `Scale`.
    package var kind: String { String(schema.name.split(separator: ".").last ?? "") }
}

extension KindDefinition {
    /// The traits of a kind that is not from the catalog.
    package func with(
        _ rank: KindTraits.RestoreRank, _ readiness: KindTraits.Readiness = .exists
    ) -> KindDefinition {
        var kind = self
        (kind.traits.restoreRank, kind.traits.readiness) = (rank, readiness)
        return kind
    }
}
