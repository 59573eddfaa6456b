package import ClusterAccess
internal import HostSystem
package import Objects
package import ResourceModel

extension Session {
    /// The objects of several kinds, for a command that can do without some of them.
    /// - Returns: also the kinds that the user may not list, or whose server is unavailable.
    package func listReadable(_ kinds: [ResourceKind], namespace: String) throws -> (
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

    /// Creates an object that the server answers and does not store.
    package func review<Review: BuiltInKind>(_ review: Review) throws -> Review {
        let kind: GroupVersionKind = Review.groupVersionKind
        var request = ClusterClient.Request(
            "POST", "/apis/\(kind.groupVersion)/\(kind.kind.lowercased())s")
        request.body = review.json.encoded
        return try Review(client.json(request))
    }

    package func place(of object: JSON) throws -> ObjectPlace {
        let name: String = object["kind"].stringValue ?? ""
        guard
            let kind = try directory.kind(
                apiVersion: object["apiVersion"].stringValue ?? "", kind: name)
        else { throw CommandFailure("the server does not serve the kind \(name)") }
        return ObjectPlace(
            kind, namespace: object["metadata"]["namespace"].stringValue ?? "",
            name: object["metadata"]["name"].stringValue ?? "")
    }

    package func delete(_ place: ObjectPlace) throws {
        _ = try client.json(ClusterClient.Request("DELETE", try place.path()))
    }

    /// False for a stock Kubernetes.
    package func isKeelson() throws -> Bool {
        try client.json(ClusterClient.Request("GET", "/version"))["gitVersion"].stringValue?
            .contains("keelson") == true
    }

    /// Server-side, over other managers.
    package func apply(_ object: JSON, at place: ObjectPlace, manager: String) throws {
        var request: ClusterClient.Request = ClusterClient.Request("PATCH", try place.path())
        request.query = [("fieldManager", manager), ("force", "true")]
        (request.contentType, request.body) = ("application/apply-patch+yaml", object.encoded)
        _ = try client.json(request)
    }

    /// In reverse order.
    package func remove(_ objects: [JSON], isSaid: Bool) throws {
        for object in objects.reversed() {
            let place: ObjectPlace = try place(of: object)
            guard try find(place) != nil else { continue }
            try delete(place)
            if isSaid { Standard.say("\(place.printed) deleted") }
        }
    }
}
