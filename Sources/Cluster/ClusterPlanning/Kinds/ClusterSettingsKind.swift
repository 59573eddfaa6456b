internal import Authorization
internal import KeelsonObjectModel
internal import Kinds
internal import Objects
package import ResourceModel
internal import ServiceModel

package typealias ClusterSettings = ClusterV1alpha1.ClusterSettings

extension KindDefinition {
    /// What all servers must agree on (docs/reference/SERVERS-AND-NODES.md).
    package static let clusterSettings = KindDefinition(
        group: "keelson.dev", version: "v1alpha1", kind: "ClusterSettings",
        resource: "clustersettings", isNamespaced: false, hasStatus: true,
        lazySchema: ClusterSettingsSchema.root,
        columns: [
            .text("Pod Routing", at: "spec.podRouting", "How pod traffic travels between nodes."),
            .age,
        ],
        strategy: Strategy(
            prepareForCreate: { $0[as: ClusterSettings.self].status = .absent },
            validate: { object, _ in
                Findings.collect { $0.clusterSettings(ClusterSettings(object)) }
            }))
}

extension Findings {
    fileprivate mutating func clusterSettings(_ settings: ClusterSettings) {
        singleton(settings.name)
        let spec: ClusterV1alpha1.ClusterSettingsSpec = settings.spec
        for (name, text) in [
            ("clusterCIDR", spec.network.clusterCIDR), ("serviceCIDR", spec.network.serviceCIDR),
        ]
        where !text.isEmpty && IPv4Range(cidr: text) == nil {
            invalid(
                "spec.network." + name, .string(text),
                "must be an IPv4 range, such as 10.244.0.0/16")
        }
        range("spec.network.nodeCIDRMaskSize", spec.network[raw: \.nodeCIDRMaskSize], 8...30)
        networkRanges(spec.network)
        publishedSettings(spec)
        if !spec.notifications.isAbsent,
            !NameRule.dns1123Subdomain.allows(spec.notifications.secretName)
        {
            invalid(
                "spec.notifications.secretName", .string(spec.notifications.secretName),
                "must be the name of a Secret in kube-system")
        }
        for (index, silence) in spec.silences.enumerated() {
            let path: String = "spec.silences[\(index)]."
            if silence.until == nil { required(path + "until") }
            if silence.name.isEmpty, !silence.kind.isEmpty { required(path + "name") }
            if silence.kind.isEmpty, !(silence.namespace + silence.name).isEmpty {
                required(path + "kind")
            }
        }
        for (index, name) in spec.encryptionKeys.enumerated() {
            let path: String = "spec.encryptionKeys[\(index)]"
            if name.isEmpty { required(path) }
            if spec.encryptionKeys[..<index].contains(name) { duplicate(path, .string(name)) }
        }
        do throws(ConfigurationProblem) {
            if let document = spec.authentication {
                _ = try AuthenticationConfiguration(settings: document)
            }
        } catch {
            forbidden("spec.authentication", error.description)
        }
        for (registry, urls) in RegistryMirrors.read(spec.registryMirrors).sorted(by: {
            $0.key < $1.key
        }) {
            if registry.wholeMatch(of: #/[A-Za-z0-9][A-Za-z0-9.:-]*|\*/#) == nil {
                invalid(
                    "spec.registryMirrors", .string(registry),
                    "must be a registry's HOST[:PORT], or *")
            } else if !urls.allSatisfy(RegistryMirrors.isURL) {
                // The URL is not echoed, since it may hold a password.
                forbidden(
                    "spec.registryMirrors[\(registry)]",
                    "must be http or https URLs with valid ports and without credentials")
            }
        }
    }

    /// Refuses the ranges with which a server would not start.
    private mutating func networkRanges(_ ranges: ClusterV1alpha1.NetworkRanges) {
        var request = NetworkRequest(mode: .pod)
        request.pods = IPv4Range(cidr: ranges.clusterCIDR)
        request.services = IPv4Range(cidr: ranges.serviceCIDR)
        if ranges.nodeCIDRMaskSize != 0 { request.nodePrefixBits = ranges.nodeCIDRMaskSize }
        do throws(NetworkConflict) {
            _ = try request.resolve(stored: nil)
        } catch {
            forbidden("spec.network", "no server would start with it: \(error)")
        }
    }
}

