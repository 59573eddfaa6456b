import Planning
import ResourceModel
import Runtimes
import Testing

@testable import Mounting

@Suite struct MountRequestTests {
    private let pod: JSON = [
        "metadata": ["name": "p", "namespace": "a", "uid": "u"],
        "spec": ["securityContext": ["fsGroup": 70]],
    ]

    private func request(_ mode: String, fsType: String = "") throws -> MountRequest {
        let csi: JSON = ["driver": "d", "volumeHandle": "../1", "fsType": .string(fsType)]
        let volume: JSON = [
            "metadata": ["name": "v"], "spec": ["accessModes": [.string(mode)], "csi": csi],
        ]
        return try #require(MountRequest(PersistentVolume(volume), of: pod, isReadOnly: false))
    }

    @Test(
        arguments: [
            ("ReadWriteOnce", 1, 7), ("ReadWriteOncePod", 1, 6), ("ReadOnlyMany", 3, 3),
            ("ReadWriteMany", 5, 5),
        ] as [(String, Int64, Int64)])
    func `an access mode is one that the driver knows`(mode: String, plain: Int64, counted: Int64)
        throws
    {
        #expect(try request(mode).capability([]).accessMode.mode.rawValue == plain)
        #expect(
            try request(mode).capability([.singleNodeMultiWriter]).accessMode.mode.rawValue
                == counted)
    }

    @Test(arguments: [
        ("File", "ReadWriteMany", "", true), ("None", "ReadWriteOnce", "ext4", false),
        ("ReadWriteOnceWithFSType", "ReadWriteOnce", "ext4", true),
        ("ReadWriteOnceWithFSType", "ReadWriteOnce", "", false),
        ("ReadWriteOnceWithFSType", "ReadWriteMany", "ext4", false),
    ])
    func `fsGroup follows the driver's policy, unless the driver applies it`(
        policy: String, mode: String, fsType: String, isOwned: Bool
    ) throws {
        let driver: JSON = ["spec": ["fsGroupPolicy": .string(policy)]]
        let request = try request(mode, fsType: fsType)
        #expect(request.owningGroup(.init(driver), []) == (isOwned ? 70 : nil))
        #expect(request.capability([]).mount.volumeMountGroup == "")
        #expect(request.owningGroup(.init(driver), [.volumeMountGroup]) == nil)
        #expect(request.capability([.volumeMountGroup]).mount.volumeMountGroup == "70")
    }

    @Test func `a volume's handle is no part of a path`() throws {
        #expect(try request("ReadWriteOnce").staging?.contains("..") == false)
    }

    @Test(arguments: [("fd00::1", "[fd00::1]:/x"), ("--bind", "--bind:/x")])
    func `a pod's NFS server is never an option of mount`(server: String, source: String) throws {
        let request = try #require(
            MountRequest(
                inline: .init(["name": "v", "nfs": ["path": "/x", "readOnly": true]]), of: pod))
        #expect(
            NFSMount.arguments(request, server: server, target: "/t") == [
                "-t", "nfs", "-o", "retry=0,ro,nosuid,nodev", "--", source, "/t",
            ])
    }

    @Test(
        arguments: [
            ("/var/lib/kubelet/", ""), ("/var//lib/kubelet/pods", "/pods"),
            ("/var/lib/kubelet2", nil),
            ("/var/lib", nil), ("/var/lib/kubelet/../x", nil),
        ] as [(String, String?)])
    func `only paths in the kubelet's directory lead to the node's`(path: String, suffix: String?) {
        #expect(KubeletDirectory.suffix(of: path) == suffix)
    }
}
