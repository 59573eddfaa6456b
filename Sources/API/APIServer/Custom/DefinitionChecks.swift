internal import CustomResources
internal import Objects
internal import ResourceModel

/// Checks of a CRD that is being written. Stored ones are served without them, and an update is
/// checked only in what it changes, so a CRD that an earlier release accepted keeps working.
enum DefinitionChecks {
    private typealias Definition = ApiextensionsV1.CustomResourceDefinition
    private typealias Version = ApiextensionsV1.CustomResourceDefinitionVersion

    static func errors(of definition: JSON, old: JSON?) -> [FieldError] {
        let versions: [Version] = Definition(definition).spec.versions
        let before: [Version] = Definition(old ?? .null).spec.versions
        var errors: [FieldError] = []
        for (index, version) in versions.enumerated()
        where !before.contains(where: { $0.json == version.json }) {
            let json: JSON = version.schema.openAPIV3Schema.json
            guard !json.isNull else { continue }
            let path: String = "spec.versions[\(index)]"
            let schema: CustomSchema = CustomSchema(json)
            if !(before + versions[..<index]).contains(where: {
                $0.schema.json == version.schema.json
            }) {
                // Kubernetes reports a schema that all versions share under its older name.
                let isShared: Bool = versions.allSatisfy { $0.schema.json == version.schema.json }
                errors += schema.problems(
                    at: (isShared ? "spec.validation" : "\(path).schema") + ".openAPIV3Schema")
            }
            errors += columns(of: version, at: path) + scale(of: version, at: path)
            if let warning = version.deprecationWarning, !version.deprecated {
                errors.append(
                    .invalid(
                        "\(path).deprecationWarning", .string(warning),
                        "can only be set for deprecated versions"))
            }
            errors += schema.problems(
                selectableFields: version.selectableFields.map(\.json),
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
        let note: String? = Definition(definition).annotation(key)
        guard DefinitionStatus.isProtected(.string(Definition(definition).spec.group)),
            old == nil || note != Definition(old ?? .null).annotation(key)
        else { return [] }
        let (path, rule): (String, String) = (
            "metadata.annotations[\(key)]",
            "protected groups must have approval annotation \(GoText.quoted(key))"
        )
        guard let text = note, !text.isEmpty else { return [.required(path, rule)] }
        if text.hasPrefix("unapproved") || text.contains("://") { return [] }
        return [
            .invalid(
                path, .string(text),
                rule + " with either a URL or a reason starting with \"unapproved\"")
        ]
    }

    private static func columns(of version: Version, at path: String) -> [FieldError] {
        let allowed: [(field: String, values: [String])] = [
            ("type", ["boolean", "date", "integer", "number", "string"]),
            (
                "format",
                ["", "byte", "date", "date-time", "double", "float", "int32", "int64", "password"]
            ),
        ]
        return version.additionalPrinterColumns.enumerated().flatMap {
            index, column in
            zip([column[optional: \.type], column.format], allowed).compactMap { text, rule in
                let (field, values): (String, [String]) = rule
                guard let text, !values.contains(text) else {
                    return nil
                }
                return .invalid(
                    "\(path).additionalPrinterColumns[\(index)].\(field)", .string(text),
                    "must be one of " + values.filter { !$0.isEmpty }.joined(separator: ","))
            }
        }
    }

    private static func scale(of version: Version, at path: String) -> [FieldError] {
        let scale: ApiextensionsV1.CustomResourceSubresourceScale = version.subresources.scale
        let roots: [(field: String, text: String, under: [String])] = [
            ("specReplicasPath", scale.specReplicasPath, [".spec"]),
            ("statusReplicasPath", scale.statusReplicasPath, [".status"]),
            ("labelSelectorPath", scale.labelSelectorPath ?? "", [".spec", ".status"]),
        ]
        return roots.compactMap { field, text, under in
            guard !text.isEmpty,
                !under.contains(where: { text.hasPrefix($0 + ".") })
            else { return nil }
            return .invalid(
                "\(path).subresources.scale.\(field)", .string(text),
                "should be a json path under " + under.joined(separator: " or "))
        }
    }
}
