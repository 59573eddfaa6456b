internal import Objects
package import ResourceModel

/// A namespace for a team, with the objects that keep the team inside it.
package struct TenantDraft: Sendable {
    package let name: String
    package var role: String = "edit"
    /// Entries `RESOURCE=QUANTITY` that replace or extend the default quota.
    package var quota: [String] = []

    /// Load balancers and node ports open ports of the nodes. The counts bound the tenant's share of
    /// the store.
    private static let defaultQuota: JSON = [
        "requests.cpu": "4", "requests.memory": "8Gi", "limits.memory": "16Gi",
        "requests.storage": "100Gi", "pods": "50", "persistentvolumeclaims": "20", "services": "50",
        "configmaps": "100", "secrets": "100", "services.loadbalancers": "0",
        "services.nodeports": "0",
    ]
    /// The name of each object in the namespace.
    private static let objectName: String = "tenant"

    package init(name: String) { self.name = name }

    /// The binding comes last: no user gets in before the limits are there.
    package func objects(for subjects: Draft.Subjects) throws(DraftFailure) -> [JSON] {
        guard NameRule.dns1123Label.allows(name) else {
            throw DraftFailure(
                "invalid tenant name \(GoText.quoted(name)): expected at most 63 lower-case "
                    + "letters, digits and '-'")
        }
        let people: [String] = subjects.users + subjects.groups + subjects.serviceAccounts
        guard !people.isEmpty, !people.contains("") else {
            throw DraftFailure("name the tenant's users with --user, --group or --serviceaccount")
        }
        let namespace: JSON = CoreV1.Namespace.named(name) {
            $0.metadata.labels = ["pod-security.kubernetes.io/enforce": "restricted"]
        }
        let limits = CoreV1.LimitRangeItem.with {
            $0.type = "Container"
            $0.defaultRequest = ResourceAmounts(["cpu": "100m", "memory": "128Mi"])
            $0.default = ResourceAmounts(["memory": "1Gi"])
        }
        let inside: [JSON] = [
            // The quantities stay as the user has spelt them.
            Draft.object("v1", "ResourceQuota", Self.objectName).with([
                "spec": ["hard": try hardLimits()]
            ]),
            CoreV1.LimitRange.named(Self.objectName) { $0.spec.limits = [limits] },
            NetworkingV1.NetworkPolicy.named(Self.objectName) { $0.spec = Self.policy },
            try Draft.roleBinding(
                Self.objectName, isForCluster: false, role: ("ClusterRole", role), subjects),
        ]
        return [namespace]
            + inside.map { object in
                var placed = Resource(object)
                placed.metadata.namespace = name
                return placed.json
            }
    }

    /// How a NetworkPolicy names what comes through an Ingress (docs/guides/NETWORKING.md).
    private static let ingress = NetworkingV1.NetworkPolicyPeer.with {
        $0.namespaceSelector = .with {
            $0.matchLabels = ["kubernetes.io/metadata.name": "kube-system"]
        }
        $0.podSelector = .with { $0.matchLabels = ["app.kubernetes.io/name": "keelson-ingress"] }
    }
    private static let policy = NetworkingV1.NetworkPolicySpec.with {
        $0.podSelector = .init(.emptyObject)
        $0.policyTypes = ["Ingress"]
        $0.ingress = [
            .with { $0.from = [.with { $0.podSelector = .init(.emptyObject) }, ingress] }
        ]
    }

    private func hardLimits() throws(DraftFailure) -> JSON {
        var hard: JSON = Self.defaultQuota
        for entry in quota {
            let parts: [String] = entry.split(separator: "=").map(String.init)
            guard parts.count == 2, !parts[1].hasPrefix("-"),
                (try? Quantity(parsing: parts[1])) != nil
            else {
                throw DraftFailure(
                    "invalid --quota \(GoText.quoted(entry)): expected RESOURCE=QUANTITY, such as "
                        + "requests.cpu=8")
            }
            let isShort: Bool = ["cpu", "memory"].contains(parts[0])
            hard[(isShort ? "requests." : "") + parts[0]] = .string(parts[1])
        }
        return hard
    }
}
