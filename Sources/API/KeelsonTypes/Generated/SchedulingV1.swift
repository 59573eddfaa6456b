// Generated from the schemas by `make views`. Do not edit.
// swift-format-ignore-file

public import KeelsonObjectModel
public import ResourceModel

public enum SchedulingV1 {
    public struct PriorityClass: JSONView, BuiltInKind {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        public static var groupVersionKind: GroupVersionKind { GroupVersionKind("scheduling.k8s.io/v1", "PriorityClass") }
        /// The priority. Higher is scheduled first.
        @_alwaysEmitIntoClient public var value: Int { get { json[int: "value"] } set { json[int: "value"] = newValue } }
        /// Applies to pods without a priorityClassName.
        @_alwaysEmitIntoClient public var globalDefault: Bool { get { json[bool: "globalDefault"] } set { json[bool: "globalDefault"] = newValue } }
        @_alwaysEmitIntoClient public var description: String { get { json[string: "description"] } set { json[string: "description"] = newValue } }
        @_alwaysEmitIntoClient public var preemptionPolicy: String? { get { json[stringOrNil: "preemptionPolicy"] } set { json[stringOrNil: "preemptionPolicy"] = newValue } }
    }
}
