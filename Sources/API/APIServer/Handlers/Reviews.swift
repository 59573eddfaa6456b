internal import Authorization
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
        guard case .object? = Negotiation(call.request.header("accept")).form(includeObject: .none) else {
            throw .notAcceptable(["application/json"])
        }
        let options = try WriteOptions(call.request, type: "CreateOptions")
        var object = try decoder.object(of: call, options).object
        switch call.kind.kind {
        case "SelfSubjectReview": object["status"] = ["userInfo": Self.describe(call.user)]
        case "SelfSubjectAccessReview":
            object["status"] = try await decide(object["spec"], call.user)
        case "SubjectAccessReview", "LocalSubjectAccessReview":
            object["status"] = try await decide(object["spec"], try Self.subject(object, call))
        case "TokenReview": object["status"] = try await authenticator.reviewToken(object["spec"])
        case "SelfSubjectRulesReview":
            object["status"] = try await rules(
                of: call.user, in: object["spec"]["namespace"].stringValue ?? "")
        default: throw .methodNotAllowed(call.kind, "create")
        }
        return Answer(status: 201, body: object.encoded + [UInt8(ascii: "\n")])
    }

    /// Of whom an access review speaks; a local one speaks of its own namespace alone.
    private static func subject(
        _ object: JSON, _ call: ResourceCall
    ) throws(APIFailure) -> UserInfo {
        let spec = object["spec"]
        let groups = (spec["groups"].arrayValue ?? []).compactMap(\.stringValue)
        let user = UserInfo(name: spec["user"].stringValue ?? "", groups: groups)
        var errors: [FieldError] = []
        if user.name.isEmpty, groups.isEmpty {
            errors.append(
                .invalid("spec.user", "", "at least one of user or group must be specified"))
        }
        if call.kind.isNamespaced {
            let namespace = spec["resourceAttributes"]["namespace"].stringValue ?? ""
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
        var info: JSON = ["username": .string(user.name)]
        if !user.uid.isEmpty { info["uid"] = .string(user.uid) }
        info["groups"] = .array(user.groups.map { .string($0) })
        if let extra = user.extra { info["extra"] = extra }
        return info
    }

    private func decide(_ spec: JSON?, _ user: UserInfo) async throws(APIFailure) -> JSON {
        func text(_ json: JSON?, _ name: String) -> String { json[name].stringValue ?? "" }
        let decision: AccessDecision
        if let resource = spec["resourceAttributes"] {
            decision = try await authorizer.decide(
                AccessAttributes(
                    verb: text(resource, "verb"), group: text(resource, "group"),
                    version: text(resource, "version"), resource: text(resource, "resource"),
                    subresource: text(resource, "subresource"),
                    namespace: text(resource, "namespace"), name: text(resource, "name")),
                by: user)
        } else if let page = spec["nonResourceAttributes"] {
            decision = try await authorizer.decide(
                AccessAttributes(verb: text(page, "verb"), path: text(page, "path")), by: user)
        } else {
            throw .badRequest(
                "exactly one of nonResourceAttributes or resourceAttributes must be specified")
        }
        var status: JSON = ["allowed": .bool(decision.isAllowed)]
        if !decision.reason.isEmpty { status["reason"] = .string(decision.reason) }
        return status
    }

    /// What a user may do in a namespace, as `decide` would answer.
    private func rules(
        of user: UserInfo, in namespace: String
    ) async throws(APIFailure) -> JSON {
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
        var status: JSON = [
            "resourceRules": .array(uses.map(\.json)),
            "nonResourceRules": .array(Self.addresses(in: rules).map(\.json)),
            "incomplete": false,
        ]
        if !problem.isEmpty { status["evaluationError"] = .string(problem) }
        return status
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
