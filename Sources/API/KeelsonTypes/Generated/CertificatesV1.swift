// Generated from the schemas by `make views`. Do not edit.
// swift-format-ignore-file

public import KeelsonObjectModel
public import ResourceModel

public enum CertificatesV1 {
    public struct CertificateSigningRequest: JSONView, BuiltInKind {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        public static var groupVersionKind: GroupVersionKind { GroupVersionKind("certificates.k8s.io/v1", "CertificateSigningRequest") }
        /// The desired state.
        @_alwaysEmitIntoClient public var spec: CertificatesV1.CertificateSigningRequestSpec { get { json[view: "spec"] } set { json[view: "spec"] = newValue } }
        /// The observed state.
        @_alwaysEmitIntoClient public var status: CertificatesV1.CertificateSigningRequestStatus { get { json[view: "status"] } set { json[view: "status"] = newValue } }
    }

    public struct CertificateSigningRequestCondition: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var type: String { get { json[string: "type"] } set { json[string: "type"] = newValue } }
        /// The observed state.
        @_alwaysEmitIntoClient public var status: String { get { json[string: "status"] } set { json[string: "status"] = newValue } }
        /// A short, machine-readable cause in CamelCase.
        @_alwaysEmitIntoClient public var reason: String { get { json[string: "reason"] } set { json[string: "reason"] = newValue } }
        /// A human-readable explanation.
        @_alwaysEmitIntoClient public var message: String { get { json[string: "message"] } set { json[string: "message"] = newValue } }
        /// When the condition was last checked.
        @_alwaysEmitIntoClient public var lastUpdateTime: WallTime? { get { json[time: "lastUpdateTime"] } set { json[time: "lastUpdateTime"] = newValue } }
        /// When the status last changed.
        @_alwaysEmitIntoClient public var lastTransitionTime: WallTime? { get { json[time: "lastTransitionTime"] } set { json[time: "lastTransitionTime"] = newValue } }
    }

    public struct CertificateSigningRequestSpec: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var request: String { get { json[string: "request"] } set { json[string: "request"] = newValue } }
        @_alwaysEmitIntoClient public var signerName: String { get { json[string: "signerName"] } set { json[string: "signerName"] = newValue } }
        @_alwaysEmitIntoClient public var expirationSeconds: Seconds? { get { json[secondsOrNil: "expirationSeconds"] } set { json[secondsOrNil: "expirationSeconds"] = newValue } }
        @_alwaysEmitIntoClient public var usages: [String] { get { json[strings: "usages"] } set { json[strings: "usages"] = newValue } }
        @_alwaysEmitIntoClient public var username: String { get { json[string: "username"] } set { json[string: "username"] = newValue } }
        /// The UID of the object.
        @_alwaysEmitIntoClient public var uid: String { get { json[string: "uid"] } set { json[string: "uid"] = newValue } }
        @_alwaysEmitIntoClient public var groups: [String] { get { json[strings: "groups"] } set { json[strings: "groups"] = newValue } }
        @_alwaysEmitIntoClient public var extra: JSON? { get { json["extra"] } set { json["extra"] = newValue } }
    }

    public struct CertificateSigningRequestStatus: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The latest observations of its state, by type.
        @_alwaysEmitIntoClient public var conditions: [CertificatesV1.CertificateSigningRequestCondition] { get { json[views: "conditions"] } set { json[views: "conditions"] = newValue } }
        @_alwaysEmitIntoClient public var certificate: String { get { json[string: "certificate"] } set { json[string: "certificate"] = newValue } }
    }

    public struct ClusterTrustBundle: JSONView, BuiltInKind {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        public static var groupVersionKind: GroupVersionKind { GroupVersionKind("certificates.k8s.io/v1", "ClusterTrustBundle") }
        /// The desired state.
        @_alwaysEmitIntoClient public var spec: CertificatesV1.ClusterTrustBundleSpec { get { json[view: "spec"] } set { json[view: "spec"] = newValue } }
    }

    public struct ClusterTrustBundleSpec: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var signerName: String { get { json[string: "signerName"] } set { json[string: "signerName"] = newValue } }
        @_alwaysEmitIntoClient public var trustBundle: String { get { json[string: "trustBundle"] } set { json[string: "trustBundle"] = newValue } }
    }

    public struct PodCertificateRequest: JSONView, BuiltInKind {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        public static var groupVersionKind: GroupVersionKind { GroupVersionKind("certificates.k8s.io/v1", "PodCertificateRequest") }
        /// The desired state.
        @_alwaysEmitIntoClient public var spec: CertificatesV1.PodCertificateRequestSpec { get { json[view: "spec"] } set { json[view: "spec"] = newValue } }
        /// The observed state.
        @_alwaysEmitIntoClient public var status: CertificatesV1.PodCertificateRequestStatus { get { json[view: "status"] } set { json[view: "status"] = newValue } }
    }

    public struct PodCertificateRequestSpec: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var signerName: String { get { json[string: "signerName"] } set { json[string: "signerName"] = newValue } }
        @_alwaysEmitIntoClient public var podName: String { get { json[string: "podName"] } set { json[string: "podName"] = newValue } }
        @_alwaysEmitIntoClient public var podUID: String { get { json[string: "podUID"] } set { json[string: "podUID"] = newValue } }
        @_alwaysEmitIntoClient public var serviceAccountName: String { get { json[string: "serviceAccountName"] } set { json[string: "serviceAccountName"] = newValue } }
        @_alwaysEmitIntoClient public var serviceAccountUID: String { get { json[string: "serviceAccountUID"] } set { json[string: "serviceAccountUID"] = newValue } }
        /// The name of the node.
        @_alwaysEmitIntoClient public var nodeName: String { get { json[string: "nodeName"] } set { json[string: "nodeName"] = newValue } }
        @_alwaysEmitIntoClient public var nodeUID: String { get { json[string: "nodeUID"] } set { json[string: "nodeUID"] = newValue } }
        @_alwaysEmitIntoClient public var maxExpirationSeconds: Seconds? { get { json[secondsOrNil: "maxExpirationSeconds"] } set { json[secondsOrNil: "maxExpirationSeconds"] = newValue } }
        @_alwaysEmitIntoClient public var stubPKCS10Request: String { get { json[string: "stubPKCS10Request"] } set { json[string: "stubPKCS10Request"] = newValue } }
        @_alwaysEmitIntoClient public var unverifiedUserAnnotations: StringMap { get { json[view: "unverifiedUserAnnotations"] } set { json[view: "unverifiedUserAnnotations"] = newValue } }
    }

    public struct PodCertificateRequestStatus: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The latest observations of its state, by type.
        @_alwaysEmitIntoClient public var conditions: [MetaV1.Condition] { get { json[views: "conditions"] } set { json[views: "conditions"] = newValue } }
        @_alwaysEmitIntoClient public var certificateChain: String { get { json[string: "certificateChain"] } set { json[string: "certificateChain"] = newValue } }
        @_alwaysEmitIntoClient public var notBefore: WallTime? { get { json[time: "notBefore"] } set { json[time: "notBefore"] = newValue } }
        @_alwaysEmitIntoClient public var beginRefreshAt: WallTime? { get { json[time: "beginRefreshAt"] } set { json[time: "beginRefreshAt"] = newValue } }
        @_alwaysEmitIntoClient public var notAfter: WallTime? { get { json[time: "notAfter"] } set { json[time: "notAfter"] = newValue } }
    }
}
