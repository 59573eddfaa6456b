import APIClient
import APITestSupport
import Logging
import Planning
import ResourceModel
import Testing

@testable import Reconciliation

/// Owners whose kinds are defined while the loop runs.
@Suite(.apiServer, .timeLimit(.minutes(15))) struct CustomWatchesTests {
    private static let configMap = GroupVersionKind(group: "", version: "v1", kind: "ConfigMap")
    private static let widget = GroupVersionKind(
        group: "example.com", version: "v1", kind: "Widget")

    private static let one = "/apis/example.com/v1/namespaces/default/widgets/one"

    private static func definition(_ kind: String = "Widget") -> JSON {
        let plural = kind.lowercased() + "s"
        return [
            "apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition",
            "metadata": ["name": .string(plural + ".example.com"), "uid": .string(plural)],
            "spec": [
                "group": "example.com", "scope": "Namespaced",
                "names": ["kind": .string(kind), "plural": .string(plural)],
                "versions": [["name": "v1", "served": true, "storage": true, "schema": ["openAPIV3Schema": ["type": "object"]]]],
            ],
            "status": ["conditions": [["type": "Established", "status": "True"]]],
        ]
    }

    private static func child(of uid: JSON?) -> JSON {
        let owner: JSON = [
            "apiVersion": "example.com/v1", "kind": "Widget", "name": "one", "uid": uid ?? "u",
        ]
        return [
            "apiVersion": "v1", "kind": "ConfigMap",
            "metadata": [
                "name": "child", "namespace": "default", "ownerReferences": [owner],
            ],
        ]
    }

    private let api = ObservedAPI()
    private let clock = ManualClock()

    private func define() async {
        var definition = Self.definition()
        definition["metadata"] = ["name": "widgets.example.com", "finalizers": ["example.com/kept"]]
        await api.put("customresourcedefinitions", definition)
        while !Task.isCancelled, await api.get("/apis/example.com/v1/widgets") == nil { await Task.yield() }
    }

    /// Runs `body` beside a loop that collects garbage; the first list of widgets waits for it.
    private func run(_ body: @Sendable (ControllerLoop, GatedTransport) async -> Void) async {
        let gate = GatedTransport(api, gated: "/apis/example.com/v1/widgets?limit")
        let loop = ControllerLoop(
            [GarbageCollector()], watching: [Self.configMap, .customResourceDefinition],
            client: ObjectClient(gate, manager: "test"), instance: "test",
            clockwork: clock.clockwork,
            log: Logger(label: "test") { _ in SwiftLogNoOpLogHandler() })
        await withTaskGroup { group in
            group.addTask { await loop.run() }
            await body(loop, gate)
            group.cancelAll()
        }
    }

    @Test func `an owner is not gone while its kind is not listed`() async {
        await define()
        await api.put(
            "widgets",
            [
                "apiVersion": "example.com/v1", "kind": "Widget",
                "metadata": ["name": "one", "namespace": "default"],
            ])
        let uid = await api.get(Self.one)["metadata"]["uid"]
        await api.put("configmaps", Self.child(of: uid))
        await run { loop, gate in
            await gate.asked()
            // The child was looked at, and will be again.
            await clock.sleepers(1, until: 1_000)
            #expect(api.writes.isEmpty)
            gate.open()
            await loop.listed(Self.widget)
            await api.delete(Self.one)
            await api.writes(1)
        }
        #expect(api.writes == ["DELETE default/child"])
    }

    @Test func `what names an owner is looked at when the owner's kind is defined`() async {
        await api.put("configmaps", Self.child(of: "nobody"))
        await run { loop, gate in
            await loop.began()
            await define()
            await gate.asked()
            await clock.sleepers(1, until: 1_000)
            #expect(api.writes.isEmpty)
            gate.open()
            await loop.listed(Self.widget)
            clock.advance(to: 1_000)
            await api.writes(1)
        }
        #expect(api.writes == ["DELETE default/child"])
    }

    @Test func `a definition that has lost its objects is believed, whatever their watch told`()
        async
    {
        await define()
        let widget: JSON = [
            "apiVersion": "example.com/v1", "kind": "Widget",
            "metadata": ["name": "one", "namespace": "default"],
        ]
        await api.put("widgets", widget)
        let uid = await api.get(Self.one)["metadata"]["uid"]
        await api.put("configmaps", Self.child(of: uid))
        await run { loop, gate in
            await gate.asked()
            gate.open()
            await loop.listed(Self.widget)
            api.holdEvents(of: "widgets")
            await api.delete("/apis/apiextensions.k8s.io/v1/customresourcedefinitions/widgets.example.com")
            await api.writes(1)
        }
        #expect(api.writes == ["DELETE default/child"])
    }

    /// Watches the kinds of definitions, each with a list of its objects.
    private func watch(
        _ definitions: [JSON], _ objects: [JSON] = [], _ watches: inout CustomWatches,
        _ observed: inout Observed
    ) -> [CustomWatches.Watch] {
        _ = watches.follow(definitions.map { Resource($0) }, besides: [], in: &observed)
        let new = watches.takeNew()
        for watch in new {
            _ = observed[watch.kind].replace(with: objects, resourceVersion: 5)
        }
        return new
    }

    @Test func `objects are known to be gone when they went before their definition`() throws {
        var watches = CustomWatches()
        var observed = Observed()
        let new = watch([Self.definition()], [], &watches, &observed)
        let one = try #require(new.first)
        #expect(watches.isServed(one))
        observed[.customResourceDefinition].advance(to: 9)
        let none = watch([], [], &watches, &observed)
        // Its informer may still have something to tell.
        #expect(none.isEmpty && !watches.isServed(one) && watches.isCurrent(one))
        watches.end(one, in: &observed)
        #expect(observed[Self.widget].resourceVersion == 9)
        observed[.customResourceDefinition].advance(to: 12)
        watches.advance(in: &observed)
        #expect(observed[Self.widget].resourceVersion == 12)
    }

    @Test func `objects that outlast their definition are not taken for gone`() throws {
        var watches = CustomWatches()
        var observed = Observed()
        let object: JSON = [
            "apiVersion": "example.com/v1", "kind": "Widget",
            "metadata": ["name": "one", "namespace": "a", "uid": "u", "resourceVersion": "4"],
        ]
        let new = watch([Self.definition()], [object], &watches, &observed)
        let one = try #require(new.first)
        _ = watch([], [], &watches, &observed)
        watches.end(one, in: &observed)
        #expect(observed.watchedKind(for: Self.widget) == nil)
    }

    // As after a backup was restored: a cache that says that all objects are gone would be wrong.
    @Test func `a definition that comes back is begun anew`() throws {
        var watches = CustomWatches()
        var observed = Observed()
        let new = watch([Self.definition()], [], &watches, &observed)
        let one = try #require(new.first)
        _ = watch([], [], &watches, &observed)
        watches.end(one, in: &observed)
        _ = watches.follow([Resource(Self.definition())], besides: [], in: &observed)
        #expect(observed[Self.widget].resourceVersion == 0)
        #expect(!watches.isCurrent(one))
        let newAgain = watches.takeNew()
        #expect(newAgain.map(\.kind) == [Self.widget])
    }

    @Test func `of definitions that are gone only the latest are remembered`() {
        var watches = CustomWatches()
        var observed = Observed()
        for number in 0...CustomWatches.endedMax {
            let new = watch([Self.definition("Widget\(number)")], [], &watches, &observed)
            _ = watch([], [], &watches, &observed)
            for watch in new { watches.end(watch, in: &observed) }
        }
        #expect(observed.custom.count == CustomWatches.endedMax)
        #expect(observed.custom[GroupName("Widget0", group: "example.com")] == nil)
        #expect(observed.custom[GroupName("Widget1", group: "example.com")] != nil)
    }
}

extension ControllerLoop {
    /// Waits until it plans.
    fileprivate func began() async {
        while !Task.isCancelled, !unlisted.isEmpty { await Task.yield() }
    }

    /// Waits until it has a list of a kind.
    fileprivate func listed(_ kind: GroupVersionKind) async {
        while !Task.isCancelled, observed[kind].resourceVersion == 0 { await Task.yield() }
    }
}
