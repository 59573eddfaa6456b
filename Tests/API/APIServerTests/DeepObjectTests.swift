import ResourceModel
import Testing

@testable import APIServer

/// What is accepted can be read, however deep it is nested.
@Suite(.timeLimit(.minutes(15))) struct DeepObjectTests {
    private static let widgets = CustomResourceTests.widgets

    /// The object, its spec and `free` are three of the levels.
    private static func widget(levels: Int) -> JSON {
        let free = (3..<levels).reduce(["a": 1] as JSON) { inner, _ in ["a": inner] }
        return CustomResourceTests.widget(["size": 1, "free": free])
    }

    @Test(arguments: [97, 100, ObjectDepth.levelsMax])
    func `a deep object is read, listed, watched, changed and deleted`(levels: Int) async throws {
        try await TestServer.run { server in
            _ = try await server.send(
                "POST", CustomResourceTests.definitions, CustomResourceTests.definition())
            let widget = Self.widget(levels: levels)
            #expect(widget.isNested(deeperThan: levels - 1) && !widget.isNested(deeperThan: levels))
            let made = try await server.send("POST", Self.widgets, widget)
            try #require(made.status == 201, "\(made.text)")
            #expect(
                made.json.isNested(deeperThan: levels), "managedFields is deeper than the object")
            for query in ["", "?resourceVersion=0", "?labelSelector=!a"] {
                let list = try await server.send("GET", Self.widgets + query)
                #expect(list.json["items"][0]["spec"]["free"] == widget["spec"]["free"])
            }
            let stream = try await server.open("GET", Self.widgets + "?watch=true")
            var lines = stream.lines()
            #expect(await lines.next()["object"]["spec"]["free"] == widget["spec"]["free"])
            var read = try await server.send("GET", Self.widgets + "/one").json
            read["spec"]["size"] = 2
            #expect(try await server.send("PUT", Self.widgets + "/one", read).status == 200)
            let applied = try await server.send(
                "PATCH", Self.widgets + "/one?fieldManager=other&force=true", widget,
                type: "application/apply-patch+yaml")
            #expect(applied.status == 200, "\(applied.text)")
            #expect(try await server.send("DELETE", Self.widgets + "/one").status == 200)
        }
    }

    @Test func `no write makes an object deeper than the limit`() async throws {
        try await TestServer.run { server in
            _ = try await server.send(
                "POST", CustomResourceTests.definitions, CustomResourceTests.definition())
            let deep = Self.widget(levels: ObjectDepth.levelsMax + 1)
            var answers = [try await server.send("POST", Self.widgets, deep)]
            answers.append(try await server.send("POST", Self.widgets + "?dryRun=All", deep))
            try #require(
                try await server.send("POST", Self.widgets, Self.widget(levels: 100)).status == 201)
            answers.append(
                try await server.send(
                    "PATCH", Self.widgets + "/one", deep, type: "application/merge-patch+json"))
            let inner = "/spec/free" + String(repeating: "/a", count: 90)
            answers.append(
                try await server.send(
                    "PATCH", Self.widgets + "/one",
                    [["op": "copy", "from": "/spec/free", "path": .string(inner)]],
                    type: "application/json-patch+json"))
            for answer in answers {
                #expect(
                    answer.status == 400 && answer.text.contains("nested deeper than 150 levels"),
                    "\(answer.text)")
            }
        }
    }

    @Test func `a schema may have as many levels as the manual says`() async throws {
        try await TestServer.run { server in
            let schema = (1..<64).reduce(["type": "string"] as JSON) { inner, _ in
                ["type": "object", "properties": ["a": inner]]
            }
            var definition = CustomResourceTests.definition()
            definition["spec"]["versions"] = [
                [
                    "name": "v1", "served": true, "storage": true,
                    "schema": ["openAPIV3Schema": schema],
                ]
            ]
            let made = try await server.send("POST", CustomResourceTests.definitions, definition)
            #expect(made.status == 201, "\(made.text)")
        }
    }
}
