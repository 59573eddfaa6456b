import APIClient
import Planning
import Primitives
import Reconciliation
import ResourceModel
import StoreModel
import Testing

@testable import Controllers

/// Who sees to services that came without an address.
@Suite struct ServiceAddressTests {
    private static func service(_ name: String) -> JSON {
        [
            "apiVersion": "v1", "kind": "Service",
            "metadata": ["name": .string(name), "namespace": "default", "uid": .string(name)],
            "spec": [
                "type": "ClusterIP", "sessionAffinity": "None",
                "ports": [["port": 80, "protocol": "TCP", "targetPort": 80]],
            ],
        ]
    }

    @Test func `a service that cannot be written keeps no others without an address`() {
        var observed = Observed()
        for name in ["a", "b"] {
            var service = Self.service(name)
            service["metadata"]["resourceVersion"] = "1"
            _ = observed[.service].apply(service)
        }
        let planner = ServiceAddressPlanner()
        for name in ["a", "b"] {
            let key = ObjectReference(.service, "default", name)
            #expect(planner.keys(affectedBy: Resource(Self.service(name)), in: observed) == [key])
            let plan = planner.plan(key, in: observed, at: WallTime(seconds: 0))
            #expect(plan.writes.compactMap { $0.object?.name } == [name])
        }
    }

    /// As an older version made it, or a backup brought it back.
    @Test func `a service that came without an address gets one`() async throws {
        try await ControlPlane.withStore { store in
            try await ControlPlane.run(on: store) { plane in
                let put = PutRequest(
                    key: Bytes("/registry/core/services/default/old".utf8),
                    value: Self.service("old").encoded)
                _ = try await store.transaction(TransactionRequest(success: [.put(put)]))
                let loop = ControllerLoop(
                    [ServiceAddressPlanner()], client: plane.client, instance: "test",
                    clockwork: plane.clockwork, log: plane.log)
                try await plane.controlled(by: { await loop.run() }) {
                    try await plane.wait(for: .service) { services in
                        services.contains { $0.json.value(at: "spec.clusterIP") != nil }
                    }
                }
            }
        }
    }
}
