package import ResourceModel

extension KindDefinition {
    /// Rights in the whole cluster.
    package static let clusterRole = KindDefinition(
        "rbac.v1.ClusterRole",
        columns: [.createdAt],
        strategy: Strategy(
            validate: { object, _ in
                Findings.collect { findings in
                    findings.policyRules(object["rules"], isNamespaced: false)
                    let path = "aggregationRule.clusterRoleSelectors"
                    let selectors = object.value(at: path).arrayValue ?? []
                    if object["aggregationRule"] != nil, selectors.isEmpty {
                        findings.required(
                            path, "at least one clusterRoleSelector required if aggregationRule "
                                + "is non-nil")
                    }
                    for (index, selector) in selectors.enumerated() {
                        findings.labelSelector("\(path)[\(index)]", selector)
                    }
                }
            },
            allowsCreateOnUpdate: true, nameIsPathSegment: true))
}
