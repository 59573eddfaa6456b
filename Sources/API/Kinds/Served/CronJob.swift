package import ResourceModel

extension KindDefinition {
    /// Jobs that are started at set times.
    package static let cronJob = KindDefinition(
        "batch.v1.CronJob",
        columns: [
            .text("Schedule", at: "spec.schedule", "The cron schedule."),
            .text("Timezone", at: "spec.timeZone", absent: "<none>", "The schedule's time zone."),
            Column("Suspend", type: "boolean", "Whether later runs are suspended.") { object, _ in
                .string(object.value(at: "spec.suspend") == true ? "True" : "False")
            },
            Column("Active", type: "integer", "Number of active Jobs.") { object, _ in
                .integer(Int64(object.value(at: "status.active").arrayValue?.count ?? 0))
            },
            Column("Last Schedule", "Time since the last Job was scheduled.") { object, now in
                let time = object.value(at: "status.lastScheduleTime")
                return .string(time == nil ? "<none>" : time.age(at: now))
            },
            .age,
        ] + Column.containers(at: "spec.jobTemplate.spec.template.spec")
            + [.selector(at: "spec.jobTemplate.spec.selector")],
        strategy: Strategy(
            setDefaults: { $0["spec"]["jobTemplate"]?.setTemplateDefaults() },
            prepareForCreate: { $0["status"] = [:] },
            validate: { object, _ in
                Findings.collect { findings in
                    findings.schedule("spec.schedule", object.value(at: "spec.schedule"))
                    for name in [
                        "startingDeadlineSeconds", "successfulJobsHistoryLimit",
                        "failedJobsHistoryLimit",
                    ] {
                        findings.notNegative("spec.\(name)", object["spec"][name])
                    }
                    findings.jobSpec(
                        "spec.jobTemplate.spec", object.value(at: "spec.jobTemplate.spec"),
                        needsSelector: false)
                    // Jobs are called as the cron job with eleven characters added.
                    if (object.value(at: "metadata.name").stringValue ?? "").utf8.count > 52 {
                        findings.invalid(
                            "metadata.name", object.value(at: "metadata.name"),
                            "must be no more than 52 characters")
                    }
                }
            }))
}

extension Findings {
    fileprivate mutating func schedule(_ path: String, _ value: JSON?) {
        guard let text = value.stringValue, !text.isEmpty else { return required(path) }
        if text.contains("TZ") {
            invalid(path, value, "cannot use TZ or CRON_TZ in schedule, use timeZone field instead")
        } else if let problem = CronSchedule.problem(in: text) {
            invalid(path, value, problem)
        }
    }
}
