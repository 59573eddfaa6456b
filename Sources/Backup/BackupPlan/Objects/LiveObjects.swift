package import ResourceModel

/// What a plan knows of the cluster. Asking for anything else throws the query, so that the plan
/// itself reads nothing: the caller has a target answer it, and plans again.
package struct LiveObjects {
    package enum Query: Error, Hashable {
        case object(ObjectName)
        /// All objects of a resource, in one namespace if it has any.
        case list(String, namespace: String?)
        /// The object that an owner reference or a data source means, which is null if it is gone.
        /// A target that cannot tell returns nothing.
        case referent(GroupName, name: String, namespace: String?, uid: String)
        /// A target throws its refusal of these two.
        case mayCreate(ObjectName)
        case mayWriteStatus(ObjectName)
    }

    private var responses: [Query: Result<[ObjectName: JSON], APIFailure>] = [:]

    package init() {}

    package mutating func note(_ response: Result<[ObjectName: JSON], APIFailure>, to query: Query)
    {
        responses[query] = response
    }

    subscript(query: Query) -> [ObjectName: JSON] {
        get throws {
            guard let response = responses[query] else { throw query }
            return try response.get()
        }
    }

    func object(_ name: ObjectName) throws -> JSON? { try self[.object(name)][name] }

    func permits(_ query: Query) throws -> Bool {
        guard let response = responses[query] else { throw query }
        if case .failure(let failure) = response { return failure.code != 403 }
        return true
    }
}
