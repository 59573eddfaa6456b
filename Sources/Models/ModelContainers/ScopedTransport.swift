internal import APIClient
internal import ResourceModel

/// Narrows what informers list and watch, which keeps their caches and their roles small.
struct ScopedTransport: APITransport {
    let base: any APITransport
    /// Empty for all. It applies to the core group.
    var namespace: String = ""
    /// By resource, as in `pods`: a query parameter.
    var selectors: [String: String] = [:]

    static func labels(_ selector: String) -> String {
        "labelSelector=" + ObjectClient.escaped(selector)
    }

    func send(_ given: APIRequest) async throws(APIFailure) -> any APIAnswer {
        var request: APIRequest = given
        let path: Substring = request.target.prefix { $0 != "?" }
        let isCollection: Bool =
            request.method == "GET" && path.endIndex != request.target.endIndex
            && !path.contains("/namespaces/")
        guard isCollection else { return try await base.send(request) }
        if let selector = selectors.first(where: { path.hasSuffix("/" + $0.key) }) {
            request.target += "&" + selector.value
        }
        if !namespace.isEmpty {
            request.target.replace(
                "/api/v1/", with: "/api/v1/namespaces/\(namespace)/", maxReplacements: 1)
        }
        return try await base.send(request)
    }
}
