// Generated from the schemas by Tests/API/ObjectsTests/ViewGenerator.swift. Do not edit.
// swift-format-ignore-file

public import ResourceModel

/// A view of `io.k8s.api.apps.v1.Deployment`.
public struct Deployment: ObjectView {
    public let json: JSON

    public init(_ json: JSON) { self.json = json }

    /// The desired state.
    public var spec: DeploymentSpec { DeploymentSpec(json["spec"] ?? .null) }
    /// The observed state.
    public var status: DeploymentStatus { DeploymentStatus(json["status"] ?? .null) }
}

/// A view of `io.k8s.api.apps.v1.DeploymentSpec`.
public struct DeploymentSpec: Sendable {
    public let json: JSON

    public init(_ json: JSON) { self.json = json }

    /// Seconds for which a pod must be ready before it counts as available.
    public var minReadySeconds: Seconds { Seconds(json["minReadySeconds"]) ?? 0 }
    /// Pauses rollouts. Scaling continues.
    public var paused: Bool { json["paused"].boolValue ?? false }
    /// Seconds without progress after which a rollout is reported as failed. Default 600.
    public var progressDeadlineSeconds: Seconds? { Seconds(json["progressDeadlineSeconds"]) }
    /// Desired number of pods. Default 1.
    public var replicas: Int? { json["replicas"].integerValue.map { Int($0) } }
    /// Number of old revisions to keep for rollback. Default 10.
    public var revisionHistoryLimit: Int? { json["revisionHistoryLimit"].integerValue.map { Int($0) } }
    /// The template of the pods.
    public var template: JSON? { json["template"] }
}

/// A view of `io.k8s.api.apps.v1.DeploymentStatus`.
public struct DeploymentStatus: Sendable {
    public let json: JSON

    public init(_ json: JSON) { self.json = json }

    /// Counts hash collisions. Part of the name of the next revision.
    public var collisionCount: Int? { json["collisionCount"].integerValue.map { Int($0) } }
}

/// A view of `io.k8s.api.apps.v1.ReplicaSet`.
public struct ReplicaSet: ObjectView {
    public let json: JSON

    public init(_ json: JSON) { self.json = json }

    /// The desired state.
    public var spec: ReplicaSetSpec { ReplicaSetSpec(json["spec"] ?? .null) }
    /// The observed state.
    public var status: ReplicaSetStatus { ReplicaSetStatus(json["status"] ?? .null) }
}

/// A view of `io.k8s.api.apps.v1.ReplicaSetSpec`.
public struct ReplicaSetSpec: Sendable {
    public let json: JSON

    public init(_ json: JSON) { self.json = json }

    /// Seconds for which a pod must be ready before it counts as available.
    public var minReadySeconds: Seconds { Seconds(json["minReadySeconds"]) ?? 0 }
    /// Desired number of pods. Default 1.
    public var replicas: Int? { json["replicas"].integerValue.map { Int($0) } }
    /// The template of the pods.
    public var template: JSON? { json["template"] }
}

/// A view of `io.k8s.api.apps.v1.ReplicaSetStatus`.
public struct ReplicaSetStatus: Sendable {
    public let json: JSON

    public init(_ json: JSON) { self.json = json }

    /// Number of pods that have been ready for minReadySeconds.
    public var availableReplicas: Int { json["availableReplicas"].integerValue.map { Int($0) } ?? 0 }
    /// Number of ready pods.
    public var readyReplicas: Int { json["readyReplicas"].integerValue.map { Int($0) } ?? 0 }
    /// Number of pods.
    public var replicas: Int { json["replicas"].integerValue.map { Int($0) } ?? 0 }
}

/// A view of `io.k8s.api.apps.v1.StatefulSet`.
public struct StatefulSet: ObjectView {
    public let json: JSON

    public init(_ json: JSON) { self.json = json }

    /// The desired state.
    public var spec: StatefulSetSpec { StatefulSetSpec(json["spec"] ?? .null) }
}

/// A view of `io.k8s.api.apps.v1.StatefulSetSpec`.
public struct StatefulSetSpec: Sendable {
    public let json: JSON

    public init(_ json: JSON) { self.json = json }

    /// Seconds for which a pod must be ready before it counts as available.
    public var minReadySeconds: Seconds { Seconds(json["minReadySeconds"]) ?? 0 }
    /// OrderedReady (default) or Parallel.
    public var podManagementPolicy: String { json["podManagementPolicy"].stringValue ?? "" }
    /// Desired number of pods. Default 1.
    public var replicas: Int? { json["replicas"].integerValue.map { Int($0) } }
    /// The headless Service that gives the pods their DNS names.
    public var serviceName: String { json["serviceName"].stringValue ?? "" }
    /// The template of the pods.
    public var template: JSON? { json["template"] }
}

/// A view of `io.k8s.api.apps.v1.DaemonSet`.
public struct DaemonSet: ObjectView {
    public let json: JSON

    public init(_ json: JSON) { self.json = json }

    /// The desired state.
    public var spec: DaemonSetSpec { DaemonSetSpec(json["spec"] ?? .null) }
}

/// A view of `io.k8s.api.apps.v1.DaemonSetSpec`.
public struct DaemonSetSpec: Sendable {
    public let json: JSON

    public init(_ json: JSON) { self.json = json }

    /// Seconds for which a pod must be ready before it counts as available.
    public var minReadySeconds: Seconds { Seconds(json["minReadySeconds"]) ?? 0 }
    /// The template of the pods.
    public var template: JSON? { json["template"] }
}

/// A view of `io.k8s.api.apps.v1.ControllerRevision`.
public struct ControllerRevision: ObjectView {
    public let json: JSON

    public init(_ json: JSON) { self.json = json }

    /// The revision number.
    public var revision: Int { json["revision"].integerValue.map { Int($0) } ?? 0 }
}
