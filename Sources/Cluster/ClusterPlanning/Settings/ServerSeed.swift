internal import KeelsonObjectModel
internal import Kinds
internal import ResourceModel

/// What one server's flags say of ClusterSettings. An entry is written to the object when it is new or has
/// changed; otherwise the object holds.
package struct ServerSeed: Sendable {
    private static let fields: [String] = [
        "network", "authentication", "encryptionKeys", "registryMirrors", "disable",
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
            let (new, old) = (SettingEntries(field, value), SettingEntries(field, before))
            var entries = SettingEntries(field, settings.spec.json[field])
            for name in new.names + old.names where new[name] != old[name] {
                let others: [(index: Int, value: JSON)] = seeds.indices.compactMap { index in
                    seeds[index].field == field
                        ? SettingEntries(field, seeds[index].value)[name].map { (index, $0) } : nil
                }
                let live: [JSON] = others.filter { servers.contains(seeds[$0.index].server) }.map(
                    \.value)
                if let entry = new[name] {
                    // A server that joins with the flags of the others does not undo an edit of the object.
                    if old[name] != nil || !others.contains(where: { $0.value == entry }) {
                        entries[name] = entry
                    }
                } else if !live.contains(where: { $0 == old[name] }) {
                    // The entry ends with the last flag that asked for it.
                    if entries[name] == old[name] { entries[name] = live.last }
                    for (index, _) in others.filter({ $0.value == old[name] }) {
                        var rest = SettingEntries(field, seeds[index].value)
                        rest[name] = nil
                        seeds[index].value = rest.json
                    }
                }
            }
            if entries.json != SettingEntries(field, settings.spec.json[field]).json {
                settings.spec.json[field] = entries.json
            }
            seeds.append(
                .with {
                    $0.server = server
                    $0.field = field
                    $0.value = value
                })
            seeds.removeAll { $0.value == nil }
        }
        if seeds.map(\.json) != given.status.seeds.map(\.json) { settings.status.seeds = seeds }
        return settings
    }

    /// The entries of this server's flags that the object has with another value, or lacks.
    private func disagreements(_ spec: ClusterV1alpha1.ClusterSettingsSpec) -> [String] {
        [
            ("authentication", "--authentication-config or --oidc-*"),
            ("registryMirrors", "--registry-mirror"), ("disable", "--disable"),
        ].compactMap { field, flag in
            let (own, wanted) = (
                SettingEntries(field, flags.json[field]), SettingEntries(field, spec.json[field])
            )
            let names: [String] = own.names.filter { own[$0] != wanted[$0] }
            guard !names.isEmpty else { return nil }
            return
                "its \(flag) disagrees with spec.\(field) of ClusterSettings about \(names.joined(separator: ", ")): "
                + "restart it without that entry or with the cluster's value, or run: keelson edit clustersettings default"
        }
    }

    /// What the object asks and this server cannot do, each with its remedy.
    package func unmet(_ spec: ClusterV1alpha1.ClusterSettingsSpec) -> [String] {
        var problems: [String] = disagreements(spec)
        let missing: [String] = spec.encryptionKeys.filter { !flags.encryptionKeys.contains($0) }
        if !missing.isEmpty {
            problems.append(
                "it lacks the encryption key \(missing.joined(separator: ", ")) of ClusterSettings: restart it with "
                    + "the --encryption-provider-config of the other servers, or correct spec.encryptionKeys"
            )
        }
        let (wanted, own) = (spec.network, flags.network)
        for part in [BuiltInPart.dns, .serviceProxy, .podNetwork]
        where own.clusterCIDR.isEmpty && PublishedSettings(spec: spec.json).disabled.contains(part)
        {
            problems.append(
                "\(part.rawValue) cannot be turned off in loopback mode: remove it from --disable and from spec.disable of "
                    + "ClusterSettings, or restart the servers with --runtime containerd --migrate-network"
            )
        }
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
            if ["authentication", "registryMirrors", "disable"].contains(seed.field) {
                seed.server = "(backup)"
            }
            if !seeds.contains(where: { $0.json == seed.json }) { seeds.append(seed) }
        }
        if !seeds.isEmpty { status.seeds = seeds }
    }

    /// The `--oidc-*` flags of one server do not restrict the algorithms of the issuers in another server's file.
    package var issuersWithOwnAlgorithms: Set<String> {
        func issuers(seededWith algorithms: JSON?) -> [String] {
            status.seeds.filter {
                $0.field == "authentication" && $0.value["signingAlgorithms"] == algorithms
            }
            .flatMap { $0.value["jwt"].arrayValue ?? [] }
            .compactMap { $0["issuer"]["url"].stringValue }
        }
        let restricted: [String] = issuers(seededWith: spec.authentication["signingAlgorithms"])
        return restricted.isEmpty ? [] : Set(issuers(seededWith: nil)).subtracting(restricted)
    }

    /// Nodes follow an annotation of `kube-system`. Whichever of it and the object has changed decides.
    package func podRouting(annotated: String) -> String {
        let isAnnotationNew: Bool = !status.podRouting.isEmpty && annotated != status.podRouting
        return isAnnotationNew || spec.podRouting.isEmpty ? annotated : spec.podRouting
    }
}
