// Generated from the schemas by Tests/API/ObjectsTests/ViewGenerator.swift. Do not edit.
// swift-format-ignore-file

public import Objects
public import ResourceModel

extension DeploymentSpec {
    /// Selects the workload's pods. Must match the template's labels.
    public var selector: JSON? { json["selector"] }
}

extension DeploymentStatus {
    /// Number of pods that have been ready for minReadySeconds.
    public var availableReplicas: Int { json["availableReplicas"].integerValue.map { Int($0) } ?? 0 }
    /// The metadata.generation that this status describes.
    public var observedGeneration: Int { json["observedGeneration"].integerValue.map { Int($0) } ?? 0 }
    /// Number of ready pods.
    public var readyReplicas: Int { json["readyReplicas"].integerValue.map { Int($0) } ?? 0 }
    /// Number of pods.
    public var replicas: Int { json["replicas"].integerValue.map { Int($0) } ?? 0 }
    public var unavailableReplicas: Int { json["unavailableReplicas"].integerValue.map { Int($0) } ?? 0 }
    /// Number of pods with the current template.
    public var updatedReplicas: Int { json["updatedReplicas"].integerValue.map { Int($0) } ?? 0 }
}

extension StatefulSet {
    /// The observed state.
    public var status: StatefulSetStatus { StatefulSetStatus(json["status"] ?? .null) }
}

/// A view of `io.k8s.api.apps.v1.StatefulSetStatus`.
public struct StatefulSetStatus: Sendable {
    public let json: JSON

    public init(_ json: JSON) { self.json = json }

    /// Number of pods that have been ready for minReadySeconds.
    public var availableReplicas: Int { json["availableReplicas"].integerValue.map { Int($0) } ?? 0 }
    public var currentRevision: String { json["currentRevision"].stringValue ?? "" }
    /// The metadata.generation that this status describes.
    public var observedGeneration: Int { json["observedGeneration"].integerValue.map { Int($0) } ?? 0 }
    /// Number of ready pods.
    public var readyReplicas: Int { json["readyReplicas"].integerValue.map { Int($0) } ?? 0 }
    /// Number of pods.
    public var replicas: Int { json["replicas"].integerValue.map { Int($0) } ?? 0 }
    public var updateRevision: String { json["updateRevision"].stringValue ?? "" }
    /// Number of pods with the current template.
    public var updatedReplicas: Int { json["updatedReplicas"].integerValue.map { Int($0) } ?? 0 }
}

extension DaemonSet {
    /// The observed state.
    public var status: DaemonSetStatus { DaemonSetStatus(json["status"] ?? .null) }
}

/// A view of `io.k8s.api.apps.v1.DaemonSetStatus`.
public struct DaemonSetStatus: Sendable {
    public let json: JSON

    public init(_ json: JSON) { self.json = json }

    public var desiredNumberScheduled: Int { json["desiredNumberScheduled"].integerValue.map { Int($0) } ?? 0 }
    public var numberAvailable: Int { json["numberAvailable"].integerValue.map { Int($0) } ?? 0 }
    public var numberReady: Int { json["numberReady"].integerValue.map { Int($0) } ?? 0 }
    /// The metadata.generation that this status describes.
    public var observedGeneration: Int { json["observedGeneration"].integerValue.map { Int($0) } ?? 0 }
    public var updatedNumberScheduled: Int { json["updatedNumberScheduled"].integerValue.map { Int($0) } ?? 0 }
}

extension JobStatus {
    public var active: Int { json["active"].integerValue.map { Int($0) } ?? 0 }
    public var completionTime: WallTime? { WallTime(json["completionTime"]) }
}

extension Container {
    /// Replaces the image's arguments. $(VAR) is expanded.
    public var args: [JSON] { json["args"].arrayValue ?? [] }
    /// Replaces the image's entrypoint. Not run in a shell; $(VAR) is expanded.
    public var command: [JSON] { json["command"].arrayValue ?? [] }
    /// Environment variables. They override envFrom.
    public var env: [JSON] { json["env"].arrayValue ?? [] }
    /// The container image.
    public var image: String { json["image"].stringValue ?? "" }
}

