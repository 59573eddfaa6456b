import Foundation
import HostSystem
import Runtimes
import Testing

/// The choice of a parent group on cgroup v2, in a directory that stands in for the hierarchy.
@Suite struct UnifiedCgroupTests {
    @Test(arguments: [true, false])
    func `controllers are enabled at the root alone`(isRealRoot: Bool) throws {
        let root = NSTemporaryDirectory() + "keelson-cgroup-" + UUID().uuidString
        defer { try? FileManager.default.removeItem(atPath: root) }
        for group in ["", "/keelson", "/own"] {
            try HostFiles.makeFolder(root + group)
            try HostFiles.write([], at: root + group + "/cgroup.subtree_control", mode: 0o600)
        }
        try HostFiles.write(
            Array("cpu memory pids\n".utf8), at: root + "/cgroup.controllers", mode: 0o600)
        // The root of a cgroup namespace is an ordinary group.
        if !isRealRoot { try HostFiles.write([], at: root + "/cgroup.type", mode: 0o600) }
        let cgroups = Cgroups(
            CgroupLayout(mounts: "30 22 0:26 / \(root) rw - cgroup2 cgroup2 rw", groups: "0::/own"))
        #expect(cgroups.limits("memory") == isRealRoot)
        #expect(
            cgroups.paths(of: "c", ContainerLimits())
                == [root + (isRealRoot ? "" : "/own") + "/keelson/c"])
        #expect(HostFiles.text(root + "/own/cgroup.subtree_control") == "")
    }
}
