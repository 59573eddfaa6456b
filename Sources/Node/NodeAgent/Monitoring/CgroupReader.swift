internal import HostSystem
internal import NodeMetrics
internal import Runtimes

/// Finds the cgroups of pods and containers, and reads them. Every call blocks.
struct CgroupReader {
    /// The lines of mountinfo that are cgroups'. With hundreds of pods nearly all are others.
    private let hierarchies: String
    private let layout: CgroupLayout

    init() {
        let mounts: String = HostFiles.text("/proc/self/mountinfo", bytesMax: 64 << 20) ?? ""
        hierarchies = mounts.utf8.split(separator: 0x0A)
            .filter { $0.contains(" - cgroup".utf8) }.map(Substring.init).joined(separator: "\n")
        layout = CgroupLayout(
            mounts: hierarchies, groups: HostFiles.text("/proc/self/cgroup") ?? "")
    }

    /// A cgroup that has the same path in all hierarchies.
    func usage(of cgroup: String) -> CgroupUsage {
        CgroupUsage { controller, file in
            let mount: String? =
                controller.map { layout.controllerMounts[$0] } ?? layout.unifiedMount
            return mount.flatMap { HostFiles.text("\($0)\(cgroup)/\(file)") }
        }
    }

    /// The names in a pod's cgroup. Runtimes put a container's ID into that of its own.
    func children(of cgroup: String) -> [String] {
        (layout.controllerMounts["memory"] ?? layout.unifiedMount).map {
            HostFiles.names(in: $0 + cgroup)
        } ?? []
    }

    /// The cgroups of a host container, which has its own only in some hierarchies.
    func usage(ofProcess process: Int32, container id: String) -> (cgroup: String?, CgroupUsage) {
        let lines: [Substring] = (HostFiles.text("/proc/\(process)/cgroup") ?? "")
            .split(separator: "\n").filter { $0.contains(id) }
        let own: CgroupLayout = CgroupLayout(
            mounts: hierarchies, groups: lines.joined(separator: "\n"))
        let usage: CgroupUsage = CgroupUsage { controller, file in
            let directory: String? = controller.map { own.controllers[$0] } ?? own.unified
            return directory.flatMap { HostFiles.text("\($0)/\(file)") }
        }
        return (lines.last.map { String($0.drop { $0 != "/" }) }, usage)
    }
}
