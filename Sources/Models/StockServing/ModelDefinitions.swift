internal import Kinds
internal import ResourceModel

/// The CustomResourceDefinitions of the kinds that Keelson has built in.
enum ModelDefinitions {
    /// By a column's name. A path can only select, so it may show less than Keelson's column.
    private static let columnPaths: [String: String] = [
        "Age": ".metadata.creationTimestamp", "Format": ".spec.format.name",
        "Version": ".spec.version", "Phase": ".status.phase", "Parents": ".spec.lineage.parents",
        "URI": ".spec.uri", "SHA256": ".status.sha256", "Disabled": ".spec.disabled",
        "Formats": ".spec.supportedModelFormats[*].name", "Containers": ".spec.containers[*].name",
        "URL": ".status.url", "Ready": ".status.conditions[?(@.type=='Ready')].status",
        "Prev": ".status.traffic[?(@.latestRevision==false)].percent",
        "Latest": ".status.traffic[?(@.latestRevision==true)].percent",
        "Status": ".status.modelStatus.transitionStatus",
    ]

    static func definition(of kind: KindDefinition) -> JSON {
        var root: JSON = schema(.object(kind.schema), isDescribed: true)
        root["properties"]["metadata"] = ["type": "object"]
        var new: JSON = .emptyObject
        kind.strategy.prepareForCreate(&new)
        if let status = new["status"] { root["properties"]["status"]["default"] = status }
        var version: JSON = [
            "name": .string(kind.version), "served": true, "storage": true,
            "schema": ["openAPIV3Schema": root],
            "additionalPrinterColumns": .array(kind.columns.map { column($0, of: kind) }),
        ]
        if kind.hasStatus { version["subresources"]["status"] = .emptyObject }
        if let scale = kind.scale {
            version["subresources"]["scale"] = [
                "specReplicasPath": .string("." + scale.specReplicas),
                "statusReplicasPath": .string("." + scale.statusReplicas),
            ]
            version["subresources"]["scale"]["labelSelectorPath"] = scale.selector.map {
                .string("." + $0)
            }
        }
        let selectable: [JSON] = kind.strategy.selectableFields(.emptyObject).map {
            ["jsonPath": .string("." + $0.name)]
        }
        if !selectable.isEmpty { version["selectableFields"] = .array(selectable) }
        var names: JSON = [
            "kind": .string(kind.kind), "plural": .string(kind.resource),
            "singular": .string(kind.singular),
            "shortNames": .array(kind.shortNames.map(JSON.string)),
        ]
        if !kind.categories.isEmpty {
            names["categories"] = .array(kind.categories.map(JSON.string))
        }
        let spec: JSON = [
            "group": .string(kind.group), "names": names, "versions": [version],
            "scope": kind.isNamespaced ? "Namespaced" : "Cluster",
        ]
        return GroupVersionKind(
            group: "apiextensions.k8s.io", version: "v1", kind: "CustomResourceDefinition"
        ).object(kind.resource + "." + kind.group, ["spec": spec])
    }

    private static func column(_ column: Column, of kind: KindDefinition) -> JSON {
        let model: String = kind.scale == nil ? ".spec.modelName" : ".status.servingModel"
        return [
            "name": .string(column.name),
            "type": .string(column.name == "Age" ? "date" : column.type),
            "jsonPath": .string(column.name == "Model" ? model : columnPaths[column.name] ?? ""),
            "priority": JSON(count: column.priority), "description": .string(column.summary),
        ]
    }

    /// The structure alone: the webhook has the defaults and the rules.
    /// - Parameter isDescribed: false within Kubernetes' own types, with whose descriptions a CRD would be too
    ///   large for `kubectl apply`.
    private static func schema(_ given: Schema, isDescribed: Bool) -> JSON {
        switch BuiltInKinds.schemaTable.resolve(given) {
        case .string(let rules):
            return rules.allowed.isEmpty || !isDescribed
                ? ["type": "string"]
                : ["type": "string", "enum": .array(rules.allowed.map(JSON.string))]
        case .time, .bytes: return ["type": "string"]
        case .integer(let rules):
            return ["type": "integer", "format": rules.is32Bit ? "int32" : "int64"]
        case .number: return ["type": "number"]
        case .boolean: return ["type": "boolean"]
        case .quantity, .integerOrString: return ["x-kubernetes-int-or-string": true]
        case .any, .reference: return ["x-kubernetes-preserve-unknown-fields": true]
        case .map(let map):
            return [
                "type": "object",
                "additionalProperties": schema(map.values, isDescribed: isDescribed),
            ]
        case .array(let list): return array(list, isDescribed: isDescribed)
        case .object(let object):
            let isOwn: Bool = isDescribed && !object.name.hasPrefix("io.k8s.")
            var result: JSON = ["type": "object"]
            if isOwn { result["description"] = .string(object.summary) }
            for field in object.fields {
                var property: JSON = schema(field.schema, isDescribed: isOwn)
                if isOwn { property["description"] = .string(field.summary) }
                result["properties"][field.name] = property
            }
            if object.preservesUnknown { result["x-kubernetes-preserve-unknown-fields"] = true }
            if object.isAtomic { result["x-kubernetes-map-type"] = "atomic" }
            return result
        }
    }

    private static func array(_ list: ListSchema, isDescribed: Bool) -> JSON {
        var result: JSON = ["type": "array", "items": schema(list.items, isDescribed: isDescribed)]
        guard case .map(let keys) = list.kind,
            case .object(let item) = BuiltInKinds.schemaTable.resolve(list.items)
        else { return result }
        // A CRD wants each key to have a default or to be required.
        var required: [JSON] = []
        for key in keys {
            if let value = item.field(key)?.defaultValue {
                result["items"]["properties"][key]["default"] = value
            } else {
                required.append(.string(key))
            }
        }
        if !required.isEmpty { result["items"]["required"] = .array(required) }
        result["x-kubernetes-list-type"] = "map"
        result["x-kubernetes-list-map-keys"] = .array(keys.map(JSON.string))
        return result
    }
}
