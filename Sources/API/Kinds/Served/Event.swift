package import ResourceModel

extension KindDefinition {
    /// What happened to objects, as the core group tells it.
    package static let coreEvent = KindDefinition(
        "core.v1.Event",
        columns: Column.event(
            object: "involvedObject", message: "message", source: "source",
            controller: "reportingComponent", first: "firstTimestamp", last: "lastTimestamp",
            count: "count"),
        strategy: Strategy(
            validate: { object, _ in
                Findings.collect { $0.eventNamespace(object, of: "involvedObject") }
            },
            selectableFields: { object in
                let source = object.value(at: "source.component").stringValue
                return object.eventFields(of: "involvedObject") + [
                    ("reportingComponent", object["reportingComponent"].stringValue ?? ""),
                    ("source", source ?? object["reportingComponent"].stringValue ?? ""),
                ]
            },
            allowsCreateOnUpdate: true))
}

extension JSON {
    /// The fields by which events of either group are selected.
    func eventFields(of field: String) -> [(name: String, value: String)] {
        let names = [
            "kind", "namespace", "name", "uid", "apiVersion", "resourceVersion", "fieldPath",
        ]
        let ofObject = names.map { ("\(field).\($0)", self[field][$0].stringValue ?? "") }
        return ofObject + ["reason", "type"].map { ($0, self[$0].stringValue ?? "") }
    }
}

extension Findings {
    /// An event is told in the namespace of its object; that of a cluster's object in `default`.
    mutating func eventNamespace(_ object: JSON, of field: String) {
        let place = object[field]["namespace"].stringValue ?? ""
        let own = object.value(at: "metadata.namespace").stringValue ?? ""
        if place.isEmpty ? own != "default" : own != place {
            invalid("\(field).namespace", .string(place), "does not match event.namespace")
        }
    }
}

extension Column {
    /// The columns of events, whose fields the two groups name differently.
    static func event(
        object: String, message: String, source: String, controller: String, first: String,
        last: String, count: String
    ) -> [Column] {
        @Sendable func firstTime(_ event: JSON) -> JSON? {
            event[first].isUnset ? event["eventTime"] : event[first]
        }
        return [
            Column("Last Seen", "Time since the last occurrence.") { event, now in
                let series = event.value(at: "series.lastObservedTime")
                let time = series ?? (event[last].isUnset ? firstTime(event) : event[last])
                return .string(time.age(at: now))
            },
            .text("Type", at: "type", "Normal or Warning."),
            .text("Reason", at: "reason", "A machine-readable reason."),
            .shown("Object", "The involved object.") { event in
                let kind = (event[object]["kind"].stringValue ?? "").lowercased()
                let name = event[object]["name"].stringValue ?? ""
                return name.isEmpty ? kind : "\(kind)/\(name)"
            },
            .text("Subobject", at: object + ".fieldPath", priority: 1, "The involved field."),
            .shown("Source", priority: 1, "The reporting component.") { event in
                let component = event[source]["component"] ?? event[controller]
                let instance = event[source]["host"] ?? event["reportingInstance"]
                return [component, instance].compactMap(\.stringValue).filter { !$0.isEmpty }
                    .joined(separator: ", ")
            },
            .shown("Message", "A human-readable message.") { event in
                let words = (event[message].stringValue ?? "").split(
                    separator: "\n", omittingEmptySubsequences: true)
                return words.joined(separator: "\n")
            },
            Column("First Seen", priority: 1, "Time since the first occurrence.") { event, now in
                .string(firstTime(event).age(at: now))
            },
            Column("Count", priority: 1, "Number of occurrences.") { event, _ in
                let series = event.value(at: "series.count").integerValue
                return .integer(series ?? max(1, event[count].integerValue ?? 0))
            },
            .text("Name", at: "metadata.name", priority: 1, "The event's own name."),
        ]
    }
}
