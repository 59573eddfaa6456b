package import ResourceModel

extension KindDefinition {
    /// Pods that are kept running and replaced step by step.
    package static let deployment = KindDefinition(
        "apps.v1.Deployment", scale: .bySelector,
        columns: [
            .shown("Ready", "Ready and desired replicas.") { object in
                let ready = object.value(at: "status.readyReplicas").integerValue ?? 0
                let wanted = object.value(at: "spec.replicas").integerValue ?? 0
                return "\(ready)/\(wanted)"
            },
            .number(
                "Up-to-date", type: "string", at: "status.updatedReplicas",
                "Number of up-to-date pods."),
            .number(
                "Available", type: "string", at: "status.availableReplicas",
                "Number of available pods."),
            .age,
        ] + Column.containers(at: "spec.template.spec") + [.selector(at: "spec.selector")],
        strategy: Strategy(
            setDefaults: { object in
                object.setTemplateDefaults()
                setRollingUpdate(in: &object)
            },
            prepareForCreate: { $0["status"] = [:] },
            validate: { object, old in
                Findings.collect { findings in
                    findings.replicatedPods(object, old, kind: "deployment")
                    findings.notNegative(
                        "spec.revisionHistoryLimit",
                        object.value(at: "spec.revisionHistoryLimit"))
                    findings.rollingUpdate(of: object)
                    findings.progressDeadline(of: object)
                }
            }))
}

extension ScalePaths {
    /// Those of kinds with a label selector.
    static let bySelector = ScalePaths(
        specReplicas: "spec.replicas", statusReplicas: "status.replicas", selector: "spec.selector")
}

private func setRollingUpdate(in object: inout JSON) {
    guard object.value(at: "spec.strategy.type") == "RollingUpdate" else { return }
    for name in ["maxUnavailable", "maxSurge"] {
        let path = "spec.strategy.rollingUpdate.\(name)"
        if object.value(at: path) == nil { object.setValue("25%", at: path) }
    }
}

extension Findings {
    fileprivate mutating func rollingUpdate(of object: JSON) {
        let strategy = object.value(at: "spec.strategy")
        let path = "spec.strategy.rollingUpdate"
        let steps = strategy["rollingUpdate"]
        guard strategy["type"] == "RollingUpdate" else {
            if steps != nil {
                forbidden(path, "may not be specified when strategy `type` is 'Recreate'")
            }
            return
        }
        share(path + ".maxUnavailable", steps["maxUnavailable"], percentMax: 100)
        share(path + ".maxSurge", steps["maxSurge"], percentMax: nil)
        if steps["maxUnavailable"].isZeroShare, steps["maxSurge"].isZeroShare {
            invalid(
                path + ".maxUnavailable", steps["maxUnavailable"],
                "may not be 0 when `maxSurge` is 0")
        }
    }

    fileprivate mutating func progressDeadline(of object: JSON) {
        guard let deadline = object.value(at: "spec.progressDeadlineSeconds").integerValue else {
            return
        }
        let path = "spec.progressDeadlineSeconds"
        notNegative(path, .integer(deadline))
        if deadline <= object.value(at: "spec.minReadySeconds").integerValue ?? 0 {
            invalid(path, .integer(deadline), "must be greater than minReadySeconds")
        }
    }
}
