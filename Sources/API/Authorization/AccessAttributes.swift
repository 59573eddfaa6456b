/// What somebody wants to do.
package struct AccessAttributes: Sendable, Equatable {
    /// As in `get`, `list`, `watch`, `create`, `update`, `patch`, `delete`, `deletecollection`;
    /// for a path the method in lower case.
    package var verb: String
    /// The resource's group.
    package var group: String
    /// The resource's version.
    package var version: String
    /// Empty for a path.
    package var resource: String
    /// As in `status`.
    package var subresource: String
    /// Empty for none or all.
    package var namespace: String
    /// Empty for all.
    package var name: String
    /// The path of what is no resource.
    package var path: String

    /// Says what is wanted.
    package init(
        verb: String, group: String = "", version: String = "", resource: String = "",
        subresource: String = "", namespace: String = "", name: String = "", path: String = ""
    ) {
        self.verb = verb
        self.group = group
        self.version = version
        self.resource = resource
        self.subresource = subresource
        self.namespace = namespace
        self.name = name
        self.path = path
    }

    /// The resource with its subresource, as rules and messages name it: `pods/log`.
    package var qualifiedResource: String {
        subresource.isEmpty ? resource : "\(resource)/\(subresource)"
    }
}

/// Whether somebody may do what they want.
package struct AccessDecision: Sendable, Equatable {
    /// Whether it is allowed.
    package var isAllowed: Bool
    /// In words; may be empty.
    package var reason: String

    /// Decides.
    package init(isAllowed: Bool, reason: String = "") {
        self.isAllowed = isAllowed
        self.reason = reason
    }
}
