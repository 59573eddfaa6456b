internal import APIClient
internal import Authorization
internal import ClusterAccess
internal import Objects
internal import ResourceModel
internal import Synchronization

/// Asks the recorded cluster who a request is from, and what that user may do.
final class RecorderUsers: Sendable {
    typealias User = AuthorizationV1.SubjectAccessReviewSpec

    private static let loginTime: Duration = .seconds(300)
    private static let loginsMax: Int = 1_000

    private let api: ObjectClient
    private let logins: Mutex<[String: (user: User, end: ContinuousClock.Instant)]> = Mutex([:])

    init(_ api: ObjectClient) { self.api = api }

    /// - Parameter login: the value of `RecorderLink.header`.
    /// - Returns: the user's part of a SubjectAccessReview.
    func user(of login: String?) async throws(APIFailure) -> User {
        let unknown = APIFailure(
            RecorderLink.loginRequired, .unknown, "the recorder does not know this login")
        guard let parts = login?.split(separator: "."), parts.count == 2,
            let version = UInt64(parts[1]), version > 0
        else { throw unknown }
        let name: String = RecorderLink.loginName(parts[0])
        if let known = logins.withLock({ $0[name] }), known.end > .now { return known.user }
        let request: JSON?
        do {
            // It may be gone by now. The compaction of that version ends the login.
            let query: String =
                "?resourceVersionMatch=Exact&resourceVersion=\(version)&fieldSelector=metadata.name%3D\(name)"
            request = try await api.call(APIRequest("GET", RecorderLink.logins + query))["items"][0]
        } catch {
            throw error.code == 410 ? unknown : error
        }
        let signing = CertificatesV1.CertificateSigningRequest(request ?? .null)
        guard let username = signing.spec[optional: \.username] else { throw unknown }
        let user = User.with {
            $0.user = username
            $0[optional: \.uid] = signing.spec[optional: \.uid]
            $0[optional: \.groups] = signing.spec[optional: \.groups]
            $0.extra = signing.spec.extra
        }
        logins.withLock {
            if $0.count >= Self.loginsMax { $0 = [:] }
            $0[name] = (user, .now + Self.loginTime)
        }
        return user
    }

    func allows(_ user: User, _ access: AccessAttributes) async throws(APIFailure) -> Bool {
        var review = AuthorizationV1.SubjectAccessReview.with { $0.spec = user }
        review.spec.resourceAttributes = AuthorizationV1.ResourceAttributes.with {
            $0.verb = access.verb
            $0.group = access.group
            $0.resource = access.resource
            $0.namespace = access.namespace
            $0.name = access.name
        }
        review.json = try await api.call(
            APIRequest(
                "POST", "/apis/authorization.k8s.io/v1/subjectaccessreviews",
                contentType: "application/json", body: review.json.encoded))
        return review.status.allowed
    }
}
