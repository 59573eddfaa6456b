// Generated from the schemas by Tests/API/ObjectsTests/ViewGenerator.swift. Do not edit.
// swift-format-ignore-file

public import ResourceModel

/// A view of `io.k8s.api.core.v1.Pod`.
public struct Pod: ObjectView {
    public let json: JSON

    public init(_ json: JSON) { self.json = json }

    /// The desired state.
    public var spec: PodSpec { PodSpec(json["spec"] ?? .null) }
    /// The observed state.
    public var status: PodStatus { PodStatus(json["status"] ?? .null) }
}

/// A view of `io.k8s.api.core.v1.PodSpec`.
public struct PodSpec: Sendable {
    public let json: JSON

    public init(_ json: JSON) { self.json = json }

    /// The containers. At least one is required; none can be added or removed later.
    public var containers: [Container] { json["containers"].arrayValue?.map(Container.init) ?? [] }
    /// Run in order, each to completion, before the containers start. One with restartPolicy Always is a sidecar.
    public var initContainers: [Container] { json["initContainers"].arrayValue?.map(Container.init) ?? [] }
    /// The node that runs the pod. Set by the scheduler; setting it bypasses scheduling.
    public var nodeName: String { json["nodeName"].stringValue ?? "" }
    /// Resources that the sandbox uses in addition to the containers.
    public var overhead: ResourceAmounts { ResourceAmounts(json["overhead"]) }
    /// The priority, resolved from priorityClassName. Higher is scheduled first.
    public var priority: Int? { json["priority"].integerValue.map { Int($0) } }
    /// Requested and maximum amounts of resources.
    public var resources: ResourceRequirements? { json["resources"].map(ResourceRequirements.init) }
    /// Node taints that the pod tolerates.
    public var tolerations: [Toleration] { json["tolerations"].arrayValue?.map(Toleration.init) ?? [] }
}

/// A view of `io.k8s.api.core.v1.PodStatus`.
public struct PodStatus: Sendable {
    public let json: JSON

    public init(_ json: JSON) { self.json = json }

    /// The observed state of a container.
    public var containerStatuses: [ContainerStatus] { json["containerStatuses"].arrayValue?.map(ContainerStatus.init) ?? [] }
    /// The observed state of a container.
    public var initContainerStatuses: [ContainerStatus] { json["initContainerStatuses"].arrayValue?.map(ContainerStatus.init) ?? [] }
    /// Pending, Running, Succeeded, Failed or Unknown.
    public var phase: PodPhase? { json["phase"].stringValue.flatMap(PodPhase.init) }
    /// The address of the pod.
    public var podIP: String { json["podIP"].stringValue ?? "" }
    /// Guaranteed, Burstable or BestEffort.
    public var qosClass: QOSClass? { json["qosClass"].stringValue.flatMap(QOSClass.init) }
    /// When the node accepted the pod.
    public var startTime: WallTime? { WallTime(json["startTime"]) }
}

/// The values of `PodStatus.phase`.
public enum PodPhase: String, Sendable {
    case failed = "Failed"
    case pending = "Pending"
    case running = "Running"
    case succeeded = "Succeeded"
    case unknown = "Unknown"
}

/// The values of `PodStatus.qosClass`.
public enum QOSClass: String, Sendable {
    case bestEffort = "BestEffort"
    case burstable = "Burstable"
    case guaranteed = "Guaranteed"
}

/// A view of `io.k8s.api.core.v1.Container`.
public struct Container: Sendable {
    public let json: JSON

    public init(_ json: JSON) { self.json = json }

    /// A DNS label, unique in the pod.
    public var name: String { json["name"].stringValue ?? "" }
    /// Ports that the container listens on.
    public var ports: [ContainerPort] { json["ports"].arrayValue?.map(ContainerPort.init) ?? [] }
    /// Requested and maximum amounts of resources.
    public var resources: ResourceRequirements { ResourceRequirements(json["resources"] ?? .null) }
    /// Always makes an init container a sidecar.
    public var restartPolicy: String? { json["restartPolicy"].stringValue }
}

/// A view of `io.k8s.api.core.v1.ContainerPort`.
public struct ContainerPort: Sendable {
    public let json: JSON

    public init(_ json: JSON) { self.json = json }

    /// The port on the pod's address.
    public var containerPort: Int { json["containerPort"].integerValue.map { Int($0) } ?? 0 }
    /// The node address that hostPort binds to.
    public var hostIP: String { json["hostIP"].stringValue ?? "" }
    /// A port on the node that forwards to it.
    public var hostPort: Int { json["hostPort"].integerValue.map { Int($0) } ?? 0 }
    /// A name that Services and probes can refer to.
    public var name: String { json["name"].stringValue ?? "" }
    /// TCP, UDP or SCTP. Default TCP.
    public var `protocol`: String { json["protocol"].stringValue ?? "" }
}

/// A view of `io.k8s.api.core.v1.ContainerStatus`.
public struct ContainerStatus: Sendable {
    public let json: JSON

    public init(_ json: JSON) { self.json = json }

    public var allocatedResources: ResourceAmounts { ResourceAmounts(json["allocatedResources"]) }
    /// The name.
    public var name: String { json["name"].stringValue ?? "" }
    /// Requested and maximum amounts of resources.
    public var resources: ResourceRequirements? { json["resources"].map(ResourceRequirements.init) }
    /// Number of restarts.
    public var restartCount: Int { json["restartCount"].integerValue.map { Int($0) } ?? 0 }
}

/// A view of `io.k8s.api.core.v1.ResourceRequirements`.
public struct ResourceRequirements: Sendable {
    public let json: JSON

    public init(_ json: JSON) { self.json = json }

    /// The most that may be used.
    public var limits: ResourceAmounts { ResourceAmounts(json["limits"]) }
    /// The amount that is reserved. In a pod it defaults to the limit.
    public var requests: ResourceAmounts { ResourceAmounts(json["requests"]) }
}

/// A view of `io.k8s.api.core.v1.Toleration`.
public struct Toleration: Sendable {
    public let json: JSON

    public init(_ json: JSON) { self.json = json }

    /// NoSchedule, PreferNoSchedule or NoExecute. In a toleration, empty matches all.
    public var effect: TaintEffect? { json["effect"].stringValue.flatMap(TaintEffect.init) }
    /// The taint's key. In a toleration, empty matches all.
    public var key: String { json["key"].stringValue ?? "" }
    /// Equal (default) or Exists.
    public var `operator`: String { json["operator"].stringValue ?? "" }
    /// How long the pod stays on a node with a NoExecute taint.
    public var tolerationSeconds: Seconds? { Seconds(json["tolerationSeconds"]) }
    /// The taint's value.
    public var value: String { json["value"].stringValue ?? "" }
}
