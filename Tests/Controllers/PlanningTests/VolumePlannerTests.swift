import Planning
import Primitives
import ResourceModel
import Testing

@testable import PlanningSupport

/// Claims and volumes, from the first pod that needs one to the end of its data.
@Suite struct VolumePlannerTests {
    private static let localPath: JSON = [
        "apiVersion": "storage.k8s.io/v1", "kind": "StorageClass",
        "metadata": [
            "name": "local-path",
            "annotations": ["storageclass.kubernetes.io/is-default-class": "true"],
        ],
        "provisioner": "keelson.dev/local-path", "volumeBindingMode": "WaitForFirstConsumer",
    ]

    private static func claim(_ name: String, _ spec: JSON = [:]) -> JSON {
        var claim: JSON = [
            "apiVersion": "v1", "kind": "PersistentVolumeClaim",
            "metadata": ["name": .string(name), "namespace": "a"],
            "spec": [
                "accessModes": ["ReadWriteOnce"], "resources": ["requests": ["storage": "3Gi"]],
            ],
        ]
        claim.merge(["spec": spec])
        return claim
    }

    private static func volume(_ name: String, _ storage: String, _ spec: JSON = [:]) -> JSON {
        var volume: JSON = [
            "apiVersion": "v1", "kind": "PersistentVolume",
            "metadata": ["name": .string(name), "labels": ["disk": .string(name)]],
            "spec": [
                "accessModes": ["ReadWriteOnce"], "capacity": ["storage": .string(storage)],
                "hostPath": ["path": "/srv"], "storageClassName": "manual",
            ],
        ]
        volume.merge(["spec": spec])
        return volume
    }

    private static func pod(_ name: String, claim: String) -> JSON {
        var pod = Samples.pod(name)
        pod["spec"]["volumes"] = [
            ["name": "data", "persistentVolumeClaim": ["claimName": .string(claim)]]
        ]
        return pod
    }

    /// Two nodes, and objects as the API server takes them.
    private func loop(_ objects: [JSON], isReal: Bool = true) throws -> ControlLoop {
        var loop = ControlLoop([
            StatefulSetPlanner(), SchedulerPlanner(), VolumePlanner(), GarbageCollector(),
        ])
        loop.cluster.needsBinding = true
        for name in ["n1", "n2"] {
            let labels: JSON = ["kubernetes.io/hostname": .string(name)]
            try loop.cluster.create(Samples.node(name, labels: labels))
        }
        if isReal { loop.cluster.realKinds = RealKinds() }
        for object in [Self.localPath] + objects { try loop.cluster.create(object) }
        return loop
    }

    private func claim(_ loop: ControlLoop, _ name: String) throws -> JSON {
        try #require(loop.cluster[.persistentVolumeClaim, "a", name])
    }

    private func phase(_ loop: ControlLoop, _ kind: GroupVersionKind) -> [String] {
        loop.cluster.all(kind).map { $0.json.value(at: "status.phase").stringValue ?? "" }
    }

    @Test(arguments: [
        ("1Gi", [:], "requested PV is too small"),
        ("5Gi", ["accessModes": ["ReadOnlyMany"]], "incompatible accessMode"),
        ("5Gi", ["storageClassName": "other"], "storageClassName does not match"),
    ] as [(String, JSON, String)])
    func `a claim does not bind a volume that it names and that does not suit it`(
        size: String, spec: JSON, reason: String
    ) throws {
        var loop = try loop([
            Self.volume("v", size, spec), Self.claim("c", ["volumeName": "v", "storageClassName": "manual"]),
        ])
        #expect(loop.run() != nil)
        #expect(phase(loop, .persistentVolumeClaim) == ["Pending"])
        #expect(loop.log.contains { $0.contains("VolumeMismatch") && $0.hasSuffix(reason) })
    }

