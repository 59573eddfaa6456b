import KeelsonOperatorWebhooks
import TestThreads
import Testing

@testable import EndToEndSupport

private enum Timer: CustomResource {
    static let (group, version) = ("example.org", "v2")
    static let otherVersions: [Conversion<Timer>] = [
        Conversion(OldTimer.self) {
            (Spec(seconds: 60 * $0.spec.minutes), NoStatus())
        } fromStored: {
            (OldTimer.Spec(minutes: $0.spec.seconds / 60), NoStatus())
        }
    ]
    struct Spec: Codable { var seconds: Int }
}

private enum OldTimer: CustomResource {
    static let (group, version, kind) = ("example.org", "v1", "Timer")
    struct Spec: Codable { var minutes: Int }
}

private struct Timers: PlanController {
    let webhooks: [AdmissionWebhook] = [
        .mutate(Timer.self) { $0.spec.seconds = max($0.spec.seconds, 120) },
        .validate(Timer.self) { timer, old in
            if timer.spec.seconds < old?.spec.seconds ?? 0 {
                throw OperatorError("a timer cannot be shortened")
            }
        },
    ]

    func plan(_ timer: inout Object<Timer>, cache: Cache) -> [Step] { [] }
}

@Suite(.ownThreads) struct WebhookTests {
    @Test func `an operator converts between versions, and mutates and validates`() async throws {
        let plane = try ControlPlane()
        let (transport, port) = (
            try ClusterTransport(kubeconfig: plane.kubeconfig), try Ports.free()
        )
        var settings = Operator.Settings()
        try settings.serveWebhooks(
            of: [Timers()], at: "127.0.0.1:\(port)", target: "https://127.0.0.1:\(port)")
        let instance = try Operator([Timers()], transport: transport, settings: settings)
        let (stopping, stop) = AsyncStream<Void>.makeStream()
        async let running: Void = instance.run(until: stopping)
        defer { stop.finish() }
        for _ in 0..<2_400 where !instance.isReady { try await Task.sleep(for: .milliseconds(50)) }

        let client = KubernetesClient(transport, manager: "user")
        func apply(minutes: Int64) async throws -> JSON? {
            try await client.apply([
                "apiVersion": "example.org/v1", "kind": "Timer",
                "metadata": ["name": "tea", "namespace": "default"],
                "spec": ["minutes": .integer(minutes)],
            ]).json["spec"]
        }
        #expect(try await apply(minutes: 1) == ["minutes": 2])
        #expect(try await apply(minutes: 5) == ["minutes": 5])
        let stored = try await client.get(ObjectReference(Timer.groupVersionKind, "default", "tea"))
        #expect(stored?.json["spec"] == ["seconds": 300])
        let refusal = await #expect(throws: APIFailure.self) { try await apply(minutes: 3) }
        #expect(refusal?.message.hasSuffix("a timer cannot be shortened") == true)
        stop.finish()
        try await running
        withExtendedLifetime(plane) {}
    }
}
