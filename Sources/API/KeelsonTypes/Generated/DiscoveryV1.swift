// Generated from the schemas by `make views`. Do not edit.
// swift-format-ignore-file

public import KeelsonObjectModel
public import ResourceModel

public enum DiscoveryV1 {
    public struct Endpoint: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var addresses: [String] { get { json[strings: "addresses"] } set { json[strings: "addresses"] = newValue } }
        /// The latest observations of its state, by type.
        @_alwaysEmitIntoClient public var conditions: DiscoveryV1.EndpointConditions { get { json[view: "conditions"] } set { json[view: "conditions"] = newValue } }
        @_alwaysEmitIntoClient public var hostname: String? { get { json[stringOrNil: "hostname"] } set { json[stringOrNil: "hostname"] = newValue } }
        /// A reference to an object.
        @_alwaysEmitIntoClient public var targetRef: CoreV1.ObjectReference? { get { json[viewOrNil: "targetRef"] } set { json[viewOrNil: "targetRef"] = newValue } }
        @_alwaysEmitIntoClient public var deprecatedTopology: StringMap { get { json[view: "deprecatedTopology"] } set { json[view: "deprecatedTopology"] = newValue } }
        /// The name of the node.
        @_alwaysEmitIntoClient public var nodeName: String? { get { json[stringOrNil: "nodeName"] } set { json[stringOrNil: "nodeName"] = newValue } }
        @_alwaysEmitIntoClient public var zone: String? { get { json[stringOrNil: "zone"] } set { json[stringOrNil: "zone"] = newValue } }
        @_alwaysEmitIntoClient public var hints: DiscoveryV1.EndpointHints? { get { json[viewOrNil: "hints"] } set { json[viewOrNil: "hints"] = newValue } }
    }

    public struct EndpointConditions: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var ready: Bool? { get { json[boolOrNil: "ready"] } set { json[boolOrNil: "ready"] = newValue } }
        @_alwaysEmitIntoClient public var serving: Bool? { get { json[boolOrNil: "serving"] } set { json[boolOrNil: "serving"] = newValue } }
        @_alwaysEmitIntoClient public var terminating: Bool? { get { json[boolOrNil: "terminating"] } set { json[boolOrNil: "terminating"] = newValue } }
    }

    public struct EndpointHints: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var forZones: [DiscoveryV1.ForZone] { get { json[views: "forZones"] } set { json[views: "forZones"] = newValue } }
        @_alwaysEmitIntoClient public var forNodes: [DiscoveryV1.ForNode] { get { json[views: "forNodes"] } set { json[views: "forNodes"] = newValue } }
    }

    public struct EndpointPort: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The name.
        @_alwaysEmitIntoClient public var name: String? { get { json[stringOrNil: "name"] } set { json[stringOrNil: "name"] = newValue } }
        /// TCP, UDP or SCTP. Default TCP.
        @_alwaysEmitIntoClient public var `protocol`: String? { get { json[stringOrNil: "protocol"] } set { json[stringOrNil: "protocol"] = newValue } }
        @_alwaysEmitIntoClient public var port: Int? { get { json[intOrNil: "port"] } set { json[intOrNil: "port"] = newValue } }
        /// The application protocol, such as http or kubernetes.io/h2c.
        @_alwaysEmitIntoClient public var appProtocol: String? { get { json[stringOrNil: "appProtocol"] } set { json[stringOrNil: "appProtocol"] = newValue } }
    }

    public struct EndpointSlice: JSONView, BuiltInKind {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        public static var groupVersionKind: GroupVersionKind { GroupVersionKind("discovery.k8s.io/v1", "EndpointSlice") }
        /// IPv4, IPv6 or FQDN.
        @_alwaysEmitIntoClient public var addressType: String { get { json[string: "addressType"] } set { json[string: "addressType"] = newValue } }
        /// The endpoints, at most 1000.
        @_alwaysEmitIntoClient public var endpoints: [DiscoveryV1.Endpoint] { get { json[views: "endpoints"] } set { json[views: "endpoints"] = newValue } }
        /// The ports of every endpoint.
        @_alwaysEmitIntoClient public var ports: [DiscoveryV1.EndpointPort] { get { json[views: "ports"] } set { json[views: "ports"] = newValue } }
    }

    public struct ForNode: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The name.
        @_alwaysEmitIntoClient public var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
    }

    public struct ForZone: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The name.
        @_alwaysEmitIntoClient public var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
    }
}
