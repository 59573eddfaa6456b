internal import APIClient
internal import Primitives
internal import ResourceModel

/// Narrows what informers list and watch, which keeps their caches and their roles small.
struct ScopedTransport: APITransport {
    private static let clusterScoped: [String] = [
        "/namespaces", "/clusterservingruntimes", "/runtimeclasses",
    ]

    let base: any APITransport
    /// Empty for all.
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
        if !namespace.isEmpty, !Self.clusterScoped.contains(where: path.hasSuffix) {
            let collection = BytePath(path)
            request.target =
                "\(collection.parent ?? "")/namespaces/\(namespace)/\(collection.name)"
                + request.target.dropFirst(path.count)
        }
        return try await base.send(request)
    }
}