extension ContainerStatus {
    /// Whether its readiness probe passes.
    public var ready: Bool { json["ready"].boolValue ?? false }
    /// The current state.
    public var state: JSON? { json["state"] }
}

extension PersistentVolumeClaim {
    /// The observed state.
    public var status: PersistentVolumeClaimStatus { PersistentVolumeClaimStatus(json["status"] ?? .null) }
}

/// A view of `io.k8s.api.core.v1.PersistentVolumeClaimStatus`.
public struct PersistentVolumeClaimStatus: Sendable {
    public let json: JSON

    public init(_ json: JSON) { self.json = json }

    public var capacity: ResourceAmounts { ResourceAmounts(json["capacity"]) }
    public var phase: String { json["phase"].stringValue ?? "" }
}

/// A view of `io.k8s.api.core.v1.Service`.
public struct Service: ObjectView {
    public let json: JSON

    public init(_ json: JSON) { self.json = json }

    /// The desired state.
    public var spec: ServiceSpec { ServiceSpec(json["spec"] ?? .null) }
    /// The observed state.
    public var status: JSON? { json["status"] }
}

/// A view of `io.k8s.api.core.v1.ServiceSpec`.
public struct ServiceSpec: Sendable {
    public let json: JSON

    public init(_ json: JSON) { self.json = json }

    /// The virtual address, allocated if unset. None makes the Service headless.
    public var clusterIP: String { json["clusterIP"].stringValue ?? "" }
    /// The ports that it exposes.
    public var ports: [ServicePort] { json["ports"].arrayValue?.map(ServicePort.init) ?? [] }
    /// Labels of the pods that receive its traffic.
    public var selector: JSON? { json["selector"] }
    /// ClusterIP (default), NodePort, LoadBalancer or ExternalName.
    public var type: String { json["type"].stringValue ?? "" }
}

/// A view of `io.k8s.api.core.v1.ServicePort`.
public struct ServicePort: Sendable {
    public let json: JSON

    public init(_ json: JSON) { self.json = json }

    /// A DNS label. Required if there are several ports.
    public var name: String { json["name"].stringValue ?? "" }
    /// The port on every node, for NodePort and LoadBalancer Services. Allocated if unset.
    public var nodePort: Int { json["nodePort"].integerValue.map { Int($0) } ?? 0 }
    /// The port on the Service's address.
    public var port: Int { json["port"].integerValue.map { Int($0) } ?? 0 }
    /// TCP, UDP or SCTP. Default TCP.
    public var `protocol`: String { json["protocol"].stringValue ?? "" }
    /// The number or name of the port on the pods. Defaults to port.
    public var targetPort: JSON? { json["targetPort"] }
}

/// A view of `io.k8s.api.core.v1.ConfigMap`.
public struct ConfigMap: ObjectView {
    public let json: JSON

    public init(_ json: JSON) { self.json = json }

    /// Base64-encoded values by key.
    public var binaryData: JSON? { json["binaryData"] }
    /// UTF-8 values by key.
    public var data: JSON? { json["data"] }
    /// If true, the data cannot be changed, only deleted.
    public var immutable: Bool? { json["immutable"].boolValue }
}

/// A view of `io.k8s.api.core.v1.Secret`.
public struct Secret: ObjectView {
    public let json: JSON

    public init(_ json: JSON) { self.json = json }

    /// Base64-encoded values by key.
    public var data: JSON? { json["data"] }
    /// If true, the data cannot be changed, only deleted.
    public var immutable: Bool? { json["immutable"].boolValue }
    /// Determines the required keys. Default Opaque.
    public var type: String { json["type"].stringValue ?? "" }
}

/// A view of `io.k8s.api.core.v1.ServiceAccount`.
public struct ServiceAccount: ObjectView {
    public let json: JSON

    public init(_ json: JSON) { self.json = json }

    public var automountServiceAccountToken: Bool? { json["automountServiceAccountToken"].boolValue }
    /// A reference to an object in the same namespace.
    public var imagePullSecrets: [JSON] { json["imagePullSecrets"].arrayValue ?? [] }
}

/// A view of `io.k8s.api.core.v1.Namespace`.
public struct Namespace: ObjectView {
    public let json: JSON

