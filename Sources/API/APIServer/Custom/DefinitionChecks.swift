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
            errors += schema.problems(
                selectableFields: version["selectableFields"].arrayValue ?? [],
                at: "\(path).selectableFields")
        }
        if versions.count > CustomDefinition.versionsMax {
            errors.append(
                .tooMany(
                    "spec.versions", count: versions.count, countMax: CustomDefinition.versionsMax))
        }
        return errors
    }
}
