import ModelKinds
import ModelPlanning
import Planning
import ResourceModel
import Testing

@testable import PlanningSupport

/// When pods may get what their node has downloaded before.
@Suite struct DownloadTests {
    private let reference = ObjectReference(.modelDeployment, "a", "m")
    private var loop = ControlLoop([
        ModelDeploymentPlanner(), ModelPlanner(), DeploymentPlanner(), ReplicaSetPlanner(),
        GarbageCollector(),
    ])

    private var revision: String {
        loop.cluster.objects[reference]["status"]["latestCreatedRevision"].stringValue ?? ""
    }

    /// The newest revision's key in a node's cache.
    private func key() throws -> String {
        var pod = try #require(
            loop.cluster.objects[ObjectReference(.deployment, "a", revision)]["spec"]["template"])
        pod["metadata"]["namespace"] = "a"
        let key = try #require(ModelVolume.all(of: pod).first).volume.ownKey
        #expect(pod["spec"]["affinity"]?.encodedText.contains(ModelVolume.nodeLabel(key)) == true)
        return key
    }

    private mutating func create(_ kind: JSON, _ spec: JSON) throws {
        try loop.cluster.create([
            "apiVersion": "models.keelson.dev/v1alpha1", "kind": kind,
            "metadata": ["name": "m", "namespace": "a"], "spec": spec,
        ])
        #expect(loop.run() != nil)
    }

    private mutating func serve(_ model: JSON) throws {
        try create("ModelDeployment", ["model": model, "rollout": ["verifySeconds": 0]])
    }

    private mutating func set(_ field: String, to value: JSON?) {
        loop.cluster.edit(reference) { $0["spec"][field] = value }
        #expect(loop.run() != nil)
    }

    private mutating func remove(_ object: ObjectReference) {
        loop.cluster.delete(object, .background)
        #expect(loop.run() != nil)
    }

    private func source(_ uri: String) -> JSON {
        ["uri": .string(uri), "format": ["name": "gguf"]]
    }

    @Test(arguments: [
        ("https://h/m", true), ("s3://b/m", true), ("file:///m", true), ("hf://o/m", true),
        ("hf://o/m:" + String(repeating: "a", count: 40), false),
        ("oci://r.test/m@sha256:" + String(repeating: "a", count: 64), false),
    ])
    mutating func `each new revision asks a source that can change`(uri: String, asks: Bool) throws
    {
        try serve(source(uri))
        var keys = [try key()]
        set("replicas", to: 2)
        #expect(try key() == keys[0])
        remove(reference)
        try serve(source(uri))
        keys.append(try key())
        set("restartedAt", to: "now")
        keys.append(try key())
        #expect(Set(keys).count == (asks ? 3 : 1))
    }

    @Test mutating func `an undo returns to the files that its revision served`() throws {
        try serve(source("https://h/m"))
        let (first, served) = (revision, try key())
        set("restartedAt", to: "now")
        let undone = revision
        remove(ObjectReference(.deployment, "a", first))
        #expect(loop.cluster.objects[ObjectReference(.deployment, "a", first)] == nil)
        loop.cluster.edit(reference) {
            $0["spec"]["rollback"] = ["from": .string(undone), "to": .string(first)]
        }
        set("restartedAt", to: nil)
        #expect(try revision == first && key() == served)
    }

    @Test(arguments: [false, true])
    mutating func `only a prefetched Model keeps its files for new revisions`(prefetches: Bool)
        throws
    {
        var model = source("https://h/m")
        model["version"] = "1"
        try create("Model", model)
        try serve(["name": "m"])
        let first = try key()
        let object = ObjectReference(.model, "a", "m")
        if prefetches { loop.cluster.edit(object) { $0["spec"]["prefetch"] = [:] } }
        set("restartedAt", to: "now")
        #expect(try (key() == first) == prefetches)
        let prefetched = loop.cluster.objects[object]["status"]["prefetch"]["key"].stringValue
        #expect(prefetched == (prefetches ? ModelVolume.nodeLabel(first) : nil))
    }
}
