// Generated from the schemas by `make views`. Do not edit.
// swift-format-ignore-file

public import KeelsonObjectModel
public import ResourceModel

public enum NodeV1 {
    public struct Overhead: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var podFixed: ResourceAmounts { get { json[amounts: "podFixed"] } set { json[amounts: "podFixed"] = newValue } }
    }

    public struct RuntimeClass: JSONView, BuiltInKind {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        public static var groupVersionKind: GroupVersionKind { GroupVersionKind("node.k8s.io/v1", "RuntimeClass") }
        @_alwaysEmitIntoClient public var handler: String { get { json[string: "handler"] } set { json[string: "handler"] = newValue } }
        @_alwaysEmitIntoClient public var overhead: NodeV1.Overhead? { get { json[viewOrNil: "overhead"] } set { json[viewOrNil: "overhead"] = newValue } }
        @_alwaysEmitIntoClient public var scheduling: NodeV1.Scheduling? { get { json[viewOrNil: "scheduling"] } set { json[viewOrNil: "scheduling"] = newValue } }
    }

    public struct Scheduling: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var nodeSelector: StringMap { get { json[view: "nodeSelector"] } set { json[view: "nodeSelector"] = newValue } }
        /// A taint repels pods that have no matching toleration.
        @_alwaysEmitIntoClient public var tolerations: [CoreV1.Toleration] { get { json[views: "tolerations"] } set { json[views: "tolerations"] = newValue } }
    }
}
