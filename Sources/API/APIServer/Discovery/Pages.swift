internal import NIOCore
internal import Primitives
internal import ResourceModel

/// Everything that is no resource: health, version, metrics, discovery, OpenAPI.
struct Pages: Sendable {
    let limiter: RequestLimiter
    let registry: ResourceRegistry
    let facts: ServerFacts
    let metrics: APIMetrics
    let caches: NIOLoopBound<CacheDirectory>
    let store: ObjectStore
    let surroundings: ServerEnvironment
    let aggregation: AggregatedAPIs
    let accounts: AccountTokens
    let swagger: SwaggerCache = SwaggerCache()

    /// Answers a page.
    func page(_ request: HTTPRequest, _ routes: [any APIRoutes]) async throws(APIFailure) -> Answer {
        guard ["GET", "HEAD"].contains(request.method) else {
            throw .methodNotAllowed(GroupName("", group: ""), request.method)
        }
        let path = request.segments
        switch path.first {
        case "version" where path.count == 1: return Answer(body: facts.version.encoded)
        case "metrics" where path.count == 1:
            var added: String = ""
            for each in routes { added += await each.metrics() }
            let watches = try await caches.onLoop { $0.sessionCount }
            return Answer(
                contentType: "text/plain; version=0.0.4; charset=utf-8",
                body: Bytes((metrics.text(watches: watches) + limiter.metrics + added).utf8))
        case "healthz", "livez", "readyz":
            guard path.count <= 2 else { throw .pageNotFound }
            return try await health(request, page: path[0], only: path.dropFirst().first)
        case "api": return try discovery(request, isCore: true)
        case "apis": return try discovery(request, isCore: false)
        case "openapi" where path.count == 2 && path[1] == "v2":
            return await openAPIV2(request)
        case "openapi" where path.count >= 2 && path[1] == "v3":
            return try await openAPIV3(Array(path.dropFirst(2)))
        case ".well-known" where path == [".well-known", "openid-configuration"]:
            return Answer(body: AccountTokens.configuration.encoded)
        case "openid" where path == ["openid", "v1", "jwks"]:
            return Answer(contentType: "application/jwk-set+json", body: try accounts.keySet().encoded)
        case nil: return Answer(body: Self.pathList.encoded)
        default: throw .pageNotFound
        }
    }

    private static let pathList: JSON = [
        "paths": [
            "/.well-known/openid-configuration", "/api", "/apis", "/healthz", "/livez", "/metrics",
            "/openapi/v2", "/openapi/v3", "/openid/v1/jwks", "/readyz", "/version",
        ]
    ]

    /// One line for each check where details are asked for or one fails.
    private func health(
        _ request: HTTPRequest, page: String, only: String?
    ) async throws(APIFailure) -> Answer {
        let checks = page == "livez" ? ["ping"] : ["ping", "store"]
        let excluded = request.query.all("exclude")
        let wanted = checks.filter { only == nil || $0 == only }.filter { !excluded.contains($0) }
        if let only, !checks.contains(only) { throw .pageNotFound }
        var lines = ""
        var isHealthy = true
        for name in wanted {
            var problem = name == "store" ? await store.problem() : nil
            if name == "store", page == "readyz" {
                problem = surroundings.storeSpaceProblem() ?? problem
            }
            isHealthy = isHealthy && problem == nil
            lines += problem.map { "[-]\(name) failed: \($0)\n" } ?? "[+]\(name) ok\n"
        }
        guard isHealthy else { return .text(lines + "\(page) check failed\n", status: 500) }
        return .text(request.query["verbose"] == nil ? "ok" : lines + "\(page) check passed\n")
    }

    private func discovery(_ request: HTTPRequest, isCore: Bool) throws(APIFailure) -> Answer {
        let documents = DiscoveryDocuments(contents: registry.contents)
        let rest = Array(request.segments.dropFirst())
        if rest.isEmpty {
            if Negotiation(request.header("accept")).wantsAggregatedDiscovery {
                var document = documents.aggregated(isCore: isCore)
                if !isCore { addAggregatedGroups(to: &document) }
                return Answer(
                    contentType: DiscoveryDocuments.aggregatedType,
                    headers: [("vary", "Accept")],
                    body: document.encoded)
            }
            let document =
                isCore ? documents.coreVersions(address: facts.address) : groupList(documents)
            return Answer(body: document.encoded)
        }
        let document: JSON?
        switch (isCore, rest.count) {
        case (true, 1): document = documents.resourceList(group: "", version: rest[0])
        case (false, 1):
            var group = groupList(documents)["groups"].arrayValue?
                .first { $0["name"] == .string(rest[0]) }
            group?["kind"] = "APIGroup"
            group?["apiVersion"] = "v1"
            document = group
        case (false, 2) where rest == [ResourceMetrics.group, ResourceMetrics.version]:
            document = surroundings.servesResourceMetrics() ? ResourceMetrics.resourceList : nil
        case (false, 2): document = documents.resourceList(group: rest[0], version: rest[1])
        default: document = nil
        }
        guard let document else { throw .pageNotFound }
        return Answer(body: document.encoded)
    }

    private func groupList(_ documents: DiscoveryDocuments) -> JSON {
        var list = documents.groupList
        addAggregatedGroups(to: &list)
        return list
    }

    private func addAggregatedGroups(to document: inout JSON) {
        aggregation.aggregator.extend(
            &document, with: aggregation.remoteAPIServices, servesMetrics: surroundings.servesResourceMetrics())
    }
}
