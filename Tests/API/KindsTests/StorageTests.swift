import Kinds
import ResourceModel
import Testing

@Suite struct StorageTests {
    private static let claim: JSON = [
        "metadata": ["name": "data", "namespace": "default"],
        "spec": [
            "accessModes": ["ReadWriteOnce"], "resources": ["requests": ["storage": "1Gi"]],
        ],
    ]
    private static let volume: JSON = [
        "metadata": ["name": "disk"],
        "spec": [
            "accessModes": ["ReadWriteMany", "ReadWriteOnce"], "capacity": ["storage": "1024Mi"],
            "local": ["path": "/srv/disk"],
            "nodeAffinity": ["required": ["nodeSelectorTerms": [[:]]]],
            "persistentVolumeReclaimPolicy": "Retain",
        ],
    ]

    @Test(arguments: [
        ("spec.accessModes", [],
            "spec.accessModes: Required value: at least 1 access mode is required"),
        ("spec.resources", [:], "spec.resources[storage]: Required value"),
        ("spec.resources.requests.storage", "0",
            #"spec.resources[storage]: Invalid value: "0": must be greater than zero"#),
    ] as [(String, JSON, String)])
    func `what is wrong with a claim is said`(_ path: String, _ value: JSON, _ message: String) {
        #expect(errors(kind("PersistentVolumeClaim"), Self.claim) == [])
        let wrong = changed(Self.claim, path, to: value)
        #expect(errors(kind("PersistentVolumeClaim"), wrong) == [message])
    }

    @Test func `a claim is filled in once, and stays`() {
        let claims = kind("PersistentVolumeClaim")
        var filled = changed(Self.claim, "spec.volumeName", to: "disk")
        filled.setValue("fast", at: "spec.storageClassName")
        #expect(errors(claims, filled, was: Self.claim) == [])
        #expect(errors(claims, Self.claim, was: filled).count == 1)
        let more = changed(filled, "spec.resources.requests.storage", to: "2Gi")
        #expect(errors(claims, more, was: filled).first?.contains("is immutable") == true)
    }

    @Test(arguments: [("4Gi", true), ("2Gi", true), ("1Gi", false)])
    func `a bound claim may ask for any size above what it has`(size: String, isAllowed: Bool) {
        var bound = changed(Self.claim, "spec.resources.requests.storage", to: "3Gi")
        bound["status"] = ["phase": "Bound", "capacity": ["storage": "1Gi"]]
        let next = changed(bound, "spec.resources.requests.storage", to: .string(size))
        #expect(errors(kind("PersistentVolumeClaim"), next, was: bound).isEmpty == isAllowed)
    }

    @Test(arguments: ["dataSource", "dataSourceRef"])
    func `either field of a data source fills the other`(field: String) {
        let source: JSON = ["kind": "PersistentVolumeClaim", "name": "origin"]
        var claim = changed(Self.claim, "spec." + field, to: source)
        kind("PersistentVolumeClaim").strategy.prepareForCreate(&claim)
        #expect(claim["spec"]["dataSource"] == source && claim["spec"]["dataSourceRef"] == source)
    }

    @Test func `a volume is at one place, which its nodes can reach`() {
        let volumes = kind("PersistentVolume")
        #expect(errors(volumes, Self.volume) == [])
        let nowhere = changed(Self.volume, "spec.local", to: nil)
        #expect(errors(volumes, nowhere) == ["spec: Required value: must specify a volume type"])
        let above = changed(Self.volume, "spec.local.path", to: "/srv/../etc")
        #expect(errors(volumes, above).first?.contains("must not contain '..'") == true)
        let anywhere = changed(Self.volume, "spec.nodeAffinity", to: nil)
        #expect(errors(volumes, anywhere).first?.contains("requires node affinity") == true)
        let moved = changed(Self.volume, "spec.local.path", to: "/srv/other")
        #expect(errors(volumes, moved, was: Self.volume).first?.contains("immutable") == true)
    }

    @Test func `what is new waits for somebody before it goes`() {
        for (name, finalizer) in [
            ("PersistentVolumeClaim", "kubernetes.io/pvc-protection"),
            ("PersistentVolume", "kubernetes.io/pv-protection"),
        ] {
            var object: JSON = ["metadata": ["finalizers": ["a/b"]]]
            kind(name).strategy.prepareForCreate(&object)
            kind(name).strategy.prepareForCreate(&object)
            let expected: JSON = ["a/b", .string(finalizer)]
            #expect(object["metadata"]["finalizers"] == expected)
            #expect(object["status"] == ["phase": "Pending"])
        }
    }

    // As kubectl 1.32 prints them.
    @Test func `rows of claims, volumes and classes`() {
        var claim = changed(Self.claim, "status.phase", to: "Pending")
        #expect(cells(kind("PersistentVolumeClaim"), claim)["Capacity"] == "")
        claim.setValue("disk", at: "spec.volumeName")
        claim["status"] = [
            "phase": "Bound", "capacity": ["storage": "1024Mi"], "accessModes": ["ReadWriteOnce"],
        ]
        let claimed = cells(kind("PersistentVolumeClaim"), claim)
        #expect(claimed["Status"] == "Bound" && claimed["Volume"] == "disk")
        #expect(claimed["Capacity"] == "1Gi" && claimed["Access Modes"] == "RWO")
        #expect(claimed["VolumeAttributesClass"] == "<unset>")

        var volume = changed(Self.volume, "metadata.deletionTimestamp", to: "2026-01-01T00:00:00Z")
        volume.setValue(["namespace": "default", "name": "data"], at: "spec.claimRef")
        let disk = cells(kind("PersistentVolume"), volume)
        #expect(disk["Status"] == "Terminating" && disk["Claim"] == "default/data")
        #expect(disk["Access Modes"] == "RWO,RWX" && disk["Reclaim Policy"] == "Retain")

        let annotation = "storageclass.kubernetes.io/is-default-class"
        let storageClass: JSON = [
            "metadata": ["name": "fast", "annotations": [annotation: "true"]],
            "provisioner": "example.com/disks",
        ]
        let fast = cells(kind("StorageClass"), storageClass)
        #expect(fast["Name"] == "fast (default)" && fast["AllowVolumeExpansion"] == false)
        #expect(fast["ReclaimPolicy"] == "Delete" && fast["VolumeBindingMode"] == "Immediate")
    }
}
