package import ResourceModel

/// Who may do what, as the roles and bindings of a cluster say: Kubernetes' RBAC. Objects go in as
/// they change, questions are answered from what is there. Rights are only ever given, never taken
/// away, so that an object that is missing or cannot be read allows less.
package struct AccessPolicy: Sendable {
    /// The kinds of objects, by their resources.
    package enum Source: String, Sendable, CaseIterable {
        case clusterRoles = "clusterroles"
        case roles
        case clusterRoleBindings = "clusterrolebindings"
        case roleBindings = "rolebindings"

        /// Whether its objects live in namespaces.
        package var isNamespaced: Bool { self == .roles || self == .roleBindings }
        var isOfBindings: Bool { self == .clusterRoleBindings || self == .roleBindings }
    }

    /// The API group of all four.
    package static let group = "rbac.authorization.k8s.io"

    private struct Role: Sendable {
        var rules: [PolicyRule]
        var labels: JSON?
        /// Select the roles whose rights are put together in this one; nil if it has its own.
        var selectors: [LabelSelector]?
    }

    private struct Binding: Sendable {
        var roleKind: String
        var roleName: String
        var holders: [Holder]
    }

    /// Somebody, and the namespace where they are given something; empty for the whole cluster.
    private struct Holder: Hashable, Sendable {
        var isGroup: Bool
        var name: ExactText
        var namespace: String
    }

    /// A binding and the subject in it, in words.
    private struct Grant: Sendable {
        var place: ExactText
        var subject: String
    }

    /// All by their places: NAME in the cluster, NAMESPACE/NAME in a namespace.
    private var roles: [ExactText: Role] = [:]
    private var bindings: [ExactText: Binding] = [:]
    private var grants: [Holder: [Grant]] = [:]
    /// The rights of cluster roles that put others' together.
    private var gathered: [ExactText: [PolicyRule]] = [:]

    /// Allows nothing.
    package init() {}
}

/// What goes in.
extension AccessPolicy {
    /// Takes in what has become of objects of a kind, by their places; nil for one that is gone.
    /// - Parameter isAll: there are no others.
    package mutating func take(
        _ objects: [(place: String, object: JSON?)], of source: Source, isAll: Bool = false
    ) {
        if isAll { forget(source) }
        for (place, object) in objects {
            if source.isOfBindings {
                setBinding(object, at: place.exact)
            } else {
                roles[place.exact] = object.map(Self.role)
            }
        }
        if source == .clusterRoles { gatherRights() }
    }

    private mutating func forget(_ source: Source) {
        func isOfSource(_ place: ExactText) -> Bool {
            Self.namespace(of: place).isEmpty != source.isNamespaced
        }
        if source.isOfBindings {
            for place in Array(bindings.keys) where isOfSource(place) { setBinding(nil, at: place) }
        } else {
            for place in Array(roles.keys) where isOfSource(place) { roles[place] = nil }
        }
    }

    private static func namespace(of place: ExactText) -> String {
        // By scalars: a slash and a combining mark behind it are one Character.
        let scalars: String.UnicodeScalarView = place.string.unicodeScalars
        return scalars.firstIndex(of: "/").map { String(scalars[..<$0]) } ?? ""
    }

    private static func role(_ object: JSON) -> Role {
        var selectors: [LabelSelector]?
        if let rule = object["aggregationRule"], !rule.isNull {
            let items = rule["clusterRoleSelectors"].arrayValue ?? []
            selectors = items.compactMap { item -> LabelSelector? in
                guard item.objectValue != nil else { return nil }
                // One that is no selector selects nothing.
                return try? LabelSelector(object: item)
            }
        }
        return Role(
            rules: (object["rules"].arrayValue ?? []).compactMap { PolicyRule($0) },
            labels: object["metadata"]["labels"], selectors: selectors)
    }

    private mutating func setBinding(_ object: JSON?, at place: ExactText) {
        for holder in bindings[place]?.holders ?? [] {
            grants[holder]?.removeAll { $0.place == place }
            if grants[holder]?.isEmpty == true { grants[holder] = nil }
        }
        bindings[place] = nil
        guard let object else { return }
        let namespace = Self.namespace(of: place)
        var holders: [Holder] = []
        for subject in object["subjects"].arrayValue ?? [] {
            guard let (holder, text) = Self.holder(subject, in: namespace) else { continue }
            holders.append(holder)
            grants[holder, default: []].append(Grant(place: place, subject: text))
        }
        bindings[place] = Binding(
            roleKind: object["roleRef"]["kind"].stringValue ?? "",
            roleName: object["roleRef"]["name"].stringValue ?? "", holders: holders)
    }

    private static func holder(
        _ subject: JSON, in namespace: String
    ) -> (Holder, text: String)? {
        guard let kind = subject["kind"].stringValue, let name = subject["name"].stringValue,
            !name.isEmpty
        else { return nil }
        switch kind {
        case "User", "Group":
            return (
                Holder(isGroup: kind == "Group", name: name.exact, namespace: namespace),
                "\(kind) \(GoText.quoted(name))"
            )
        case "ServiceAccount":
            let given = subject["namespace"].stringValue ?? ""
            let home = given.isEmpty ? namespace : given
            guard !home.isEmpty else { return nil }
            let user = "system:serviceaccount:\(home):\(name)"
            return (
                Holder(isGroup: false, name: user.exact, namespace: namespace),
                "\(kind) " + GoText.quoted("\(name)/\(home)")
            )
        default: return nil
        }
    }

