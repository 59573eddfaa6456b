internal import KeelsonObjectModel
internal import Kinds
internal import ResourceModel

/// What one server's flags say of ClusterSettings. A flag is written to the object when it is new or has
/// changed; otherwise the object holds.
package struct ServerSeed: Sendable {
    private static let fields: [String] = [
        "network", "authentication", "encryptionKeys", "registryMirrors",
    ]

    package let server: String
    package var flags = ClusterV1alpha1.ClusterSettingsSpec(.emptyObject)

    package init(server: String) { self.server = server }

    /// - Parameter servers: the names of those that the cluster has now.
    package func applied(to given: ClusterSettings, servers: Set<String>) -> ClusterSettings {
        var settings: ClusterSettings = given
        var seeds: [ClusterV1alpha1.Seed] = given.status.seeds
        for field in Self.fields {
            let value: JSON? = flags.json[field]
            let before: JSON? = seeds.first { $0.server == server && $0.field == field }?.value
            guard value != before else { continue }
            seeds.removeAll { $0.server == server && $0.field == field }
            let others: [ClusterV1alpha1.Seed] = seeds.filter { $0.field == field }
            if let value {
                // A server that joins with the flags of the others does not undo an edit of the object.
                if before != nil || !others.contains(where: { $0.value == value }) {
                    settings.spec.json[field] = value
                }
                seeds.append(
                    .with {
                        $0.server = server
                        $0.field = field
                        $0.value = value
                    })
            } else if !others.contains(where: { $0.value == before && servers.contains($0.server) })
            {
                // The setting ends with the last flag that asked for it.
                if settings.spec.json[field] == before { settings.spec.json[field] = nil }
                seeds.removeAll { $0.field == field && $0.value == before }
            }
        }
        if seeds.map(\.json) != given.status.seeds.map(\.json) { settings.status.seeds = seeds }
        return settings
    }

    package func isAuthenticationOverridden(by spec: ClusterV1alpha1.ClusterSettingsSpec) -> Bool {
        flags.authentication != nil && flags.authentication != spec.authentication
    }

    /// What the object asks and this server cannot do, each with its remedy.
    package func unmet(_ spec: ClusterV1alpha1.ClusterSettingsSpec) -> [String] {
        var problems: [String] = []
        let missing: [String] = spec.encryptionKeys.filter { !flags.encryptionKeys.contains($0) }
        if !missing.isEmpty {
            problems.append(
                "it lacks the encryption key \(missing.joined(separator: ", ")) of ClusterSettings: restart it with "
                    + "the --encryption-provider-config of the other servers, or correct spec.encryptionKeys"
            )
        }
        let (wanted, own) = (spec.network, flags.network)
        let ranges: [(flag: String, wanted: String, own: String)] = [
            ("--cluster-cidr", wanted.clusterCIDR, own.clusterCIDR),
            ("--service-cidr", wanted.serviceCIDR, own.serviceCIDR),
            (
                "--node-cidr-mask-size",
                wanted.nodeCIDRMaskSize == 0 ? "" : "\(wanted.nodeCIDRMaskSize)",
                "\(own.nodeCIDRMaskSize)"
            ),
        ]
        let changes: [String] = ranges.filter { !$0.wanted.isEmpty && $0.wanted != $0.own }.map {
            "\($0.flag) \($0.wanted)"
        }
        if !changes.isEmpty {
            problems.append(
                "it runs on other ranges than spec.network of ClusterSettings: change that back, or restart the "
                    + "servers with --runtime containerd --migrate-network "
                    + changes.joined(separator: " "))
        }
        return problems
    }
}

extension ClusterV1alpha1.ClusterSettings {
    /// After a restore, a flag that a server lacks has not been taken away: its machine may be a new one. The values
    /// stay on record under a name that no server has, so that the old flags do not undo an edit of the object either.
    package mutating func detachSeeds() {
        var seeds: [ClusterV1alpha1.Seed] = []
        for var seed in status.seeds {
            // The network and the encryption keys take effect only through flags.
            if ["authentication", "registryMirrors"].contains(seed.field) {
                seed.server = "(backup)"
            }
            if !seeds.contains(where: { $0.json == seed.json }) { seeds.append(seed) }
        }
        if !seeds.isEmpty { status.seeds = seeds }
    }

    /// Nodes follow an annotation of `kube-system`. Whichever of it and the object has changed decides.
    package func podRouting(annotated: String) -> String {
        let isAnnotationNew: Bool = !status.podRouting.isEmpty && annotated != status.podRouting
        return isAnnotationNew || spec.podRouting.isEmpty ? annotated : spec.podRouting
    }
}