/// Converts `spec.registryMirrors`: by registry, the URLs in the order in which they are tried.
package enum RegistryMirrors {
    package static func isURL(_ text: String) -> Bool {
        guard
            let match = text.wholeMatch(
                of: #/https?://(?:[^/\s@:]+|\[[^/\s@]+\])(?::(\d+))?(?:/\S*)?/#)
        else { return false }
        return match.1.map { UInt16($0) != nil } ?? true
    }

    package static func read(_ json: JSON?) -> [String: [String]] {
        Dictionary(
            (json.objectValue?.members ?? []).map {
                ($0.name, ($0.value.arrayValue ?? []).compactMap(\.stringValue))
            }
        ) { $1 }
    }

    /// Nil for none.
    package static func json(_ mirrors: [String: [String]]) -> JSON? {
        guard !mirrors.isEmpty else { return nil }
        return mirrors.sorted { $0.key < $1.key }.reduce(into: JSON.emptyObject) {
            $0[$1.key] = .array($1.value.map(JSON.string))
        }
    }
}

private enum ClusterSettingsSchema {
    static let root: ObjectSchema = .resource(
        ClusterKinds.schemaPrefix + "ClusterSettings",
        "What all servers agree on. Its name is default.",
        [
            Field(2, "spec", .object(spec), "The settings."),
            Field(3, "status", .object(status), "Where the settings came from."),
        ])

    private static let spec = ObjectSchema(
        ClusterKinds.schemaPrefix + "ClusterSettingsSpec", "The settings of the cluster.",
        [
            Field(
                1, "podRouting", .oneOf("auto", "direct", "vxlan", "wireguard"),
                "How pod traffic travels between nodes."),
            Field(2, "network", .object(network), "The ranges of the pod network."),
            Field(
                3, "authentication", .any(preservesUnknown: true),
                "The jwt and anonymous of an AuthenticationConfiguration, and signingAlgorithms."),
            Field(
                4, "encryptionKeys", .list(.text),
                "The names of the keys that every server must have."),
            Field(
                5, "registryMirrors", .map(of: .list(.text)),
                "By registry, the URLs that all nodes try first."),
            Field(6, "notifications", .object(notifications), "Where problems are sent."),
            Field(7, "disable", .list(.text), "The built-in parts that are turned off."),
            Field(8, "dns", .object(dns), "Additions to the cluster's DNS."),
            Field(9, "ingress", .object(ingress), "Settings of the built-in Ingress."),
            Field(
                10, "loadBalancer", .object(loadBalancer), "Settings of the built-in load balancer."
            ),
            Field(11, "silences", .list(.object(silence)), "Planned maintenance."),
        ])

    private static let silence = ObjectSchema(
        ClusterKinds.schemaPrefix + "Silence",
        "Sends no message about an object's problems. Without a kind it covers all problems.",
        [
            Field(1, "kind", .text, "The object's kind. A Namespace stands for all that is in it."),
            Field(2, "namespace", .text, "Empty if the object is cluster-scoped."),
            Field(3, "name", .text, "The object's name."),
            Field(4, "until", .time(isMicro: false), "The end of the silence."),
        ])

    private static let dns = ObjectSchema(
        ClusterKinds.schemaPrefix + "DNSSettings", "Additions to the cluster's DNS.",
        [
            Field(1, "records", .list(.object(record)), "Names that the cluster answers itself."),
            Field(
                2, "resolvers", .list(.object(resolver)), "Domains with DNS servers of their own."),
        ])

    private static let record = ObjectSchema(
        ClusterKinds.schemaPrefix + "DNSHost", "A name with its addresses, or an alias.",
        [
            Field(1, "name", .text, "A name, or *.DOMAIN for all names below a domain."),
            Field(2, "addresses", .list(.text), "Its IPv4 addresses."),
            Field(3, "cname", .text, "The name that it stands for, in place of addresses."),
        ])

    private static let resolver = ObjectSchema(
        ClusterKinds.schemaPrefix + "DNSResolver", "The DNS servers of a domain.",
        [
            Field(1, "domain", .text, "The domain, or a dot for all names."),
            Field(2, "servers", .list(.text), "IPv4 addresses, each with an optional port."),
        ])

    private static let ingress = ObjectSchema(
        ClusterKinds.schemaPrefix + "IngressSettings", "Settings of the built-in Ingress.",
        [
            Field(
                1, "trustedProxies", .list(.text),
                "Addresses or ranges whose X-Forwarded headers are trusted.")
        ])

    private static let loadBalancer = ObjectSchema(
        ClusterKinds.schemaPrefix + "LoadBalancerSettings",
        "Settings of the built-in load balancer.",
        [
            Field(
                1, "addresses", .list(.text),
                "Ranges of a machine's further addresses on which the Ingress and LoadBalancers answer."
            )
        ])

    private static let notifications = ObjectSchema(
        ClusterKinds.schemaPrefix + "Notifications", "The receiver of problems.",
        [
            Field(
                1, "secretName", .text,
                "A Secret in kube-system with the keys url, heartbeatURL or both."),
            Field(
                2, "format", .oneOf("alertmanager", "slack", "ntfy"), "The form of the messages."),
            Field(
                3, "includeLogs", .boolean, "Adds a failing container's last lines to the messages."
            ),
            Field(4, "clusterName", .text, "Names this cluster in the messages."),
        ])

    private static let network = ObjectSchema(
        ClusterKinds.schemaPrefix + "NetworkRanges",
        "A change needs a restart with --migrate-network.",
        [
            Field(1, "clusterCIDR", .text, "The range of pods."),
            Field(2, "serviceCIDR", .text, "The range of Services."),
            Field(3, "nodeCIDRMaskSize", .int32, "The prefix length of each node's subnet."),
        ])

    private static let status = ObjectSchema(
        ClusterKinds.schemaPrefix + "ClusterSettingsStatus",
        "Tells a changed flag from a changed object.",
        [
            Field(
                1, "podRouting", .text,
                "The last value that the annotation of kube-system also had."),
            Field(2, "seeds", .list(.object(seed)), "What each server's flags last asked for."),
        ])

    private static let seed = ObjectSchema(
        ClusterKinds.schemaPrefix + "Seed", "A setting in a server's flags.",
        [
            Field(1, "server", .text, "The server's name."),
            Field(2, "field", .text, "The field of the spec."),
            Field(3, "value", .any(preservesUnknown: true), "The value that the flags stand for."),
        ])
}
