import Foundation
import HostSystem
import PodModel
import Runtimes
import Testing

@Suite struct PodCgroupTests {
    @Test func `pods are named as by the kubelet's two drivers`() {
        #expect(
            PodCgroups(.cgroupfs).name(ofPod: "a-b/..", .bestEffort)
                == "/keelson/kubepods/besteffort/poda-b___")
        #expect(
            PodCgroups(.systemd).name(ofPod: "a-b", .guaranteed)
                == "/keelson.slice/keelson-kubepods.slice/keelson-kubepods-poda_b.slice")
    }

    /// A directory stands in for the hierarchy.
    @Test func `on cgroup v2 a pod gets its limits, and each level the controllers`() throws {
        let root = NSTemporaryDirectory() + "keelson-cgroup-" + UUID().uuidString
        defer { try? FileManager.default.removeItem(atPath: root) }
        let pod = "/keelson/kubepods/burstable/podu"
        for level in ["", "/keelson", "/keelson/kubepods", "/keelson/kubepods/burstable", pod] {
            try HostFiles.makeFolder(root + level)
            for file in ["cgroup.subtree_control", "cpu.weight", "cpu.max", "memory.max"] {
                try HostFiles.write([], at: "\(root)\(level)/\(file)", mode: 0o600)
            }
        }
        let cgroups = PodCgroups(
            .cgroupfs,
            CgroupLayout(mounts: "30 22 0:26 / \(root) rw - cgroup2 cgroup2 rw", groups: "0::/"))
        var resources = PodResources()
        (resources.qosClass, resources.cpuRequestThousandths) = (.burstable, 1_000)
        (resources.cpuThousandthsMax, resources.memoryBytesMax) = (1_500, 4_096)
        #expect(try cgroups.create(pod: "u", resources) == pod)
        try cgroups.limitAll(
            to: CgroupLimits(cpuRequestThousandths: 4_000, memoryBytes: 8_192),
            burstableCPUThousandths: 2_000)
        func values(_ level: String) -> [String?] {
            ["cpu.weight", "cpu.max", "memory.max"].map { HostFiles.text("\(root)\(level)/\($0)") }
        }
        #expect(values(pod) == ["39", "150000 100000", "4096"])
        #expect(values("/keelson/kubepods") == ["157", "max 100000", "8192"])
        #expect(values("/keelson/kubepods/burstable") == ["79", "max 100000", "max"])
        #expect(HostFiles.text(root + "/keelson/kubepods/burstable/cgroup.subtree_control") != "")
    }
}
