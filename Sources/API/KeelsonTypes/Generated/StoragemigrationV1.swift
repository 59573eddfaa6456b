// Generated from the schemas by `make views`. Do not edit.
// swift-format-ignore-file

public import KeelsonObjectModel
public import ResourceModel

public enum StoragemigrationV1 {
    public struct StorageVersionMigration: JSONView, BuiltInKind {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        public static var groupVersionKind: GroupVersionKind { GroupVersionKind("storagemigration.k8s.io/v1", "StorageVersionMigration") }
        /// The desired state.
        @_alwaysEmitIntoClient public var spec: StoragemigrationV1.StorageVersionMigrationSpec { get { json[view: "spec"] } set { json[view: "spec"] = newValue } }
        /// The observed state.
        @_alwaysEmitIntoClient public var status: StoragemigrationV1.StorageVersionMigrationStatus { get { json[view: "status"] } set { json[view: "status"] = newValue } }
    }

    public struct StorageVersionMigrationSpec: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var resource: MetaV1.GroupResource { get { json[view: "resource"] } set { json[view: "resource"] = newValue } }
    }

    public struct StorageVersionMigrationStatus: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The latest observations of its state, by type.
        @_alwaysEmitIntoClient public var conditions: [MetaV1.Condition] { get { json[views: "conditions"] } set { json[views: "conditions"] = newValue } }
        @_alwaysEmitIntoClient public var resourceVersion: String { get { json[string: "resourceVersion"] } set { json[string: "resourceVersion"] = newValue } }
    }
}
