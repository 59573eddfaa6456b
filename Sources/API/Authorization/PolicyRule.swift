internal import Primitives
package import ResourceModel

/// One of the rights that a role gives: what may be done with some resources, or with addresses
/// that are none. In every list `*` stands for all.
package struct PolicyRule: Sendable, Hashable {
    /// What may be done, as in `get`.
    package var verbs: [String]
    /// The resources' groups; empty text for the core group.
    package var apiGroups: [String]
    /// As in `pods`, `pods/log`, or `*/scale` for that part of all resources.
    package var resources: [String]
    /// Names of single objects; none for all.
    package var resourceNames: [String]
    /// As in `/metrics`; one that ends in `*` stands for all that begin so.
    package var nonResourceURLs: [String]

    /// Makes a rule.
    package init(
        verbs: [String], apiGroups: [String] = [], resources: [String] = [],
        resourceNames: [String] = [], nonResourceURLs: [String] = []
    ) {
        self.verbs = verbs
        self.apiGroups = apiGroups
        self.resources = resources
        self.resourceNames = resourceNames
        self.nonResourceURLs = nonResourceURLs
    }

    /// Reads a rule of a role; nil for what the schema of roles would not let in: a part that is
    /// passed over could mean all.
    package init?(_ json: JSON) {
        guard let verbs = Self.texts(json["verbs"]),
            let apiGroups = Self.texts(json["apiGroups"]),
            let resources = Self.texts(json["resources"]),
            let resourceNames = Self.texts(json["resourceNames"]),
            let nonResourceURLs = Self.texts(json["nonResourceURLs"])
        else { return nil }
        self.init(
            verbs: verbs, apiGroups: apiGroups, resources: resources,
            resourceNames: resourceNames, nonResourceURLs: nonResourceURLs)
    }

    private static func texts(_ json: JSON?) -> [String]? {
        guard let json, !json.isNull else { return [] }
        let items = json.arrayValue ?? [.null]
        let texts = items.compactMap(\.stringValue)
        return texts.count == items.count ? texts : nil
    }

    /// As in a role; what is empty is left out.
    package var json: JSON {
        var json: JSON = ["verbs": Self.list(verbs)]
        for (name, texts) in [
            ("apiGroups", apiGroups), ("resources", resources), ("resourceNames", resourceNames),
            ("nonResourceURLs", nonResourceURLs),
        ] where !texts.isEmpty {
            json[name] = Self.list(texts)
        }
        return json
    }

    private static func list(_ texts: [String]) -> JSON { .array(texts.map { .string($0) }) }

    package static func == (left: Self, right: Self) -> Bool { left.exactLists == right.exactLists }

    package func hash(into hasher: inout Hasher) { hasher.combine(exactLists) }

    private var exactLists: [[ExactText]] {
        [verbs, apiGroups, resources, resourceNames, nonResourceURLs].map { $0.map(\.exact) }
    }

    /// Whether it allows what is wanted.
    /// - Parameter resource: the request's `qualifiedResource`.
    func allows(_ request: AccessAttributes, on resource: String) -> Bool {
        guard Self.includes(verbs, request.verb) else { return false }
        if request.resource.isEmpty { return Self.addresses(nonResourceURLs, cover: request.path) }
        return Self.includes(apiGroups, request.group)
            && Self.resources(resources, cover: resource)
            && (resourceNames.isEmpty || resourceNames.containsExactly(request.name))
    }

    static func includes(_ texts: [String], _ text: String) -> Bool {
        texts.contains { $0 == "*" || $0.hasSameBytes(as: text) }
    }

    /// `*` are all resources with all their parts, `*/scale` is that part of all.
    static func resources(_ resources: [String], cover resource: String) -> Bool {
        if includes(resources, resource) { return true }
        guard let subresource = BytePath(resource).tail else { return false }
        let part = "*/" + subresource
        return resources.containsExactly(part)
    }

    static func addresses(_ addresses: [String], cover path: String) -> Bool {
        addresses.contains { address in
            guard address.hasSuffix("*") else { return address.hasSameBytes(as: path) }
            var start = address[...]
            while start.last == "*" { start.removeLast() }
            return path.utf8.starts(with: start.utf8)
        }
    }
}