    public init(_ json: JSON) { self.json = json }

    /// The observed state.
    public var status: NamespaceStatus { NamespaceStatus(json["status"] ?? .null) }
}

/// A view of `io.k8s.api.core.v1.NamespaceStatus`.
public struct NamespaceStatus: Sendable {
    public let json: JSON

    public init(_ json: JSON) { self.json = json }

    public var phase: String { json["phase"].stringValue ?? "" }
}

/// A view of `io.k8s.api.networking.v1.Ingress`.
public struct Ingress: ObjectView {
    public let json: JSON

    public init(_ json: JSON) { self.json = json }

    /// The desired state.
    public var spec: IngressSpec { IngressSpec(json["spec"] ?? .null) }
    /// The observed state.
    public var status: JSON? { json["status"] }
}

/// A view of `io.k8s.api.networking.v1.IngressSpec`.
public struct IngressSpec: Sendable {
    public let json: JSON

    public init(_ json: JSON) { self.json = json }

    /// The IngressClass that implements it.
    public var ingressClassName: String? { json["ingressClassName"].stringValue }
    /// Routes by host and path.
    public var rules: [JSON] { json["rules"].arrayValue ?? [] }
    /// Certificates by host.
    public var tls: [JSON] { json["tls"].arrayValue ?? [] }
}

extension Namespace: BuiltInKind {
    public static var groupVersionKind: GroupVersionKind { GroupVersionKind("v1", "Namespace") }
}

extension Node: BuiltInKind {
    public static var groupVersionKind: GroupVersionKind { GroupVersionKind("v1", "Node") }
}

extension Pod: BuiltInKind {
    public static var groupVersionKind: GroupVersionKind { GroupVersionKind("v1", "Pod") }
}

extension Service: BuiltInKind {
    public static var groupVersionKind: GroupVersionKind { GroupVersionKind("v1", "Service") }
}

extension ConfigMap: BuiltInKind {
    public static var groupVersionKind: GroupVersionKind { GroupVersionKind("v1", "ConfigMap") }
}

extension Secret: BuiltInKind {
    public static var groupVersionKind: GroupVersionKind { GroupVersionKind("v1", "Secret") }
}

extension ServiceAccount: BuiltInKind {
    public static var groupVersionKind: GroupVersionKind { GroupVersionKind("v1", "ServiceAccount") }
}

extension ReplicaSet: BuiltInKind {
    public static var groupVersionKind: GroupVersionKind { GroupVersionKind("apps/v1", "ReplicaSet") }
}

extension Deployment: BuiltInKind {
    public static var groupVersionKind: GroupVersionKind { GroupVersionKind("apps/v1", "Deployment") }
}

extension StatefulSet: BuiltInKind {
    public static var groupVersionKind: GroupVersionKind { GroupVersionKind("apps/v1", "StatefulSet") }
}

extension DaemonSet: BuiltInKind {
    public static var groupVersionKind: GroupVersionKind { GroupVersionKind("apps/v1", "DaemonSet") }
}

extension ControllerRevision: BuiltInKind {
    public static var groupVersionKind: GroupVersionKind { GroupVersionKind("apps/v1", "ControllerRevision") }
}

extension Job: BuiltInKind {
    public static var groupVersionKind: GroupVersionKind { GroupVersionKind("batch/v1", "Job") }
}

extension CronJob: BuiltInKind {
    public static var groupVersionKind: GroupVersionKind { GroupVersionKind("batch/v1", "CronJob") }
}

extension PersistentVolume: BuiltInKind {
    public static var groupVersionKind: GroupVersionKind { GroupVersionKind("v1", "PersistentVolume") }
}

extension PersistentVolumeClaim: BuiltInKind {
    public static var groupVersionKind: GroupVersionKind { GroupVersionKind("v1", "PersistentVolumeClaim") }
}

extension StorageClass: BuiltInKind {
    public static var groupVersionKind: GroupVersionKind { GroupVersionKind("storage.k8s.io/v1", "StorageClass") }
}

extension Ingress: BuiltInKind {
    public static var groupVersionKind: GroupVersionKind { GroupVersionKind("networking.k8s.io/v1", "Ingress") }
}
