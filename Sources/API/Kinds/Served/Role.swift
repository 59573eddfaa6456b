package import ResourceModel

extension KindDefinition {
    /// Rights within a namespace.
    package static let role = KindDefinition(
        "rbac.v1.Role",
        columns: [.createdAt],
        strategy: Strategy(
            validate: { object, _ in
                Findings.collect { $0.policyRules(object["rules"], isNamespaced: true) }
            },
            allowsCreateOnUpdate: true, nameIsPathSegment: true))
}

extension Findings {
    /// The rights of a role.
    mutating func policyRules(_ rules: JSON?, isNamespaced: Bool) {
        for (index, rule) in (rules.arrayValue ?? []).enumerated() {
            let path = "rules[\(index)]"
            func isEmpty(_ field: String) -> Bool { rule[field].arrayValue?.isEmpty ?? true }
            if isEmpty("verbs") {
                required(path + ".verbs", "verbs must contain at least one value")
            }
            if !isEmpty("nonResourceURLs") {
                if isNamespaced {
                    invalid(
                        path + ".nonResourceURLs", rule["nonResourceURLs"],
                        "namespaced rules cannot apply to non-resource URLs")
                }
                if !isEmpty("apiGroups") || !isEmpty("resources") || !isEmpty("resourceNames") {
                    invalid(
                        path + ".nonResourceURLs", rule["nonResourceURLs"],
                        "rules cannot apply to both regular resources and non-resource URLs")
                }
                continue
            }
            if isEmpty("apiGroups") {
                required(path + ".apiGroups", "resource rules must supply at least one api group")
            }
            if isEmpty("resources") {
                required(path + ".resources", "resource rules must supply at least one resource")
            }
        }
    }
}