    @Test func `a claim gets a folder on the node of its first pod, where all others follow`()
        throws
    {
        var loop = try loop([Self.claim("data")])
        #expect(loop.run() != nil)
        #expect(phase(loop, .persistentVolumeClaim) == ["Pending"])
        #expect(try claim(loop, "data").value(at: "spec.storageClassName") == "local-path")
        #expect(loop.cluster.all(.persistentVolume).isEmpty)

        try loop.cluster.create(Self.pod("p", claim: "data"))
        #expect(loop.run() != nil)
        #expect(phase(loop, .persistentVolumeClaim) == ["Bound"])
        #expect(phase(loop, .persistentVolume) == ["Bound"])
        let volume = PersistentVolume(loop.cluster.all(.persistentVolume)[0].json)
        let uid = Resource(try claim(loop, "data")).uid
        #expect(volume.name == "pvc-" + uid && volume.folder == "volumes/pvc-" + uid)
        let node = loop.cluster[.pod, "a", "p"]?.value(at: "spec.nodeName").stringValue
        #expect(node != nil && volume.nodeName == node)
        #expect(try claim(loop, "data").value(at: "status.capacity.storage") == "3Gi")

        for name in ["q", "r", "s"] { try loop.cluster.create(Self.pod(name, claim: "data")) }
        #expect(loop.run() != nil)
        let nodes = loop.cluster.all(.pod).map { $0.json.value(at: "spec.nodeName").stringValue }
        #expect(nodes == [node, node, node, node])
        #expect(loop.cluster.refusals.isEmpty)
        #expect(!loop.log.contains { $0.contains("FailedScheduling") })
    }

    @Test func `a claim stays while a pod uses it, and its volume until the folder is gone`()
        throws
    {
        var loop = try loop([Self.claim("data"), Self.pod("p", claim: "data")])
        #expect(loop.run() != nil)
        let claim = ObjectReference(.persistentVolumeClaim, "a", "data")
        loop.cluster.delete(claim, .background)
        let volume = loop.cluster.all(.persistentVolume)[0].reference
        loop.cluster.delete(volume, .background)
        #expect(loop.run() != nil)
        #expect(loop.cluster.object(claim)?.isTerminating == true)
        #expect(loop.cluster.object(volume)?.finalizers.count == 2)

        loop.cluster.delete(ObjectReference(.pod, "a", "p"), .background)
        #expect(loop.run() != nil)
        #expect(loop.cluster.object(claim) == nil)
        #expect(loop.cluster.object(volume)?.finalizers == ["keelson.dev/volume-folder"])
        // What its node does.
        loop.cluster.edit(volume) { $0["metadata"]["finalizers"] = [] }
        #expect(loop.cluster.object(volume) == nil)
    }

    @Test(arguments: ["Delete", "Retain"])
    func `what becomes of a volume without its claim is up to its class`(_ policy: String) throws {
        var storageClass = Self.localPath
        storageClass["metadata"] = ["name": "other"]
        storageClass["reclaimPolicy"] = .string(policy)
        var loop = try loop([
            storageClass, Self.claim("data", ["storageClassName": "other"]),
            Self.pod("p", claim: "data"),
        ])
        #expect(loop.run() != nil)
        loop.cluster.delete(ObjectReference(.pod, "a", "p"), .background)
        loop.cluster.delete(ObjectReference(.persistentVolumeClaim, "a", "data"), .background)
        #expect(loop.run() != nil)
        #expect(phase(loop, .persistentVolume) == ["Released"])
        #expect(loop.cluster.all(.persistentVolume)[0].isTerminating == (policy == "Delete"))
    }

    // It was deleted with its data, also where a backup had only just brought it back.
    @Test func `a volume whose claim is not there keeps its data`() throws {
        var loop = try loop([Self.claim("data"), Self.pod("p", claim: "data")])
        #expect(loop.run() != nil)
        // Nobody can tell this from a volume that is put back before its claim.
        let claim = ObjectReference(.persistentVolumeClaim, "a", "data")
        loop.cluster.edit(claim) { $0["metadata"]["finalizers"] = nil }
        loop.cluster.delete(claim, .background)
        #expect(loop.cluster.object(claim) == nil)
        #expect(loop.run() != nil)
        #expect(phase(loop, .persistentVolume) == ["Released"])
        #expect(!loop.cluster.all(.persistentVolume)[0].isTerminating)
    }

