package import Objects
package import Primitives
package import ResourceModel

/// An authenticated request under `VolumeKeys.route`.
package struct VolumeCall: Sendable {
    package var method: String
    /// Below the route.
    package var path: [String]
    package var query: @Sendable (String) -> String?
    package var body: Bytes
    /// Throws unless the user may use a verb on a core resource in a namespace, by name.
    package var authorize:
        @Sendable (_ verb: String, _ resource: String, _ namespace: String, _ name: String)
            async throws -> Void
    /// The node that the user is.
    package var node: String?
    package var isAdministrator: Bool
    /// For another server: the path and query as they were sent, and the headers that impersonate the user.
    package var relay: (target: String, headers: [(name: String, value: String)])?

    package init(
        method: String, path: [String], query: @escaping @Sendable (String) -> String?,
        body: Bytes, node: String?, isAdministrator: Bool,
        authorize: @escaping @Sendable (String, String, String, String) async throws -> Void
    ) {
        (self.method, self.path, self.query, self.body) = (method, path, query, body)
        (self.node, self.isAdministrator, self.authorize) = (node, isAdministrator, authorize)
    }

    package func message<Message: JSONView>(_ type: Message.Type = Message.self) throws(APIFailure)
        -> Message
    {
        guard body.count <= 1 << 16, let json = try? JSON(parsing: body), json.objectValue != nil
        else { throw .badRequest("the body is not a JSON object") }
        return Message(json)
    }
}
