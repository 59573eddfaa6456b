internal import Objects
internal import ResourceModel

extension Findings {
    private static let podResources: [String] =
        ["pods"] + ["cpu", "memory"].flatMap { [$0, "requests." + $0, "limits." + $0] }
    /// The built-in resources that each scope can count.
    private static let scopedResources: [String: [String]] = [
        "BestEffort": ["pods"],
        "VolumeAttributesClass": ["persistentvolumeclaims", "requests.storage"],
    ]
    private static let opposites: [[String]] = [
        ["BestEffort", "NotBestEffort"], ["Terminating", "NotTerminating"],
    ]

    /// A quota whose scopes can match nothing limits nothing.
    mutating func quotaScopes(_ spec: JSON?) {
        let expressions: [CoreV1.ScopedResourceSelectorRequirement] =
            CoreV1.ResourceQuotaSpec(spec ?? .null).scopeSelector?.matchExpressions ?? []
        let quota = CoreV1.ResourceQuotaSpec(spec ?? .null)
        let resources: [String] = quota[raw: \.hard].entries.map(\.name).filter {
            !$0.contains("/")
        }
        let selectorPath: String = "spec.scopeSelector.matchExpressions"
        for (path, value, scopes) in [
            ("spec.scopes", quota[raw: \.scopes], quota.scopes),
            (selectorPath, quota.scopeSelector?.json, expressions.map(\.scopeName)),
        ] {
            for scope in scopes
            where !resources.allSatisfy((Self.scopedResources[scope] ?? Self.podResources).contains)
            {
                invalid(path, value, "unsupported scope applied to resource")
            }
            for pair in Self.opposites where pair.allSatisfy(scopes.contains) {
                invalid(path, value, "conflicting scopes")
            }
        }
        for expression in expressions
        where !["PriorityClass", "VolumeAttributesClass"].contains(expression.scopeName)
            && expression.operator != "Exists"
        {
            invalid(
                selectorPath + ".operator", .string(expression.operator),
                "must be 'Exists' for the scope \(expression.scopeName)")
        }
    }
}
