internal import Glibc
internal import HostSystem
package import Objects
package import PodModel
internal import Primitives

/// The cgroups that hold pods, laid out as by a kubelet whose cgroup root is `keelson`:
///
///     keelson/kubepods/podUID                  Guaranteed
///     keelson/kubepods/burstable/podUID
///     keelson/kubepods/besteffort/podUID
///
/// Where systemd owns the tree each level is a transient slice. The root of our own keeps a kubelet
/// on the same machine from taking these pods for its orphans. Every call blocks.
package struct PodCgroups: Sendable {
    package enum Driver: String, Sendable {
        case cgroupfs
        case systemd
    }

    private static let root: [String] = ["keelson", "kubepods"]
    /// The root's share beside the machine's services: the default of both cgroup versions.
    private static let rootShare: CgroupLimits = CgroupLimits(cpuRequestThousandths: 1_000)

    package let driver: Driver
    private let layout: CgroupLayout

    package init(_ driver: Driver, _ layout: CgroupLayout = .current) {
        self.driver = driver
        self.layout = layout
    }

    /// The driver that made a cgroup of this name.
    package init(owning parent: String) {
        self.init(Self.isSlice(parent) ? .systemd : .cgroupfs)
    }

    static func isSlice(_ parent: String) -> Bool { parent.hasSuffix(".slice") }

    /// The pod's cgroup, as CRI's `cgroup_parent` names it.
    package func name(ofPod uid: String, _ qosClass: QOSClass) -> String {
        name(Self.levels(qosClass) + ["pod" + uid])
    }

    private static func levels(_ qosClass: QOSClass) -> [String] {
        qosClass == .guaranteed ? root : root + [qosClass.rawValue.lowercased()]
    }

    private func name(_ levels: [String]) -> String {
        // A dash in a slice's name opens a level, and a restored UID may hold anything.
        let plain: [String] = levels.map { level in
            String(
                level.unicodeScalars.map { scalar -> Character in
                    let character: Character = Character(scalar)
                    let isPlain: Bool =
                        character.isASCII && (character.isLetter || character.isNumber)
                    return isPlain || character == "-" && driver == .cgroupfs ? character : "_"
                })
        }
        guard driver == .systemd else { return "/" + plain.joined(separator: "/") }
        return plain.indices.map { "/" + plain[...$0].joined(separator: "-") + ".slice" }.joined()
    }

    /// Creates a pod's cgroup and those above it, or gives it new limits.
    /// - Returns: its name.
    package func create(pod uid: String, _ resources: PodResources) throws(RuntimeFailure) -> String
    {
        let levels: [String] = Self.levels(resources.qosClass)
        let pod: String = name(ofPod: uid, resources.qosClass)
        for count in 1...levels.count {
            let limits: CgroupLimits =
                count <= Self.root.count ? Self.rootShare : CgroupLimits(cpuRequestThousandths: 0)
            try ensure(name(Array(levels[..<count])), limits, isUpdated: false)
        }
        try ensure(pod, CgroupLimits(resources), isUpdated: true)
        return pod
    }

    /// Bounds all pods together, and gives the Burstable class the CPU share of its pods.
    package func limitAll(
        to allocatable: CgroupLimits, burstableCPUThousandths: Int64
    ) throws(RuntimeFailure) {
        // On the top level the share counts against the machine's own services.
        let top: CgroupLimits = CgroupLimits(
            cpuRequestThousandths: allocatable.cpuRequestThousandths)
        try ensure(name([Self.root[0]]), top, isUpdated: true)
        try ensure(name(Self.root), allocatable, isUpdated: true)
        try ensure(
            name(Self.levels(.burstable)),
            CgroupLimits(cpuRequestThousandths: burstableCPUThousandths), isUpdated: true)
    }

    /// Removes a pod's cgroup, in which nothing runs any more.
    package func remove(_ name: String) throws(RuntimeFailure) {
        if driver == .systemd { try Systemd.stop(Self.unit(name)) }
        // On cgroup v1 runc has also created it in the hierarchies that systemd and we leave alone.
        for mount in layout.allMounts where driver == .cgroupfs || mount != layout.unifiedMount {
            try host { () throws(HostFailure) in try Self.removeTree(mount + name) }
        }
    }

    /// Removes the levels above the pods, unless another node of this machine has pods in them.
    package func removeUnusedLevels() {
        let levels: [[String]] = [Self.levels(.burstable), Self.levels(.bestEffort), Self.root]
        guard driver == .cgroupfs else { return removeUnusedSlices(levels + [[Self.root[0]]]) }
        for mount in layout.allMounts {
            // The kernel refuses one that is in use.
            for level in levels { try? HostFiles.removeFolder(mount + name(level)) }
        }
    }

    private func removeUnusedSlices(_ levels: [[String]]) {
        let directories: [String] = layout.allMounts.flatMap { mount in
            levels.map { mount + name($0) }
        }
        // systemd may still be stopping the last pods.
        for _ in 0..<30 {
            let children: [String] = directories.flatMap(HostFiles.names)
            guard children.contains(where: { $0.contains("-pod") || $0.hasSuffix(".scope") }) else {
                // What stays is empty, and goes at the next boot.
                try? Systemd.stop(Self.unit(name([Self.root[0]])))
                try? Systemd.removeShutdownExemption(slicesOf: Self.root[0])
                return
            }
            poll(nil, 0, 100)
        }
    }

    static func unit(_ name: String) -> String { BytePath(name).name }

    private static func removeTree(_ path: String) throws(HostFailure) {
        for child in HostFiles.names(in: path) where HostFiles.isFolder(path + "/" + child) {
            try removeTree(path + "/" + child)
        }
        try HostFiles.removeFolder(path)
    }

    /// - Parameter isUpdated: whether a cgroup that exists gets the limits too.
    private func ensure(_ name: String, _ limits: CgroupLimits, isUpdated: Bool)
        throws(RuntimeFailure)
    {
        guard driver == .cgroupfs else {
            if !isUpdated, layout.allMounts.contains(where: { HostFiles.isFolder($0 + name) }) {
                return
            }
            try host { () throws(HostFailure) in
                try Systemd.exemptFromShutdown(slicesOf: Self.root[0])
            }
            if try !Systemd.startSlice(Self.unit(name), limits), isUpdated {
                try Systemd.setLimits(of: Self.unit(name), limits)
            }
            return
        }
        for mount in layout.limitingMounts {
            // Another node of this machine may just be removing the levels that look unused.
            if (try? write(limits, to: mount + name, isUpdated: isUpdated)) != nil { continue }
            try host { () throws(HostFailure) in
                try write(limits, to: mount + name, isUpdated: true)
            }
        }
    }

    private func write(_ limits: CgroupLimits, to path: String, isUpdated: Bool) throws(HostFailure)
    {
        guard isUpdated || !HostFiles.isFolder(path) else { return }
        try HostFiles.makeFolder(path, mode: 0o755)
        Cgroups.enableControllers(below: path + "/..")
        for file in limits.files where HostFiles.status(path + "/" + file.name) != nil {
            try HostFiles.append(file.value, to: path + "/" + file.name)
        }
    }
}
