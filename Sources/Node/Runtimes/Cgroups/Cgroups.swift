internal import Glibc
internal import HostSystem

/// What cgroups are good for here: found out by trying, as permissions, kernels and whoever
/// started us all have a say.
package struct Cgroups: Sendable {
    /// The folder of all containers' groups within our own group.
    static let folder = "keelson"

    let layout: CgroupLayout
    /// The controllers of the one hierarchy that its groups may use.
    private(set) var unifiedControllers: Set<String> = []
    /// The controllers of version 1 whose groups we may make.
    private(set) var writable: Set<String> = []
    /// The group of the one hierarchy below which groups can be made.
    private var unifiedParent: String?
    var hasUnified: Bool { unifiedParent != nil }
    /// Why something is missing, in the kernel's words.
    private(set) var problem = ""

    /// Tries it out.
    /// - Parameter hasSystemd: systemd owns the tree, so that its root is not ours to write to.
    package init(_ layout: CgroupLayout, hasSystemd: Bool = false) {
        self.layout = layout
        // Only the root may have both processes and controllers for its children. Elsewhere `memory`
        // is refused, and `cpu` or `pids` turns the group into a thread root, whose children take no
        // process. So limits need the root, and our own group serves only to find processes.
        if !hasSystemd, let root = layout.unifiedMount, HostFiles.status(root + "/cgroup.type") == nil,
            HostFiles.text(root + "/cgroup.controllers")?.contains("memory") == true,
            (try? Self.makeFolder(in: root)) != nil
        {
            unifiedParent = root
            unifiedControllers = Self.enable(in: root)
        } else if let unified = layout.unified {
            do {
                try Self.makeFolder(in: unified)
                unifiedParent = unified
            } catch {
                problem = error.description
            }
        }
        for (controller, path) in layout.controllers.sorted(by: { $0.key < $1.key })
        where ["memory", "cpu", "pids"].contains(controller) {
            do {
                try Self.makeFolder(in: path)
                writable.insert(controller)
            } catch {
                problem = error.description
            }
        }
        if layout.unified == nil && layout.controllers.isEmpty {
            problem = "no cgroups are mounted"
        }
    }

    /// What there is on this machine.
    static func probe() -> Cgroups {
        Systemd.isManageable
            ? Cgroups(inScopes: .current) : Cgroups(.current, hasSystemd: Systemd.isRunning)
    }

    /// What the scopes of containers will offer; nothing is created.
    private init(inScopes layout: CgroupLayout) {
        self.layout = layout
        unifiedParent = layout.unified
        let offered: String? = layout.unifiedMount.flatMap { HostFiles.text($0 + "/cgroup.controllers") }
        unifiedControllers = Set((offered ?? "").split(whereSeparator: \.isWhitespace).map(String.init))
        writable = Set(layout.controllers.keys)
    }

    /// Offers the controllers for limits to the children of a cgroup of version 2.
    static func enableControllers(below group: String) {
        for controller in ["memory", "cpu", "pids"] {
            // Version 1 has no such file, and a controller that is missing shows in the status.
            try? HostFiles.append("+\(controller)", to: group + "/cgroup.subtree_control")
        }
    }

    /// Whether a controller can hold containers to a limit.
    package func limits(_ controller: String) -> Bool {
        unifiedControllers.contains(controller) || writable.contains(controller)
    }

    /// The groups that a container with these limits is to be in.
    package func paths(of id: String, _ limits: ContainerLimits) -> [String] {
        var paths: [String] = []
        if let unified = unifiedParent {
            paths.append(unified + "/" + Self.folder + "/" + id)
        }
        for controller in Self.needed(limits) where !unifiedControllers.contains(controller) {
            guard writable.contains(controller), let path = layout.controllers[controller] else {
                continue
            }
            let group = path + "/" + Self.folder + "/" + id
            if !paths.contains(group) { paths.append(group) }
        }
        return paths
    }

    private static func needed(_ limits: ContainerLimits) -> [String] {
        [
            ("memory", limits.memoryBytesMax), ("cpu", limits.cpuThousandthsMax),
            ("pids", limits.processesMax),
        ].compactMap { $0.1 == nil ? nil : $0.0 }
    }

    /// Nothing is made in place of a group of ours that we cannot see.
    private static func makeFolder(in group: String) throws(HostFailure) {
        guard HostFiles.isFolder(group) else { throw HostFailure("open", group, ENOENT) }
        try HostFiles.makeFolder(group + "/" + folder, mode: 0o755)
        // It may be left from another user's agent.
        let probe: String = "\(group)/\(folder)/probe-\(getpid())-\(HostClock.now())"
        try HostFiles.makeFolder(probe, mode: 0o755)
        try? HostFiles.removeFolder(probe)
    }

    /// Lets groups two levels down use the controllers; answers those that they may use.
    private static func enable(in unified: String) -> Set<String> {
        var enabled: Set<String> = []
        for controller in ["memory", "cpu", "pids"] {
            let isThere = [unified, unified + "/" + folder].allSatisfy { path in
                // Without the permission there are no limits, which the status says.
                (try? HostFiles.append("+\(controller)", to: path + "/cgroup.subtree_control"))
                    != nil
            }
            if isThere { enabled.insert(controller) }
        }
        return enabled
    }
}
