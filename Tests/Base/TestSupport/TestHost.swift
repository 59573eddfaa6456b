import Foundation

/// What this machine allows, found without asking the code under test. A test that needs more is
/// skipped with `.enabled(if:_:)`, which `make test` counts and prints with its reason.
public enum TestHost {
    public static let isRoot = geteuid() == 0

    /// Whether this process may create cgroups with a controller, such as `memory` or `pids`.
    public static func hasCgroups(_ controller: String) -> Bool {
        let root = "/sys/fs/cgroup"
        if access("\(root)/\(controller)/cgroup.procs", W_OK) == 0 { return true }
        let unified = try? String(contentsOfFile: root + "/cgroup.controllers", encoding: .utf8)
        return (unified ?? "").split(whereSeparator: \.isWhitespace).contains(controller[...])
            && access(root + "/cgroup.subtree_control", W_OK) == 0
    }
}
