import Planning
import ResourceModel
import Testing

@testable import PlanningSupport

/// Custom resources as the garbage collector sees them.
@Suite struct CustomKindTests {
    private static let configMap = GroupVersionKind(group: "", version: "v1", kind: "ConfigMap")
    private static let widget = GroupName("Widget", group: "example.com")
    private static let versions: [JSON] = [
        ["name": "v2", "served": true, "storage": false],
        ["name": "v1", "served": true, "storage": true],
        ["name": "v0", "served": false, "storage": false],
    ]

    private static func definition(
        _ versions: [JSON] = versions, uid: String = "d", scope: String = "Namespaced",
        established: JSON = "True"
    ) -> Resource {
        Resource([
            "metadata": ["uid": .string(uid)],
            "spec": [
                "group": "example.com", "scope": .string(scope),
                "names": ["kind": "Widget", "plural": "widgets"], "versions": .array(versions),
            ],
            "status": ["conditions": [["type": "Established", "status": established]]],
        ])
    }

    private static func watched(
        _ definitions: [Resource], besides taken: Set<GroupName> = []
    ) -> CustomKind? {
        CustomKind.served(by: definitions, besides: taken)[widget]
    }

    /// An object at version 10 that a widget owns, and which cannot be seen.
    private static func child(_ kind: String, _ namespace: String, version: String) -> JSON {
        let owner: JSON = [
            "apiVersion": .string("example.com/\(version)"), "kind": "Widget", "name": "w",
            "uid": "u",
        ]
        return [
            "apiVersion": "v1", "kind": .string(kind),
            "metadata": [
                "name": "child", "namespace": .string(namespace), "resourceVersion": "10",
                "ownerReferences": [owner],
            ],
        ]
    }

    @Test func `objects are watched in the stored version, or another one that is served`() {
        #expect(Self.watched([Self.definition()])?.kind.version == "v1")
        #expect(Self.watched([Self.definition([Self.versions[0]])])?.kind.version == "v2")
        #expect(Self.watched([Self.definition([Self.versions[2]])]) == nil)
        #expect(Self.watched([Self.definition(established: "False")]) == nil)
    }

    @Test func `what two definitions are about is not watched`() {
        let definition = Self.definition()
        #expect(Self.watched([definition, Self.definition(uid: "e")]) == nil)
        #expect(Self.watched([definition], besides: [Self.widget]) == nil)
    }

    /// What is planned for the child; `listed` is the version of a list without its owner, and
    /// `defined` that up to which definitions are known.
    private func plan(
        _ child: JSON, _ definition: Resource?, listed: Int64?, _ others: [JSON] = [],
        defined: Int64 = 20
    ) -> String {
        var observed = Observed()
        observed[.customResourceDefinition].advance(to: defined)
        let kind = Resource(child).kind
        _ = observed[kind].replace(with: [child], resourceVersion: 20)
        if let custom = Self.watched(definition.map { [$0] } ?? []) {
            _ = observed.watch(custom)
            if let listed {
                _ = observed[custom.kind].replace(with: others, resourceVersion: listed)
            }
        }
        return GarbageCollector().plan(
            Resource(child).reference, in: observed, at: WallTime(seconds: 0)
        ).description
    }

    @Test func `an owner is gone only when a new enough list of its kind lacks it`() {
        for version in ["v1", "v2"] {
            let child = Self.child("ConfigMap", "a", version: version)
            let definition = Self.definition()
            #expect(plan(child, nil, listed: nil) == "")
            #expect(plan(child, definition, listed: nil) == "requeue 1s")
            #expect(plan(child, definition, listed: 9) == "requeue 1s")
            #expect(plan(child, definition, listed: 10) == "delete ConfigMap a/child")
        }
        // Nobody can say what is there in a version that is not served.
        let other = Self.child("ConfigMap", "a", version: "v0")
        #expect(plan(other, Self.definition(), listed: 10) == "")
    }

    // The API server lists what is no JSON as an object with nothing in it.
    @Test func `an owner may be what cannot be read`() {
        let child = Self.child("ConfigMap", "a", version: "v1")
        let unreadable: JSON = ["apiVersion": "example.com/v1", "kind": "Widget"]
        #expect(plan(child, Self.definition(), listed: 10, [unreadable]) == "requeue 1s")
    }

