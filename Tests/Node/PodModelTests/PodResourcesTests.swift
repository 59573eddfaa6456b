import PodModel
import ResourceModel
import Testing

@Suite struct PodResourcesTests {
    private func container(_ name: String, _ limits: JSON, isSidecar: Bool = false) -> JSON {
        var container: JSON = [
            "name": .string(name), "resources": ["limits": limits, "requests": limits],
        ]
        if isSidecar { container["restartPolicy"] = "Always" }
        return container
    }

    @Test func `a pod needs the most that runs at once, and its overhead`() {
        let initial: JSON = [
            container("sidecar", ["cpu": "100m", "memory": "10"], isSidecar: true),
            container("setup", ["cpu": "2", "memory": "1"]),
        ]
        let main: JSON = [
            container("a", ["cpu": "1", "memory": "20"]),
            container("b", ["cpu": "500m", "memory": "30"]),
        ]
        let resources = PodResources(of: [
            "spec": ["initContainers": initial, "containers": main, "overhead": ["memory": "5"]]
        ])
        #expect(resources.cpuRequestThousandths == 2_100 && resources.cpuThousandthsMax == 2_100)
        #expect(resources.memoryBytesMax == 65)
    }

    @Test func `one container without a limit leaves the pod without it`() {
        let main: JSON = [
            container("a", ["cpu": "1", "memory": "8Ei"]), container("b", ["memory": "8Ei"]),
        ]
        let resources = PodResources(of: ["spec": ["containers": main]])
        #expect(resources.cpuThousandthsMax == nil && resources.memoryBytesMax == 1 << 60)
    }

    @Test(
        arguments: [
            (1_024, 0, 0, nil),
            (1_025, 0, 0, #"Container a exceeded its local ephemeral storage limit "1Ki"."#),
            (0, 0, 2_001, #"Usage of EmptyDir volume "v" exceeds the limit "2k"."#),
            (
                1_000, 1_000, 1_073,
                "Pod ephemeral local storage usage exceeds the total limit of containers 3Ki."
            ),
        ] as [(Int64, Int64, Int64, String?)])
    func `ephemeral storage is limited by volume, pod and container`(
        a: Int64, b: Int64, volume: Int64, message: String?
    ) {
        let main: JSON = [
            container("a", ["ephemeral-storage": "1Ki"]),
            container("b", ["ephemeral-storage": "2Ki"]),
        ]
        var usage = EphemeralStorage()
        (usage.containerBytes, usage.volumeBytes) = (["a": a, "b": b], ["v": volume])
        let volumes: JSON = [["name": "v", "emptyDir": ["sizeLimit": "2k"]]]
        #expect(usage.excess(of: ["spec": ["containers": main, "volumes": volumes]]) == message)
    }

    @Test(arguments: ["cpu", "cpu=", "cpu=-1", "pid=1", "memory=1GB", "memory=1=2"])
    func `a wrong reservation is refused`(text: String) {
        #expect(SystemReserved(flag: text) == nil)
    }

    @Test func `a container without a limit gets that of its pod`() {
        let pod: JSON = ["spec": ["resources": ["limits": ["cpu": "2", "memory": "1Ki"]]]]
        let own: JSON = ["limits": ["cpu": "500m"]]
        #expect(
            ["cpu", "memory"].map { PodResources.limit($0, of: own, in: pod) } == [500, 1_024])
        #expect(PodResources.limit("memory", of: own, in: [:]) == nil)
    }
}
