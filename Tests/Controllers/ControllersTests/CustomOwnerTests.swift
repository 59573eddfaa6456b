import APIClient
import Controllers
import Planning
import Reconciliation
import ResourceModel
import Testing

/// Operators leave it to the garbage collector to clean up behind their custom resources.
@Suite(.timeLimit(.minutes(15))) struct CustomOwnerTests {
    private static let configMap = GroupVersionKind(group: "", version: "v1", kind: "ConfigMap")
    private static let widget = GroupVersionKind(
        group: "example.com", version: "v1", kind: "Widget")

    private static func version(_ name: String, isStored: Bool) -> JSON {
        let schema: JSON = ["type": "object", "properties": ["size": ["type": "integer"]]]
        return [
            "name": .string(name), "served": true, "storage": .bool(isStored),
            "schema": ["openAPIV3Schema": schema],
        ]
    }

    private static let definition: JSON = [
        "apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition",
        "metadata": ["name": "widgets.example.com"],
        "spec": [
            "group": "example.com", "scope": "Namespaced",
            "names": ["plural": "widgets", "kind": "Widget"],
            "versions": [version("v1", isStored: true), version("v1beta1", isStored: false)],
        ],
    ]

    /// Runs `body` with a server that has controllers and widgets.
    /// - Parameter isElected: whether the controllers may lose their lease, as where the tests keep
    ///   a machine busy, and begin anew.
    private func run(
        isElected: Bool = true,
        _ body: @escaping @Sendable (ControlPlane, ObjectClient) async throws -> Void
    ) async throws {
        try await ControlPlane.withStore { store in
            try await ControlPlane.run(on: store) { plane in
                let client = plane.client.knowing([Self.widget: "widgets"])
                let service = ControllerService(
                    plane.transport, instance: "one", clockwork: plane.clockwork, log: plane.log)
                let loop = ControllerLoop(
                    [GarbageCollector()], watching: [Self.configMap, .customResourceDefinition],
                    client: plane.client, instance: "one", clockwork: plane.clockwork,
                    log: plane.log)
                let (stopping, stop) = AsyncStream<Void>.makeStream()
                let controllers = { @Sendable in
                    if isElected { await service.run(until: stopping) } else { await loop.run() }
                }
                try await plane.controlled(by: controllers) {
                    _ = try await client.create(
                        Self.definition, at: ObjectClient.Address(.customResourceDefinition))
                    try await body(plane, client)
                }
                stop.finish()
            }
        }
    }

    /// Makes a widget and a child of it, which names it in some version.
    private func makeFamily(
        _ client: ObjectClient, ownerVersion: String = "v1"
    ) async throws -> Resource {
        let widget = Resource(
            try await client.create(
                [
                    "apiVersion": "example.com/v1", "kind": "Widget",
                    "metadata": ["name": "one", "namespace": "default"], "size": 1,
                ], at: ObjectClient.Address(Self.widget, namespace: "default")))
        var owner = widget.controllerReference
        owner["apiVersion"] = .string("example.com/\(ownerVersion)")
        _ = try await client.create(
            [
                "apiVersion": "v1", "kind": "ConfigMap",
                "metadata": [
                    "name": "child", "namespace": "default", "ownerReferences": [owner],
                ],
            ], at: ObjectClient.Address(Self.configMap, namespace: "default"))
        return widget
    }

    private func delete(
        _ widget: Resource, _ client: ObjectClient, _ propagation: String
    ) async throws {
        try await client.delete(
            ObjectClient.Address(Self.widget, namespace: "default", name: widget.name),
            uid: widget.uid, propagation: propagation)
    }

    @Test(arguments: ["Background", "Foreground"], ["v1", "v1beta1"])
    func `what a custom resource owns goes with it`(
        propagation: String, ownerVersion: String
    ) async throws {
        try await run { plane, client in
            let widget = try await makeFamily(client, ownerVersion: ownerVersion)
            try await delete(widget, client, propagation)
            try await plane.wait(for: Self.configMap) { !$0.contains { $0.name == "child" } }
            while try await !client.list(Self.widget).objects.isEmpty {}
        }
    }

    @Test func `what a custom resource leaves behind as an orphan stays`() async throws {
        try await run { _, client in
            let widget = try await makeFamily(client)
            try await delete(widget, client, "Orphan")
            while try await !client.list(Self.widget).objects.isEmpty {}
            let child = try await client.get(
                ObjectClient.Address(Self.configMap, namespace: "default", name: "child"))
            #expect(Resource(child).owners.isEmpty)
        }
    }

    /// Controllers that begin after the definition has gone know nothing of what it was about, and
    /// leave the dependents alone, as those of Kubernetes do.
    @Test func `what custom resources own goes with their definition`() async throws {
        try await run(isElected: false) { plane, client in
            // Once the first child is gone, the controllers know the definition.
            let first = try await makeFamily(client)
            try await delete(first, client, "Background")
            try await plane.wait(for: Self.configMap) { !$0.contains { $0.name == "child" } }
            _ = try await makeFamily(client)
            let address = ObjectClient.Address(
                .customResourceDefinition, name: "widgets.example.com")
            let definition = Resource(try await client.get(address))
            try await client.delete(address, uid: definition.uid)
            try await plane.wait(for: Self.configMap) { !$0.contains { $0.name == "child" } }
        }
    }
}
