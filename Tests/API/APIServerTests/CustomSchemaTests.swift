import NIOCore
import Primitives
import ResourceModel
import StoreModel
import Testing

@testable import APIServer
@testable import Transport

/// What becomes of custom resources when their schema changes, or goes.
@Suite(.timeLimit(.minutes(15))) struct CustomSchemaTests {
    private static let definitions = CustomResourceTests.definitions
    private static let widgets = CustomResourceTests.widgets
    private static let mergeType = "application/merge-patch+json"

    /// Gives the widgets the schema that they have in other tests.
    private static func redefine(_ server: TestServer) async throws {
        let versions = CustomResourceTests.definition()["spec"]["versions"] ?? .null
        let answer = try await server.send(
            "PATCH", "\(definitions)/widgets.example.com", ["spec": ["versions": versions]],
            type: mergeType)
        #expect(answer.status == 200, "\(answer.text)")
    }

    /// Defines widgets with one field more than in other tests; answers with one that has it.
    private static func defineOldField(_ server: TestServer) async throws -> JSON {
        var schema = CustomResourceTests.schema
        schema.setValue(["type": "integer"], at: "properties.spec.properties.old")
        _ = try await server.send("POST", definitions, CustomResourceTests.definition(schema))
        return CustomResourceTests.widget(["size": 3, "old": 1])
    }

    /// Makes a widget that is older than the default of its color.
    private static func makeOlder(_ server: TestServer) async throws {
        var schema = CustomResourceTests.schema
        schema.setValue(nil, at: "properties.spec.properties.color.default")
        let definition = CustomResourceTests.definition(schema)
        _ = try await server.send("POST", definitions, definition)
        let widget = CustomResourceTests.widget(["size": 3])
        let made = try await server.send("POST", widgets, widget)
        #expect(made.json["spec"] == ["size": 3], "\(made.text)")
        try await redefine(server)
    }

    @Test func `a default is seen in objects that are older than it`() async throws {
        try await TestServer.run { server in
            try await Self.makeOlder(server)
            let complete: JSON = ["size": 3, "color": "red"]
            let read = try await server.send("GET", "\(Self.widgets)/one")
            #expect(read.json["spec"] == complete, "\(read.text)")
            for query in ["", "?resourceVersion=0"] {
                let list = try await server.send("GET", Self.widgets + query)
                #expect(list.json["items"][0]["spec"] == complete, "\(list.text)")
            }
            let stream = try await server.open("GET", "\(Self.widgets)?watch=true")
            var lines = stream.lines()
            let event = await lines.next()
            #expect(event["object"]["spec"] == complete)
            try await stream.hangUp()
            // Whoever changes something else has not changed the field.
            let labelled = try await server.send(
                "PATCH", "\(Self.widgets)/one", ["metadata": ["labels": ["a": "b"]]],
                type: Self.mergeType)
            #expect(labelled.json["metadata"]["generation"] == 1, "\(labelled.text)")
        }
    }

    @Test func `a write without a change stores a later default, once`() async throws {
        try await TestServer.run { server in
            try await Self.makeOlder(server)
            let one = "\(Self.widgets)/one"
            let read = try await server.send("GET", one)
            var versions = [read.json["metadata"]["resourceVersion"]]
            for _ in 0..<2 {
                let answer = try await server.send(
                    "PATCH", one, ["spec": ["size": 3]], type: Self.mergeType)
                #expect(answer.json["metadata"]["generation"] == 1, "\(answer.text)")
                versions.append(answer.json["metadata"]["resourceVersion"])
            }
            #expect(versions[0] != versions[1])
            #expect(versions[1] == versions[2])
        }
    }

    @Test func `a definition of which nothing is served takes its objects with it`() async throws {
        try await TestServer.run { server in
            var definition = CustomResourceTests.definition()
            _ = try await server.send("POST", Self.definitions, definition)
            let widget = CustomResourceTests.widget(["size": 3])
            _ = try await server.send("POST", Self.widgets, widget)
            definition["spec"]["versions"]?.withItems { versions in
                for index in versions.indices { versions[index]["served"] = false }
            }
            let address = "\(Self.definitions)/widgets.example.com"
            let closed = try await server.send(
                "PATCH", address, ["spec": definition["spec"] ?? .null], type: Self.mergeType)
            #expect(closed.status == 200, "\(closed.text)")
            #expect(try await server.send("GET", Self.widgets).status == 404)
            _ = try await server.send("DELETE", address)
            while try await server.send("GET", address).status != 404 {}
            _ = try await server.send("POST", Self.definitions, CustomResourceTests.definition())
            #expect(try await server.send("GET", Self.widgets).json["items"] == [])
        }
    }

    /// As after a slip of somebody who writes to the store itself.
    @Test func `a definition that cannot be read leaves no objects behind`() async throws {
        try await TestServer.run { server in
            _ = try await server.send(
                "POST", Self.definitions, CustomResourceTests.definition())
            let widget = CustomResourceTests.widget(["size": 3])
            let made = try await server.send("POST", Self.widgets, widget)
            #expect(made.status == 201, "\(made.text)")
            let definitions = RegistryKeys(
                group: "apiextensions.k8s.io", resource: "customresourcedefinitions",
                isNamespaced: false)
            let put = PutRequest(
                key: definitions.key(namespace: nil, name: "widgets.example.com"),
                value: Bytes("{".utf8))
            _ = try await server.store.transaction(TransactionRequest(success: [.put(put)]))
            let address = "\(Self.definitions)/widgets.example.com"
            let refused = try await server.send("DELETE", address)
            #expect(refused.status == 409, "\(refused.text)")
            #expect(refused.message.contains(" /registry/example.com/widgets/ "))
            let widgets = RegistryKeys(
                group: "example.com", resource: "widgets", isNamespaced: true)
            let removal = DeleteRangeRequest(widgets.range(namespace: nil))
            _ = try await server.store.transaction(
                TransactionRequest(success: [.deleteRange(removal)]))
            let deleted = try await server.send("DELETE", address)
            #expect(deleted.status == 200, "\(deleted.text)")
        }
    }

    /// `kubectl apply` wants to be told of unknown fields, and means its own.
    @Test func `a field that a schema has lost is no error of who changes others`() async throws {
        try await TestServer.run { server in
            let widget = try await Self.defineOldField(server)
            let made = try await server.send("POST", Self.widgets, widget)
            #expect(made.json["spec"]["old"] == 1, "\(made.text)")
            try await Self.redefine(server)
            let address = "\(Self.widgets)/one?fieldValidation=Strict"
            let labelled = try await server.send(
                "PATCH", address, ["metadata": ["labels": ["a": "b"]]], type: Self.mergeType)
            #expect(labelled.status == 200, "\(labelled.text)")
            #expect(labelled.json["spec"]["old"] == nil)
            #expect(labelled.json["metadata"]["generation"] == 1)
            let wrong = try await server.send(
                "PATCH", address, ["spec": ["old": 2]], type: Self.mergeType)
            #expect(wrong.status == 400, "\(wrong.text)")
        }
    }

    @Test func `what a younger schema refuses may stay as it is`() async throws {
        try await TestServer.run { server in
            let anything: JSON = ["type": "object", "x-kubernetes-preserve-unknown-fields": true]
            let definition = CustomResourceTests.definition(
                ["type": "object", "properties": ["spec": anything, "status": anything]])
            _ = try await server.send("POST", Self.definitions, definition)
            var widget = CustomResourceTests.widget(["size": 99, "name": "toolong"])
            widget["metadata"]["finalizers"] = ["example.com/hold"]
            let made = try await server.send("POST", Self.widgets, widget)
            #expect(made.status == 201, "\(made.text)")
            try await Self.redefine(server)

            let one = "\(Self.widgets)/one"
            let changes: [(part: String, patch: JSON, wrong: [String])] = [
                ("/status", ["status": ["ready": true]], []),
                ("", ["spec": ["name": "longer"]], ["spec.name"]),
                ("", ["spec": ["size": 98]], ["spec.size"]),
                ("", ["spec": ["color": "green"]], []),
            ]
            for (part, patch, wrong) in changes {
                let answer = try await server.send(
                    "PATCH", one + part, patch, type: Self.mergeType)
                #expect(answer.status == (wrong.isEmpty ? 200 : 422), "\(answer.text)")
                #expect(answer.fields == wrong)
            }
            _ = try await server.send("DELETE", one)
            let free = try await server.send(
                "PATCH", one, ["metadata": ["finalizers": .null]], type: Self.mergeType)
            #expect(free.status == 200, "\(free.text)")
            #expect(try await server.send("GET", one).status == 404)
        }
    }

    @Test func `numbers, items and texts are held to all that their schema says`() async throws {
        let properties: JSON = [
            "ratio": ["type": "number", "enum": [0.5, 1]],
            "names": ["type": "array", "items": ["type": "string", "nullable": true]],
            "notes": [
                "type": "object", "additionalProperties": ["type": "string", "nullable": true],
            ],
            "since": ["type": "string", "format": "date-time"],
        ]
        let schema: JSON = [
            "type": "object", "properties": ["spec": ["type": "object", "properties": properties]],
        ]
        try await TestServer.run { server in
            let definition = CustomResourceTests.definition(schema)
            _ = try await server.send("POST", Self.definitions, definition)
            let wrong: JSON = ["ratio": 0.7, "names": [1], "notes": ["a": 1], "since": "today"]
            let refused = try await server.send(
                "POST", Self.widgets, CustomResourceTests.widget(wrong))
            #expect(
                refused.fields == ["spec.ratio", "spec.names[0]", "spec.notes.a", "spec.since"],
                "\(refused.text)")
            let right: JSON = [
                "ratio": 1, "names": ["a", .null], "notes": ["a": .null],
                "since": "2026-11-25T03:00:00Z",
            ]
            let made = try await server.send(
                "POST", Self.widgets, CustomResourceTests.widget(right))
            #expect(made.json["spec"] == right, "\(made.text)")
        }
    }

    @Test func `watches of all versions end when one version changes`() async throws {
        try await TestServer.run { server in
            var definition = CustomResourceTests.definition()
            _ = try await server.send("POST", Self.definitions, definition)
            let widget = CustomResourceTests.widget(["size": 3])
            _ = try await server.send("POST", Self.widgets, widget)
            let kept = try await server.open("GET", "\(Self.widgets)?watch=true")
            var news = kept.lines()
            #expect(await news.summary() == "ADDED one ")
            let older = "/apis/example.com/v1beta1/namespaces/default/widgets"
            let ended = try await server.open("GET", "\(older)?watch=true")
            var lines = ended.lines()
            #expect(await lines.summary() == "ADDED one ")
            definition["spec"]["versions"]?.withItems { $0[1]["served"] = false }
            let closed = try await server.send(
                "PATCH", "\(Self.definitions)/widgets.example.com",
                ["spec": definition["spec"] ?? .null], type: Self.mergeType)
            #expect(closed.status == 200, "\(closed.text)")
            #expect(await lines.next() == nil)
            #expect(await news.next() == nil)
        }
    }

    /// As templates of what a controller makes.
    @Test func `an object inside of another keeps its type and metadata`() async throws {
        let anything: JSON = ["type": "object", "x-kubernetes-preserve-unknown-fields": true]
        let template: JSON = [
            "type": "object", "x-kubernetes-embedded-resource": true,
            "properties": ["metadata": ["type": "object"], "data": anything],
        ]
        let schema: JSON = [
            "type": "object",
            "properties": ["spec": ["type": "object", "properties": ["template": template]]],
        ]
        try await TestServer.run { server in
            let definition = CustomResourceTests.definition(schema)
            let defined = try await server.send("POST", Self.definitions, definition)
            #expect(defined.status == 201, "\(defined.text)")
            var inner = ObjectTests.configMap("a")
            inner["metadata"]["labels"] = ["a": "b"]
            let made = try await server.send(
                "POST", Self.widgets, CustomResourceTests.widget(["template": inner]))
            #expect(made.json["spec"]["template"] == inner, "\(made.text)")
        }
    }

    /// Controllers would not see a field that is new.
    @Test func `watches end when the schema by which they show objects changes`() async throws {
        try await TestServer.run { server in
            var schema = CustomResourceTests.schema
            schema.setValue(nil, at: "properties.spec.properties.free")
            let definition = CustomResourceTests.definition(schema)
            _ = try await server.send("POST", Self.definitions, definition)
            let stream = try await server.open("GET", "\(Self.widgets)?watch=true")
            await stream.started()
            try await Self.redefine(server)
            let widget = CustomResourceTests.widget(["size": 3, "free": ["a": 1]])
            let made = try await server.send("POST", Self.widgets, widget)
            #expect(made.status == 201, "\(made.text)")
            var lines = stream.lines()
            #expect(await lines.next() == nil)
        }
    }

    /// A request finds its resource; that goes, and only then the request looks for its cache.
    @Test func `no watch begins on what has ended meanwhile`() async throws {
        try await TestServer.run { server in
            _ = try await server.send("POST", Self.definitions, CustomResourceTests.definition())
            let service = server.parts.service
            let head = RequestHead(method: "GET", target: Self.widgets, version: 2)
            let resource = try #require(
                service.registry.contents
                    .resource(group: "example.com", version: "v1", resource: "widgets"))
            let call = ResourceCall(
                address: ResourceAddress(group: "example.com", version: "v1", resource: "widgets"),
                resource: resource, request: try HTTPRequest(head, peerCertificate: nil),
                user: .anonymous, store: server.parts.service.store)
            let definition = "\(Self.definitions)/widgets.example.com"
            _ = try await server.send("DELETE", definition)
            while try await server.send("GET", definition).status != 404 {}
            await #expect(throws: APIFailure.self) {
                try await service.reader.freshCache(call, atLeast: Revision(1))
            }
            let isKept = try await server.loop.submit {
                service.caches.value.known(resource.keys) != nil
            }.get()
            #expect(!isKept)
        }
    }

    /// The same where its schema changes: those who watched it have been sent away by then.
    @Test func `no watch begins with a schema that has changed meanwhile`() async throws {
        try await TestServer.run { server in
            _ = try await Self.defineOldField(server)
            let (loop, service) = (server.loop, server.parts.service)
            let address = ResourceAddress(group: "example.com", version: "v1", resource: "widgets")
            let resource = try #require(
                service.registry.contents
                    .resource(group: "example.com", version: "v1", resource: "widgets"))
            try await Self.redefine(server)
            // The test answers what this one takes.
            let router = try await loop.submit {
                NIOLoopBound(
                    APIRouter(loop: loop, authentication: service.authenticator.authentication), eventLoop: loop)
            }.get()
            let incoming = try await loop.submit { router.value.incoming }.get()
            _ = try await server.open("GET", "\(Self.widgets)?watch=true", to: router)
            var exchanges = incoming.makeAsyncIterator()
            let exchange = try #require(await exchanges.next())
            let call = ResourceCall(
                address: address, resource: resource, request: exchange.request, user: .anonymous, store: server.parts.service.store)
            await #expect(throws: APIFailure.busy) { try await service.reader.watch(call, exchange) }
            let inFlight = try await loop.submit { router.value.inFlight }.get()
            #expect(inFlight == 1)
        }
    }

    /// What holds an object has something to clean up, and reads there what it is.
    @Test func `an object that waits to go keeps what only another version has`() async throws {
        try await TestServer.run { server in
            var definition = CustomResourceTests.definition()
            var older = CustomResourceTests.schema
            older.setValue(nil, at: "properties.spec.properties.free")
            let schema = older
            definition["spec"]["versions"]?.withItems {
                $0[1]["schema"] = ["openAPIV3Schema": schema]
            }
            _ = try await server.send("POST", Self.definitions, definition)
            var widget = CustomResourceTests.widget(["size": 3, "free": ["a": 1]])
            widget["metadata"]["finalizers"] = ["example.com/hold"]
            let made = try await server.send("POST", Self.widgets, widget)
            #expect(made.status == 201, "\(made.text)")
            let marked = try await server.send(
                "DELETE", "/apis/example.com/v1beta1/namespaces/default/widgets/one")
            #expect(marked.json["metadata"]["deletionTimestamp"] != nil, "\(marked.text)")
            let kept = try await server.send("GET", "\(Self.widgets)/one")
            #expect(kept.json["spec"] == made.json["spec"], "\(kept.text)")
        }
    }

    /// As with `kubectl get -o yaml | kubectl replace -f -`.
    @Test func `what is read can be written back when a schema has lost a field`() async throws {
        try await TestServer.run { server in
            let widget = try await Self.defineOldField(server)
            _ = try await server.send("POST", Self.widgets, widget)
            try await Self.redefine(server)
            let left: JSON = ["size": 3, "color": "red"]
            for query in ["", "?resourceVersion=0"] {
                let list = try await server.send("GET", Self.widgets + query)
                #expect(list.json["items"][0]["spec"] == left, "\(list.text)")
            }
            let one = "\(Self.widgets)/one"
            let read = try await server.send("GET", one)
            let back = try await server.send("PUT", "\(one)?fieldValidation=Strict", read.json)
            #expect(back.status == 200, "\(back.text)")
        }
    }
}
