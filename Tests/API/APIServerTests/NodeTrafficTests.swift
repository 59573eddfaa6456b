import ResourceModel
import Testing

@Suite(.timeLimit(.minutes(15))) struct NodeTrafficTests {
    private static let leases = "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases"

    private static func beat(_ server: TestServer, _ patch: JSON, as node: String? = "n")
        async throws -> TestAnswer
    {
        try await server.send(
            "PATCH", leases + "/n?heartbeat=true&fieldValidation=Ignore", patch,
            type: "application/merge-patch+json",
            headers: node.map {
                [("impersonate-user", "system:node:" + $0), ("impersonate-group", "system:nodes")]
            } ?? [])
    }

    private static func renewal(_ second: Int) -> JSON {
        ["spec": ["renewTime": .string("2027-01-15T08:00:\(second).000000Z")]]
    }

    @Test func `a heartbeat renews the Lease and stores the usage; all else is a plain patch`()
        async throws
    {
        try await TestServer.run { server in
            #expect(try await Self.beat(server, Self.renewal(10)).status == 404)
            let node = try await server.create("/api/v1/nodes", "n")
            try await server.create(Self.leases, "n", ["spec": ["holderIdentity": "n"]])
            // The caches load first.
            while try await Self.beat(server, Self.renewal(10)).json["nodeVersion"] == nil {
                try await Task.sleep(for: .milliseconds(10))
            }
            var patch = Self.renewal(11)
            let usage: JSON = ["cpu": "5m", "memory": "1Ki"]
            patch["usage"] = ["window": "15s", "usage": usage, "pods": [:]]
            let version = try await Self.beat(server, patch).json["nodeVersion"]
            #expect(version == node["metadata"]["resourceVersion"])
            let lease = try await server.poll(Self.leases + "/n") {
                $0["spec"]["renewTime"] == patch["spec"]["renewTime"]
            }
            #expect(lease["spec"]["holderIdentity"] == "n")
            let metrics = try await server.send("GET", "/apis/metrics.k8s.io/v1beta1/nodes/n")
            #expect(metrics.json["usage"] == usage)

            #expect(try await Self.beat(server, Self.renewal(12), as: "other").status == 403)
            #expect(try await Self.beat(server, Self.renewal(12), as: nil).json["kind"] == "Lease")
            var more = Self.renewal(13)
            more["spec"]["leaseDurationSeconds"] = 7
            #expect(try await Self.beat(server, more).json["spec"]["leaseDurationSeconds"] == 7)
            #expect(try await Self.beat(server, ["spec": ["renewTime": "soon"]]).status >= 400)
            patch["usage"] = ["window": "15s"]
            #expect(try await Self.beat(server, patch).status == 400)
        }
    }

    @Test func `a watch of some fields hears only of their changes`() async throws {
        try await TestServer.run { server in
            let nodes = "/api/v1/nodes"
            let fields = "fields=spec.taints.key,metadata.labels,metadata.annotations.a.dev/b"
            let spec: JSON = ["taints": [["key": "a", "effect": "NoSchedule"]], "providerID": "p"]
            try await server.create(nodes, "n", ["spec": spec])
            let list = try await server.send("GET", "\(nodes)?\(fields)").json
            #expect(list["items"][0]["spec"] == ["taints": [["key": "a"]]])
            #expect(list["items"][0]["metadata"]["managedFields"] == nil)
            let version = list["metadata"]["resourceVersion"].stringValue ?? ""
            let stream = try await server.open(
                "GET", "\(nodes)?\(fields)&watch=true&resourceVersion=\(version)")
            var lines = stream.lines()
            _ = try await server.merge(nodes + "/n", ["spec": ["unschedulable": true]])
            for key in ["a.dev/bc", "a.dev/b"] {
                _ = try await server.merge(nodes + "/n", ["metadata": ["annotations": [key: "c"]]])
            }
            #expect(await lines.next()["object"]["metadata"]["annotations"] == ["a.dev/b": "c"])
            let last = try await server.merge(nodes + "/n", ["metadata": ["labels": ["a": "b"]]])
            let heard = await lines.next()["object"]["metadata"]
            #expect(heard["labels"] == ["a": "b"])
            #expect(heard["resourceVersion"] == last.json["metadata"]["resourceVersion"])
            _ = try await server.send("DELETE", nodes + "/n")
            #expect(await lines.next()["type"] == "DELETED")
            try await stream.hangUp()
            for wrong in [
                "", "a..b", "a,", Array(repeating: "a", count: 33).joined(separator: ","),
            ] {
                #expect(try await server.send("GET", "\(nodes)?fields=\(wrong)").status == 400)
            }
        }
    }
}
