import Planning
import ResourceModel
import Testing

@testable import PlanningSupport

/// What the control plane does for provisioners and attachers that run outside it.
@Suite struct ExternalStorageTests {
    private let size: JSON = ["storage": "3Gi"]

    private func object(_ kind: String, _ name: String, _ fields: JSON) -> JSON {
        var object = fields
        let isCore = kind.hasPrefix("Persistent")
        object.merge([
            "apiVersion": isCore ? "v1" : "storage.k8s.io/v1", "kind": .string(kind),
            "metadata": ["name": .string(name)],
        ])
        if ["PersistentVolumeClaim", "CSIStorageCapacity"].contains(kind) {
            object["metadata"]["namespace"] = "a"
        }
        return object
    }

    private func storageClass(_ fields: JSON = [:]) -> JSON {
        var all: JSON = ["provisioner": "disks.test", "volumeBindingMode": "WaitForFirstConsumer"]
        all.merge(fields)
        return object("StorageClass", "disks", all)
    }

    private func claim(_ name: String, _ fields: JSON = [:]) -> JSON {
        var spec: JSON = [
            "accessModes": ["ReadWriteOnce"], "resources": ["requests": size],
            "storageClassName": "disks",
        ]
        spec.merge(fields)
        return object("PersistentVolumeClaim", name, ["spec": spec])
    }

    /// A claim, and a CSI volume of the same name for it.
    private func bound(_ name: String, mode: JSON = "ReadWriteOnce") -> [JSON] {
        let spec: JSON = [
            "accessModes": [mode], "capacity": size, "storageClassName": "disks",
            "csi": ["driver": "disks.test", "volumeHandle": .string(name)],
        ]
        return [
            object("PersistentVolume", name, ["spec": spec]),
            claim(name, ["accessModes": [mode], "volumeName": .string(name)]),
        ]
    }

    private func pod(_ name: String, claim: String, on node: String? = nil) -> JSON {
        var pod = Samples.pod(name)
        pod["spec"]["volumes"] = [
            ["name": "v", "persistentVolumeClaim": ["claimName": .string(claim)]]
        ]
        pod["spec"]["nodeSelector"] = node.map { ["kubernetes.io/hostname": .string($0)] }
        return pod
    }

    private func settled(_ objects: [JSON]) throws -> ControlLoop {
        var loop = ControlLoop([
            SchedulerPlanner(), VolumePlanner(), AttachmentPlanner(), EphemeralVolumePlanner(),
            GarbageCollector(),
        ])
        loop.cluster.needsBinding = true
        for name in ["n1", "n2"] {
            try loop.cluster.create(
                Samples.node(name, labels: ["kubernetes.io/hostname": .string(name)]))
        }
        for object in objects { try loop.cluster.create(object) }
        #expect(loop.run() != nil)
        return loop
    }

    private func annotation(_ loop: ControlLoop, _ name: String) -> String? {
        loop.cluster[.persistentVolumeClaim, "a", "data"]["metadata"]["annotations"][
            "volume.kubernetes.io/" + name
        ].stringValue
    }

    private func nodes(_ loop: ControlLoop, _ kind: GroupVersionKind) -> [String] {
        loop.cluster.all(kind).compactMap { $0.json["spec"]["nodeName"].stringValue }.sorted()
    }

    private func says(_ loop: ControlLoop, _ text: String) -> Bool {
        loop.log.contains { $0.contains(text) }
    }

    @Test func `a pod waits for a driver that asks for it`() throws {
        let driver = object(
            "CSIDriver", "disks.test", ["spec": ["preventPodSchedulingIfMissing": true]])
        let node = object(
            "CSINode", "n1", ["spec": ["drivers": [["name": "disks.test", "nodeID": "1"]]]])
        let pods = [pod("p", claim: "x", on: "n1"), pod("q", claim: "y", on: "n2")]
        let loop = try settled([driver, node] + bound("x") + bound("y") + pods)
        #expect(nodes(loop, .pod) == ["n1"] && says(loop, "driver is not installed"))
    }

    @Test(arguments: ["Immediate", "WaitForFirstConsumer"])
    func `a provisioner is asked, with the pod's node if its class waits for one`(mode: String)
        throws
    {
        var loop = try settled([storageClass(["volumeBindingMode": .string(mode)]), claim("data")])
        #expect((annotation(loop, "storage-provisioner") != nil) == (mode == "Immediate"))
        try loop.cluster.create(pod("p", claim: "data", on: "n2"))
        #expect(loop.run() != nil)
        #expect(annotation(loop, "storage-provisioner") == "disks.test")
        #expect(annotation(loop, "selected-node") == (mode == "Immediate" ? nil : "n2"))
        #expect(loop.cluster.all(.persistentVolume).isEmpty && nodes(loop, .pod).isEmpty)
    }

    @Test func `a volume is provisioned only in the class's topologies`() throws {
        let rule: JSON = ["key": "kubernetes.io/hostname", "values": ["n2"]]
        let loop = try settled([
            storageClass(["allowedTopologies": [["matchLabelExpressions": [rule]]]]), claim("data"),
            pod("p", claim: "data"),
        ])
        #expect(annotation(loop, "selected-node") == "n2")
    }

