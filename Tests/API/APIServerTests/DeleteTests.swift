import Primitives
import ResourceModel
import StoreModel
import Testing

@testable import APIServer

/// Deletion: finalizers, preconditions, propagation, namespaces.
@Suite(.timeLimit(.minutes(15))) struct DeleteTests {
    private static let one = "\(ObjectTests.configMaps)/one"

    private static func create(_ server: TestServer, finalizers: JSON? = nil) async throws -> JSON {
        var object = ObjectTests.configMap("one")
        object["metadata"]["finalizers"] = finalizers
        return try await server.send("POST", ObjectTests.configMaps, object).json
    }

    @Test func `finalizers hold an object until the last one is gone`() async throws {
        try await TestServer.run { server in
            _ = try await Self.create(server, finalizers: ["example.com/a", "example.com/b"])
            let marked = try await server.send("DELETE", Self.one)
            #expect(marked.json["metadata"]["deletionTimestamp"] == "2027-01-15T08:00:00Z")
            #expect(marked.json["kind"] == "ConfigMap")
            let again = try await server.send("DELETE", Self.one)
            #expect(again.json == marked.json)
            let more = try await server.send(
                "PATCH", Self.one, ["metadata": ["finalizers": ["example.com/c"]]],
                type: "application/merge-patch+json")
            #expect(more.status == 422)
            #expect(more.fields == ["metadata.finalizers"])
            let fewer = try await server.send(
                "PATCH", Self.one, ["metadata": ["finalizers": ["example.com/a"]]],
                type: "application/merge-patch+json")
            #expect(fewer.status == 200, "\(fewer.text)")
            #expect(try await server.send("GET", Self.one).status == 200)
            _ = try await server.send(
                "PATCH", Self.one, ["metadata": ["finalizers": .null]],
                type: "application/merge-patch+json")
            #expect(try await server.send("GET", Self.one).status == 404)
        }
    }

    /// A pod without a node has nobody who would end it.
    @Test(arguments: [
        ("", 1, nil), ("", 30, nil), ("n1", 20, 20), ("n1", -1, 1), ("n1", 0, nil),
        ("n1", .max, 2_147_483_647),
    ] as [(String, Int64, Int64?)])
    func `grace is for pods that run somewhere`(
        node: String, asked: Int64, left: Int64?
    ) async throws {
        try await TestServer.run { server in
            let pods = "/api/v1/namespaces/default/pods"
            let pod: JSON = [
                "apiVersion": "v1", "kind": "Pod", "metadata": ["name": "p"],
                "spec": [
                    "nodeName": .string(node), "containers": [["name": "c", "image": "c:1"]],
                ],
            ]
            _ = try await server.send("POST", pods, pod)
            let answer = try await server.send(
                "DELETE", "\(pods)/p", ["gracePeriodSeconds": .integer(asked)])
            let kept = try await server.send("GET", "\(pods)/p")
            #expect(kept.status == (left == nil ? 404 : 200), "\(answer.text)")
            let seconds = kept.json["metadata"]["deletionGracePeriodSeconds"].integerValue
            #expect(seconds == left)
        }
    }

    @Test func `only who names a shorter time takes any from a pod that ends`() async throws {
        try await TestServer.run { server in
            let pods = "/api/v1/namespaces/default/pods"
            let pod: JSON = [
                "apiVersion": "v1", "kind": "Pod", "metadata": ["name": "p"],
                "spec": ["nodeName": "n1", "containers": [["name": "c", "image": "c:1"]]],
            ]
            _ = try await server.send("POST", pods, pod)
            // Its own time is 30 seconds.
            let wishes: [(options: JSON, left: JSON)] = [
                (["gracePeriodSeconds": 300], 300), ([:], 300), (["gracePeriodSeconds": 400], 300),
                (["gracePeriodSeconds": 20], 20), ([:], 20),
            ]
            for (options, left) in wishes {
                let answer = try await server.send("DELETE", "\(pods)/p", options)
                #expect(
                    answer.json["metadata"]["deletionGracePeriodSeconds"] == left,
                    "\(answer.text)")
            }
        }
    }

    @Test func `the first namespaces stay`() async throws {
        try await TestServer.run { server in
            let answer = try await server.send("DELETE", "/api/v1/namespaces/default")
            #expect(answer.status == 403)
            #expect(answer.message.hasSuffix("this namespace may not be deleted"))
        }
    }

    /// An empty name makes the address of one that of all.
    @Test func `namespaces are deleted one by one`() async throws {
        try await TestServer.run { server in
            let namespaces = "/api/v1/namespaces"
            _ = try await server.send(
                "POST", namespaces,
                ["apiVersion": "v1", "kind": "Namespace", "metadata": ["name": "a"]])
            let answer = try await server.send("DELETE", "\(namespaces)/")
            #expect(answer.status == 405, "\(answer.text)")
            let kept = try await server.send("GET", "\(namespaces)/a")
            #expect(kept.json["metadata"]["deletionTimestamp"] == nil)
            #expect(kept.status == 200)
        }
    }

    @Test func `preconditions must hold`() async throws {
        try await TestServer.run { server in
            let object = try await Self.create(server)
            for wrong: JSON in [["uid": "x"], ["resourceVersion": "1"]] {
                let answer = try await server.send("DELETE", Self.one, ["preconditions": wrong])
                #expect(answer.status == 409)
                #expect(answer.message.contains("Precondition failed"))
            }
            let right: JSON = [
                "kind": "DeleteOptions", "apiVersion": "v1",
                "preconditions": [
                    "uid": object["metadata"]["uid"] ?? "",
                    "resourceVersion": object["metadata"]["resourceVersion"] ?? "",
                ],
            ]
            let gone = try await server.send("DELETE", Self.one, right)
            #expect(gone.status == 200, "\(gone.text)")
        }
    }

    @Test(arguments: [
        ("Foreground", ["foregroundDeletion"]), ("Orphan", ["orphan"]), ("Background", []),
    ])
    func `propagation is kept as a finalizer`(policy: String, finalizers: [String]) async throws {
        try await TestServer.run { server in
            _ = try await Self.create(server)
            let answer = try await server.send(
                "DELETE", Self.one, ["propagationPolicy": .string(policy)])
            let kept = try await server.send("GET", Self.one)
            let found = (kept.json["metadata"]["finalizers"].arrayValue ?? [])
                .compactMap(\.stringValue)
            #expect(found == finalizers, "\(answer.text)")
            #expect((kept.status == 404) == finalizers.isEmpty)
        }
    }

    /// As of a client that means one object and has lost its name.
    @Test func `preconditions hold for each object of a collection`() async throws {
        try await TestServer.run { server in
            _ = try await Self.create(server)
            let answer = try await server.send(
                "DELETE", ObjectTests.configMaps, ["preconditions": ["uid": "x"]])
            #expect(answer.status == 409, "\(answer.text)")
            #expect(try await server.send("GET", Self.one).status == 200)
        }
    }

    @Test func `a collection is deleted by selector`() async throws {
        try await TestServer.run { server in
            for name in ["a", "b", "c"] {
                var object = ObjectTests.configMap(name)
                object["metadata"]["labels"] = ["keep": name == "b" ? "yes" : "no"]
                _ = try await server.send("POST", ObjectTests.configMaps, object)
            }
            let answer = try await server.send(
                "DELETE", "\(ObjectTests.configMaps)?labelSelector=keep%3Dno")
            #expect(answer.json["items"].arrayValue?.count == 2, "\(answer.text)")
            let rest = try await server.send("GET", ObjectTests.configMaps)
            let names = (rest.json["items"].arrayValue ?? []).map { $0["metadata"]["name"] ?? "" }
            #expect(names == ["b"])
        }
    }

    @Test
    func `a create sees what has become of its namespace since the last one`() async throws {
        try await TestServer.run { server in
            let (room, inside) = ("/api/v1/namespaces/room", "/api/v1/namespaces/room/configmaps")
            _ = try await server.send(
                "POST", "/api/v1/namespaces",
                ["apiVersion": "v1", "kind": "Namespace", "metadata": ["name": "room"]])
            var held = ObjectTests.configMap("held")
            held["metadata"]["finalizers"] = ["example.com/a"]
            #expect(try await server.send("POST", inside, held).status == 201)
            _ = try await server.send(
                "PATCH", room, ["metadata": ["labels": ["a": "b"]]],
                type: "application/merge-patch+json")
            #expect(try await server.send("POST", inside, ObjectTests.configMap("b")).status == 201)
            _ = try await server.send("DELETE", room)
            #expect(try await server.send("POST", inside, held).status == 403)
        }
    }

    @Test
    func `a namespace takes its objects with it and lets nothing in meanwhile`() async throws {
        try await TestServer.run { server in
            _ = try await server.send(
                "POST", "/api/v1/namespaces",
                ["apiVersion": "v1", "kind": "Namespace", "metadata": ["name": "room"]])
            let inside = "/api/v1/namespaces/room/configmaps"
            var held = ObjectTests.configMap("held")
            held["metadata"]["finalizers"] = ["example.com/a"]
            _ = try await server.send("POST", inside, held)
            _ = try await server.send("POST", inside, ObjectTests.configMap("free"))
            let watch = try await server.open(
                "GET", "/api/v1/namespaces?watch=true&fieldSelector=metadata.name%3Droom")
            var lines = watch.lines()
            _ = await lines.next()
            let marked = try await server.send("DELETE", "/api/v1/namespaces/room")
            #expect(marked.json["status"]["phase"] == "Terminating")
            let late = try await server.send("POST", inside, ObjectTests.configMap("late"))
            #expect(late.status == 403)
            #expect(late.json["details"]["causes"][0]["reason"] == "NamespaceTerminating")
            let again = try await server.send("POST", inside, held)
            #expect(again.json["details"]["causes"][0]["reason"] == "NamespaceTerminating")
            let unheld = try await server.send(
                "PATCH", "\(inside)/held", ["metadata": ["finalizers": .null]],
                type: "application/merge-patch+json")
            #expect(unheld.status == 200)
            var event = await lines.next()
            while event != nil, event["type"] != "DELETED" { event = await lines.next() }
            #expect(event["type"] == "DELETED")
            #expect(try await server.send("GET", "/api/v1/namespaces/room").status == 404)
            let left = try await server.send("GET", inside)
            #expect(left.json["items"] == [])
            try await watch.hangUp()
        }
    }

    @Test func `a namespace loses its pods first, and says what it waits for`() async throws {
        try await TestServer.run { server in
            let room = "/api/v1/namespaces/room"
            _ = try await server.send(
                "POST", "/api/v1/namespaces",
                ["apiVersion": "v1", "kind": "Namespace", "metadata": ["name": "room"]])
            var held = ObjectTests.configMap("held")
            held["metadata"]["finalizers"] = ["example.com/b"]
            for map in [held, ObjectTests.configMap("free")] {
                _ = try await server.send("POST", "\(room)/configmaps", map)
            }
            let pod = try await server.send(
                "POST", "\(room)/pods",
                [
                    "apiVersion": "v1", "kind": "Pod",
                    "metadata": ["name": "p", "finalizers": ["example.com/a"]],
                    "spec": ["containers": [["name": "c", "image": "i"]]],
                ])
            try #require(pod.status == 201, "\(pod.text)")
            let watch = try await server.open(
                "GET", "/api/v1/namespaces?watch=true&fieldSelector=metadata.name%3Droom")
            var lines = watch.lines()
            _ = try await server.send("DELETE", room)
            for (path, finalizer, free) in [("pods/p", "a", 200), ("configmaps/held", "b", 404)] {
                let waits = "remaining: \(path.prefix { $0 != "/" }). has 1 resource instances"
                var event = await lines.next()
                while event?.encodedText.contains(waits) == false { event = await lines.next() }
                let conditions = event["object"]["status"]["conditions"].arrayValue ?? []
                #expect(
                    conditions.map { $0["status"] } == ["False", "False", "False", "True", "True"])
                #expect(conditions.map { $0["type"] }.contains("NamespaceDeletionContentFailure"))
                let finalizers = conditions.last["message"].stringValue ?? ""
                #expect(finalizers.hasSuffix(": example.com/\(finalizer) in 1 resource instances"))
                #expect(try await server.send("GET", "\(room)/configmaps/free").status == free)
                _ = try await server.send(
                    "PATCH", "\(room)/\(path)", ["metadata": ["finalizers": .null]],
                    type: "application/merge-patch+json")
            }
            var event = await lines.next()
            while event != nil, event["type"] != "DELETED" { event = await lines.next() }
            #expect(event["type"] == "DELETED")
            try await watch.hangUp()
        }
    }

    /// The namespace is looked at, then goes, and only then the object is written.
    @Test func `nothing is made in a namespace that has gone meanwhile`() async throws {
        try await TestServer.run { server in
            let room = "/api/v1/namespaces/room"
            _ = try await server.send(
                "POST", "/api/v1/namespaces",
                ["apiVersion": "v1", "kind": "Namespace", "metadata": ["name": "room"]])
            let store = FleetingStore(server.store)
            try await TestServer.run(on: store, server.parts.service.log) { other in
                store.interrupt {
                    _ = try await server.send("DELETE", room)
                    while try await server.send("GET", room).status != 404 {}
                }
                let late = try await other.send(
                    "POST", "\(room)/configmaps", ObjectTests.configMap("late"))
                #expect(late.status == 404, "\(late.text)")
            }
            let left = try await server.send("GET", "\(room)/configmaps")
            #expect(left.json["items"] == [])
        }
    }

    @Test func `nothing is made of a definition that has gone meanwhile`() async throws {
        try await TestServer.run { server in
            let definitions = CustomResourceTests.definitions
            _ = try await server.send("POST", definitions, CustomResourceTests.definition())
            let store = FleetingStore(server.store)
            try await TestServer.run(on: store, server.parts.service.log) { other in
                store.interrupt {
                    let definition = "\(definitions)/widgets.example.com"
                    _ = try await server.send("DELETE", definition)
                    while try await server.send("GET", definition).status != 404 {}
                }
                let late = try await other.send(
                    "POST", CustomResourceTests.widgets, CustomResourceTests.widget(["size": 3]))
                #expect(late.status == 404, "\(late.text)")
            }
            let keys = RegistryKeys(group: "example.com", resource: "widgets", isNamespaced: true)
            let left = try await server.store.range(
                RangeRequest(keys.range(namespace: nil)), isSerializable: false)
            #expect(left.answer.keyValues.isEmpty)
        }
    }

    /// As where somebody keeps notes on the namespace all the time.
    @Test func `what a busy namespace keeps from being made is no object that exists`()
        async throws
    {
        try await TestServer.run { server in
            let keys = RegistryKeys(group: "", resource: "namespaces", isNamespaced: false)
            let key = keys.key(namespace: nil, name: "default")
            let found = try await server.store.range(
                RangeRequest(KeyRange(key: key)), isSerializable: false)
            let value = try #require(found.answer.keyValues.first?.value)
            let put = TransactionRequest(success: [.put(PutRequest(key: key, value: value))])
            let store = FleetingStore(server.store)
            @Sendable func change() async throws {
                store.interrupt(with: change)
                _ = try await server.store.transaction(put)
            }
            try await TestServer.run(on: store, server.parts.service.log) { other in
                let address = ObjectTests.configMaps
                let object = ObjectTests.configMap("one")
                store.interrupt(with: change)
                let refused = try await other.send("POST", address, object)
                #expect(refused.reason == "ServerTimeout", "\(refused.text)")
                #expect(refused.header("retry-after") == "1")
                store.interrupt {}
                let made = try await other.send("POST", address, object)
                #expect(made.status == 201, "\(made.text)")
            }
        }
    }

    /// As after a slip of somebody who writes to the store itself.
    @Test func `what cannot be read holds up neither a server nor a namespace`() async throws {
        try await TestServer.run { server in
            let keys = RegistryKeys(
                group: "apiextensions.k8s.io", resource: "customresourcedefinitions",
                isNamespaced: false)
            let put = PutRequest(key: keys.key(namespace: nil, name: "a"), value: Bytes("{".utf8))
            _ = try await server.store.transaction(TransactionRequest(success: [.put(put)]))
            // Another server also has to start with it.
            try await TestServer.run(on: server.store, server.parts.service.log) { other in
                let room = "/api/v1/namespaces/room"
                _ = try await other.send(
                    "POST", "/api/v1/namespaces",
                    ["apiVersion": "v1", "kind": "Namespace", "metadata": ["name": "room"]])
                _ = try await other.send("DELETE", room)
                while try await other.send("GET", room).status != 404 {}
            }
        }
    }

    @Test func `a namespace that cannot be read takes its objects with it`() async throws {
        try await TestServer.run { server in
            let room = "/api/v1/namespaces/room"
            _ = try await server.send(
                "POST", "/api/v1/namespaces",
                ["apiVersion": "v1", "kind": "Namespace", "metadata": ["name": "room"]])
            _ = try await server.send("POST", "\(room)/configmaps", ObjectTests.configMap("a"))
            let keys = RegistryKeys(group: "", resource: "namespaces", isNamespaced: false)
            let key = keys.key(namespace: nil, name: "room")
            let put = PutRequest(key: key, value: Bytes("{".utf8))
            _ = try await server.store.transaction(TransactionRequest(success: [.put(put)]))
            let deleted = try await server.send("DELETE", room)
            #expect(deleted.status == 200, "\(deleted.text)")
            while try await server.send("GET", room).status != 404 {}
            let left = try await server.send("GET", "\(room)/configmaps")
            #expect(left.json["items"] == [])
        }
    }

    /// What holds the objects in it may never let go.
    @Test func `a namespace that is stuck can be let go by hand`() async throws {
        try await TestServer.run { server in
            let room = "/api/v1/namespaces/room"
            _ = try await server.send(
                "POST", "/api/v1/namespaces",
                ["apiVersion": "v1", "kind": "Namespace", "metadata": ["name": "room"]])
            var held = ObjectTests.configMap("held")
            held["metadata"]["finalizers"] = ["example.com/a"]
            _ = try await server.send("POST", "\(room)/configmaps", held)
            _ = try await server.send("DELETE", room)
            var namespace = try await server.send("GET", room).json
            #expect(namespace["spec"]["finalizers"] == ["kubernetes"])
            namespace["spec"]["finalizers"] = []
            namespace["metadata"]["resourceVersion"] = nil
            let replaced = try await server.send("PUT", room, namespace)
            #expect(replaced.json["spec"]["finalizers"] == ["kubernetes"], "\(replaced.text)")
            let freed = try await server.send("PUT", "\(room)/finalize", namespace)
            #expect(freed.status == 200, "\(freed.text)")
            #expect(try await server.send("GET", room).status == 404)
        }
    }
}
