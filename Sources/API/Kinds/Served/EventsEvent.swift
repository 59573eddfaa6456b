package import ResourceModel

extension KindDefinition {
    /// What happened to objects, as the events group tells it.
    package static let event = KindDefinition(
        "events.v1.Event",
        columns: Column.event(
            object: "regarding", message: "note", source: "deprecatedSource",
            controller: "reportingController", first: "deprecatedFirstTimestamp",
            last: "deprecatedLastTimestamp", count: "deprecatedCount"),
        strategy: Strategy(
            validate: { object, old in
                Findings.collect { findings in
                    findings.eventNamespace(object, of: "regarding")
                    if old == nil { findings.newEvent(object) }
                }
            },
            selectableFields: { object in
                // Selectors read the stored v1 Event, whose fields have the same positions.
                var event: JSON = object
                event["regarding"] = object["regarding"] ?? object["involvedObject"]
                let controller: JSON? =
                    object["reportingController"] ?? object["reportingComponent"]
                return event.eventFields(of: "regarding") + [
                    ("reportingController", controller.stringValue ?? "")
                ]
            },
            allowsCreateOnUpdate: true))
}

extension Findings {
    fileprivate mutating func newEvent(_ object: JSON) {
        for field in ["reportingController", "reportingInstance", "action", "reason"]
        where object[field].stringValue?.isEmpty ?? true {
            required(field)
        }
        let type = object["type"].stringValue ?? ""
        if type != "Normal", type != "Warning" {
            invalid("type", .string(type), "has invalid value: \(type)")
        }
        if (object["note"].stringValue ?? "").utf8.count > 1024 {
            tooLong("note", bytesMax: 1024)
        }
    }
}
