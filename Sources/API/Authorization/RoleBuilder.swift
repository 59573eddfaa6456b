package import Objects
package import ResourceModel

/// The parts of RBAC's objects.
package enum RoleBuilder {
    /// - Parameters: lists are words with spaces between them.
    package static func rule(
        _ verbs: String, _ resources: String, in group: String = "", named: String = ""
    )
        -> RbacV1.PolicyRule
    {
        func list(_ words: String) -> [String] { words.split(separator: " ").map(String.init) }
        var rule = RbacV1.PolicyRule.with {
            $0.apiGroups = [group]
            $0.resources = list(resources)
            $0.verbs = list(verbs)
        }
        if !named.isEmpty { rule.resourceNames = list(named) }
        return rule
    }

    /// A Role, or without a namespace a ClusterRole.
    package static func role(_ name: String, in namespace: String?, _ rules: [RbacV1.PolicyRule])
        -> JSON
    {
        namespace == nil
            ? RbacV1.ClusterRole.named(name) { $0.rules = rules }
            : RbacV1.Role.named(name, in: namespace) { $0.rules = rules }
    }

    /// Grants the role that has the same name and namespace.
    package static func binding(
        _ name: String, in namespace: String?, to subjects: [RbacV1.Subject]
    ) -> JSON {
        guard let namespace else {
            return RbacV1.ClusterRoleBinding.named(name) {
                $0.roleRef = reference("ClusterRole", name)
                $0.subjects = subjects
            }
        }
        return RbacV1.RoleBinding.named(name, in: namespace) {
            $0.roleRef = reference("Role", name)
            $0.subjects = subjects
        }
    }

    package static func reference(_ kind: String, _ name: String) -> RbacV1.RoleRef {
        .with {
            $0.apiGroup = "rbac.authorization.k8s.io"
            $0.kind = kind
            $0.name = name
        }
    }

    package static func account(_ name: String, in namespace: String) -> RbacV1.Subject {
        .with {
            $0.kind = "ServiceAccount"
            $0.name = name
            $0.namespace = namespace
        }
    }
}
