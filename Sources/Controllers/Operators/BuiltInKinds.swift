public import Objects
public import ResourceModel

// The operator library has short names for more views than Objects has.
public typealias BuiltInKind = Objects.BuiltInKind
public typealias StatefulSetStatus = AppsV1.StatefulSetStatus
public typealias DaemonSetStatus = AppsV1.DaemonSetStatus
public typealias PersistentVolumeClaimStatus = CoreV1.PersistentVolumeClaimStatus
public typealias Service = CoreV1.Service
public typealias ServiceSpec = CoreV1.ServiceSpec
public typealias ServicePort = CoreV1.ServicePort
public typealias ConfigMap = CoreV1.ConfigMap
public typealias Secret = CoreV1.Secret
public typealias ServiceAccount = CoreV1.ServiceAccount
public typealias Namespace = CoreV1.Namespace
public typealias NamespaceStatus = CoreV1.NamespaceStatus
public typealias Ingress = NetworkingV1.Ingress
public typealias IngressSpec = NetworkingV1.IngressSpec

// These fields were released as plain JSON. Each has a typed property of the same name too.

extension JSONView where Self == DeploymentSpec {
    public var selector: JSON? { json["selector"] }
}

extension JSONView where Self == Container {
    public var args: [JSON] { json[items: "args"] }
    public var command: [JSON] { json[items: "command"] }
    public var env: [JSON] { json[items: "env"] }
}

extension JSONView where Self == ContainerStatus {
    public var state: JSON? { json["state"] }
}

extension JSONView where Self == Service {
    public var status: JSON? { json["status"] }
}

extension JSONView where Self == ServiceSpec {
    public var selector: JSON? { json["selector"] }
}

extension JSONView where Self == ConfigMap {
    public var binaryData: JSON? { json["binaryData"] }
    public var data: JSON? { json["data"] }
}

extension JSONView where Self == Secret {
    public var data: JSON? { json["data"] }
}

extension JSONView where Self == ServiceAccount {
    public var imagePullSecrets: [JSON] { json[items: "imagePullSecrets"] }
}

extension JSONView where Self == Ingress {
    public var status: JSON? { json["status"] }
}

extension JSONView where Self == IngressSpec {
    public var rules: [JSON] { json[items: "rules"] }
    public var tls: [JSON] { json[items: "tls"] }
}
