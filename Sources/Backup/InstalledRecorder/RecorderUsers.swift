internal import APIClient
internal import Authorization
internal import ClusterAccess
internal import ResourceModel
internal import Synchronization

/// Asks the recorded cluster who a request is from, and what that user may do.
final class RecorderUsers: Sendable {
    private static let loginTime: Duration = .seconds(300)
    private static let loginsMax: Int = 1_000

    private let api: ObjectClient
    private let logins: Mutex<[String: (user: JSON, end: ContinuousClock.Instant)]> = Mutex([:])

    init(_ api: ObjectClient) { self.api = api }

    /// - Parameter login: the value of `RecorderLink.header`.
    /// - Returns: the user's part of a SubjectAccessReview.
    func user(of login: String?) async throws(APIFailure) -> JSON {
        let unknown = APIFailure(
            RecorderLink.loginRequired, .unknown, "the recorder does not know this login")
        guard let parts = login?.split(separator: "."), parts.count == 2,
            let version = UInt64(parts[1]), version > 0
        else { throw unknown }
        let name: String = RecorderLink.loginName(parts[0])
        if let known = logins.withLock({ $0[name] }), known.end > .now { return known.user }
        let spec: JSON?
        do {
            // It may be gone by now. The compaction of that version ends the login.
            let query: String =
                "?resourceVersionMatch=Exact&resourceVersion=\(version)&fieldSelector=metadata.name%3D\(name)"
            spec = try await api.call(APIRequest("GET", RecorderLink.logins + query))["items"][0][
                "spec"]
        } catch {
            throw error.code == 410 ? unknown : error
        }
        guard let own = spec["username"] else { throw unknown }
        var user: JSON = ["user": own]
        for field in ["uid", "groups", "extra"] { user[field] = spec[field] }
        logins.withLock {
            if $0.count >= Self.loginsMax { $0 = [:] }
            $0[name] = (user, .now + Self.loginTime)
        }
        return user
    }

    func allows(_ user: JSON, _ access: AccessAttributes) async throws(APIFailure) -> Bool {
        var spec: JSON = user
        spec["resourceAttributes"] = [
            "verb": .string(access.verb), "group": .string(access.group),
            "resource": .string(access.resource),
            "namespace": .string(access.namespace), "name": .string(access.name),
        ]
        let review: JSON = ["spec": spec]
        return try await api.call(
            APIRequest(
                "POST", "/apis/authorization.k8s.io/v1/subjectaccessreviews",
                contentType: "application/json", body: review.encoded))["status"]["allowed"] == true
    }
}
