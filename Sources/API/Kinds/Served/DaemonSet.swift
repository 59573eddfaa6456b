package import ResourceModel

extension KindDefinition {
    /// One pod on every selected node.
    package static let daemonSet = KindDefinition(
        "apps.v1.DaemonSet",
        columns: [
            .number("Desired", at: "status.desiredNumberScheduled", "Desired number of pods."),
            .number("Current", at: "status.currentNumberScheduled", "Current number of pods."),
            .number("Ready", at: "status.numberReady", "Number of ready pods."),
            .number(
                "Up-to-date", at: "status.updatedNumberScheduled",
                "Number of up-to-date pods."),
            .number("Available", at: "status.numberAvailable", "Number of available pods."),
            .shown("Node Selector", "The node selector of the pods.") {
                $0.value(at: "spec.template.spec.nodeSelector").labelText
            },
            .age,
        ] + Column.containers(at: "spec.template.spec") + [.selector(at: "spec.selector")],
        strategy: Strategy(
            setDefaults: { object in
                object.setTemplateDefaults()
                let path = "spec.updateStrategy.rollingUpdate"
                guard object.value(at: "spec.updateStrategy.type") == "RollingUpdate" else {
                    return
                }
                for (name, value) in [("maxUnavailable", 1), ("maxSurge", 0)] as [(String, JSON)]
                where object.value(at: "\(path).\(name)") == nil {
                    object.setValue(value, at: "\(path).\(name)")
                }
            },
            prepareForCreate: {
                $0["status"] = [
                    "currentNumberScheduled": 0, "numberMisscheduled": 0,
                    "desiredNumberScheduled": 0, "numberReady": 0,
                ]
            },
            validate: { object, old in
                Findings.collect { findings in
                    findings.replicatedPods(object, old, kind: "daemonset")
                    let path = "spec.updateStrategy.rollingUpdate"
                    let steps = object.value(at: path)
                    for name in ["maxUnavailable", "maxSurge"] {
                        findings.share("\(path).\(name)", steps[name], percentMax: 100)
                    }
                    if object.value(at: "spec.updateStrategy.type") == "RollingUpdate",
                        steps["maxUnavailable"].isZeroShare == steps["maxSurge"].isZeroShare
                    {
                        findings.invalid(
                            path + ".maxSurge", steps["maxSurge"],
                            "exactly one of maxSurge and maxUnavailable must be 0")
                    }
                }
            }))
}
