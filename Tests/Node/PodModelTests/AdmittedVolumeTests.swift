import Objects
import PodModel
import ResourceModel
import Testing

@Suite struct AdmittedVolumeTests {
    private static let name = "kube-api-access-abcde"
    private static let mounted: JSON = [
        "name": "a", "volumeMounts": [TokenVolume.mount(of: name).json],
    ]

    private func pod(_ containers: JSON...) -> JSON {
        [
            "spec": [
                "containers": .array(containers),
                "volumes": [TokenVolume.volume(named: Self.name).json],
            ]
        ]
    }

    @Test func `the admitted volume becomes the node's own mount`() {
        let expected: JSON = [
            "spec": ["containers": [["name": "a"]], "automountServiceAccountToken": true]
        ]
        #expect(InClusterAccess.replacingAdmittedVolume(in: pod(Self.mounted)) == expected)
    }

    @Test func `a volume of that name that a user has arranged stays`() {
        var elsewhere = TokenVolume.mount(of: Self.name).json
        elsewhere["mountPath"] = "/token"
        var optedOut = pod(Self.mounted)
        optedOut["spec"]["automountServiceAccountToken"] = false
        var other = pod(Self.mounted)
        other["spec"]["volumes"] = [["name": .string(Self.name), "emptyDir": [:]]]
        let twice: JSON = [
            "name": "a", "volumeMounts": [TokenVolume.mount(of: Self.name).json, elsewhere],
        ]
        for pod in [pod(Self.mounted, ["name": "without"]), pod(twice), optedOut, other] {
            #expect(InClusterAccess.replacingAdmittedVolume(in: pod) == pod)
        }
    }
}
