import Planning
import ResourceModel
import Testing

@testable import NodeAgent

@Suite struct LocalVolumeTests {
    /// Earlier versions wrote no state. The node started at second 100.
    @Test(
        arguments: [
            ("new", 50, false), ("used", 50, true), ("used", 150, true), (nil, 50, true),
            (nil, 150, false),
        ] as [(String?, Int64, Bool)])
    func `only a volume that never had a directory may get one`(
        state: String?, created: Int64, waits: Bool
    ) throws {
        var settings = NodeSettings(
            name: "n1", dataFolder: "/nonexistent", processors: 1, memoryBytes: 1, version: "1",
            kernelVersion: "1", architecture: "a", machineID: "m", bootID: "b")
        settings.startSeconds = 100
        let term: JSON = ["matchExpressions": [["values": ["n1"]]]]
        var volume: JSON = [
            "metadata": [
                "name": "pvc-1", "creationTimestamp": .string(Timestamp.text(seconds: created)),
            ],
            "spec": [
                "local": ["path": "volumes/pvc-1"],
                "nodeAffinity": ["required": ["nodeSelectorTerms": [term]]],
            ],
        ]
        if let state {
            volume["metadata"]["annotations"] = [LocalStorage.stateAnnotation: .string(state)]
        }
        let local = try #require(LocalVolume(PersistentVolume(volume), settings))
        #expect((local.obstacle != nil) == waits)
    }
}