    /// Puts the rights together of the roles that say by labels whose they have.
    private mutating func gatherRights() {
        let names = roles.keys.filter { Self.namespace(of: $0).isEmpty }.sorted()
        gathered = [:]
        for name in names where roles[name]?.selectors != nil {
            gathered[name] = rights(gatheredBy: name, among: names)
        }
    }

    /// What is selected may select others itself, also in a circle.
    private func rights(gatheredBy name: ExactText, among names: [ExactText]) -> [PolicyRule] {
        var rules: [PolicyRule] = []
        var known: Set<PolicyRule> = []
        var seen: Set<ExactText> = [name]
        var next = [name]
        while let name = next.popLast() {
            guard let role = roles[name] else { continue }
            guard let selectors = role.selectors else {
                for rule in role.rules where known.insert(rule).inserted { rules.append(rule) }
                continue
            }
            // Kubernetes lists the rules by selector, and then by the name of their role.
            var selected: [ExactText] = []
            for selector in selectors {
                for other in names where selector.matches(roles[other]?.labels) {
                    if seen.insert(other).inserted { selected.append(other) }
                }
            }
            next += selected.reversed()
        }
        return rules
    }
}

/// What is asked.
extension AccessPolicy {
    /// Whether somebody may do something, and by which binding.
    package func decide(
        _ request: AccessAttributes, by user: String, in groups: [String]
    ) -> AccessDecision {
        let resource = request.qualifiedResource
        var missing: [String] = []
        for grant in given(to: user, in: groups, at: request.namespace) {
            guard let binding = bindings[grant.place] else { continue }
            guard let rules = rules(of: binding, at: grant.place) else {
                missing.append(Self.absence(of: binding))
                continue
            }
            if rules.contains(where: { $0.allows(request, on: resource) }) {
                return AccessDecision(
                    isAllowed: true, reason: "RBAC: allowed by " + Self.text(binding, grant))
            }
        }
        return AccessDecision(isAllowed: false, reason: Self.problem(missing))
    }

    /// All rights that somebody has in a namespace, those in the whole cluster among them; without
    /// one only these.
    /// - Returns: the rights, and what is wrong with bindings; empty if all is well.
    package func rules(
        of user: String, in groups: [String], at namespace: String
    ) -> (rules: [PolicyRule], problem: String) {
        var found: [PolicyRule] = []
        var missing: [String] = []
        for grant in given(to: user, in: groups, at: namespace) {
            guard let binding = bindings[grant.place] else { continue }
            if let rules = rules(of: binding, at: grant.place) {
                found += rules
            } else {
                missing.append(Self.absence(of: binding))
            }
        }
        return (found, Self.problem(missing))
    }

    /// The rights that a role gives; nil if it is not there.
    /// - Parameter kind: `ClusterRole`, or `Role` for one of the namespace.
    package func rules(ofRole kind: String, _ name: String, at namespace: String) -> [PolicyRule]? {
        // Names have no slash: with one, it would be a place in some other namespace.
        guard !name.utf8.contains(UInt8(ascii: "/")) else { return nil }
        let place = kind == "ClusterRole" ? name : "\(namespace)/\(name)"
        return gathered[place.exact] ?? roles[place.exact]?.rules
    }

    /// The rights that one cluster role puts together, of all that there are.
    package static func rules(gatheredBy name: String, among clusterRoles: [JSON]) -> [PolicyRule] {
        var policy = AccessPolicy()
        for object in clusterRoles {
            policy.roles[ExactText(object["metadata"]["name"].stringValue ?? "")] = role(object)
        }
        return policy.rights(gatheredBy: name.exact, among: policy.roles.keys.sorted())
    }

    private func rules(of binding: Binding, at place: ExactText) -> [PolicyRule]? {
        rules(ofRole: binding.roleKind, binding.roleName, at: Self.namespace(of: place))
    }

    /// What is given in the whole cluster comes first.
    private func given(
        to user: String, in groups: [String], at namespace: String
    ) -> [Grant] {
        (namespace.isEmpty ? [""] : ["", namespace]).flatMap { place -> [Grant] in
            var found = grants[Holder(isGroup: false, name: user.exact, namespace: place)] ?? []
            for group in groups {
                found += grants[Holder(isGroup: true, name: group.exact, namespace: place)] ?? []
            }
            return found
        }
    }

    private static func text(_ binding: Binding, _ grant: Grant) -> String {
        let parts = grant.place.string.unicodeScalars.split(separator: "/", maxSplits: 1)
            .map { String($0) }
        let kind = parts.count == 2 ? "RoleBinding" : "ClusterRoleBinding"
        let name = GoText.quoted(parts.reversed().joined(separator: "/"))
        return "\(kind) \(name) of \(binding.roleKind) \(GoText.quoted(binding.roleName)) to "
            + grant.subject
    }

    private static func absence(of binding: Binding) -> String {
        "\(binding.roleKind.lowercased()).\(group) \(GoText.quoted(binding.roleName)) not found"
    }

    /// Several problems as Kubernetes joins them, each once.
    private static func problem(_ missing: [String]) -> String {
        var known: Set<String> = []
        let texts = missing.filter { known.insert($0).inserted }
        guard texts.count > 1 else { return texts.first.map { "RBAC: " + $0 } ?? "" }
        return "RBAC: [\(texts.joined(separator: ", "))]"
    }
}
