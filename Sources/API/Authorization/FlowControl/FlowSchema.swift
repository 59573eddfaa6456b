internal import Objects
internal import Primitives
internal import ResourceModel

/// Chooses requests for a priority level.
struct FlowSchema: Sendable {
    let name: String
    let level: String
    let precedence: Int64
    let distinguisher: String
    private let rules: [Rule]

    init(_ object: JSON) {
        let spec: FlowcontrolV1.FlowSchemaSpec = FlowcontrolV1.FlowSchema(object).spec
        name = object.name
        level = spec.priorityLevelConfiguration.name
        precedence = spec.matchingPrecedence == 0 ? 1_000 : Int64(spec.matchingPrecedence)
        distinguisher = spec.distinguisherMethod?.type ?? ""
        rules = spec.rules.map(Rule.init)
    }

    func matches(_ request: AccessAttributes, user: String, groups: [String]) -> Bool {
        rules.contains { rule in
            guard rule.subjects.contains(where: { $0.matches(user, groups) }) else { return false }
            return request.resource.isEmpty
                ? rule.paths.contains { $0.matches(request) }
                : rule.resources.contains { $0.matches(request) }
        }
    }
}

private struct Rule: Sendable {
    let subjects: [Subject]
    let resources: [ResourceRule]
    let paths: [PathRule]

    init(_ rule: FlowcontrolV1.PolicyRulesWithSubjects) {
        subjects = rule.subjects.map(Subject.init)
        resources = rule.resourceRules.map(ResourceRule.init)
        paths = rule.nonResourceRules.map(PathRule.init)
    }
}

private enum Subject: Sendable {
    case user(String)
    case userPrefix(String)
    case group(String)

    init(_ subject: FlowcontrolV1.Subject) {
        let account: FlowcontrolV1.ServiceAccountSubject? = subject.serviceAccount
        let name: String = subject.user?.name ?? subject.group?.name ?? account?.name ?? ""
        let prefix: String = account.map { "system:serviceaccount:\($0.namespace):" } ?? ""
        self =
            name == "*"
            ? .userPrefix(prefix) : subject.kind == "Group" ? .group(name) : .user(prefix + name)
    }

    func matches(_ user: String, _ groups: [String]) -> Bool {
        switch self {
        case .user(let name): user.utf8.elementsEqual(name.utf8)
        case .userPrefix(let prefix): user.utf8.starts(with: prefix.utf8)
        case .group(let name): groups.contains { $0 == name && $0.utf8.elementsEqual(name.utf8) }
        }
    }
}

/// A list of names, in which `*` stands for all.
private struct Choice: Sendable {
    let names: [String]
    private let isAll: Bool

    init(_ names: [String]) {
        self.names = names
        isAll = names.contains("*")
    }

    func has(_ name: @autoclosure () -> String) -> Bool { isAll || names.contains(name()) }
}

private struct ResourceRule: Sendable {
    let verbs: Choice
    let groups: Choice
    let resources: Choice
    let namespaces: Choice
    let isClusterScope: Bool

    init(_ rule: FlowcontrolV1.ResourcePolicyRule) {
        verbs = Choice(rule.verbs)
        groups = Choice(rule.apiGroups)
        resources = Choice(rule.resources)
        namespaces = Choice(rule.namespaces)
        isClusterScope = rule.clusterScope
    }

    func matches(_ request: AccessAttributes) -> Bool {
        verbs.has(request.verb) && groups.has(request.group)
            && resources.has(request.qualifiedResource)
            && (request.namespace.isEmpty ? isClusterScope : namespaces.has(request.namespace))
    }
}

private struct PathRule: Sendable {
    let verbs: Choice
    let paths: Choice

    init(_ rule: FlowcontrolV1.NonResourcePolicyRule) {
        verbs = Choice(rule.verbs)
        paths = Choice(rule.nonResourceURLs)
    }

    /// A path covers those below it, with or without a final `/*`.
    func matches(_ request: AccessAttributes) -> Bool {
        guard verbs.has(request.verb) else { return false }
        return paths.has(request.path)
            || paths.names.contains { pattern in
                let stem: String = pattern.hasSuffix("*") ? String(pattern.dropLast()) : pattern
                return BytePath(request.path)
                    .starts(with: BytePath(stem).hasTrailingSlash ? stem : stem + "/")
            }
    }
}
