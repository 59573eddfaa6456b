internal import Primitives
package import ResourceModel

/// Kubernetes' `audit.k8s.io/v1` Policy: the first rule that matches a request says what is logged.
package struct AuditPolicy: Sendable {
    package enum Level: Int, Sendable {
        case none, metadata, request, requestResponse

        package static let names: [String] = ["None", "Metadata", "Request", "RequestResponse"]
    }

    package struct Decision: Equatable, Sendable {
        package var level: Level
        package var omittedStages: [String] = []
        package var omitsManagedFields: Bool = false
    }

    /// Without a policy file: one event for each request.
    package static let standard: AuditPolicy = AuditPolicy(
        checked: ["omitStages": ["RequestReceived"], "rules": [["level": "Metadata"]]])

    private static let stages: ConfigurationSchema = .list(
        .oneOf(["RequestReceived", "ResponseStarted", "ResponseComplete", "Panic"]))
    private static let ruleShape: ConfigurationSchema = .object(
        [
            "level": .oneOf(Level.names), "users": .list(.string), "userGroups": .list(.string),
            "verbs": .list(.string), "namespaces": .list(.string),
            "nonResourceURLs": .list(.string), "omitStages": stages, "omitManagedFields": .bool,
            "resources": .list(
                .object([
                    "group": .string, "resources": .list(.string), "resourceNames": .list(.string),
                ])),
        ], required: ["level"])
    private static let shape: ConfigurationSchema = .object(
        [
            "apiVersion": .oneOf(["audit.k8s.io/v1"]), "kind": .oneOf(["Policy"]), "metadata": .any,
            "rules": .list(ruleShape), "omitStages": stages, "omitManagedFields": .bool,
        ], required: ["apiVersion", "kind", "rules"])
    /// Their bodies hold credentials, which no policy brings into the log.
    private static let confidential: Set<String> = [
        "/secrets", "/serviceaccounts/token", "authentication.k8s.io/tokenreviews",
    ]

    private let policy: JSON

    private init(checked policy: JSON) { self.policy = policy }

    package init(_ policy: JSON) throws(ConfigurationProblem) {
        try Self.shape.check(policy)
        for (index, rule) in (policy["rules"].arrayValue ?? []).enumerated() {
            try Self.check(rule, at: "rules[\(index)]")
        }
        self.policy = policy
    }

    package func decide(_ request: AccessAttributes, user: String, groups: [String]) -> Decision {
        let rule: JSON? = policy["rules"].arrayValue?.first {
            Self.matches($0, request, user: user, groups: groups)
        }
        let rank: Int = Level.names.firstIndex(of: rule["level"].stringValue ?? "") ?? 0
        let hidesBodies: Bool =
            rank > Level.metadata.rawValue
            && (request.resource.isEmpty
                || Self.confidential.contains("\(request.group)/\(request.qualifiedResource)"))
        return Decision(
            level: hidesBodies ? .metadata : Level(rawValue: rank) ?? .none,
            omittedStages: Self.texts(policy["omitStages"]) + Self.texts(rule["omitStages"]),
            omitsManagedFields: rule["omitManagedFields"].boolValue
                ?? policy["omitManagedFields"].boolValue ?? false)
    }

    private static func check(_ rule: JSON, at path: String) throws(ConfigurationProblem) {
        let urls: [String] = texts(rule["nonResourceURLs"])
        if !urls.isEmpty, isForResources(rule) {
            throw ConfigurationProblem(path, "a rule is for resources or nonResourceURLs, not both")
        }
        for url in urls
        where url != "*" && (!BytePath(url).isAbsolute || url.dropLast().contains("*")) {
            throw ConfigurationProblem(
                path + ".nonResourceURLs", "\(GoText.quoted(url)) must be a path, with * only last")
        }
        for entry in rule["resources"].arrayValue ?? [] {
            let group: String = entry["group"].stringValue ?? ""
            if !group.isEmpty, group != "*", !NameRule.dns1123Subdomain.allows(group) {
                throw ConfigurationProblem(
                    path + ".resources", "\(GoText.quoted(group)) is not an API group")
            }
            if !texts(entry["resourceNames"]).isEmpty, texts(entry["resources"]).isEmpty {
                throw ConfigurationProblem(path + ".resources", "resourceNames needs resources")
            }
        }
    }

    private static func matches(
        _ rule: JSON, _ request: AccessAttributes, user: String, groups: [String]
    ) -> Bool {
        // A rule for the server covers its child processes.
        let isChild: Bool = ["system:keelson-controllers", "system:keelson-node"].contains(user)
        guard admits(rule["users"], isChild ? [user, "system:keelson"] : [user]),
            admits(rule["userGroups"], groups),
            admits(rule["verbs"], [request.verb])
        else { return false }
        guard isForResources(rule) else {
            let urls: [String] = texts(rule["nonResourceURLs"])
            return urls.isEmpty
                || request.resource.isEmpty
                    && urls.contains {
                        $0.hasSuffix("*")
                            ? BytePath(request.path).starts(with: String($0.dropLast()))
                            : $0 == request.path
                    }
        }
        guard !request.resource.isEmpty, admits(rule["namespaces"], [request.namespace]) else {
            return false
        }
        let entries: [JSON] = rule["resources"].arrayValue ?? []
        let patterns: [String] =
            ["*", request.qualifiedResource, request.resource + "/*"]
            + (request.subresource.isEmpty ? [] : ["*/" + request.subresource])
        return entries.isEmpty
            || entries.contains {
                ["*", request.group].contains($0["group"].stringValue ?? "")
                    && admits($0["resources"], patterns)
                    && admits($0["resourceNames"], [request.name])
            }
    }

    private static func isForResources(_ rule: JSON) -> Bool {
        ["resources", "namespaces"].contains { rule[$0].arrayValue?.isEmpty == false }
    }

    /// An empty list admits everything.
    private static func admits(_ list: JSON?, _ values: [String]) -> Bool {
        guard let items = list.arrayValue, !items.isEmpty else { return true }
        return values.contains { items.contains(.string($0)) }
    }

    private static func texts(_ list: JSON?) -> [String] {
        (list.arrayValue ?? []).compactMap(\.stringValue)
    }
}
