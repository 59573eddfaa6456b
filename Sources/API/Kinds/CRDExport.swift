package import ResourceModel

/// Describes one of Keelson's own kinds as a CustomResourceDefinition, for a stock Kubernetes.
package enum CRDExport {
    /// - Parameter columnPaths: a JSONPath for the name of each column.
    package static func definition(of kind: KindDefinition, columnPaths: [String: String]) -> JSON {
        var root: JSON = schema(.object(kind.schema), isDescribed: true)
        root["properties"]["metadata"] = ["type": "object"]
        var new: JSON = .emptyObject
        kind.strategy.prepareForCreate(&new)
        if let status = new["status"] { root["properties"]["status"]["default"] = status }
        var version: JSON = [
            "name": .string(kind.version), "served": true, "storage": true,
            "schema": ["openAPIV3Schema": root],
            "additionalPrinterColumns": .array(
                kind.columns.map { column($0, path: columnPaths[$0.name] ?? "") }),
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
        return [
            "apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition",
            "metadata": ["name": .string(kind.resource + "." + kind.group)], "spec": spec,
        ]
    }

    private static func column(_ column: Column, path: String) -> JSON {
        return [
            "name": .string(column.name),
            "type": .string(column.name == "Age" ? "date" : column.type),
            "jsonPath": .string(path),
            "priority": .integer(Int64(column.priority)), "description": .string(column.summary),
        ]
    }

    /// The structure alone: the defaults and the rules are left to a webhook or the controller.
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
