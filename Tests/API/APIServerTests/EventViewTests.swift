import Primitives
import ResourceModel
import StoreModel
import Testing

@testable import APIServer

/// v1 and events.k8s.io/v1 show the same Events.
@Suite(.timeLimit(.minutes(15))) struct EventViewTests {
    private static let core = "/api/v1/namespaces/default/events"
    private static let grouped = "/apis/events.k8s.io/v1/namespaces/default/events"
    private static let pod: JSON = ["kind": "Pod", "namespace": "default", "name": "p"]
    private static let new: JSON = [
        "eventTime": "2027-01-01T00:00:00.000000Z", "reportingController": "example.com/c",
        "reportingInstance": "i", "action": "Bind", "reason": "Scheduled", "type": "Normal",
        "regarding": pod, "note": "placed",
    ]

    @Test func `an event of one group is read, selected, changed and deleted in the other`()
        async throws
    {
        try await TestServer.run { server in
            let made = try await server.create(Self.grouped, "a", Self.new)
            #expect(made["note"] == "placed" && made["message"] == nil)
            let seen = try await server.send("GET", Self.core + "/a").json
            #expect(seen["apiVersion"] == "v1" && seen["note"] == nil)
            #expect(seen["message"] == "placed")
            #expect(seen["involvedObject"] == Self.pod)
            #expect(seen["metadata"] == made["metadata"])
            #expect(
                try await server.post(Self.core, "a", ["involvedObject": Self.pod]).status == 409)
            try await server.create(Self.core, "b", ["involvedObject": Self.pod, "count": 2])
            #expect(try await server.send("GET", Self.grouped + "/b").json["deprecatedCount"] == 2)
            // From the store, then from the cache.
            for version in ["", "&resourceVersion=0"] {
                let selector = "regarding.name=p,reportingController=example.com/c"
                let list = try await server.send(
                    "GET", "\(Self.grouped)?fieldSelector=\(selector)\(version)")
                #expect(list.json["items"] == [made], "\(list.text)")
            }
            let watch = try await server.open(
                "GET", Self.grouped + "?watch=1&fieldSelector=metadata.name=a")
            var lines = watch.lines()
            let first = await lines.next()
            #expect(first["object"] == made)
            _ = try await server.merge(Self.core + "/a", ["message": "moved"])
            let second = await lines.next()
            #expect(second["object"]["note"] == "moved")
            try await watch.hangUp()
            let labelled = try await server.merge(
                Self.grouped + "/b", ["metadata": ["labels": ["a": "b"]]])
            #expect(labelled.status == 200, "\(labelled.text)")
            #expect(try await server.send("GET", Self.core + "/b").json["count"] == 2)
            #expect(try await server.send("DELETE", Self.grouped + "/b").status == 200)
            #expect(try await server.send("GET", Self.core + "/b").status == 404)
        }
    }

    @Test func `events that 495e27a stored apart are moved with their leases`() async throws {
        try await TestServer.run { server in
            try await server.create(
                Self.core, "taken", ["involvedObject": Self.pod, "message": "own"])
            let lease = try await server.store.grantLease(ttlSeconds: 3_600)
            for name in ["old", "taken"] {
                var event = Self.new
                event["apiVersion"] = "events.k8s.io/v1"
                event["kind"] = "Event"
                event["metadata"] = [
                    "name": .string(name), "namespace": "default", "uid": .string("uid-" + name),
                ]
                let key = Bytes("/registry/events.k8s.io/events/default/\(name)".utf8)
                let put = PutRequest(key: key, value: event.encoded, lease: lease)
                _ = try await server.store.transaction(TransactionRequest(success: [.put(put)]))
            }
            func notes() async throws -> [String] {
                (try await server.send("GET", Self.grouped).json["items"].arrayValue ?? []).map {
                    "\($0["metadata"]["name"].stringValue ?? "")=\($0["note"].stringValue ?? "")"
                }
            }
            for _ in 0..<2 {
                #expect(await server.parts.service.bootstrap.prepareDefaults())
                #expect(try await notes() == ["old=placed", "taken=own", "uid-taken=placed"])
            }
            try await server.store.revokeLease(lease)
            #expect(try await notes() == ["taken=own"])
        }
    }
}
