// Generated from the schemas by `make views`. Do not edit.
// swift-format-ignore-file

public import KeelsonObjectModel
public import ResourceModel

public enum CoordinationV1 {
    public struct Lease: JSONView, BuiltInKind {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        public static var groupVersionKind: GroupVersionKind { GroupVersionKind("coordination.k8s.io/v1", "Lease") }
        /// The desired state.
        @_alwaysEmitIntoClient public var spec: CoordinationV1.LeaseSpec { get { json[view: "spec"] } set { json[view: "spec"] = newValue } }
    }

    public struct LeaseSpec: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The current holder.
        @_alwaysEmitIntoClient public var holderIdentity: String? { get { json[stringOrNil: "holderIdentity"] } set { json[stringOrNil: "holderIdentity"] = newValue } }
        /// Seconds after renewTime at which the lease expires.
        @_alwaysEmitIntoClient public var leaseDurationSeconds: Seconds? { get { json[secondsOrNil: "leaseDurationSeconds"] } set { json[secondsOrNil: "leaseDurationSeconds"] = newValue } }
        /// When the holder acquired it.
        @_alwaysEmitIntoClient public var acquireTime: String? { get { json[stringOrNil: "acquireTime"] } set { json[stringOrNil: "acquireTime"] = newValue } }
        /// When the holder last renewed it.
        @_alwaysEmitIntoClient public var renewTime: String? { get { json[stringOrNil: "renewTime"] } set { json[stringOrNil: "renewTime"] = newValue } }
        /// Number of changes of the holder.
        @_alwaysEmitIntoClient public var leaseTransitions: Int? { get { json[intOrNil: "leaseTransitions"] } set { json[intOrNil: "leaseTransitions"] = newValue } }
        @_alwaysEmitIntoClient public var strategy: String? { get { json[stringOrNil: "strategy"] } set { json[stringOrNil: "strategy"] = newValue } }
        @_alwaysEmitIntoClient public var preferredHolder: String? { get { json[stringOrNil: "preferredHolder"] } set { json[stringOrNil: "preferredHolder"] = newValue } }
    }
}
