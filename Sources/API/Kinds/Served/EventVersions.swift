internal import Objects
package import ResourceModel

/// Events are stored as v1 and also served as events.k8s.io/v1, which names some fields differently.
package enum EventVersions {
    package static let groupedVersion: String = "events.k8s.io/v1"

    private static let names: [(core: String, grouped: String)] = [
        ("involvedObject", "regarding"), ("message", "note"), ("source", "deprecatedSource"),
        ("reportingComponent", "reportingController"), ("count", "deprecatedCount"),
        ("firstTimestamp", "deprecatedFirstTimestamp"),
        ("lastTimestamp", "deprecatedLastTimestamp"),
    ]

    package static func isGrouped(_ object: JSON) -> Bool {
        object["apiVersion"].stringValue == groupedVersion && object["kind"] == "Event"
    }

    package static func core(_ grouped: JSON) -> JSON {
        var core: JSON = converted(grouped, to: .coreEvent, names.map { ($0.grouped, $0.core) })
        if CoreV1.Event(core).action.isEmpty,
            CoreV1.Event(core)[raw: \.eventTime] == impliedTime(of: core)
        {
            core[as: CoreV1.Event.self][raw: \.eventTime] = nil
        }
        return core
    }

    package static func grouped(_ core: JSON) -> JSON {
        var grouped: JSON = converted(core, to: .event, names.map { ($0.core, $0.grouped) })
        if CoreV1.Event(core).eventTime.isEmpty, let time = impliedTime(of: core) {
            grouped[as: EventsV1.Event.self][raw: \.eventTime] = time
        }
        return grouped
    }

    /// The group's schema requires `eventTime`, and the Python client refuses a list in which one Event lacks it.
    private static func impliedTime(of core: JSON) -> JSON? {
        (CoreV1.Event(core).firstTimestamp ?? CoreV1.Event(core).metadata.creationTimestamp).flatMap
        { $0.json.stringValue }
        .flatMap { Timestamp.canonical($0, isMicro: true) }.map(JSON.string)
    }

    private static func converted(
        _ event: JSON, to kind: KindDefinition, _ names: [(String, String)]
    ) -> JSON {
        var result: JSON = event
        result["apiVersion"] = .string(kind.apiVersion)
        for (old, new) in names {
            guard let value = event[old] else { continue }
            result[old] = nil
            result[new] = value
        }
        kind.strategy.setDefaults(&result)
        return result
    }
}
