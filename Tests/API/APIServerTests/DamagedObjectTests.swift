import Primitives
import ResourceModel
import StoreModel
import Testing

@testable import APIServer

/// What somebody else has written to the store in place of an object.
@Suite(.timeLimit(.minutes(15))) struct DamagedObjectTests {
    private static let pods = "/api/v1/namespaces/default/pods"
    private static let keys = RegistryKeys(group: "", resource: "pods", isNamespaced: true)

    private static func make(_ name: String, _ server: TestServer) async throws {
        let pod: JSON = [
            "apiVersion": "v1", "kind": "Pod", "metadata": ["name": .string(name)],
            "spec": ["nodeName": "n1", "containers": [["name": "c", "image": "c:1"]]],
        ]
        let made = try await server.send("POST", pods, pod)
        #expect(made.status == 201, "\(made.text)")
    }

    private static func perform(
        _ operation: TransactionOperation, _ server: TestServer
    ) async throws {
        _ = try await server.store.transaction(TransactionRequest(success: [operation]))
    }

    /// A node watches the pods that name it, and ends those that it is told are gone.
    @Test(arguments: [
        "{}", "[]", "null", #"{"metadata":{}}"#,
        #"{"apiVersion":"v1","kind":"Pod","metadata":{"name":"a"},"spec":{"containers":[]}}"#,
        #"{"apiVersion":"v1","kind":"Pod","metadata":{"name":"a","uid":"u"}}"#,
    ])
    func `a value that is no object is never told as a deletion`(value: String) async throws {
        try await TestServer.run { server in
            try await Self.make("a", server)
            let ofNode = "\(Self.pods)?fieldSelector=spec.nodeName%3Dn1"
            let stream = try await server.open("GET", "\(ofNode)&watch=true")
            var lines = stream.lines()
            #expect(await lines.summary() == "ADDED a ")
            let key = Self.keys.key(namespace: "default", name: "a")
            try await Self.perform(.put(PutRequest(key: key, value: Bytes(value.utf8))), server)
            try await Self.make("b", server)
            #expect(await lines.summary() == "ADDED b ")
            // What the node asks if a new list lacks the pod, and what it would report.
            #expect(try await server.send("GET", "\(Self.pods)/a").status == 500)
            let report = try await server.send(
                "PATCH", "\(Self.pods)/a/status", ["status": ["phase": "Running"]],
                type: "application/merge-patch+json")
            #expect(report.status == 500, "\(report.text)")

            try await Self.perform(.deleteRange(DeleteRangeRequest(KeyRange(key: key))), server)
            let end = await lines.next()
            #expect(end["object"]["reason"] == "Expired")
            #expect(try await server.send("GET", "\(Self.pods)/a").status == 404)
        }
    }

    @Test func `what cannot be read goes with its namespace`() async throws {
        try await TestServer.run { server in
            let room = "/api/v1/namespaces/room"
            let namespace: JSON = [
                "apiVersion": "v1", "kind": "Namespace", "metadata": ["name": "room"],
            ]
            _ = try await server.send("POST", "/api/v1/namespaces", namespace)
            let keys = RegistryKeys(group: "", resource: "configmaps", isNamespaced: true)
            for (name, value) in [("a", "{"), ("b", "{}")] {
                let key = keys.key(namespace: "room", name: name)
                try await Self.perform(.put(PutRequest(key: key, value: Bytes(value.utf8))), server)
            }
            _ = try await server.send("DELETE", room)
            while try await server.send("GET", room).status != 404 {}
            let left = try await server.store.range(
                RangeRequest(keys.range(namespace: "room")), isSerializable: false)
            #expect(left.answer.keyValues.isEmpty)
        }
    }
}