    @Test func `an owner may be of a second definition that is not seen yet`() {
        let child = Self.child("ConfigMap", "a", version: "v1")
        #expect(plan(child, Self.definition(), listed: 20, defined: 9) == "requeue 1s")
        #expect(
            plan(child, Self.definition(), listed: 20, defined: 10) == "delete ConfigMap a/child")
    }

    @Test func `an object without a version outlives an owner that was not listed yet`() {
        var child = Self.child("ConfigMap", "a", version: "v1")
        child["metadata"]["resourceVersion"] = nil
        #expect(plan(child, Self.definition(), listed: nil) == "requeue 1s")
    }

    @Test func `what is the cluster's goes only with an owner that is so too`() {
        let child = Self.child("ClusterRole", "", version: "v1")
        #expect(plan(child, Self.definition(), listed: 10) == "")
        #expect(
            plan(child, Self.definition(scope: "Cluster"), listed: 10)
                == "delete ClusterRole child")
    }

    /// Goes as soon as its dependents have been let go.
    private static let leaving: JSON = [
        "apiVersion": "v1", "kind": "ConfigMap",
        "metadata": [
            "name": "owner", "namespace": "a", "uid": "o", "resourceVersion": "10",
            "deletionTimestamp": "2026-01-01T00:00:00Z", "finalizers": ["orphan"],
        ],
    ]

    @Test func `nothing is orphaned before all custom resources are listed`() throws {
        var observed = Observed()
        let owner = Self.leaving
        _ = observed[Self.configMap].replace(with: [owner], resourceVersion: 10)
        let custom = try #require(Self.watched([Self.definition()]))
        _ = observed.watch(custom)
        let reference = Resource(owner).reference
        let now = WallTime(seconds: 0)
        let early = GarbageCollector().plan(reference, in: observed, at: now)
        #expect(early.description == "requeue 1s")
        _ = observed[custom.kind].replace(with: [], resourceVersion: 10)
        let late = GarbageCollector().plan(reference, in: observed, at: now)
        #expect(late.description == #"patch ConfigMap a/owner {"metadata":{"finalizers":[]}}"#)
    }

    @Test func `an owner in a namespace does not wait for what is the cluster's`() throws {
        var observed = Observed()
        _ = observed[Self.configMap].replace(with: [Self.leaving], resourceVersion: 10)
        let custom = try #require(Self.watched([Self.definition(scope: "Cluster")]))
        _ = observed.watch(custom)
        let plan = GarbageCollector().plan(
            Resource(Self.leaving).reference, in: observed, at: WallTime(seconds: 0))
        #expect(plan.description == #"patch ConfigMap a/owner {"metadata":{"finalizers":[]}}"#)
    }

    // Whoever names an owner that is gone is garbage, but not what it was to leave behind.
    @Test func `what could not be read when its owner went is let go, not deleted`() throws {
        var observed = Observed()
        var definition = Self.definition().json
        definition["apiVersion"] = "apiextensions.k8s.io/v1"
        definition["kind"] = "CustomResourceDefinition"
        definition["metadata"]["name"] = "widgets.example.com"
        _ = observed[.customResourceDefinition].replace(with: [definition], resourceVersion: 10)
        _ = observed[Self.configMap].replace(with: [Self.leaving], resourceVersion: 10)
        let custom = try #require(Self.watched([Resource(definition)]))
        _ = observed.watch(custom)
        let start = try #require(WallTime(Self.leaving["metadata"]["deletionTimestamp"]))
        func plan(_ object: JSON, after seconds: Int64 = 60) -> Plan {
            GarbageCollector().plan(
                Resource(object).reference, in: observed, at: start.adding(seconds: seconds))
        }
        #expect(plan(Self.leaving, after: 59).description == "requeue 1s")
        guard case .patch(let told, let note)? = plan(Self.leaving).writes.first else {
            Issue.record("nobody is told of the owner: \(plan(Self.leaving))")
            return
        }
        #expect(told == Resource(definition).reference)
        definition["metadata"]["annotations"] = note["metadata"]["annotations"]
        definition["metadata"]["resourceVersion"] = "11"
        _ = observed[.customResourceDefinition].apply(definition)
        let leave = #"patch ConfigMap a/owner {"metadata":{"finalizers":[]}}"#
        #expect(plan(Self.leaving).description == leave)
        #expect(plan(definition).description == "requeue 60s")

        // The owner is gone when its orphan is seen.
        _ = observed[Self.configMap].replace(with: [], resourceVersion: 20)
        let orphan: JSON = [
            "apiVersion": "example.com/v1", "kind": "Widget",
            "metadata": [
                "name": "orphan", "namespace": "a", "uid": "w", "resourceVersion": "8",
                "ownerReferences": [Resource(Self.leaving).controllerReference],
            ],
        ]
        _ = observed[custom.kind].replace(with: [orphan], resourceVersion: 20)
        let letGo = #"patch Widget a/orphan {"metadata":{"ownerReferences":[]}}"#
        #expect(plan(orphan).description == letGo)
        #expect(plan(definition).isSettled)
        _ = observed[custom.kind].replace(with: [], resourceVersion: 21)
        #expect(!plan(definition).isSettled)
    }

    @Test func `what is known of custom resources stays while their version is served`() throws {
        var observed = Observed()
        let both = try #require(Self.watched([Self.definition()]))
        let second = try #require(Self.watched([Self.definition([Self.versions[0]])]))
        let isNew = observed.watch(both)
        observed[both.kind].advance(to: 5)
        let isNewAgain = observed.watch(both)
        #expect(isNew && !isNewAgain)
        #expect(observed[both.kind].resourceVersion == 5)
        let isNewInSecond = observed.watch(second)
        #expect(isNewInSecond && observed.kinds == [second.kind])
        let recreated = try #require(
            Self.watched([Self.definition([Self.versions[0]], uid: "e")]))
        observed[second.kind].advance(to: 5)
        let isNewOnceMore = observed.watch(recreated)
        #expect(isNewOnceMore && observed[second.kind].resourceVersion == 0)
        observed.forget(Self.widget)
        #expect(observed.kinds.isEmpty && observed.watchedKind(for: second.kind) == nil)
    }
}
