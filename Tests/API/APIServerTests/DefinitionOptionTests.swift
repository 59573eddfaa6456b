import ResourceModel
import Testing

@testable import APIServer

/// The less common parts of a CRD, as kube-apiserver treats them.
@Suite(.timeLimit(.minutes(15))) struct DefinitionOptionTests {
    private static let path = "/apis/example.com/v1/namespaces/default/things"
    private static let thing: JSON = [
        "apiVersion": "example.com/v1", "kind": "Thing", "metadata": ["name": "one"], "spec": [:],
    ]

    private static func version(_ name: String, _ properties: JSON) -> JSON {
        let spec: JSON = ["type": "object", "properties": properties]
        return [
            "name": .string(name), "served": true, "storage": .bool(name == "v1"),
            "schema": ["openAPIV3Schema": ["type": "object", "properties": ["spec": spec]]],
        ]
    }

    @discardableResult
    private static func define(_ server: TestServer, _ versions: [JSON], conversion: JSON? = nil)
        async throws -> JSON
    {
        var definition: JSON = [
            "apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition",
            "metadata": ["name": "things.example.com"],
            "spec": [
                "group": "example.com", "scope": "Namespaced", "versions": .array(versions),
                "names": ["plural": "things", "kind": "Thing", "listKind": "Heap"],
            ],
        ]
        definition["spec"]["conversion"] = conversion
        let answer = try await server.send(
            "PATCH", "\(CustomResourceTests.definitions)/things.example.com?fieldManager=test",
            definition, type: "application/apply-patch+yaml")
        #expect(answer.status < 300, "\(answer.text)")
        return answer.json
    }

    @Test func `a list has the kind that its definition names`() async throws {
        try await TestServer.run { server in
            try await Self.define(server, [Self.version("v1", [:])])
            #expect(try await server.send("GET", Self.path).json["kind"] == "Heap")
            let outside = try await server.send("POST", "/apis/example.com/v1/things", Self.thing)
            #expect(outside.status == 404)
        }
    }

    @Test func `reads fill in the defaults of the storage version`() async throws {
        try await TestServer.run { server in
            let (plain, filled): (JSON, JSON) = (
                ["type": "integer"], ["type": "integer", "default": 7]
            )
            try await Self.define(server, [Self.version("v1", ["a": plain, "b": plain])])
            _ = try await server.send("POST", Self.path, Self.thing)
            try await Self.define(
                server,
                [
                    Self.version("v1", ["a": filled, "b": plain]),
                    Self.version("v2", ["a": plain, "b": filled]),
                ])
            let read = try await server.send(
                "GET", "/apis/example.com/v2/namespaces/default/things/one")
            #expect(read.json["spec"] == ["a": 7])
        }
    }

    @Test(arguments: [(Int64(3), 201), (-1, 422), (1 << 31, 422)])
    func `replicas must fit a Scale`(replicas: Int64, status: Int) async throws {
        try await TestServer.run { server in
            var version = Self.version("v1", ["replicas": ["type": "integer"]])
            version["subresources"] = [
                "scale": [
                    "specReplicasPath": ".spec.replicas", "statusReplicasPath": ".status.replicas",
                ]
            ]
            try await Self.define(server, [version])
            var thing = Self.thing
            thing["spec"]["replicas"] = .integer(replicas)
            #expect(try await server.send("POST", Self.path, thing).status == status)
        }
    }

    @Test func `reordering a keyed list keeps what a newer schema refuses`() async throws {
        try await TestServer.run { server in
            var list: JSON = [
                "type": "array", "x-kubernetes-list-type": "map",
                "x-kubernetes-list-map-keys": ["name"],
                "items": [
                    "type": "object", "required": ["name"],
                    "properties": ["name": ["type": "string"]],
                ],
            ]
            try await Self.define(server, [Self.version("v1", ["list": list])])
            var thing = Self.thing
            thing["spec"]["list"] = [["name": "a"], ["name": "b"]]
            _ = try await server.send("POST", Self.path, thing)
            list["maxItems"] = 1
            try await Self.define(server, [Self.version("v1", ["list": list])])
            for (first, status) in [("b", 200), ("c", 422)] {
                let answer = try await server.send(
                    "PATCH", Self.path + "/one",
                    ["spec": ["list": [["name": .string(first)], ["name": "a"]]]],
                    type: "application/merge-patch+json")
                #expect(answer.status == status, "\(answer.text)")
            }
        }
    }

    @Test func `a placeholder for the CA keeps a definition from being established`() async throws {
        try await TestServer.run { server in
            let webhook: JSON = [
                "conversionReviewVersions": ["v1"],
                "clientConfig": ["caBundle": "Cg==", "service": ["namespace": "a", "name": "b"]],
            ]
            let stored = try await Self.define(
                server, [Self.version("v1", [:])],
                conversion: ["strategy": "Webhook", "webhook": webhook])
            #expect(stored["status"]["conditions"][1]["reason"] == "InvalidCABundle")
            try await Self.define(server, [Self.version("v1", [:])])
            #expect(try await server.send("GET", Self.path).status == 200)
        }
    }
}
