package import ResourceModel

extension KindDefinition {
    /// Pods that run until enough of them have succeeded.
    package static let job = KindDefinition(
        "batch.v1.Job",
        columns: [
            .shown("Status", "The status of the Job.") { $0.jobState },
            .shown("Completions", "Succeeded pods and required completions.") {
                $0.jobCompletions
            },
            Column("Duration", "How long it took, or has taken so far.") { object, now in
                .string(object.jobDuration(at: now))
            },
            .age,
        ] + Column.containers(at: "spec.template.spec") + [.selector(at: "spec.selector")],
        strategy: Strategy(
            setDefaults: { $0.setJobDefaults() },
            prepareForCreate: { object in
                object["status"] = [:]
                object.generateJobSelector()
            },
            validate: { object, old in
                Findings.collect { findings in
                    findings.jobSpec("spec", object["spec"], needsSelector: true)
                    if let old { findings.jobUpdate(object, old) }
                }
            },
            selectableFields: { object in
                let count = object.value(at: "status.succeeded").integerValue ?? 0
                return [("status.successful", "\(count)")]
            }))
}
