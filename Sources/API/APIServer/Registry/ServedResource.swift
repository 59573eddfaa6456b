internal import Admission
internal import Kinds
internal import Patching
package import ResourceModel

/// One resource in one version, as it is served.
package struct ServedResource: Sendable {
    /// Its kind in this version.
    package var kind: KindDefinition
    /// The version in which its objects are stored.
    package var storageVersion: String
    /// All versions in which it is served.
    var versions: [String]
    /// Comes from a CustomResourceDefinition.
    package let isCustom: Bool
    /// The versions of that definition, as they stand there.
    var definedVersions: [JSON] = []
    /// That definition is to be deleted: nothing new can be made.
    var isEnding = false
    /// Nothing is stored: the response is computed.
    package var isVirtual = false
    var release: KubernetesRelease = .newest

    /// Validates the objects of a custom resource.
    var customSchema: CompiledSchema?
    var conversion: WebhookConversion?
    /// The warning that every request for this version gets.
    var deprecation: String?

    /// What its schema demands.
    let rules: KindRules
    /// What objects in the store may still lack.
    var laterDefaults: LaterDefaults?
    /// The kind of its lists, which a CRD may choose.
    var listKind: String
    /// How its objects are merged and owned.
    let shape: ObjectShape

    /// Describes a resource; `prunes` where its objects can have fields that its schema does not.
    init(
        _ kind: KindDefinition, isCustom: Bool = false, prunes: Bool = false,
        table: SchemaTable = SchemaTable()
    ) {
        self.kind = kind
        self.isCustom = isCustom
        shape = ObjectShape(kind.schema, table: table)
        rules = KindRules(
            kind.groupVersionKind, kind.schema, isCustom ? .custom : .builtIn, table: table)
        laterDefaults = isCustom ? LaterDefaults(rules, prunes: prunes) : nil
        listKind = kind.kind + "List"
        storageVersion = kind.version
        versions = [kind.version]
    }

    /// Its version as its CRD defines it.
    var definedVersion: JSON? { definedVersions.first { $0["name"].stringValue == kind.version } }

    /// The OpenAPI extension that names the fields by which a CRD lets its objects be selected.
    var selectableFields: JSON? {
        let paths: [JSON] = (definedVersion["selectableFields"].arrayValue ?? []).map {
            ["fieldPath": .string(String(($0["jsonPath"].stringValue ?? "").drop { $0 == "." }))]
        }
        return paths.isEmpty ? nil : .array(paths)
    }

    package var isNamespace: Bool { kind.group.isEmpty && kind.resource == "namespaces" }
    var isService: Bool { kind.group.isEmpty && kind.resource == "services" }
    package var isDefinition: Bool {
        kind.group == "apiextensions.k8s.io" && kind.resource == "customresourcedefinitions"
    }

    /// Whether a DELETE answers with the object where other kinds have a Status.
    var returnsDeletedObject: Bool {
        guard !isCustom else { return false }
        if kind.group == "storage.k8s.io" { return kind.kind != "CSIStorageCapacity" }
        return kind.group == "resource.k8s.io"
            || [
                "Namespace", "PersistentVolume", "PersistentVolumeClaim", "Pod", "PodTemplate",
                "ResourceQuota", "Service", "ServiceAccount",
            ].contains(kind.kind)
    }

    /// Whether a DELETE without a propagation policy leaves the object's pods.
    var orphansByDefault: Bool { !isCustom && ["Job", "ReplicationController"].contains(kind.kind) }

    /// An object parsed, in the version in which it is served and with all its defaults.
    package func parse(_ object: VersionedObject) throws(APIFailure) -> JSON {
        var json = try kind.parsed(object)
        laterDefaults?.set(in: &json)
        return json
    }

    /// What may be done with it, sorted.
    var verbs: [String] {
        if isVirtual { return isComponentStatuses ? ["get", "list"] : ["create"] }
        let verbs = [
            "create", "delete", "deletecollection", "get", "list", "patch", "update", "watch",
        ]
        // Whose address lacks the name must not lose them all (the same in Kubernetes).
        return isNamespace ? verbs.filter { $0 != "deletecollection" } : verbs
    }

    /// What of the metadata is written together with the status, as in Kubernetes: networks note
    /// there what they have given to a node or a pod.
    var metadataWithStatus: [String] {
        if isCustom || isDefinition { return [] }
        if ["ValidatingAdmissionPolicy", "VolumeAttachment", "FlowSchema"].contains(kind.kind) { return [] }
        return kind.kind == "Deployment" ? ["annotations"] : ["annotations", "labels"]
    }

    /// Where its objects are in the store.
    package var keys: RegistryKeys {
        // Events of both groups are the same objects.
        RegistryKeys(
            group: !isCustom && kind.resource == "events" ? "" : kind.group,
            resource: kind.resource, isNamespaced: kind.isNamespaced, conversion: conversion)
    }

    /// An object in the version in which it is stored.
    func stored(_ object: JSON) -> JSON {
        // `ConvertingClient` does it for these.
        guard conversion == nil else { return object }
        var object = object
        object["apiVersion"] = .string(storedAPIVersion)
        return object
    }

    /// As stored objects of it begin.
    var storedAPIVersion: String {
        kind.group.isEmpty ? storageVersion : "\(kind.group)/\(storageVersion)"
    }
}

extension KindDefinition {
    /// An object parsed, in the version in which it is served, with no more than the store has.
    /// What is none is refused: what is made of it would be none either.
    package func parsed(_ object: VersionedObject) throws(APIFailure) -> JSON {
        do throws(JSONError) {
            let json = try object.parsed(apiVersion: apiVersion)
            if VersionedObject.isObject(json) { return json }
        } catch {
            throw .internalError("the stored value is not valid JSON: \(error)")
        }
        throw .internalError("the stored value is not a JSON object")
    }
}