    @Test(arguments: [
        (#"{"storageClassName": "manual"}"#, "small"),
        (#"{"storageClassName": "manual", "resources": {"requests": {"storage": "6Gi"}}}"#,
            "large"),
        (#"{"storageClassName": "manual", "accessModes": ["ReadOnlyMany"]}"#, "shared"),
        (#"{"storageClassName": "manual", "selector": {"matchLabels": {"disk": "large"}}}"#,
            "large"),
        (#"{"storageClassName": "manual", "volumeName": "large"}"#, "large"),
        (#"{"storageClassName": "manual", "resources": {"requests": {"storage": "9Ti"}}}"#, nil),
        (#"{"storageClassName": ""}"#, nil),
    ] as [(String, String?)])
    func `a claim gets the smallest volume that has what it asks for`(
        _ spec: String, _ expected: String?
    ) throws {
        var loop = try loop([
            Self.volume("large", "10Gi"), Self.volume("small", "5Gi"), Self.volume("tiny", "1Gi"),
            Self.volume("any", "5Gi", ["accessModes": ["ReadWriteOnce", "ReadWriteMany"]]),
            Self.volume("shared", "20Gi", ["accessModes": ["ReadOnlyMany"]]),
            Self.claim("data", try JSON(parsing: spec)),
        ])
        #expect(loop.run() != nil)
        let bound = loop.cluster.all(.persistentVolume).filter {
            $0.json.value(at: "status.phase") == "Bound"
        }
        #expect(bound.map(\.name) == (expected.map { [$0] } ?? []))
        #expect(phase(loop, .persistentVolumeClaim) == [expected == nil ? "Pending" : "Bound"])
    }

    // Each waited for the other: the volume for the claim to go, the claim for the volume's name.
    @Test func `a volume that is deleted before its claim has it makes room for another`() throws {
        var loop = try loop([Self.claim("data")])
        #expect(loop.run() != nil)
        let claim = Resource(try claim(loop, "data"))
        let reference: JSON = [
            "apiVersion": "v1", "kind": "PersistentVolumeClaim", "name": "data", "namespace": "a",
            "uid": .string(claim.uid),
        ]
        var made = Self.volume("pvc-" + claim.uid, "3Gi", ["claimRef": reference])
        made["metadata"]["finalizers"] = ["keelson.dev/volume-folder"]
        try loop.cluster.create(made)
        let volume = Resource(made).reference
        loop.cluster.delete(volume, .background)
        try loop.cluster.create(Self.pod("p", claim: "data"))
        #expect(loop.run() != nil)
        #expect(loop.cluster.object(volume)?.finalizers == ["keelson.dev/volume-folder"])
        // What its node does.
        loop.cluster.edit(volume) { $0["metadata"]["finalizers"] = [] }
        #expect(loop.run() != nil)
        #expect(phase(loop, .persistentVolumeClaim) == ["Bound"])
        #expect(loop.cluster[.pod, "a", "p"]?.value(at: "spec.nodeName") != nil)
    }

    @Test(arguments: [false, true])
    func `a removed node holds a volume only until its claim is deleted`(goesFirst: Bool) throws {
        var loop = try loop([Self.claim("data"), Self.pod("p", claim: "data")])
        #expect(loop.run() != nil)
        let node = try #require(loop.cluster[.pod, "a", "p"]?["spec"]["nodeName"].stringValue)
        var order = [
            ObjectReference(.pod, "a", "p"), ObjectReference(.persistentVolumeClaim, "a", "data"),
        ]
        order.insert(ObjectReference(.node, "", node), at: goesFirst ? 0 : 2)
        for reference in order {
            #expect(loop.cluster.all(.persistentVolume).count == 1)
            loop.cluster.delete(reference, .background)
            #expect(loop.run() != nil)
        }
        #expect(loop.cluster.all(.persistentVolume).isEmpty)
    }

    // It got its volume there, and its pod waited for ever.
    @Test func `a claim does not wait for a node that has left`() throws {
        var claim = Self.claim("data")
        claim["metadata"]["annotations"] = ["volume.kubernetes.io/selected-node": "n3"]
        var loop = try loop([claim, Self.pod("p", claim: "data")])
        #expect(loop.run() != nil)
        #expect(phase(loop, .persistentVolumeClaim) == ["Bound"])
        #expect(loop.cluster[.pod, "a", "p"]?.value(at: "spec.nodeName") != nil)
    }

    // It was sent to the node with one volume, and its second claim never got any.
    @Test func `a pod with two claims goes where there are volumes for both`() throws {
        let manual: JSON = [
            "apiVersion": "storage.k8s.io/v1", "kind": "StorageClass",
            "metadata": ["name": "manual"], "provisioner": "kubernetes.io/no-provisioner",
            "volumeBindingMode": "WaitForFirstConsumer",
        ]
        let volumes = [("a", "n1"), ("b", "n2"), ("c", "n2")].map { name, node -> JSON in
            let isNode: JSON = [
                "key": "kubernetes.io/hostname", "operator": "In", "values": [.string(node)],
            ]
            let terms: JSON = [["matchExpressions": [isNode]]]
            return Self.volume(
                name, "5Gi", ["nodeAffinity": ["required": ["nodeSelectorTerms": terms]]])
        }
        let claims = ["x", "y"].map { Self.claim($0, ["storageClassName": "manual"]) }
        var pod = Self.pod("p", claim: "x")
        pod["spec"]["volumes"] = .array(
            ["x", "y", "x"].enumerated().map { index, claim in
                [
                    "name": .string("v\(index)"),
                    "persistentVolumeClaim": ["claimName": .string(claim)],
                ]
            })
        var loop = try loop([manual] + volumes + claims + [pod])
        #expect(loop.run() != nil)
        #expect(loop.cluster[.pod, "a", "p"]?.value(at: "spec.nodeName") == "n2")
        #expect(phase(loop, .persistentVolumeClaim) == ["Bound", "Bound"])
    }

    // It stayed Pending until another server took over.
    @Test func `a claim hears of the volume that it has named before there was one`() throws {
        let spec: JSON = ["storageClassName": "manual", "volumeName": "disk"]
        var loop = try loop([Self.claim("data", spec), Self.claim("other", ["volumeName": "x"])])
        #expect(loop.run() != nil)
        let disk = Resource(Self.volume("disk", "5Gi"))
        let keys = VolumePlanner().keys(affectedBy: disk, in: loop.observed)
        #expect(keys == [disk.reference, ObjectReference(.persistentVolumeClaim, "a", "data")])
    }

    @Test func `a claim whose volume has gone is lost, and its pods are told`() throws {
        var loop = try loop([
            Self.volume("disk", "5Gi"), Self.claim("data", ["storageClassName": "manual"]),
        ])
        #expect(loop.run() != nil)
        // As after a slip with its finalizers.
        let disk = ObjectReference(.persistentVolume, "", "disk")
        loop.cluster.edit(disk) { $0["metadata"]["finalizers"] = nil }
        loop.cluster.delete(disk, .background)
        #expect(loop.run() != nil)
        #expect(phase(loop, .persistentVolumeClaim) == ["Lost"])
        try loop.cluster.create(Self.pod("p", claim: "data"))
        #expect(loop.run() != nil)
        let why = #"persistentvolumeclaim "data" bound to non-existent persistentvolume "disk""#
        #expect(loop.log.contains { $0.hasSuffix("0/2 nodes are available: \(why).") })
    }

    @Test(arguments: ["../../etc", "..", "a/b", "", "pvc-1"])
    func `no name and no path of a volume leads out of the node's folder`(_ name: String) {
        func folder(_ path: String) -> String? {
            PersistentVolume([
                "metadata": ["name": .string(name)], "spec": ["local": ["path": .string(path)]],
            ]).folder
        }
        #expect(folder("volumes/" + name) == (name == "pvc-1" ? "volumes/pvc-1" : nil))
        for path in ["/etc", "volumes/..", "volumes/pvc-2", "volumes/pvc-1/../pvc-2"] {
            #expect(folder(path) == nil)
        }
    }

    @Test func `old caches and lost pods cost no data`() throws {
        for seed in 0..<20 {
            var random = SplitMix64(seed: UInt64(seed))
            let template = Self.claim("data")
            var loop = try loop(
                [Samples.statefulSet(["volumeClaimTemplates": [template]])], isReal: false)
            #expect(loop.run() != nil, "seed \(seed)")
            let before = loop.cluster.all(.persistentVolume).map(\.uid)
            #expect(before.count == 3)
            loop.lag = random.split()
            loop.writesBeforeCrash = random.below(20)
            for _ in 0..<3 {
                let count = random.below(4)
                loop.cluster.edit(ObjectReference(.statefulSet, "a", "db")) {
                    $0["spec"]["replicas"] = .integer(Int64(count))
                }
                for pod in loop.cluster.all(.pod) where random.chance(0.3) {
                    loop.cluster.delete(pod.reference, .background)
                }
                #expect(loop.run(roundsMax: 400) != nil, "seed \(seed): no end")
                #expect(loop.cluster.all(.pod).count == count, "seed \(seed)")
            }
            #expect(loop.cluster.all(.persistentVolume).map(\.uid) == before, "seed \(seed)")
            #expect(!loop.log.contains { $0.hasPrefix("delete PersistentVolume") })
        }
    }
}

extension TinyCluster {
    fileprivate func object(_ reference: ObjectReference) -> Resource? {
        objects[reference].map { Resource($0) }
    }
}
