import Foundation
import TestSupport
import TestThreads
import Testing

@Suite(
    .ownThreads, .enabled(if: TestHost.isRoot, "containers need root"),
    .enabled(
        if: FileManager.default.fileExists(atPath: BuiltPrograms.tools + "/kubernetes/bin/kubelet"),
        "Kubernetes is not installed"))
struct FullKubeletTests {
    @Test func `the volumes and security contexts of charts look as under a kubelet`() throws {
        try Scenario.run("Node/kubelet-mounts")
    }

    @Test func `seeded pods live and end as under a kubelet`() throws {
        try Scenario.runSeeded("Node/kubelet-comparison", batch: 128) { [$0, "128"] }
    }
}
