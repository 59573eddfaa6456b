internal import ResourceModel

/// What is served, as clients discover it.
struct DiscoveryDocuments {
    let contents: RegistryContents

    /// The media type of aggregated discovery.
    static let aggregatedType =
        "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList"

    /// `/api` or `/apis`, with everything in it (APIGroupDiscoveryList, v2).
    func aggregated(isCore: Bool) -> JSON {
        let groups = contents.groups.filter { $0.name.isEmpty == isCore }
        return [
            "kind": "APIGroupDiscoveryList", "apiVersion": "apidiscovery.k8s.io/v2",
            "metadata": .emptyObject, "items": .array(groups.map(aggregated)),
        ]
    }

    private func aggregated(_ group: RegistryContents.Group) -> JSON {
        let versions = group.versions.map { version -> JSON in
            let resources = contents.resources(group: group.name, version: version)
            return [
                "version": .string(version), "freshness": "Current",
                "resources": .array(resources.map(aggregated)),
            ]
        }
        return [
            "metadata": ["name": .string(group.name), "creationTimestamp": .null],
            "versions": .array(versions),
        ]
    }

    private func aggregated(_ resource: ServedResource) -> JSON {
        let kind = resource.kind
        var document: JSON = [
            "resource": .string(kind.resource),
            "responseKind": Self.responseKind(kind.group, kind.version, kind.kind),
            "scope": kind.isNamespaced ? "Namespaced" : "Cluster",
            "singularResource": .string(kind.singular), "verbs": Self.list(resource.verbs),
        ]
        if !kind.shortNames.isEmpty { document["shortNames"] = Self.list(kind.shortNames) }
        if !kind.categories.isEmpty { document["categories"] = Self.list(kind.categories) }
        let parts = Self.subresources(of: resource).map { part -> JSON in
            [
                "subresource": .string(part.name),
                "responseKind": Self.responseKind(part.group, part.version, part.kind),
                "verbs": part.verbs,
            ]
        }
        if !parts.isEmpty { document["subresources"] = .array(parts) }
        return document
    }

    private static func responseKind(_ group: String, _ version: String, _ kind: String) -> JSON {
        ["group": .string(group), "version": .string(version), "kind": .string(kind)]
    }

    private static func list(_ texts: [String]) -> JSON { .array(texts.map { .string($0) }) }

    private struct Part {
        var name: String
        var group: String
        var version: String
        var kind: String
        var verbs: JSON = ["get", "patch", "update"]
    }

    private static func subresources(of resource: ServedResource) -> [Part] {
        let kind: KindDefinition = resource.kind
        var parts: [Part] = []
        func add(
            _ name: String, _ verbs: JSON = ["get", "patch", "update"], as other: String? = nil
        ) {
            parts.append(
                Part(
                    name: name, group: kind.group, version: kind.version, kind: other ?? kind.kind,
                    verbs: verbs))
        }
        switch (kind.group, kind.kind) {
        case ("", "Pod"):
            add("attach", ["create", "get"], as: "PodAttachOptions")
            add("ephemeralcontainers")
            add("exec", ["create", "get"], as: "PodExecOptions")
            add("portforward", ["create", "get"], as: "PodPortForwardOptions")
            add("resize")
        case ("", "Namespace"): add("finalize", ["update"])
        case ("", "ServiceAccount"):
            parts.append(
                Part(
                    name: "token", group: "authentication.k8s.io", version: "v1",
                    kind: "TokenRequest", verbs: ["create"]))
        case ("certificates.k8s.io", "CertificateSigningRequest"): add("approval")
        default: break
        }
        if kind.group.isEmpty, ProxyRequest.resources.contains(kind.resource) {
            add("proxy", ["create", "delete", "get", "patch", "update"], as: kind.kind + "ProxyOptions")
        }
        if kind.scale != nil {
            parts.append(Part(name: "scale", group: "autoscaling", version: "v1", kind: "Scale"))
        }
        if kind.hasStatus {
            parts.append(
                Part(name: "status", group: kind.group, version: kind.version, kind: kind.kind))
        }
        // A CRD's status stands before its scale.
        if resource.isCustom { parts.reverse() }
        if kind.kind == "Pod", kind.group.isEmpty {
            add("log", ["get"])
            parts += [
                Part(name: "binding", group: "", version: "v1", kind: "Binding", verbs: ["create"]),
                Part(
                    name: "eviction", group: "policy", version: "v1", kind: "Eviction",
                    verbs: ["create"]),
            ]
        }
        return parts
    }
}

/// The older, plain documents.
extension DiscoveryDocuments {
    /// `/api`.
    func coreVersions(address: String) -> JSON {
        let versions = contents.groups.first { $0.name.isEmpty }?.versions ?? []
        return [
            "kind": "APIVersions", "versions": Self.list(versions),
            "serverAddressByClientCIDRs": [
                ["clientCIDR": "0.0.0.0/0", "serverAddress": .string(address)]
            ],
        ]
    }

    /// `/apis`.
    var groupList: JSON {
        let groups = contents.groups.filter { !$0.name.isEmpty }
        return [
            "kind": "APIGroupList", "apiVersion": "v1",
            "groups": .array(groups.map { Self.group($0) }),
        ]
    }

    private static func group(_ group: RegistryContents.Group) -> JSON {
        let versions = group.versions.map { version -> JSON in
            ["groupVersion": .string("\(group.name)/\(version)"), "version": .string(version)]
        }
        return [
            "name": .string(group.name), "versions": .array(versions),
            "preferredVersion": versions.first ?? .null,
        ]
    }

    /// `/api/v1` or `/apis/GROUP/VERSION`; nil if nothing is served there.
    func resourceList(group: String, version: String) -> JSON? {
        let resources = contents.resources(group: group, version: version)
        guard let first = resources.first else { return nil }
        return [
            "kind": "APIResourceList", "apiVersion": "v1",
            "groupVersion": .string(first.kind.apiVersion),
            "resources": .array(resources.flatMap(plain)),
        ]
    }

    private func plain(_ resource: ServedResource) -> [JSON] {
        let kind = resource.kind
        var document: JSON = [
            "name": .string(kind.resource), "singularName": .string(kind.singular),
            "namespaced": .bool(kind.isNamespaced), "kind": .string(kind.kind),
            "verbs": Self.list(resource.verbs),
        ]
        if !kind.shortNames.isEmpty { document["shortNames"] = Self.list(kind.shortNames) }
        if !kind.categories.isEmpty { document["categories"] = Self.list(kind.categories) }
        let parts = Self.subresources(of: resource).map { part -> JSON in
            [
                "name": .string("\(kind.resource)/\(part.name)"), "singularName": "",
                "namespaced": .bool(kind.isNamespaced), "group": .string(part.group),
                "version": .string(part.version), "kind": .string(part.kind),
                "verbs": part.verbs,
            ]
        }
        return [document] + parts
    }
}
