import Certificates
import Objects
import Primitives
import ResourceModel
import Testing

@testable import APIServer
@testable import Streaming

/// What Kubernetes' conformance tests and ordinary clients expect of the API.
@Suite(.timeLimit(.minutes(15))) struct StockClientTests {
    private static let pods = "/api/v1/namespaces/default/pods"
    private static let table = [
        (name: "accept", value: "application/json;as=Table;v=v1;g=meta.k8s.io")
    ]

    private static func pod(_ name: String, slot: String, owner: String = "u") -> JSON {
        let reference: JSON = [
            "apiVersion": "apps/v1", "kind": "ReplicaSet", "name": "r", "uid": .string(owner),
            "controller": true,
        ]
        return [
            "metadata": [
                "name": .string(name), "annotations": [PodSlot.annotation: .string(slot)],
                "ownerReferences": [reference],
            ],
            "spec": ["containers": [["name": "c", "image": "i"]]],
        ]
    }

    @Test func `one pod at a time has a slot of its owner`() async throws {
        try await TestServer.run { server in
            let codes = try await withThrowingTaskGroup(of: Int.self) { group in
                for index in 0..<8 {
                    group.addTask {
                        try await server.send("POST", Self.pods, Self.pod("p\(index)", slot: "a"))
                            .status
                    }
                }
                return try await group.reduce(into: []) { $0.append($1) }
            }
            #expect(codes.sorted() == [201] + Array(repeating: 409, count: 7))
            #expect(try await server.send("DELETE", Self.pods).status == 200)
            #expect(
                try await server.send("POST", Self.pods, Self.pod("q", slot: "a")).status == 201)
            #expect(
                try await server.send("POST", Self.pods, Self.pod("r", slot: "b")).status == 201)
            #expect(
                try await server.send("POST", Self.pods, Self.pod("s", slot: "a", owner: "v"))
                    .status == 201)
            #expect(
                try await server.send("POST", Self.pods, Self.pod("t", slot: "a")).status == 409)
            _ = try await server.merge(Self.pods + "/q", ["metadata": ["ownerReferences": .null]])
            #expect(
                try await server.send("POST", Self.pods, Self.pod("t", slot: "a")).status == 201)
        }
    }

    @Test func `Swagger has each served version of a custom resource, without what v2 lacks`()
        async throws
    {
        try await TestServer.run { server in
            let fields: JSON = [
                "size": ["type": "integer", "description": "How large."],
                "note": ["type": "string", "nullable": true],
                "rest": [
                    "type": "object", "x-kubernetes-preserve-unknown-fields": true,
                    "properties": ["a": ["type": "string"]],
                ],
            ]
            let schema: JSON = [
                "openAPIV3Schema": [
                    "type": "object", "properties": fields, "required": ["size", "note"],
                ]
            ]
            let spec: JSON = [
                "group": "sea.example.org", "scope": "Cluster",
                "names": ["plural": "boats", "kind": "Boat"],
                "versions": [
                    ["name": "v1", "served": true, "storage": true, "schema": schema],
                    ["name": "v2", "served": false, "storage": false, "schema": schema],
                ],
            ]
            let before = try await server.send("GET", "/openapi/v2")
            let known = [(name: "if-none-match", value: before.header("etag") ?? "")]
            #expect(try await server.send("GET", "/openapi/v2", headers: known).status == 304)
            _ = try await server.create(
                "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", "boats.sea.example.org",
                ["spec": spec])
            let after = try await server.send("GET", "/openapi/v2", headers: known)
            let definitions = after.json["definitions"]
            let boat = definitions["org.example.sea.v1.Boat"]
            #expect(boat["properties"]["size"] == fields["size"])
            #expect(boat["properties"]["note"] == [:])
            #expect(boat["properties"]["rest"] == ["x-kubernetes-preserve-unknown-fields": true])
            #expect(boat["required"] == ["size"])
            #expect(definitions["org.example.sea.v2.Boat"] == nil)
            let targets = after.text.split(separator: "\"$ref\":\"#/definitions/").dropFirst()
                .map { String($0.prefix { $0 != "\"" }) }
            #expect(targets.count > 500 && targets.allSatisfy { definitions[$0] != nil })
            #expect(!after.text.contains("#/components/"))

            let refused = try await server.send(
                "PATCH", "/apis/sea.example.org/v1/boats/b?fieldManager=m&fieldValidation=Strict",
                ["metadata": ["name": "b"], "size": 1, "note": "", "mast": 1] as JSON,
                type: RequestBody.applyType)
            #expect(refused.message.hasSuffix(".mast: field not declared in schema"))
        }
    }

    @Test func `the issuer publishes the key of its tokens, which name their pod's node`()
        async throws
    {
        try await TestServer.run { server in
            let accounts = "/api/v1/namespaces/default/serviceaccounts"
            _ = try await server.create(accounts, "default")
            let node = try await server.create("/api/v1/nodes", "n")
            _ = try await server.create(
                Self.pods, "p",
                ["spec": ["nodeName": "n", "containers": [["name": "c", "image": "i"]]]])
            let issued = try await server.send(
                "POST", accounts + "/default/token",
                ["spec": ["boundObjectRef": ["kind": "Pod", "name": "p"]]] as JSON)
            let token = try #require(issued.json["status"]["token"].stringValue)
            let parts = try token.split(separator: ".").prefix(2).map {
                try JSON(parsing: URLBase64.bytes(String($0)) ?? [])
            }
            let configuration = try await server.send(
                "GET", "/.well-known/openid-configuration", token: token)
            #expect(configuration.json["issuer"] == parts[1]["iss"])
            #expect(
                try await server.send("GET", "/openid/v1/jwks", token: token).json["keys"][0]["kid"]
                    == parts[0]["kid"])
            #expect(try await server.send("GET", "/openid/v1/jwks", token: nil).status == 403)
            let extra = try await server.send(
                "POST", "/apis/authentication.k8s.io/v1/tokenreviews",
                ["spec": ["token": .string(token)]] as JSON
            ).json["status"]["user"]["extra"]
            #expect(extra["authentication.kubernetes.io/node-name"] == ["n"])
            #expect(extra["authentication.kubernetes.io/node-uid"][0] == node["metadata"]["uid"])
            #expect(
                extra["authentication.kubernetes.io/credential-id"][0].stringValue == "JTI="
                    + (parts[1]["jti"].stringValue ?? ""))
        }
    }

    @Test func `the older watch paths work, and an impersonated user has its extras`() async throws
    {
        try await TestServer.run { server in
            for name in ["a", "b"] {
                _ = try await server.create("/api/v1/namespaces/default/configmaps", name)
            }
            var lines = try await server.open(
                "GET", "/api/v1/watch/namespaces/default/configmaps/b"
            ).lines()
            #expect(await lines.summary() == "ADDED b ")
            #expect(
                try await server.send("GET", "/api/v1/watch/secrets", token: "user-token").message
                    .contains("cannot watch"))
            let other = [
                (name: "impersonate-user", value: "u"),
                (name: "impersonate-extra-team", value: "red"),
            ]
            let review = try await server.send(
                "POST", "/apis/authentication.k8s.io/v1/selfsubjectreviews", [:] as JSON,
                headers: other)
            #expect(review.json["status"]["userInfo"]["extra"] == ["team": ["red"]])
        }
    }

    @Test func `what controllers write starts no new generation`() async throws {
        try await TestServer.run { server in
            let spec: JSON = ["containers": [["name": "c", "image": "i"]]]
            _ = try await server.create(Self.pods, "p", ["spec": spec])
            #expect(
                try await server.merge(Self.pods + "/p", ["spec": ["nodeName": "n"]]).json[
                    "metadata"]["generation"] == 1)
            let deployments = "/apis/apps/v1/namespaces/default/deployments"
            let template: JSON = ["metadata": ["labels": ["a": "b"]], "spec": spec]
            _ = try await server.create(
                deployments, "d",
                ["spec": ["selector": ["matchLabels": ["a": "b"]], "template": template]])
            for (key, generation): (String, JSON) in [
                ("deployment.kubernetes.io/revision", 1), ("note", 2),
            ] {
                let patched = try await server.merge(
                    deployments + "/d", ["metadata": ["annotations": [key: "1"]]])
                #expect(patched.json["metadata"]["generation"] == generation)
            }
        }
    }

    @Test func `an Ingress without a class gets the default one`() async throws {
        try await TestServer.run { server in
            let base = "/apis/networking.k8s.io/v1/"
            let spec: JSON = [
                "spec": ["defaultBackend": ["service": ["name": "s", "port": ["number": 80]]]]
            ]
            let first = try await server.create(base + "namespaces/default/ingresses", "a", spec)
            #expect(first["spec"]["ingressClassName"] == nil)
            let metadata: JSON = [
                "name": "c", "annotations": ["ingressclass.kubernetes.io/is-default-class": "true"],
            ]
            _ = try await server.send(
                "POST", base + "ingressclasses",
                ["metadata": metadata, "spec": ["controller": "a.org/b"]] as JSON)
            let second = try await server.create(base + "namespaces/default/ingresses", "b", spec)
            #expect(second["spec"]["ingressClassName"] == "c")
        }
    }

    @Test func `tables have one name, and reviews have no table`() async throws {
        try await TestServer.run { server in
            for (path, place) in [
                ("/apis/storage.k8s.io/v1/storageclasses", 0), ("/api/v1/events", 9),
                ("/api/v1/pods", 0),
            ] {
                let columns =
                    try await server.send("GET", path, headers: Self.table).json[
                        "columnDefinitions"
                    ].arrayValue ?? []
                #expect(columns.indices.filter { columns[$0]["name"] == "Name" } == [place])
            }
            let review: JSON = ["spec": ["nonResourceAttributes": ["path": "/", "verb": "get"]]]
            let path = "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews"
            #expect(try await server.send("POST", path, review, headers: Self.table).status == 406)
            let requests =
                "/apis/certificates.k8s.io/v1/certificatesigningrequests?fieldSelector=spec.signerName%3Da"
            #expect(try await server.send("GET", requests).status == 200)
        }
    }

    @Test(arguments: [
        (#"<a href="/x">/y</a>"#, #"<a href="P/x">/y</a>"#),
        (
            "<IMG alt='/a' SRC = '/b'/><form action=/c>",
            "<IMG alt='/a' SRC = 'P/b'/><form action=P/c>"
        ),
        (
            #"<!-- <a href="/x"> --><script src="/s">'<a href="/x">'</script>"#,
            #"<!-- <a href="/x"> --><script src="P/s">'<a href="/x">'</script>"#
        ),
        (#"1 < 2 href="/x" <a = href="/"#, #"1 < 2 href="/x" <a = href="/"#),
        ("<a href", "<a href"),
    ])
    func `only the links of a page are rewritten`(page: String, rewritten: String) {
        #expect(
            String(decoding: HTMLLinkRewriter.rewrite(Bytes(page.utf8)) { "P" + $0 }, as: UTF8.self)
                == rewritten)
    }
}
