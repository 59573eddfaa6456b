internal import APIClient
package import Objects
package import ResourceModel

/// Requests by path, for threads that have no discovery.
extension ClusterClient {

    package static func path(
        _ resource: String, in namespace: String?, _ name: String? = nil, api: String = "/api/v1"
    ) -> String {
        api + (namespace.map { "/namespaces/" + $0 } ?? "") + "/" + resource
            + (name.map { "/" + $0 } ?? "")
    }

    /// A PATCH is a merge patch.
    @discardableResult
    package func call(_ method: String, _ path: String, _ body: JSON? = nil) throws -> JSON {
        var request = Request(method, path)
        request.body = body?.encoded
        if method == "PATCH" { request.contentType = "application/merge-patch+json" }
        return try json(request)
    }

    /// Nil if the object or its kind does not exist.
    @discardableResult
    package func callIfFound(_ method: String, _ path: String, _ body: JSON? = nil) throws -> JSON?
    {
        do {
            return try call(method, path, body)
        } catch let failure as APIFailure where failure.code == 404 {
            return nil
        }
    }

    package func items(_ path: String, labels: String = "") throws -> [Resource] {
        (try callIfFound("GET", path + "?labelSelector=" + ObjectClient.escaped(labels))["items"]
            .arrayValue ?? []).map { Resource($0) }
    }
}
