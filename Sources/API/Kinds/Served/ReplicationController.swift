internal import Objects
package import ResourceModel

extension KindDefinition {
    package static let replicationController: KindDefinition = KindDefinition(
        "core.v1.ReplicationController", scale: .bySelector,
        columns: [
            .number("Desired", at: "spec.replicas", "Desired replicas."),
            .number("Current", at: "status.replicas", "Current replicas."),
            .number("Ready", at: "status.readyReplicas", "Ready replicas."), .age,
        ] + Column.containers(at: "spec.template.spec") + [
            .shown("Selector", priority: 1, "Selects its pods.") {
                JSON?(CoreV1.ReplicationController($0).spec.selector.json).labelText
            }
        ],
        strategy: Strategy(
            setDefaults: { object in
                object.setTemplateDefaults()
                guard let labels = object.value(at: "spec.template.metadata.labels") else { return }
                object.setDefault(labels, at: "spec.selector")
                object.setDefault(labels, at: "metadata.labels")
            },
            prepareForCreate: {
                $0[as: CoreV1.ReplicationController.self].status = .with { $0.replicas = 0 }
            },
            validate: { object, _ in
                // Checked as a ReplicaSet is, but the selector may change.
                var set: JSON = object
                let labels: StringMap = CoreV1.ReplicationController(object).spec.selector
                set[as: ReplicaSet.self].spec.selector =
                    labels.isAbsent ? nil : .with { $0.matchLabels = labels }
                return Findings.collect {
                    $0.replicatedPods(set, nil, kind: "ReplicationController")
                }
            },
            selectableFields: {
                [("status.replicas", "\(CoreV1.ReplicationController($0).status.replicas)")]
            }))

    package static let podTemplate: KindDefinition = KindDefinition(
        "core.v1.PodTemplate",
        columns: Column.containers(at: "template.spec", priority: 0) + [
            .shown("Pod Labels", "The labels of its pods.") {
                CoreV1.PodTemplate($0).template.labels.labelText
            }
        ],
        strategy: Strategy(
            setDefaults: { $0["template"]?["spec"]?.setPodSpecDefaults() },
            validate: { object, _ in
                Findings.collect {
                    $0.podTemplate(
                        "template", object["template"],
                        restartPolicies: ["Always", "OnFailure", "Never"])
                }
            }))
}
