internal import Kinds
internal import Objects
package import ResourceModel

/// A version of a kind that a cluster serves, or that a CRD among the manifests will add.
package struct MemberKind: Hashable, Sendable {
    private static let ranks = Dictionary(
        BuiltInKinds.all.map { ($0.groupVersionKind.groupKind, $0.traits.restoreRank) }
    ) { first, _ in first }

    private static let podSpecPaths: [String: String] = BuiltInKinds.all.reduce(into: [:]) {
        $0["\($1.groupVersionKind.group)/\($1.kind)"] = $1.traits.podSpecPath
    }

    package static let claim = MemberKind(
        type: PersistentVolumeClaim.groupVersionKind, resource: "persistentvolumeclaims",
        isNamespaced: true)

    package let type: GroupVersionKind
    package let resource: String
    package let isNamespaced: Bool

    package var groupKind: String { type.group.isEmpty ? type.kind : "\(type.kind).\(type.group)" }
    /// As in `deployments.apps`, which is also the name of a CRD.
    package var groupResource: String {
        type.group.isEmpty ? resource : "\(resource).\(type.group)"
    }

    package var isCustom: Bool { Self.ranks[type.groupKind] == nil }
    package var podSpecPath: String? { Self.podSpecPaths["\(type.group)/\(type.kind)"] }

    /// Objects refer only to objects of earlier stages. Webhooks follow their backends, and custom
    /// resources follow their webhooks.
    package var stage: Int {
        switch Self.ranks[type.groupKind] {
        case .frames: 0
        case .settings: ["RoleBinding", "ClusterRoleBinding", "Secret"].contains(type.kind) ? 2 : 1
        case .volumes: 2
        case .claims: 3
        case .parts, .podMakers, .rest: 4
        case .admission: 5
        case nil: 6
        }
    }

    /// The stored kinds in a document of aggregated discovery, each group's preferred version first.
    package static func discovered(in document: JSON) -> [MemberKind] {
        document[items: "items"].flatMap { group in
            group[items: "versions"].flatMap { version in
                version[items: "resources"].filter { $0[strings: "verbs"].contains("delete") }.map {
                    let type = GroupVersionKind(
                        group: Resource(group).name, version: version[string: "version"],
                        kind: $0["responseKind"]["kind"].stringValue ?? "")
                    return MemberKind(
                        type: type, resource: $0[string: "resource"],
                        isNamespaced: $0["scope"] == "Namespaced")
                }
            }
        }
    }

    /// A document of aggregated discovery with further kinds.
    package static func adding(_ kinds: [MemberKind], to given: JSON) -> JSON {
        var groups: [JSON] = given[items: "items"]
        for kind in kinds {
            let type: GroupVersionKind = kind.type
            let group: Int = groups.firstIndex { Resource($0).name == type.group } ?? groups.count
            if group == groups.count { groups.append(["metadata": ["name": .string(type.group)]]) }
            var versions: [JSON] = groups[group][items: "versions"]
            let index: Int =
                versions.firstIndex { $0[string: "version"] == type.version } ?? versions.count
            if index == versions.count {
                versions.append(["version": .string(type.version), "freshness": "Current"])
            }
            let response: JSON = [
                "group": .string(type.group), "version": .string(type.version),
                "kind": .string(type.kind),
            ]
            versions[index][items: "resources"].append([
                "resource": .string(kind.resource), "responseKind": response,
                "singularResource": .string(type.kind.lowercased()),
                "scope": kind.isNamespaced ? "Namespaced" : "Cluster", "verbs": ["get", "list"],
            ])
            groups[group][items: "versions"] = versions
        }
        var document: JSON = given
        document[items: "items"] = groups
        return document
    }

    /// The kinds that the CRDs among the documents will add.
    package static func defined(among output: SourceOutput) -> [MemberKind] {
        (output.documents + output.charts.flatMap { $0.definitions + $0.documents })
            .filter { ManifestText.contains("\"CustomResourceDefinition\"", in: $0.bytes[...]) }
            .map(\.json).filter { MemberID($0).isDefinition }.flatMap(defined(by:))
    }

    /// Whether a CRD says that a controller reports on each of its objects.
    package static func expectsStatus(_ definition: JSON) -> Bool {
        ApiextensionsV1.CustomResourceDefinition(definition).spec.versions.contains { version in
            let status: JSON? = version.schema.openAPIV3Schema.json.value(
                at: "properties.status.properties")
            return status["conditions"] != nil || status["observedGeneration"] != nil
                || version.additionalPrinterColumns.contains { $0.jsonPath.hasPrefix(".status.") }
        }
    }

    static func defined(by definition: JSON) -> [MemberKind] {
        let spec = ApiextensionsV1.CustomResourceDefinition(definition).spec
        // These names become a part of request paths.
        return spec.versions.filter {
            $0.served
                && [spec.group, $0.name, spec.names.plural].allSatisfy(
                    NameRule.dns1123Subdomain.allows)
        }.map {
            MemberKind(
                type: GroupVersionKind(group: spec.group, version: $0.name, kind: spec.names.kind),
                resource: spec.names.plural, isNamespaced: spec.scope == "Namespaced")
        }
    }
}
