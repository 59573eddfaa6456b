import ResourceModel
import Testing

@Suite(.timeLimit(.minutes(15))) struct ServiceDeletionTests {
    @Test func `a Service without a selector takes its Endpoints along`() async throws {
        try await TestServer.run { server in
            let base = "/api/v1/namespaces/default/"
            try await server.create(base + "services", "db", ["spec": ["clusterIP": "None"]])
            try await server.create(base + "endpoints", "db")
            _ = try await server.send("DELETE", base + "services/db?dryRun=All")
            #expect(try await server.send("GET", base + "endpoints/db").status == 200)
            _ = try await server.send("DELETE", base + "services/db")
            #expect(try await server.send("GET", base + "endpoints/db").status == 404)
        }
    }
}
