import Primitives
import ResourceModel
import StoreModel
import Testing

@testable import APIServer

/// The form in which objects are stored, and how earlier forms are served.
@Suite(.timeLimit(.minutes(15))) struct StoredFormTests {
    @Test(arguments: [
        ("2025-01-02T03:04:05Z", "2025-01-02T03:04:05.000000Z"),
        ("2025-01-02T04:04:05.1+01:00", "2025-01-02T03:04:05.100000Z"),
        ("2025-01-02T03:04:05.123456789Z", "2025-01-02T03:04:05.123456Z"),
        ("9999-12-31T23:59:59-01:00", "9999-12-31T23:59:59.000000Z"),
    ])
    func `a MicroTime is served with six decimals, however it was given or stored`(
        given: String, served: String
    ) async throws {
        try await TestServer.run { server in
            let leases = "/apis/coordination.k8s.io/v1/namespaces/default/leases"
            let made = try await server.create(leases, "a", ["spec": ["renewTime": .string(given)]])
            #expect(made["spec"]["renewTime"] == .string(served))
            for (group, version, kind, path) in [
                ("coordination.k8s.io", "coordination.k8s.io/v1", "Lease", "spec.acquireTime"),
                ("coordination.k8s.io", "coordination.k8s.io/v1", "Lease", "spec.renewTime"),
                ("", "v1", "Event", "eventTime"), ("", "v1", "Event", "series.lastObservedTime"),
            ] {
                var object: JSON = [
                    "apiVersion": .string(version), "kind": .string(kind),
                    "metadata": ["name": "old", "namespace": "default"],
                ]
                object.setValue(.string(given), at: path)
                let key = RegistryKeys(
                    group: group, resource: kind.lowercased() + "s", isNamespaced: true
                ).key(namespace: "default", name: "old")
                _ = try await server.store.transaction(
                    TransactionRequest(success: [.put(PutRequest(key: key, value: object.encoded))])
                )
                let lists =
                    kind == "Lease"
                    ? [leases] : ["/api/v1/events", "/apis/events.k8s.io/v1/events"]
                for list in lists {
                    let found = try await server.send(
                        "GET", list + "?fieldSelector=metadata.name%3Dold")
                    #expect(found.json["items"][0]?.value(at: path) == .string(served), "\(list)")
                }
            }
        }
    }

    @Test func `any write stores a custom resource in the storage version`() async throws {
        try await TestServer.run { server in
            let (definitions, widgets) = (
                CustomResourceTests.definitions, CustomResourceTests.widgets
            )
            var definition = CustomResourceTests.definition()
            try await server.create(definitions, "widgets.example.com", definition)
            for name in ["patched", "deleted"] {
                try await server.create(
                    widgets, name, ["metadata": ["finalizers": ["a.b/c"]], "spec": ["size": 1]])
            }
            definition["spec"]["versions"]?.withItems {
                ($0[0]["storage"], $0[1]["storage"]) = (false, true)
            }
            _ = try await server.merge(
                definitions + "/widgets.example.com", ["spec": definition["spec"] ?? [:]])
            let first = try await server.merge(widgets + "/patched", [:]).json["metadata"]
            #expect(try await server.merge(widgets + "/patched", [:]).json["metadata"] == first)
            #expect(first["generation"] == 1)
            _ = try await server.send("DELETE", widgets + "/deleted")
            for name in ["patched", "deleted"] {
                let key = RegistryKeys(
                    group: "example.com", resource: "widgets", isNamespaced: true
                )
                .key(namespace: "default", name: name)
                let stored = try #require(try await ObjectStore(client: server.store).object(key))
                #expect(try JSON(parsing: stored.bytes)["apiVersion"] == "example.com/v1beta1")
            }
        }
    }
}
