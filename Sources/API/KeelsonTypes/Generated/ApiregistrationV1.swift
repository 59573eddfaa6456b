// Generated from the schemas by `make views`. Do not edit.
// swift-format-ignore-file

public import KeelsonObjectModel
public import ResourceModel

public enum ApiregistrationV1 {
    public struct APIService: JSONView, BuiltInKind {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        public static var groupVersionKind: GroupVersionKind { GroupVersionKind("apiregistration.k8s.io/v1", "APIService") }
        /// The desired state.
        @_alwaysEmitIntoClient public var spec: ApiregistrationV1.APIServiceSpec { get { json[view: "spec"] } set { json[view: "spec"] = newValue } }
        /// The observed state.
        @_alwaysEmitIntoClient public var status: ApiregistrationV1.APIServiceStatus { get { json[view: "status"] } set { json[view: "status"] = newValue } }
    }

    public struct APIServiceCondition: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var type: String { get { json[string: "type"] } set { json[string: "type"] = newValue } }
        /// The observed state.
        @_alwaysEmitIntoClient public var status: String { get { json[string: "status"] } set { json[string: "status"] = newValue } }
        /// When the status last changed.
        @_alwaysEmitIntoClient public var lastTransitionTime: WallTime? { get { json[time: "lastTransitionTime"] } set { json[time: "lastTransitionTime"] = newValue } }
        /// A short, machine-readable cause in CamelCase.
        @_alwaysEmitIntoClient public var reason: String { get { json[string: "reason"] } set { json[string: "reason"] = newValue } }
        /// A human-readable explanation.
        @_alwaysEmitIntoClient public var message: String { get { json[string: "message"] } set { json[string: "message"] = newValue } }
    }

    public struct APIServiceSpec: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var service: ApiregistrationV1.ServiceReference? { get { json[viewOrNil: "service"] } set { json[viewOrNil: "service"] = newValue } }
        @_alwaysEmitIntoClient public var group: String { get { json[string: "group"] } set { json[string: "group"] = newValue } }
        @_alwaysEmitIntoClient public var version: String { get { json[string: "version"] } set { json[string: "version"] = newValue } }
        @_alwaysEmitIntoClient public var insecureSkipTLSVerify: Bool { get { json[bool: "insecureSkipTLSVerify"] } set { json[bool: "insecureSkipTLSVerify"] = newValue } }
        /// PEM-encoded CA certificates that verify the server.
        @_alwaysEmitIntoClient public var caBundle: String { get { json[string: "caBundle"] } set { json[string: "caBundle"] = newValue } }
        @_alwaysEmitIntoClient public var groupPriorityMinimum: Int { get { json[int: "groupPriorityMinimum"] } set { json[int: "groupPriorityMinimum"] = newValue } }
        @_alwaysEmitIntoClient public var versionPriority: Int { get { json[int: "versionPriority"] } set { json[int: "versionPriority"] = newValue } }
    }

    public struct APIServiceStatus: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The latest observations of its state, by type.
        @_alwaysEmitIntoClient public var conditions: [ApiregistrationV1.APIServiceCondition] { get { json[views: "conditions"] } set { json[views: "conditions"] = newValue } }
    }

    public struct ServiceReference: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The namespace.
        @_alwaysEmitIntoClient public var namespace: String { get { json[string: "namespace"] } set { json[string: "namespace"] = newValue } }
        /// The name.
        @_alwaysEmitIntoClient public var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        @_alwaysEmitIntoClient public var port: Int? { get { json[intOrNil: "port"] } set { json[intOrNil: "port"] = newValue } }
    }
}
