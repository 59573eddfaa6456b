import KeelsonOperator
import KeelsonOperatorTesting
import Synchronization
import Testing

@testable import websites

private struct Closures: Controller {
    typealias Body = @Sendable (inout Object<Website>, Context) async throws -> Void

    var finalizer: String?
    var onReconcile: Body
    var onFinalize: Body = { _, _ in }

    func reconcile(_ site: inout Object<Website>, context: Context) async throws {
        try await onReconcile(&site, context)
    }

    func finalize(_ site: inout Object<Website>, context: Context) async throws {
        try await onFinalize(&site, context)
    }
}

/// Its schema admits more than its type holds.
private enum Dial: CustomResource {
    static let group = "example.org"
    static let version = "v1"
    static let constraints: [String: JSON] = ["spec.level": ["enum": ["low", "high"]]]

    enum Level: String, Codable, CaseIterable { case low }
    struct Spec: Codable { var level: Level }
    struct Status: ConditionedStatus {
        var level: Level?
        var conditions: [Condition] = []
    }
}

private struct DialController: Controller {
    func reconcile(_ dial: inout Object<Dial>, context: Context) async throws {
        dial.status.level = dial.spec.level
    }
}

private final class Registry: Sendable {
    let names = Mutex<Set<String>>([])
}

@Suite struct ControllerTests {
    private func events(_ api: InMemoryAPI) -> [String] {
        api.objects.filter { $0.kind == .event }.map { event in
            ["involvedObject.name", "reason", "message"]
                .compactMap { event.json.value(at: $0).stringValue }.joined(separator: " ")
        }
    }

    private func run(_ body: @escaping Closures.Body) async throws -> InMemoryAPI {
        var scenario = Scenario { [Closures(onReconcile: body)] }
        scenario.reconcilesMax = 50
        scenario.apply(website("blog", ["image": "a", "future": true]))
        return try await scenario.run()
    }

    @Test func `an object that does not decode gets an event and holds up no other`() async throws {
        var scenario = Scenario { [DialController()] }
        for (name, level) in [("bad", "high"), ("good", "low")] as [(JSON, JSON)] {
            scenario.apply([
                "apiVersion": "example.org/v1", "kind": "Dial",
                "metadata": ["name": name, "namespace": "default"], "spec": ["level": level],
            ])
        }
        let api = try await scenario.run()
        #expect(events(api).map { $0.hasPrefix("bad DecodeFailed spec.level: ") } == [true])
        #expect(api.objects.filter { $0.json["status"]["level"] == "low" }.map(\.name) == ["good"])
    }

    @Test func `an object that its schema refuses is not stored`() async {
        var scenario = Scenario { [WebsiteController()] }
        scenario.apply(website("bad", ["image": 7]))
        let failure = await #expect(throws: APIFailure.self) { try await scenario.run() }
        #expect(failure?.code == 422)
    }

    @Test func `a changed spec is written with the fields that the type lacks`() async throws {
        let api = try await run { site, _ in site.spec.image = "b" }
        #expect(api[blog]?.json["spec"] == ["image": "b", "future": true, "replicas": 1])
    }

    @Test func `an error gives an event, and the status is still written`() async throws {
        let api = try await run { site, context in
            site.setCondition("Ready", false, reason: "Broken")
            _ = try context.cache.list(.pod)
        }
        #expect(api[blog]?.json["status"]["conditions"][0]["reason"] == "Broken")
        #expect(events(api).first?.contains("ReconcileFailed v1, Kind=Pod is not cached") == true)
    }

    @Test func `a controller that never settles is reported`() async throws {
        await #expect(throws: OperatorError.self) {
            try await run { site, _ in site.status.readyReplicas += 1 }
        }
    }

    @Test(arguments: ["", "..", "a/b"])
    func `a name cannot address more than one object`(name: String) async {
        let failure = await #expect(throws: APIFailure.self) {
            try await KubernetesClient(InMemoryAPI(), manager: "a")
                .delete(ObjectReference(.pod, "default", name))
        }
        #expect(failure?.message.hasPrefix("invalid name") == true)
    }

    @Test(arguments: [true, false])
    func `an outside system is compared too`(cleansUp: Bool) async throws {
        let registry = Registry()
        var scenario = Scenario {
            [
                Closures(finalizer: "example.org/registry") { site, _ in
                    registry.names.withLock { [name = site.name] in _ = $0.insert(name) }
                    site.status.readyReplicas = 1
                } onFinalize: { site, _ in
                    // The mistake: a status that was never written says nothing.
                    guard cleansUp || site.status.readyReplicas == 1 else { return }
                    registry.names.withLock { [name = site.name] in _ = $0.remove(name) }
                }
            ]
        }
        scenario.resetOutside = { registry.names.withLock { $0 = [] } }
        scenario.outsideState = { .array(registry.names.withLock { $0.sorted() }.map(JSON.string)) }
        scenario.apply(website())
        scenario.delete(blog)
        let leak = [#"end: outside state: it is ["blog"], expected []"#]
        #expect(try await scenario.check(randomRuns: 200)?.differences == (cleansUp ? nil : leak))
    }

    @Test func `a requeue keeps the finalizer`() async throws {
        var scenario = Scenario {
            [
                Closures(finalizer: "example.org/a") { _, _ in
                } onFinalize: { _, context in
                    context.requeue(after: .seconds(5))
                }
            ]
        }
        scenario.apply(website())
        scenario.delete(blog)
        #expect(try await scenario.run()[blog]?.isTerminating == true)
    }
}
