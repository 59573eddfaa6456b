package import ResourceModel

extension KindDefinition {
    /// A number of equal pods.
    package static let replicaSet = KindDefinition(
        "apps.v1.ReplicaSet", scale: .bySelector,
        columns: [
            .number("Desired", at: "spec.replicas", "Desired number of pods."),
            .number("Current", at: "status.replicas", "Current number of pods."),
            .number("Ready", at: "status.readyReplicas", "Number of ready pods."),
            .age,
        ] + Column.containers(at: "spec.template.spec") + [.selector(at: "spec.selector")],
        strategy: Strategy(
            setDefaults: { $0.setTemplateDefaults() },
            prepareForCreate: { $0["status"] = ["replicas": 0] },
            validate: { object, old in
                Findings.collect { $0.replicatedPods(object, old, kind: "replica set") }
            },
            selectableFields: { object in
                [("status.replicas", "\(object.value(at: "status.replicas").integerValue ?? 0)")]
            }))
}
