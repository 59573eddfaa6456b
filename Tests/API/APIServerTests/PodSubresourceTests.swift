import ResourceModel
import Testing

/// Bindings, evictions and resource metrics.
@Suite(.timeLimit(.minutes(15))) struct PodSubresourceTests {
    private static let pods = "/api/v1/namespaces/default/pods"
    private static let budgets = "/apis/policy/v1/namespaces/default/poddisruptionbudgets"
    private static let pod: JSON = [
        "metadata": ["labels": ["app": "web"]],
        "spec": ["containers": [["name": "main", "image": "web:1"]]],
    ]

    @Test(arguments: [pods + "/a/binding", "/api/v1/namespaces/default/bindings"])
    func `a binding assigns a pod once`(path: String) async throws {
        try await TestServer.run { server in
            let target: JSON = ["target": ["kind": "Node", "name": "n1"]]
            #expect(try await server.post(path, "a", target).status == 404)
            try await server.create(Self.pods, "a", Self.pod)
            #expect(try await server.post(path, "a").status == 422)
            try await server.create(path + "?dryRun=All", "a", target)
            #expect(try await server.create(path, "a", target)["status"] == "Success")
            let pod = try await server.send("GET", Self.pods + "/a").json
            #expect(
                pod["spec"]["nodeName"] == "n1"
                    && pod["status"]["conditions"][0]["type"] == "PodScheduled")
            let again = try await server.post(path, "a", target)
            #expect(
                again.status == 409 && again.message.hasSuffix(#"already assigned to node "n1""#))
        }
    }

    @Test func `an eviction takes from its budget, or is refused`() async throws {
        try await TestServer.run { server in
            let ready: JSON = [
                "status": [
                    "phase": "Running", "conditions": [["type": "Ready", "status": "True"]],
                ]
            ]
            for name in ["a", "b", "pending"] { try await server.create(Self.pods, name, Self.pod) }
            for name in ["a", "b"] {
                _ = try await server.merge("\(Self.pods)/\(name)/status", ready)
            }
            try await server.create(
                Self.budgets, "web",
                ["spec": ["minAvailable": 1, "selector": ["matchLabels": ["app": "web"]]]])
            #expect(try await server.post(Self.pods + "/a/eviction", "b").status == 400)
            #expect(try await server.post(Self.pods + "/a/eviction", "a").status == 429)
            _ = try await server.merge(
                Self.budgets + "/web/status",
                ["status": ["observedGeneration": 1, "disruptionsAllowed": 1]])
            try await server.create(
                Self.pods + "/b/eviction", "b", ["deleteOptions": ["dryRun": ["All"]]])
            try await server.create(Self.pods + "/a/eviction", "a")
            #expect(try await server.send("GET", Self.pods + "/a").status == 404)
            let refused = try await server.post(Self.pods + "/b/eviction", "b")
            #expect(
                refused.status == 429
                    && refused.json["details"]["causes"][0]["reason"] == "DisruptionBudget")
            #expect(
                try await server.send("GET", Self.budgets + "/web").json["status"]["disruptedPods"][
                    "a"] != nil)
            try await server.create(Self.pods + "/pending/eviction", "pending")
        }
    }

    @Test func `metrics are what a node reports of its own pods`() async throws {
        try await TestServer.run { server in
            let metrics = "/apis/metrics.k8s.io/v1beta1"
            let usage: JSON = ["cpu": "5m", "memory": "1Ki"]
            var report: JSON = ["window": "15s", "usage": usage]
            for (name, node) in [("a", "n1"), ("b", "n2")] {
                var pod = Self.pod
                pod["spec"]["nodeName"] = .string(node)
                let uid = try await server.create(Self.pods, name, pod)["metadata"]["uid"]
                    .stringValue
                report["pods"][uid ?? ""] = [["name": "main", "usage": usage]]
            }
            #expect(try await server.send("PUT", "/api/v1/nodes/n1/usage", report).status == 404)
            try await server.create("/api/v1/nodes", "n1")
            #expect(try await server.send("PUT", "/api/v1/nodes/n1/usage", report).status == 200)
            #expect(try await server.send("GET", metrics + "/nodes/n1").json["usage"] == usage)
            let items = try await server.send("GET", metrics + "/pods?labelSelector=app%3Dweb")
                .json["items"]
            #expect(items.arrayValue?.count == 1 && items[0]["containers"][0]["usage"] == usage)
            #expect(
                try await server.send("GET", metrics + "/pods?labelSelector=x").json["items"][0]
                    == nil)
            #expect(try await server.send("GET", metrics + "/pods?watch=true").status == 405)
            _ = try await server.send("DELETE", "/api/v1/nodes/n1")
            #expect(
                try await server.send("GET", metrics + "/namespaces/default/pods/a").status == 404)
        }
    }
}
