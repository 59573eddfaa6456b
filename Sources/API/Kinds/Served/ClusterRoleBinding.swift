package import ResourceModel

extension KindDefinition {
    /// Who has the rights of a role in the whole cluster.
    package static let clusterRoleBinding = KindDefinition(
        "rbac.v1.ClusterRoleBinding",
        columns: Column.binding,
        strategy: Strategy(
            setDefaults: { $0.setSubjectGroups() },
            validate: { object, old in
                Findings.collect { $0.binding(object, old, roleKinds: ["ClusterRole"]) }
            },
            allowsCreateOnUpdate: true, nameIsPathSegment: true))
}
