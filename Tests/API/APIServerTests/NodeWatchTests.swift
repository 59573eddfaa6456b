import ResourceModel
import Testing

@testable import APIServer

/// Watches of one node's pods, which the cache finds through an index.
@Suite(.timeLimit(.minutes(15))) struct NodeWatchTests {
    private static let pods = "/api/v1/namespaces/default/pods"

    @Test func `a watch gets the changes of its own node, and no others`() async throws {
        try await TestServer.run { server in
            func create(_ name: String, on node: String) async throws {
                let pod: JSON = [
                    "metadata": ["name": .string(name)],
                    "spec": [
                        "nodeName": .string(node), "containers": [["name": "c", "image": "i"]],
                    ],
                ]
                #expect(try await server.send("POST", Self.pods, pod).status == 201)
            }
            func text(_ event: JSON?) -> String {
                "\(event["type"].stringValue ?? "") "
                    + (event["object"]["metadata"]["name"].stringValue ?? "")
            }
            let watch = "\(Self.pods)?watch=true&fieldSelector="
            try await create("a", on: "one")
            let one = try await server.open("GET", watch + "spec.nodeName%3Done")
            let pending = try await server.open("GET", watch + "status.phase%3DPending")
            var (ofOne, ofPending) = (one.lines(), pending.lines())
            #expect(text(await ofOne.next()) == "ADDED a")
            #expect(text(await ofPending.next()) == "ADDED a")

            // An object that leaves the selection is found by its previous value.
            var running = try await server.send("GET", "\(Self.pods)/a").json
            running["status"]["phase"] = "Running"
            #expect(try await server.send("PUT", "\(Self.pods)/a/status", running).status == 200)
            #expect(text(await ofPending.next()) == "DELETED a")
            #expect(text(await ofOne.next()) == "MODIFIED a")

            for number in 0..<20 { try await create("other-\(number)", on: "two") }
            try await create("b", on: "one")
            #expect(text(await ofOne.next()) == "ADDED b")
            try await one.hangUp()
            try await pending.hangUp()
        }
    }
}
