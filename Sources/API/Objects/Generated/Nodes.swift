// Generated from the schemas by Tests/API/ObjectsTests/ViewGenerator.swift. Do not edit.
// swift-format-ignore-file

public import ResourceModel

/// A view of `io.k8s.api.core.v1.Node`.
public struct Node: ObjectView {
    public let json: JSON

    public init(_ json: JSON) { self.json = json }

    /// The desired state.
    public var spec: NodeSpec { NodeSpec(json["spec"] ?? .null) }
    /// The observed state.
    public var status: NodeStatus { NodeStatus(json["status"] ?? .null) }
}

/// A view of `io.k8s.api.core.v1.NodeSpec`.
public struct NodeSpec: Sendable {
    public let json: JSON

    public init(_ json: JSON) { self.json = json }

    /// A taint repels pods that have no matching toleration.
    public var taints: [Taint] { json["taints"].arrayValue?.map(Taint.init) ?? [] }
    /// No new pods are scheduled to it.
    public var unschedulable: Bool { json["unschedulable"].boolValue ?? false }
}

/// A view of `io.k8s.api.core.v1.NodeStatus`.
public struct NodeStatus: Sendable {
    public let json: JSON

    public init(_ json: JSON) { self.json = json }

    /// The resources available to pods.
    public var allocatable: ResourceAmounts { ResourceAmounts(json["allocatable"]) }
    /// Its total resources.
    public var capacity: ResourceAmounts { ResourceAmounts(json["capacity"]) }
}

/// A view of `io.k8s.api.core.v1.Taint`.
public struct Taint: Sendable {
    public let json: JSON

    public init(_ json: JSON) { self.json = json }

    /// NoSchedule, PreferNoSchedule or NoExecute. In a toleration, empty matches all.
    public var effect: TaintEffect? { json["effect"].stringValue.flatMap(TaintEffect.init) }
    /// The taint's key. In a toleration, empty matches all.
    public var key: String { json["key"].stringValue ?? "" }
    public var timeAdded: WallTime? { WallTime(json["timeAdded"]) }
    /// The taint's value.
    public var value: String { json["value"].stringValue ?? "" }
}

/// The values of `Taint.effect`.
public enum TaintEffect: String, Sendable {
    case noExecute = "NoExecute"
    case noSchedule = "NoSchedule"
    case preferNoSchedule = "PreferNoSchedule"
}