    @Test(arguments: [("1Gi", nil), ("5Gi", "n2")] as [(String, String?)])
    func `a volume is provisioned only where the driver has room`(room: String, node: String?)
        throws
    {
        let capacity: JSON = [
            "storageClassName": "disks", "capacity": .string(room),
            "nodeTopology": ["matchLabels": ["kubernetes.io/hostname": "n2"]],
        ]
        let loop = try settled([
            object("CSIDriver", "disks.test", ["spec": ["storageCapacity": true]]),
            object("CSIStorageCapacity", "c", capacity), storageClass(), claim("data"),
            pod("p", claim: "data"),
        ])
        #expect(annotation(loop, "selected-node") == node)
        #expect(says(loop, "did not have enough free storage") == (node == nil))
    }

    @Test(
        arguments: [
            ["volumeMode": "Block"],
            ["dataSource": ["kind": "PersistentVolumeClaim", "name": "b"]],
        ] as [JSON])
    func `a claim that asks for more than an empty directory does not get one`(fields: JSON) throws
    {
        let loop = try settled([
            storageClass(["provisioner": "keelson.dev/local-path"]), claim("data", fields),
            pod("p", claim: "data"),
        ])
        #expect(loop.cluster.all(.persistentVolume).isEmpty && says(loop, "ProvisioningFailed"))
    }

    @Test func `a node gets no more volumes than its driver allows`() throws {
        let driver: JSON = ["name": "disks.test", "nodeID": "1", "allocatable": ["count": 1]]
        let loop = try settled(
            [object("CSINode", "n1", ["spec": ["drivers": [driver]]])] + bound("x") + bound("y")
                + [pod("p", claim: "x", on: "n1"), pod("q", claim: "y", on: "n1")])
        #expect(nodes(loop, .pod) == ["n1"] && says(loop, "exceed max volume count"))
    }

    @Test(arguments: [("ReadWriteOncePod", 1, 1), ("ReadWriteOnce", 2, 1), ("ReadWriteMany", 2, 2)])
    func `the access mode limits pods and attachments`(mode: String, pods: Int, attachments: Int)
        throws
    {
        let loop = try settled(
            bound("data", mode: .string(mode)) + [
                pod("p", claim: "data", on: "n1"), pod("q", claim: "data", on: "n2"),
            ])
        #expect(
            nodes(loop, .pod).count == pods && nodes(loop, .volumeAttachment).count == attachments)
        #expect(says(loop, "Volume is already used by pod(s) ") == (pods > attachments))
    }

    @Test func `a driver that needs no attachment gets none`() throws {
        let driver = object("CSIDriver", "disks.test", ["spec": ["attachRequired": false]])
        let loop = try settled([driver] + bound("data") + [pod("p", claim: "data", on: "n1")])
        #expect(nodes(loop, .pod) == ["n1"] && nodes(loop, .volumeAttachment).isEmpty)
    }

    @Test(
        arguments: [
            ("True", 9_999, false, false), ("True", 0, true, false), ("Unknown", 359, false, false),
            ("Unknown", 360, false, true), ("Unknown", 0, true, true),
        ] as [(String, Int64, Bool, Bool)])
    func `a mounted volume is detached only from a node that is given up`(
        ready: String, seconds: Int64, isTainted: Bool, isDetached: Bool
    ) throws {
        let handle = CSIHandle(driver: "disks.test", id: "data")
        var node = Samples.node("n1")
        node["status"] = [
            "volumesInUse": [.string(handle.uniqueName)],
            "conditions": [
                [
                    "type": "Ready", "status": .string(ready),
                    "lastTransitionTime": WallTime(seconds: 0).json,
                ]
            ],
        ]
        if isTainted {
            node["spec"]["taints"] = [
                ["key": "node.kubernetes.io/out-of-service", "effect": "NoExecute"]
            ]
        }
        let spec: JSON = ["nodeName": "n1", "source": ["persistentVolumeName": "data"]]
        var observed = Observed()
        for (index, var item) in [
            node, bound("data")[0],
            object("VolumeAttachment", handle.attachmentName(on: "n1"), ["spec": spec]),
        ].enumerated() {
            item.merge(["metadata": ["uid": .string("u\(index)"), "resourceVersion": "1"]])
            _ = observed[Resource(item).kind].apply(item)
        }
        let plan = AttachmentPlanner().plan(
            ObjectReference(.persistentVolume, "", "data"), in: observed,
            at: WallTime(seconds: seconds))
        #expect(plan.writes.count == (isDetached ? 1 : 0))
        #expect(plan.requeueAfterSeconds == (seconds == 359 ? 1 : nil))
    }

    @Test(arguments: [false, true])
    func `an ephemeral volume has a claim of its own, never another's`(isTaken: Bool) throws {
        var pod = Samples.pod("p")
        pod["spec"]["volumes"] = [
            [
                "name": "v",
                "ephemeral": ["volumeClaimTemplate": ["spec": claim("")["spec"] ?? .null]],
            ]
        ]
        var loop = try settled(
            [storageClass(["provisioner": "keelson.dev/local-path"])]
                + (isTaken ? [claim("p-v")] : []) + [pod])
        #expect(nodes(loop, .pod).isEmpty == isTaken && says(loop, "pod is not owner") == isTaken)
        loop.cluster.delete(ObjectReference(.pod, "a", "p"), .background)
        #expect(loop.run() != nil)
        #expect(loop.cluster.all(.persistentVolumeClaim).count == (isTaken ? 1 : 0))
    }
}
