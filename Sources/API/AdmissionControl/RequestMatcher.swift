internal import Objects
internal import ResourceModel

/// The rules and selectors with which a webhook, a policy or a binding chooses requests.
package struct RequestMatcher: Sendable {
    /// Nil matches every resource.
    private let rules: [JSON]?
    private let exclusions: [JSON]
    private let isExact: Bool
    private let namespaces: LabelSelector?
    private let objects: LabelSelector?

    init(_ json: JSON?, rules: [JSON]?) {
        self.rules = rules
        let match = AdmissionregistrationV1.MatchResources(json ?? .null)
        exclusions = match.excludeResourceRules.map(\.json)
        isExact = match.matchPolicy == "Exact"
        // A selector that cannot be read must not switch a check off: it matches everything.
        namespaces = match.namespaceSelector.flatMap { try? LabelSelector(object: $0.json) }
        objects = match.objectSelector.flatMap { try? LabelSelector(object: $0.json) }
    }

    /// The API version in which the request matches; nil if it does not.
    package func version(matching request: AdmissionRequest) -> String? {
        let versions: [String] =
            [request.resource.version] + (isExact ? [] : request.equivalentVersions)
        func first(in rules: [JSON]) -> String? {
            versions.first { version in rules.contains { Self.matches(.init($0), request, version) }
            }
        }
        guard let version = rules == nil ? versions[0] : first(in: rules ?? []),
            first(in: exclusions) == nil
        else { return nil }
        let namespace: JSON? =
            request.isCore("namespaces")
            ? request.object ?? request.oldObject : request.namespaceObject
        if let namespace, namespaces?.matches(Resource(namespace).labels) == false {
            return nil
        }
        guard let objects, !objects.isEmpty else { return version }
        let isChosen: Bool = [request.object, request.oldObject].contains {
            $0["metadata"] != nil && objects.matches($0["metadata"]["labels"])
        }
        return isChosen ? version : nil
    }

    private static func matches(
        _ rule: AdmissionregistrationV1.NamedRuleWithOperations, _ request: AdmissionRequest,
        _ version: String
    )
        -> Bool
    {
        func has(_ list: [String], _ value: String) -> Bool {
            list.contains("*") || list.containsExactly(value)
        }
        guard has(rule.operations, request.operation.rawValue),
            has(rule.apiGroups, request.resource.group), has(rule.apiVersions, version),
            rule.scope != (request.namespace.isEmpty ? "Namespaced" : "Cluster"),
            rule.resourceNames.isEmpty || rule.resourceNames.containsExactly(request.name)
        else { return false }
        return rule.resources.contains { pattern in
            let resource: Substring = pattern.prefix { $0 != "/" }
            let subresource: Substring = pattern[resource.endIndex...].dropFirst()
            return (resource == "*" || resource == request.resource.resource)
                && (subresource == "*" || subresource == request.subresource)
        }
    }
}
