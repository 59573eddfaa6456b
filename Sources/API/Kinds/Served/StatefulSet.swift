package import ResourceModel

extension KindDefinition {
    /// Numbered pods, each with a name and storage of its own.
    package static let statefulSet = KindDefinition(
        "apps.v1.StatefulSet", scale: .bySelector,
        columns: [
            .shown("Ready", "Ready and desired replicas.") { object in
                let ready = object.value(at: "status.readyReplicas").integerValue ?? 0
                let wanted = object.value(at: "spec.replicas").integerValue ?? 0
                return "\(ready)/\(wanted)"
            },
            .age,
        ] + Column.containers(at: "spec.template.spec"),
        strategy: Strategy(
            setDefaults: { $0.setTemplateDefaults() },
            prepareForCreate: { $0["status"] = ["replicas": 0, "availableReplicas": 0] },
            validate: { object, old in
                Findings.collect { findings in
                    findings.replicatedPods(object, old, kind: "statefulset")
                    findings.notNegative(
                        "spec.updateStrategy.rollingUpdate.partition",
                        object.value(at: "spec.updateStrategy.rollingUpdate.partition"))
                    findings.notNegative(
                        "spec.ordinals.start", object.value(at: "spec.ordinals.start"))
                    findings.fixedFields(of: object, old)
                    findings.form("metadata.name", object["metadata"]["name"], .dns1123Label)
                }
            }))
}

/// What may change in a stateful set once it exists.
private let changeable = [
    "replicas", "ordinals", "template", "updateStrategy", "revisionHistoryLimit",
    "persistentVolumeClaimRetentionPolicy", "minReadySeconds",
]

extension Findings {
    fileprivate mutating func fixedFields(of object: JSON, _ old: JSON?) {
        guard let old else { return }
        var new = object["spec"]
        for name in changeable { new[name] = old["spec"][name] }
        if new != old["spec"] {
            forbidden(
                "spec",
                "updates to statefulset spec for fields other than 'replicas', 'ordinals', "
                    + "'template', 'updateStrategy', 'revisionHistoryLimit', "
                    + "'persistentVolumeClaimRetentionPolicy' and 'minReadySeconds' are forbidden")
        }
    }
}
