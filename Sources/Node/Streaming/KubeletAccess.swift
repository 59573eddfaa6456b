internal import APIClient
internal import APIServer
internal import Objects
internal import Primitives
internal import ResourceModel

/// Decides who may read a node's pages, as a kubelet in webhook mode does: the API server reviews
/// the token, and then the verb `get` on a subresource of the Node.
actor KubeletAccess {
    private enum Verdict {
        case allowed
        case refused(APIFailure)
    }

    private static let verdictsMax: Int = 1_000
    /// Beyond it requests get 429, so that strangers cannot flood the API server through a node.
    private static let reviewsMax: Int = 16

    private let node: String
    private let client: ObjectClient
    private let surroundings: ServerEnvironment
    /// By subresource and credential.
    private var verdicts: [Bytes: (verdict: Verdict, endNanoseconds: Int64)] = [:]
    private var reviews: Int = 0

    init(node: String, client: ObjectClient, surroundings: ServerEnvironment) {
        self.node = node
        self.client = client
        self.surroundings = surroundings
    }

    /// The subresources of which one must be allowed, for the first segment of a path.
    static func subresources(of page: String?) -> [String] {
        switch page {
        case "metrics": ["metrics"]
        case "stats": ["stats"]
        case "logs": ["log"]
        case let page? where ["healthz", "pods", "configz"].contains(page): [page, "proxy"]
        default: ["proxy"]
        }
    }

    /// - Parameter certified: the user of the client's certificate, if it showed a valid one.
    func require(_ request: HTTPRequest, certified: UserInfo?) async throws(APIFailure) {
        if certified?.isMaster == true { return }
        let credential: Bytes? =
            certified == nil
            ? request.bearerToken.map { [0] + Bytes($0.utf8) } : request.peerCertificate
        guard let credential, credential.count <= 16 << 10 else { throw .unauthorized }
        let subresources: [String] = Self.subresources(of: request.segments.first)
        let key: Bytes = Bytes(subresources[0].utf8) + credential
        let now: Int64 = surroundings.monotonic()
        var verdict: Verdict? = verdicts[key].flatMap { $0.endNanoseconds > now ? $0.verdict : nil }
        if verdict == nil {
            guard reviews < Self.reviewsMax else { throw .busy }
            reviews += 1
            defer { reviews -= 1 }
            let found: Verdict = try await review(request, certified, subresources)
            let seconds: Int64 = if case .allowed = found { 60 } else { 5 }
            verdicts = verdicts.filter { $0.value.endNanoseconds > now }
            if verdicts.count < Self.verdictsMax {
                verdicts[key] = (found, now + seconds * 1_000_000_000)
            }
            verdict = found
        }
        if case .refused(let failure) = verdict { throw failure }
    }

    private func review(_ request: HTTPRequest, _ certified: UserInfo?, _ subresources: [String])
        async throws(APIFailure) -> Verdict
    {
        var user = AuthenticationV1.UserInfo(certified.map(Reviews.describe) ?? .null)
        if certified == nil {
            let review: AuthenticationV1.TokenReview = try await create(
                .with { $0.spec.token = request.bearerToken ?? "" })
            guard review.status.authenticated else { return .refused(.unauthorized) }
            user = review.status.user
        }
        for subresource in subresources {
            let review = AuthorizationV1.SubjectAccessReview.with {
                $0.spec.user = user.username
                $0.spec.uid = user.uid
                $0.spec.groups = user.groups
                $0.spec.extra = user.extra
                $0.spec.resourceAttributes = .with {
                    $0.verb = "get"
                    $0.version = "v1"
                    $0.resource = "nodes"
                    $0.subresource = subresource
                    $0.name = node
                }
            }
            if try await create(review).status.allowed { return .allowed }
        }
        return .refused(
            APIFailure(
                403, .forbidden,
                "Forbidden (user=\(user.username), verb=get, resource=nodes, "
                    + "subresource(s)=[\(subresources.joined(separator: " "))])"))
    }

    private func create<Review: BuiltInKind>(_ review: Review) async throws(APIFailure) -> Review {
        let kind: String = Review.groupVersionKind.kind
        let request = APIRequest(
            "POST", "/apis/\(Review.groupVersionKind.groupVersion)/\(kind.lowercased())s",
            contentType: "application/json", body: review.json.encoded)
        do {
            return Review(try await client.call(request))
        } catch {
            throw .serviceUnavailable("the node cannot create a \(kind): \(error.message)")
        }
    }
}
