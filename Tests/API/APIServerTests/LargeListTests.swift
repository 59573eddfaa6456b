import ResourceModel
import Testing

@Suite(.timeLimit(.minutes(15))) struct LargeListTests {
    @Test func `a page is bounded in bytes, from the store and from the cache`() async throws {
        try await TestServer.run { server in
            let path = "/api/v1/namespaces/default/configmaps"
            let names = (10..<70).map { "map-\($0)" }
            for name in names {
                try await server.create(path, name)
                _ = try await server.merge(
                    "\(path)/\(name)",
                    ["data": ["a": .string(String(repeating: "x", count: 300_000))]])
            }
            // The list without a limit starts the cache.
            for limit in [500, 0, 500] {
                var (seen, token) = ([String](), "")
                repeat {
                    let page = try await server.send(
                        "GET", "\(path)?limit=\(limit)&continue=\(token)"
                    ).json
                    let items = try #require(page["items"].arrayValue)
                    seen += items.compactMap { $0["metadata"]["name"].stringValue }
                    token = page["metadata"]["continue"].stringValue ?? ""
                    #expect(limit == 0 ? token.isEmpty : items.count <= 45)
                    #expect(
                        page["metadata"]["remainingItemCount"].integerValue ?? 0 == names.count
                            - seen.count)
                } while !token.isEmpty
                #expect(seen == names)
            }
        }
    }
}
