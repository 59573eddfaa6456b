internal import CustomResources
internal import ResourceModel

/// Checks of a CRD that is being written. Stored ones are served without them, and an update is
/// checked only in what it changes, so a CRD that an earlier release accepted keeps working.
enum DefinitionChecks {
    static func errors(of definition: JSON, old: JSON?) -> [FieldError] {
        let versions: [JSON] = definition["spec"]["versions"].arrayValue ?? []
        let before: [JSON] = old["spec"]["versions"].arrayValue ?? []
        var errors: [FieldError] = []
        for (index, version) in versions.enumerated() where !before.contains(version) {
            guard let json = version["schema"]["openAPIV3Schema"] else { continue }
            let path: String = "spec.versions[\(index)]"
            let schema: CustomSchema = CustomSchema(json)
            if !(before + versions[..<index]).contains(where: { $0["schema"] == version["schema"] })
            {
                // Kubernetes reports a schema that all versions share under its older name.
                let isShared: Bool = versions.allSatisfy { $0["schema"] == version["schema"] }
                errors += schema.problems(
                    at: (isShared ? "spec.validation" : "\(path).schema") + ".openAPIV3Schema")
            }
            errors += columns(of: version, at: path) + scale(of: version, at: path)
            if let warning = version["deprecationWarning"], version["deprecated"] != true {
                errors.append(
                    .invalid(
                        "\(path).deprecationWarning", warning,
                        "can only be set for deprecated versions"))
            }
            errors += schema.problems(
                selectableFields: version["selectableFields"].arrayValue ?? [],
                at: "\(path).selectableFields")
        }
        errors += approval(of: definition, old: old)
        if versions.count > CustomDefinition.versionsMax {
            errors.append(
                .tooMany(
                    "spec.versions", count: versions.count, countMax: CustomDefinition.versionsMax))
        }
        return errors
    }

    private static func approval(of definition: JSON, old: JSON?) -> [FieldError] {
        let key: String = DefinitionStatus.approvalAnnotation
        let note: JSON? = definition["metadata"]["annotations"][key]
        guard DefinitionStatus.isProtected(definition["spec"]["group"]),
            old == nil || note != old["metadata"]["annotations"][key]
        else { return [] }
        let (path, rule): (String, String) = (
            "metadata.annotations[\(key)]",
            "protected groups must have approval annotation \(GoText.quoted(key))"
        )
        guard let text = note.stringValue, !text.isEmpty else { return [.required(path, rule)] }
        if text.hasPrefix("unapproved") || text.contains("://") { return [] }
        return [
            .invalid(
                path, .string(text),
                rule + " with either a URL or a reason starting with \"unapproved\"")
        ]
    }

    private static func columns(of version: JSON, at path: String) -> [FieldError] {
        let allowed: [(field: String, values: [String])] = [
            ("type", ["boolean", "date", "integer", "number", "string"]),
            (
                "format",
                ["", "byte", "date", "date-time", "double", "float", "int32", "int64", "password"]
            ),
        ]
        return (version["additionalPrinterColumns"].arrayValue ?? []).enumerated().flatMap {
            index, column in
            allowed.compactMap { field, values in
                guard let text = column[field].stringValue, !values.contains(text) else {
                    return nil
                }
                return .invalid(
                    "\(path).additionalPrinterColumns[\(index)].\(field)", .string(text),
                    "must be one of " + values.filter { !$0.isEmpty }.joined(separator: ","))
            }
        }
    }

    private static func scale(of version: JSON, at path: String) -> [FieldError] {
        let roots: [(field: String, under: [String])] = [
            ("specReplicasPath", [".spec"]), ("statusReplicasPath", [".status"]),
            ("labelSelectorPath", [".spec", ".status"]),
        ]
        return roots.compactMap { field, under in
            guard let text = version["subresources"]["scale"][field].stringValue, !text.isEmpty,
                !under.contains(where: { text.hasPrefix($0 + ".") })
            else { return nil }
            return .invalid(
                "\(path).subresources.scale.\(field)", .string(text),
                "should be a json path under " + under.joined(separator: " or "))
        }
    }
}
