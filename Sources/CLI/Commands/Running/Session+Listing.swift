internal import ClusterAccess
internal import ResourceModel

extension Session {
    /// The objects of several kinds, for a command that can do without some of them.
    /// - Returns: also the kinds that the user may not list, or whose server is unavailable.
    func listReadable(_ kinds: [ResourceKind], namespace: String) throws -> (
        objects: [(kind: ResourceKind, object: JSON)], unreadable: [ResourceKind]
    ) {
        var objects: [(kind: ResourceKind, object: JSON)] = []
        var unreadable: [ResourceKind] = []
        // The user did not ask for the deprecated kinds among them.
        let onWarning: (String) -> Void = client.onWarning
        client.onWarning = { _ in }
        defer { client.onWarning = onWarning }
        for kind in kinds {
            do {
                objects += try list(kind, namespace: namespace).items.map { (kind, $0) }
            } catch let failure as APIFailure where [403, 404, 500, 503].contains(failure.code) {
                unreadable.append(kind)
            }
        }
        return (objects, unreadable)
    }
}
