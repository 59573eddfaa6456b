import APIClient
import APITestSupport
import Environment
import Foundation
import Logging
import Planning
import Reconciliation
import ResourceModel
import Testing
import VolumeData

@testable import NodeAgent

/// What a node does about volumes that are to go.
@Suite(.apiServer) struct VolumeKeeperTests {
    /// The volume `pvc-1` of node `n1`, as it is once its claim is gone.
    private static let released: JSON = [
        "apiVersion": "v1", "kind": "PersistentVolume",
        "metadata": [
            "name": "pvc-1", "deletionTimestamp": "2026-01-01T00:00:00Z",
            "finalizers": ["keelson.dev/volume-folder"],
        ],
        "spec": [
            "capacity": ["storage": "1Gi"], "accessModes": ["ReadWriteOnce"],
            "local": ["path": "volumes/pvc-1"], "persistentVolumeReclaimPolicy": "Delete",
            "nodeAffinity": [
                "required": [
                    "nodeSelectorTerms": [
                        [
                            "matchExpressions": [
                                [
                                    "key": "kubernetes.io/hostname", "operator": "In",
                                    "values": ["n1"],
                                ]
                            ]
                        ]
                    ]
                ]
            ],
        ],
    ]

    /// - Parameters:
    ///   - change: what the volume has at a path instead.
    ///   - isLetGo: whether the node takes its finalizer away.
    ///   - isRemoved: whether it removes the folder.
    @Test(arguments: [
        ("", nil, true, true),
        ("metadata.deletionTimestamp", nil, false, false),
        ("metadata.finalizers", ["kubernetes.io/pv-protection", "keelson.dev/volume-folder"],
            false, false),
        ("spec.persistentVolumeReclaimPolicy", "Retain", true, false),
        ("spec.nodeAffinity.required.nodeSelectorTerms", [["matchExpressions": [["key": "a", "operator": "Exists"]]]], false, false),
        ("spec.local.path", "volumes/pvc-2", true, false),
        ("spec.local.path", "/etc", true, false),
    ] as [(String, JSON?, Bool, Bool)])
    func `a folder goes when nobody holds its volume any more, and no other does`(
        _ path: String, _ change: JSON?, _ isLetGo: Bool, _ isRemoved: Bool
    ) async throws {
        let folder = NSTemporaryDirectory() + "keelson-volumes-" + UUID().uuidString
        // What cannot be removed is left to whoever cleans the temporary folder.
        defer { try? FileManager.default.removeItem(atPath: folder) }
        for name in ["pvc-1", "pvc-2"] {
            try FileManager.default.createDirectory(
                atPath: "\(folder)/volumes/\(name)/data", withIntermediateDirectories: true)
        }
        var volume = Self.released
        if !path.isEmpty { volume.setValue(change, at: path) }
        let (server, target) = (ObservedAPI(), "/api/v1/persistentvolumes/pvc-1")
        await server.put("persistentvolumes", volume)
        _ = try await server.other.patch(
            ObjectClient.Address(.persistentVolume, name: "pvc-1"),
            ["metadata": ["finalizers": volume["metadata"]["finalizers"] ?? []]])
        if volume["metadata"]["deletionTimestamp"] != nil { await server.delete(target) }
        let settings = NodeSettings(
            name: "n1", dataFolder: folder, processors: 1, memoryBytes: 1, version: "1",
            kernelVersion: "1", architecture: "a", machineID: "m", bootID: "b")
        let keeper = VolumeKeeper(
            settings: settings, client: ObjectClient(server, manager: "kubelet"),
            clockwork: Clockwork(
                wall: { WallTime(seconds: 0) },
                monotonic: { MonotonicInstant(nanoseconds: 0) }, wait: { _ in }),
            log: Logger(label: "test") { _ in SwiftLogNoOpLogHandler() },
            setAside: { name, _ in try await RetainedVolumes(nodeDirectory: folder).keep(name, .deleted, nowSeconds: 5) })
        await keeper.remove("pvc-1")
        #expect(await (server.get(target) == nil) == isLetGo)
        let left = try FileManager.default.contentsOfDirectory(atPath: folder + "/volumes").sorted()
            .filter { $0 != ".kept" }
        #expect(FileManager.default.fileExists(atPath: folder + "/volumes/.kept/pvc-1_5_deleted/data") == isRemoved)
        #expect(left == (isRemoved ? ["pvc-2"] : ["pvc-1", "pvc-2"]))
    }
}
