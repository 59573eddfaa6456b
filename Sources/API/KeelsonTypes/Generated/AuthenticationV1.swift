// Generated from the schemas by `make views`. Do not edit.
// swift-format-ignore-file

public import KeelsonObjectModel
public import ResourceModel

public enum AuthenticationV1 {
    public struct BoundObjectReference: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The kind.
        @_alwaysEmitIntoClient public var kind: String { get { json[string: "kind"] } set { json[string: "kind"] = newValue } }
        /// The API version.
        @_alwaysEmitIntoClient public var apiVersion: String { get { json[string: "apiVersion"] } set { json[string: "apiVersion"] = newValue } }
        /// The name.
        @_alwaysEmitIntoClient public var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        /// The uid.
        @_alwaysEmitIntoClient public var uid: String { get { json[string: "uid"] } set { json[string: "uid"] = newValue } }
    }

    public struct SelfSubjectReview: JSONView, BuiltInKind {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        public static var groupVersionKind: GroupVersionKind { GroupVersionKind("authentication.k8s.io/v1", "SelfSubjectReview") }
        /// The result.
        @_alwaysEmitIntoClient public var status: AuthenticationV1.SelfSubjectReviewStatus { get { json[view: "status"] } set { json[view: "status"] = newValue } }
    }

    public struct SelfSubjectReviewStatus: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The user.
        @_alwaysEmitIntoClient public var userInfo: AuthenticationV1.UserInfo { get { json[view: "userInfo"] } set { json[view: "userInfo"] = newValue } }
    }

    public struct TokenRequest: JSONView, BuiltInKind {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        public static var groupVersionKind: GroupVersionKind { GroupVersionKind("authentication.k8s.io/v1", "TokenRequest") }
        /// The request.
        @_alwaysEmitIntoClient public var spec: AuthenticationV1.TokenRequestSpec { get { json[view: "spec"] } set { json[view: "spec"] = newValue } }
        /// The token.
        @_alwaysEmitIntoClient public var status: AuthenticationV1.TokenRequestStatus { get { json[view: "status"] } set { json[view: "status"] = newValue } }
    }

    public struct TokenRequestSpec: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The audiences. Defaults to the API server.
        @_alwaysEmitIntoClient public var audiences: [String] { get { json[strings: "audiences"] } set { json[strings: "audiences"] = newValue } }
        /// The lifetime in seconds.
        @_alwaysEmitIntoClient public var expirationSeconds: Seconds? { get { json[secondsOrNil: "expirationSeconds"] } set { json[secondsOrNil: "expirationSeconds"] = newValue } }
        /// Deleting this object revokes the token.
        @_alwaysEmitIntoClient public var boundObjectRef: AuthenticationV1.BoundObjectReference { get { json[view: "boundObjectRef"] } set { json[view: "boundObjectRef"] = newValue } }
    }

    public struct TokenRequestStatus: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The token.
        @_alwaysEmitIntoClient public var token: String { get { json[string: "token"] } set { json[string: "token"] = newValue } }
        /// When it expires.
        @_alwaysEmitIntoClient public var expirationTimestamp: WallTime? { get { json[time: "expirationTimestamp"] } set { json[time: "expirationTimestamp"] = newValue } }
    }

    public struct TokenReview: JSONView, BuiltInKind {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        public static var groupVersionKind: GroupVersionKind { GroupVersionKind("authentication.k8s.io/v1", "TokenReview") }
        /// The token.
        @_alwaysEmitIntoClient public var spec: AuthenticationV1.TokenReviewSpec { get { json[view: "spec"] } set { json[view: "spec"] = newValue } }
        /// The result.
        @_alwaysEmitIntoClient public var status: AuthenticationV1.TokenReviewStatus { get { json[view: "status"] } set { json[view: "status"] = newValue } }
    }

    public struct TokenReviewSpec: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The token.
        @_alwaysEmitIntoClient public var token: String { get { json[string: "token"] } set { json[string: "token"] = newValue } }
        /// The accepted audiences. Defaults to the API server.
        @_alwaysEmitIntoClient public var audiences: [String] { get { json[strings: "audiences"] } set { json[strings: "audiences"] = newValue } }
    }

    public struct TokenReviewStatus: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// Whether the token is valid.
        @_alwaysEmitIntoClient public var authenticated: Bool { get { json[bool: "authenticated"] } set { json[bool: "authenticated"] = newValue } }
        /// The user.
        @_alwaysEmitIntoClient public var user: AuthenticationV1.UserInfo { get { json[view: "user"] } set { json[view: "user"] = newValue } }
        /// The audiences that matched.
        @_alwaysEmitIntoClient public var audiences: [String] { get { json[strings: "audiences"] } set { json[strings: "audiences"] = newValue } }
        /// Why authentication failed.
        @_alwaysEmitIntoClient public var error: String { get { json[string: "error"] } set { json[string: "error"] = newValue } }
    }

    public struct UserInfo: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The name.
        @_alwaysEmitIntoClient public var username: String { get { json[string: "username"] } set { json[string: "username"] = newValue } }
        /// The user's UID.
        @_alwaysEmitIntoClient public var uid: String { get { json[string: "uid"] } set { json[string: "uid"] = newValue } }
        /// The user's groups.
        @_alwaysEmitIntoClient public var groups: [String] { get { json[strings: "groups"] } set { json[strings: "groups"] = newValue } }
        /// Extra attributes.
        @_alwaysEmitIntoClient public var extra: JSON? { get { json["extra"] } set { json["extra"] = newValue } }
    }
}
