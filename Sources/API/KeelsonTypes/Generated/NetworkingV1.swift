// Generated from the schemas by `make views`. Do not edit.
// swift-format-ignore-file

public import KeelsonObjectModel
public import ResourceModel

public enum NetworkingV1 {
    public struct HTTPIngressPath: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The URL path.
        @_alwaysEmitIntoClient public var path: String { get { json[string: "path"] } set { json[string: "path"] = newValue } }
        /// Exact, Prefix or ImplementationSpecific.
        @_alwaysEmitIntoClient public var pathType: String? { get { json[stringOrNil: "pathType"] } set { json[stringOrNil: "pathType"] = newValue } }
        /// The Service or resource that receives the requests.
        @_alwaysEmitIntoClient public var backend: NetworkingV1.IngressBackend { get { json[view: "backend"] } set { json[view: "backend"] = newValue } }
    }

    public struct HTTPIngressRuleValue: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// A path and its backend.
        @_alwaysEmitIntoClient public var paths: [NetworkingV1.HTTPIngressPath] { get { json[views: "paths"] } set { json[views: "paths"] = newValue } }
    }

    public struct IPAddress: JSONView, BuiltInKind {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        public static var groupVersionKind: GroupVersionKind { GroupVersionKind("networking.k8s.io/v1", "IPAddress") }
        /// The desired state.
        @_alwaysEmitIntoClient public var spec: NetworkingV1.IPAddressSpec { get { json[view: "spec"] } set { json[view: "spec"] = newValue } }
    }

    public struct IPAddressSpec: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var parentRef: NetworkingV1.ParentReference? { get { json[viewOrNil: "parentRef"] } set { json[viewOrNil: "parentRef"] = newValue } }
    }

    public struct IPBlock: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var cidr: String { get { json[string: "cidr"] } set { json[string: "cidr"] = newValue } }
        @_alwaysEmitIntoClient public var except: [String] { get { json[strings: "except"] } set { json[strings: "except"] = newValue } }
    }

    public struct Ingress: JSONView, BuiltInKind {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        public static var groupVersionKind: GroupVersionKind { GroupVersionKind("networking.k8s.io/v1", "Ingress") }
        /// The desired state.
        @_alwaysEmitIntoClient public var spec: NetworkingV1.IngressSpec { get { json[view: "spec"] } set { json[view: "spec"] = newValue } }
        /// The observed state.
        @_alwaysEmitIntoClient @_disfavoredOverload public var status: NetworkingV1.IngressStatus { get { json[view: "status"] } set { json[view: "status"] = newValue } }
    }

    public struct IngressBackend: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var service: NetworkingV1.IngressServiceBackend? { get { json[viewOrNil: "service"] } set { json[viewOrNil: "service"] = newValue } }
        /// A reference to an object in the same namespace.
        @_alwaysEmitIntoClient public var resource: CoreV1.TypedLocalObjectReference? { get { json[viewOrNil: "resource"] } set { json[viewOrNil: "resource"] = newValue } }
    }

    public struct IngressClass: JSONView, BuiltInKind {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        public static var groupVersionKind: GroupVersionKind { GroupVersionKind("networking.k8s.io/v1", "IngressClass") }
        /// The desired state.
        @_alwaysEmitIntoClient public var spec: NetworkingV1.IngressClassSpec { get { json[view: "spec"] } set { json[view: "spec"] = newValue } }
    }

    public struct IngressClassParametersReference: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The API group of the referenced object. Empty for the core group.
        @_alwaysEmitIntoClient public var apiGroup: String? { get { json[stringOrNil: "apiGroup"] } set { json[stringOrNil: "apiGroup"] = newValue } }
        /// The kind of the object.
        @_alwaysEmitIntoClient public var kind: String { get { json[string: "kind"] } set { json[string: "kind"] = newValue } }
        /// The name.
        @_alwaysEmitIntoClient public var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        @_alwaysEmitIntoClient public var scope: String? { get { json[stringOrNil: "scope"] } set { json[stringOrNil: "scope"] = newValue } }
        /// The namespace.
        @_alwaysEmitIntoClient public var namespace: String? { get { json[stringOrNil: "namespace"] } set { json[stringOrNil: "namespace"] = newValue } }
    }

    public struct IngressClassSpec: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var controller: String { get { json[string: "controller"] } set { json[string: "controller"] = newValue } }
        @_alwaysEmitIntoClient public var parameters: NetworkingV1.IngressClassParametersReference? { get { json[viewOrNil: "parameters"] } set { json[viewOrNil: "parameters"] = newValue } }
    }

    public struct IngressLoadBalancerIngress: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// An IP address.
        @_alwaysEmitIntoClient public var ip: String { get { json[string: "ip"] } set { json[string: "ip"] = newValue } }
        @_alwaysEmitIntoClient public var hostname: String { get { json[string: "hostname"] } set { json[string: "hostname"] = newValue } }
        @_alwaysEmitIntoClient public var ports: [NetworkingV1.IngressPortStatus] { get { json[views: "ports"] } set { json[views: "ports"] = newValue } }
    }

    public struct IngressLoadBalancerStatus: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var ingress: [NetworkingV1.IngressLoadBalancerIngress] { get { json[views: "ingress"] } set { json[views: "ingress"] = newValue } }
    }

    public struct IngressPortStatus: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var port: Int { get { json[int: "port"] } set { json[int: "port"] = newValue } }
        /// TCP, UDP or SCTP. Default TCP.
        @_alwaysEmitIntoClient public var `protocol`: String { get { json[string: "protocol"] } set { json[string: "protocol"] = newValue } }
        @_alwaysEmitIntoClient public var error: String? { get { json[stringOrNil: "error"] } set { json[stringOrNil: "error"] = newValue } }
    }

    public struct IngressRule: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var host: String { get { json[string: "host"] } set { json[string: "host"] = newValue } }
        @_alwaysEmitIntoClient public var http: NetworkingV1.HTTPIngressRuleValue? { get { json[viewOrNil: "http"] } set { json[viewOrNil: "http"] = newValue } }
    }

    public struct IngressServiceBackend: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The name.
        @_alwaysEmitIntoClient public var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        @_alwaysEmitIntoClient public var port: NetworkingV1.ServiceBackendPort { get { json[view: "port"] } set { json[view: "port"] = newValue } }
    }

    public struct IngressSpec: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The IngressClass that implements it.
        @_alwaysEmitIntoClient public var ingressClassName: String? { get { json[stringOrNil: "ingressClassName"] } set { json[stringOrNil: "ingressClassName"] = newValue } }
        /// Receives requests that match no rule.
        @_alwaysEmitIntoClient public var defaultBackend: NetworkingV1.IngressBackend? { get { json[viewOrNil: "defaultBackend"] } set { json[viewOrNil: "defaultBackend"] = newValue } }
        /// Certificates by host.
        @_alwaysEmitIntoClient @_disfavoredOverload public var tls: [NetworkingV1.IngressTLS] { get { json[views: "tls"] } set { json[views: "tls"] = newValue } }
        /// Routes by host and path.
        @_alwaysEmitIntoClient @_disfavoredOverload public var rules: [NetworkingV1.IngressRule] { get { json[views: "rules"] } set { json[views: "rules"] = newValue } }
    }

    public struct IngressStatus: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var loadBalancer: NetworkingV1.IngressLoadBalancerStatus { get { json[view: "loadBalancer"] } set { json[view: "loadBalancer"] = newValue } }
    }

    public struct IngressTLS: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var hosts: [String] { get { json[strings: "hosts"] } set { json[strings: "hosts"] = newValue } }
        @_alwaysEmitIntoClient public var secretName: String { get { json[string: "secretName"] } set { json[string: "secretName"] = newValue } }
    }

    public struct NetworkPolicy: JSONView, BuiltInKind {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        public static var groupVersionKind: GroupVersionKind { GroupVersionKind("networking.k8s.io/v1", "NetworkPolicy") }
        /// The desired state.
        @_alwaysEmitIntoClient public var spec: NetworkingV1.NetworkPolicySpec { get { json[view: "spec"] } set { json[view: "spec"] = newValue } }
    }

    public struct NetworkPolicyEgressRule: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var ports: [NetworkingV1.NetworkPolicyPort] { get { json[views: "ports"] } set { json[views: "ports"] = newValue } }
        @_alwaysEmitIntoClient public var to: [NetworkingV1.NetworkPolicyPeer] { get { json[views: "to"] } set { json[views: "to"] = newValue } }
    }

    public struct NetworkPolicyIngressRule: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var ports: [NetworkingV1.NetworkPolicyPort] { get { json[views: "ports"] } set { json[views: "ports"] = newValue } }
        @_alwaysEmitIntoClient public var from: [NetworkingV1.NetworkPolicyPeer] { get { json[views: "from"] } set { json[views: "from"] = newValue } }
    }

    public struct NetworkPolicyPeer: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// Selects objects by label. All requirements must hold; an empty selector matches everything.
        @_alwaysEmitIntoClient public var podSelector: MetaV1.LabelSelector? { get { json[viewOrNil: "podSelector"] } set { json[viewOrNil: "podSelector"] = newValue } }
        /// Selects namespaces by label. An empty selector matches all.
        @_alwaysEmitIntoClient public var namespaceSelector: MetaV1.LabelSelector? { get { json[viewOrNil: "namespaceSelector"] } set { json[viewOrNil: "namespaceSelector"] = newValue } }
        @_alwaysEmitIntoClient public var ipBlock: NetworkingV1.IPBlock? { get { json[viewOrNil: "ipBlock"] } set { json[viewOrNil: "ipBlock"] = newValue } }
    }

    public struct NetworkPolicyPort: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// TCP, UDP or SCTP. Default TCP.
        @_alwaysEmitIntoClient public var `protocol`: String? { get { json[stringOrNil: "protocol"] } set { json[stringOrNil: "protocol"] = newValue } }
        @_alwaysEmitIntoClient public var port: JSON? { get { json["port"] } set { json["port"] = newValue } }
        @_alwaysEmitIntoClient public var endPort: Int? { get { json[intOrNil: "endPort"] } set { json[intOrNil: "endPort"] = newValue } }
    }

    public struct NetworkPolicySpec: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// Selects objects by label. All requirements must hold; an empty selector matches everything.
        @_alwaysEmitIntoClient public var podSelector: MetaV1.LabelSelector { get { json[view: "podSelector"] } set { json[view: "podSelector"] = newValue } }
        @_alwaysEmitIntoClient public var ingress: [NetworkingV1.NetworkPolicyIngressRule] { get { json[views: "ingress"] } set { json[views: "ingress"] = newValue } }
        @_alwaysEmitIntoClient public var egress: [NetworkingV1.NetworkPolicyEgressRule] { get { json[views: "egress"] } set { json[views: "egress"] = newValue } }
        @_alwaysEmitIntoClient public var policyTypes: [String] { get { json[strings: "policyTypes"] } set { json[strings: "policyTypes"] = newValue } }
    }

    public struct ParentReference: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var group: String { get { json[string: "group"] } set { json[string: "group"] = newValue } }
        @_alwaysEmitIntoClient public var resource: String { get { json[string: "resource"] } set { json[string: "resource"] = newValue } }
        /// The namespace.
        @_alwaysEmitIntoClient public var namespace: String { get { json[string: "namespace"] } set { json[string: "namespace"] = newValue } }
        /// The name.
        @_alwaysEmitIntoClient public var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
    }

    public struct ServiceBackendPort: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The name.
        @_alwaysEmitIntoClient public var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        @_alwaysEmitIntoClient public var number: Int { get { json[int: "number"] } set { json[int: "number"] = newValue } }
    }

    public struct ServiceCIDR: JSONView, BuiltInKind {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        public static var groupVersionKind: GroupVersionKind { GroupVersionKind("networking.k8s.io/v1", "ServiceCIDR") }
        /// The desired state.
        @_alwaysEmitIntoClient public var spec: NetworkingV1.ServiceCIDRSpec { get { json[view: "spec"] } set { json[view: "spec"] = newValue } }
        /// The observed state.
        @_alwaysEmitIntoClient public var status: NetworkingV1.ServiceCIDRStatus { get { json[view: "status"] } set { json[view: "status"] = newValue } }
    }

    public struct ServiceCIDRSpec: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var cidrs: [String] { get { json[strings: "cidrs"] } set { json[strings: "cidrs"] = newValue } }
    }

    public struct ServiceCIDRStatus: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The latest observations of its state, by type.
        @_alwaysEmitIntoClient public var conditions: [MetaV1.Condition] { get { json[views: "conditions"] } set { json[views: "conditions"] = newValue } }
    }
}
