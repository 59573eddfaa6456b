internal import Authorization
internal import Objects
internal import Primitives
package import ResourceModel

/// Questions that are asked by creating an object which is answered and forgotten.
package struct Reviews: Sendable {
    let decoder: RequestDecoder
    let authorizer: Authorizer
    let authenticator: Authenticator

    /// The groups whose resources are such questions.
    static let groups: Set = ["authentication.k8s.io", "authorization.k8s.io"]

    /// Answers a question.
    func review(_ call: ResourceCall) async throws(APIFailure) -> Answer {
        guard case .object? = Negotiation(call.request.header("accept")).form(includeObject: .none)
        else {
            throw .notAcceptable(["application/json"])
        }
        let options = try WriteOptions(call.request, type: "CreateOptions")
        var object = try decoder.object(of: call, options).object
        switch call.kind.kind {
        case "SelfSubjectReview":
            object[as: AuthenticationV1.SelfSubjectReview.self].status = .with {
                $0.userInfo = .init(Self.describe(call.user))
            }
        case "SelfSubjectAccessReview", "SubjectAccessReview", "LocalSubjectAccessReview":
            // The three kinds share the fields that they have.
            var review = AuthorizationV1.SubjectAccessReview(object)
            let isSelf: Bool = call.kind.kind == "SelfSubjectAccessReview"
            review.status = try await decide(
                review.spec, isSelf ? call.user : try Self.subject(review.spec, call))
            object = review.json
        case "TokenReview":
            var review = AuthenticationV1.TokenReview(object)
            review.status = .init(try await authenticator.reviewToken(review.spec.json))
            object = review.json
        case "SelfSubjectRulesReview":
            var review = AuthorizationV1.SelfSubjectRulesReview(object)
            review.status = try await rules(of: call.user, in: review.spec.namespace)
            object = review.json
        default: throw .methodNotAllowed(call.kind, "create")
        }
        return Answer(status: 201, body: object.encoded + [UInt8(ascii: "\n")])
    }

    /// Of whom an access review speaks; a local one speaks of its own namespace alone.
    private static func subject(
        _ spec: AuthorizationV1.SubjectAccessReviewSpec, _ call: ResourceCall
    ) throws(APIFailure) -> UserInfo {
        let user = UserInfo(name: spec.user, groups: spec.groups)
        var errors: [FieldError] = []
        if user.name.isEmpty, spec.groups.isEmpty {
            errors.append(
                .invalid("spec.user", "", "at least one of user or group must be specified"))
        }
        if call.kind.isNamespaced {
            let namespace = spec.resourceAttributes.namespace
            if namespace.isEmpty || namespace != call.address.namespace {
                errors.append(
                    .invalid(
                        "spec.resourceAttributes.namespace", .string(namespace),
                        "must match metadata.namespace"))
            }
        }
        guard errors.isEmpty else { throw .invalid(call.kind, "", errors) }
        return user
    }

    /// A user as reviews show one.
    package static func describe(_ user: UserInfo) -> JSON {
        AuthenticationV1.UserInfo.with {
            $0.username = user.name
            if !user.uid.isEmpty { $0.uid = user.uid }
            $0.groups = user.groups
            $0.extra = user.extra
        }.json
    }

    private func decide(
        _ spec: AuthorizationV1.SubjectAccessReviewSpec, _ user: UserInfo
    ) async throws(APIFailure) -> AuthorizationV1.SubjectAccessReviewStatus {
        let decision: AccessDecision
        if case let resource = spec.resourceAttributes, !resource.isAbsent {
            decision = try await authorizer.decide(
                AccessAttributes(
                    verb: resource.verb, group: resource.group, version: resource.version,
                    resource: resource.resource, subresource: resource.subresource,
                    namespace: resource.namespace, name: resource.name),
                by: user)
        } else if case let page = spec.nonResourceAttributes, !page.isAbsent {
            decision = try await authorizer.decide(
                AccessAttributes(verb: page.verb, path: page.path), by: user)
        } else {
            throw .badRequest(
                "exactly one of nonResourceAttributes or resourceAttributes must be specified")
        }
        return .with {
            $0.allowed = decision.isAllowed
            if !decision.reason.isEmpty { $0.reason = decision.reason }
        }
    }

    /// What a user may do in a namespace, as `decide` would answer.
    private func rules(
        of user: UserInfo, in namespace: String
    ) async throws(APIFailure) -> AuthorizationV1.SubjectRulesReviewStatus {
        var rules = DefaultRoles.all
        var problem = ""
        if !user.isMaster {
            let found = try await authorizer.policy()
                .rules(of: user.name, in: user.groups, at: namespace)
            rules = DefaultRoles.forEverybody + found.rules
            problem = found.problem
        }
        var known: Set<PolicyRule> = []
        let uses = rules.filter { $0.nonResourceURLs.isEmpty && known.insert($0).inserted }
        return .with {
            $0.resourceRules = uses.map { .init($0.json) }
            $0.nonResourceRules = Self.addresses(in: rules).map { .init($0.json) }
            $0.incomplete = false
            if !problem.isEmpty { $0.evaluationError = problem }
        }
    }

    /// The rules for addresses. Several roles give the same ones, which are told once.
    private static func addresses(in rules: [PolicyRule]) -> [PolicyRule] {
        var found: [PolicyRule] = []
        for rule in rules where !rule.nonResourceURLs.isEmpty {
            guard let index = found.firstIndex(where: { $0.verbs == rule.verbs }) else {
                found.append(rule)
                continue
            }
            let more = rule.nonResourceURLs.filter { !found[index].nonResourceURLs.contains($0) }
            found[index].nonResourceURLs += more
        }
        return found
    }
}
