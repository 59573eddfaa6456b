import ResourceModel
import Testing

@Suite(.timeLimit(.minutes(15))) struct NodeRestrictionTests {
    private static let node: [(name: String, value: String)] = [
        ("impersonate-user", "system:node:n"), ("impersonate-group", "system:nodes"),
    ]

    private static func create(_ path: String, _ object: JSON, _ server: TestServer) async throws {
        let answer = try await server.send("POST", path, object)
        try #require(answer.status == 201, "\(answer.text)")
    }

    @Test func `a node sets no owner and no reserved label, also through its status`() async throws
    {
        try await TestServer.run { server in
            try await Self.create("/api/v1/nodes", ["metadata": ["name": "n"]], server)
            let owner: JSON = ["apiVersion": "v1", "kind": "Namespace", "name": "gone", "uid": "1"]
            let refused: [JSON] =
                [["ownerReferences": [owner]]]
                + [
                    "kubernetes.io/role", "a.k8s.io/b", "node-role.kubernetes.io/control-plane",
                    "node-restriction.kubernetes.io/team", "topology.kubernetes.io/rack",
                ].map { ["labels": [$0: "x"]] }
            let allowed: [JSON] = [
                "team", "example.org/a", "notkubernetes.io/a", "topology.kubernetes.io/zone",
                "a.node.kubernetes.io/b", "kubelet.kubernetes.io/a",
            ].map { ["labels": [$0: "x"]] }
            for metadata in refused + allowed {
                for path in ["/api/v1/nodes/n/status", "/api/v1/nodes/n"] {
                    let answer = try await server.send(
                        "PATCH", path, ["metadata": metadata], type: "application/merge-patch+json",
                        headers: Self.node)
                    // The status subresource may drop the change instead.
                    let isStored =
                        answer.status == 200
                        && (metadata["labels"].objectValue?.members.first.map {
                            answer.json["metadata"]["labels"][$0.name] != nil
                        } ?? (answer.json["metadata"]["ownerReferences"] != nil))
                    if refused.contains(metadata) {
                        #expect(!isStored, "\(path) \(metadata.encodedText)")
                    } else if !path.hasSuffix("status") {
                        #expect(isStored, "\(answer.text)")
                    }
                }
            }
        }
    }

    @Test(arguments: [("default", "iris-gateway-1", 403), ("kube-node-lease", "n", 201)])
    func `a node writes no report on a model that is not served`(
        namespace: String, name: String, status: Int
    ) async throws {
        try await TestServer.run { server in
            let answer = try await server.send(
                "POST", "/apis/coordination.k8s.io/v1/namespaces/\(namespace)/leases",
                ["metadata": ["name": .string(name)], "spec": ["holderIdentity": "n"]],
                headers: Self.node)
            #expect(answer.status == status, "\(answer.text)")
        }
    }

    @Test func `a node gets tokens only for audiences that its pod, a driver or a role names`()
        async throws
    {
        try await TestServer.run { server in
            let space = "/api/v1/namespaces/default"
            let rbac = "/apis/rbac.authorization.k8s.io/v1"
            try await Self.create(space + "/serviceaccounts", ["metadata": ["name": "app"]], server)
            let volumes: JSON = [
                [
                    "name": "a",
                    "projected": [
                        "sources": [["serviceAccountToken": ["path": "t", "audience": "vault"]]]
                    ],
                ], ["name": "b", "csi": ["driver": "store.example.org"]],
            ]
            let spec: JSON = [
                "nodeName": "n", "serviceAccountName": "app", "automountServiceAccountToken": false,
                "containers": [["name": "c", "image": "i"]], "volumes": volumes,
            ]
            try await Self.create(
                space + "/pods", ["metadata": ["name": "p"], "spec": spec], server)
            try await Self.create(
                "/apis/storage.k8s.io/v1/csidrivers",
                [
                    "metadata": ["name": "store.example.org"],
                    "spec": ["tokenRequests": [["audience": "driver"]]],
                ], server)
            let rule: JSON = [
                "verbs": ["request-serviceaccounts-token-audience"], "apiGroups": [""],
                "resources": ["registry"],
            ]
            try await Self.create(
                rbac + "/clusterroles", ["metadata": ["name": "r"], "rules": [rule]], server)
            try await Self.create(
                rbac + "/clusterrolebindings",
                [
                    "metadata": ["name": "r"], "roleRef": ["kind": "ClusterRole", "name": "r"],
                    "subjects": [["kind": "Group", "name": "system:nodes"]],
                ], server)
            let rows: [(JSON, Int)] = [
                (["vault"], 201), (["driver"], 201), (["registry"], 201), (["cloud"], 403),
                ([], 403),
                (["vault", "cloud"], 403),
            ]
            for (audiences, status) in rows {
                let bound: JSON = ["apiVersion": "v1", "kind": "Pod", "name": "p"]
                let answer = try await server.send(
                    "POST", space + "/serviceaccounts/app/token",
                    ["spec": ["audiences": audiences, "boundObjectRef": bound]], headers: Self.node)
                #expect(answer.status == status, "\(audiences.encodedText): \(answer.text)")
            }
        }
    }
}
