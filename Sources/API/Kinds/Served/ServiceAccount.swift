package import ResourceModel

extension KindDefinition {
    /// Identities for processes in pods.
    package static let serviceAccount = KindDefinition(
        "core.v1.ServiceAccount",
        columns: [
            Column("Secrets", type: "string", "How many secrets it refers to.") { object, _ in
                .integer(Int64(object["secrets"].arrayValue?.count ?? 0))
            },
            .age,
        ])
}
