import Planning
import ResourceModel
import Testing

@testable import PlanningSupport

/// What stateful sets and daemon sets keep of their templates, by the API server's rules.
@Suite struct RevisionHistoryTests {
    private static let sets = [
        ObjectReference(.statefulSet, "a", "db"), ObjectReference(.daemonSet, "a", "log"),
    ]

    /// A set with one pod that runs.
    private func loop(_ set: ObjectReference) throws -> ControlLoop {
        var loop = ControlLoop([StatefulSetPlanner(), DaemonSetPlanner(), GarbageCollector()])
        try loop.cluster.create(Samples.node("n"))
        loop.cluster.realKinds = RealKinds()
        try create(set, in: &loop)
        return loop
    }

    private func create(_ set: ObjectReference, in loop: inout ControlLoop) throws {
        let labels: JSON = ["app": .string(set.name)]
        try loop.cluster.create([
            "apiVersion": "apps/v1", "kind": .string(set.kind.kind),
            "metadata": ["name": .string(set.name), "namespace": .string(set.namespace)],
            "spec": ["selector": ["matchLabels": labels], "template": Samples.template(labels)],
        ])
        #expect(loop.run() != nil)
    }

    private func roll(_ loop: inout ControlLoop, _ set: ObjectReference, _ image: String) {
        loop.cluster.edit(set) {
            $0["spec"]["template"] = Samples.template(["app": .string(set.name)], image: image)
        }
        #expect(loop.run() != nil)
    }

    /// The revisions of a set by number, each with its image.
    private func history(_ loop: ControlLoop, _ set: ObjectReference) -> [String] {
        #expect(loop.cluster.refusals.isEmpty)
        return loop.cluster.all(.controllerRevision).filter { $0.controller?.name == set.name }
            .map { revision in
                let containers = revision.json.value(at: "data.spec.template.spec.containers")
                let number = revision.json["revision"].integerValue ?? 0
                return "\(number) \(containers[0]["image"].stringValue ?? "")"
            }.sorted()
    }

    @Test(arguments: sets)
    func `a template that comes back is the newest revision again`(set: ObjectReference) throws {
        var loop = try loop(set)
        #expect(history(loop, set) == ["1 web:1"])
        roll(&loop, set, "web:2")
        #expect(history(loop, set) == ["1 web:1", "2 web:2"])
        roll(&loop, set, "web:1")
        #expect(history(loop, set) == ["2 web:2", "3 web:1"])
    }

    @Test(arguments: sets)
    func `of revisions without pods as many are kept as the set says`(
        set: ObjectReference
    ) throws {
        var loop = try loop(set)
        loop.cluster.edit(set) { $0["spec"]["revisionHistoryLimit"] = 1 }
        for version in 2...4 { roll(&loop, set, "web:\(version)") }
        #expect(history(loop, set) == ["3 web:3", "4 web:4"])
        loop.cluster.edit(set) { $0["spec"]["updateStrategy"] = ["type": "OnDelete"] }
        for version in 5...7 { roll(&loop, set, "web:\(version)") }
        #expect(history(loop, set) == ["4 web:4", "6 web:6", "7 web:7"])
    }

    /// The labels are those that servers without revisions gave: with others all pods would restart
    /// when such a server is replaced.
    @Test(arguments: zip(sets, ["db-556fcb8894", "58c46597c8"]))
    func `pods from before there were revisions stay`(set: ObjectReference, label: String) throws {
        var loop = try loop(set)
        let pod = try #require(loop.cluster.all(.pod).first)
        #expect(pod.labels["controller-revision-hash"].stringValue == label)
        for revision in loop.cluster.all(.controllerRevision) {
            loop.cluster.delete(revision.reference, .background)
        }
        #expect(history(loop, set).isEmpty)
        #expect(loop.run() != nil)
        #expect(history(loop, set) == ["1 web:1"])
        #expect(loop.cluster.all(.pod).map(\.uid) == [pod.uid])
    }

    @Test(arguments: sets)
    func `a set takes over the revisions that one before it has left behind`(
        set: ObjectReference
    ) throws {
        var loop = try loop(set)
        roll(&loop, set, "web:2")
        loop.cluster.delete(set, .orphan)
        #expect(loop.run() != nil)
        try create(set, in: &loop)
        #expect(history(loop, set) == ["2 web:2", "3 web:1"])
    }

    // Both wanted the same name, and the second one had nothing to go back to.
    @Test func `a stateful set and a daemon set of one name have revisions of their own`() throws {
        var loop = try loop(ObjectReference(.statefulSet, "a", "db"))
        try create(ObjectReference(.daemonSet, "a", "db"), in: &loop)
        let owners = loop.cluster.all(.controllerRevision).compactMap { $0.controller?.kind }
        #expect(owners.count == 2 && Set(owners) == [.statefulSet, .daemonSet])
        #expect(history(loop, ObjectReference(.daemonSet, "a", "db")) == ["1 web:1", "1 web:1"])
    }

    @Test(arguments: sets)
    func `a set waits for the names of revisions that are yet to go`(set: ObjectReference) throws {
        var loop = try loop(set)
        roll(&loop, set, "web:2")
        let old = try #require(loop.cluster.all(.controllerRevision).first)
        loop.cluster.delete(set, .background)
        try create(set, in: &loop)
        #expect(history(loop, set) == ["1 web:1"])
        // The next set of this name hears of it.
        let planners: [any Planner] = [StatefulSetPlanner(), DaemonSetPlanner()]
        let keys = planners.flatMap { $0.keys(affectedBy: old, in: loop.observed) }
        #expect(keys == [set])
    }
}
