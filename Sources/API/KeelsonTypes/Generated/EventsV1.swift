// Generated from the schemas by `make views`. Do not edit.
// swift-format-ignore-file

public import KeelsonObjectModel
public import ResourceModel

public enum EventsV1 {
    public struct Event: JSONView, BuiltInKind {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        public static var groupVersionKind: GroupVersionKind { GroupVersionKind("events.k8s.io/v1", "Event") }
        /// When the event was first observed.
        @_alwaysEmitIntoClient public var eventTime: String { get { json[string: "eventTime"] } set { json[string: "eventTime"] = newValue } }
        /// Repetitions of an event.
        @_alwaysEmitIntoClient public var series: EventsV1.EventSeries? { get { json[viewOrNil: "series"] } set { json[viewOrNil: "series"] = newValue } }
        /// The controller that reported it.
        @_alwaysEmitIntoClient public var reportingController: String { get { json[string: "reportingController"] } set { json[string: "reportingController"] = newValue } }
        /// The instance of that controller.
        @_alwaysEmitIntoClient public var reportingInstance: String { get { json[string: "reportingInstance"] } set { json[string: "reportingInstance"] = newValue } }
        /// What was done or attempted.
        @_alwaysEmitIntoClient public var action: String { get { json[string: "action"] } set { json[string: "action"] = newValue } }
        /// A short, machine-readable cause in CamelCase.
        @_alwaysEmitIntoClient public var reason: String { get { json[string: "reason"] } set { json[string: "reason"] = newValue } }
        /// The object that the event is about.
        @_alwaysEmitIntoClient public var regarding: CoreV1.ObjectReference { get { json[view: "regarding"] } set { json[view: "regarding"] = newValue } }
        /// A reference to an object.
        @_alwaysEmitIntoClient public var related: CoreV1.ObjectReference? { get { json[viewOrNil: "related"] } set { json[viewOrNil: "related"] = newValue } }
        /// A human-readable description.
        @_alwaysEmitIntoClient public var note: String { get { json[string: "note"] } set { json[string: "note"] = newValue } }
        /// Normal or Warning.
        @_alwaysEmitIntoClient public var type: String { get { json[string: "type"] } set { json[string: "type"] = newValue } }
        @_alwaysEmitIntoClient public var deprecatedSource: CoreV1.EventSource { get { json[view: "deprecatedSource"] } set { json[view: "deprecatedSource"] = newValue } }
        @_alwaysEmitIntoClient public var deprecatedFirstTimestamp: WallTime? { get { json[time: "deprecatedFirstTimestamp"] } set { json[time: "deprecatedFirstTimestamp"] = newValue } }
        @_alwaysEmitIntoClient public var deprecatedLastTimestamp: WallTime? { get { json[time: "deprecatedLastTimestamp"] } set { json[time: "deprecatedLastTimestamp"] = newValue } }
        @_alwaysEmitIntoClient public var deprecatedCount: Int { get { json[int: "deprecatedCount"] } set { json[int: "deprecatedCount"] = newValue } }
    }

    public struct EventSeries: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// Number of occurrences.
        @_alwaysEmitIntoClient public var count: Int { get { json[int: "count"] } set { json[int: "count"] = newValue } }
        /// When the last one was observed.
        @_alwaysEmitIntoClient public var lastObservedTime: String { get { json[string: "lastObservedTime"] } set { json[string: "lastObservedTime"] = newValue } }
    }
}
