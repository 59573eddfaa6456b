internal import ClusterHost
internal import FoundationEssentials
internal import HostSystem
internal import Runtimes

/// A virtual machine. Its disk is a directory, its unit's flags and the runtime's records.
///
/// SAFETY: `@unchecked Sendable` because a run has one thread.
final class Machine: @unchecked Sendable {
    enum Role {
        case server, agent, rehearsal, workstation
    }

    enum Link {
        case up, cut
        /// It is heard, and hears nothing.
        case oneWay
        /// It reaches all but the other servers.
        case split
    }

    struct Image {
        let directory: String
        let records: FakeRuntime.Records
        let volumes: Set<String>
        let joinFlags: [String]
    }

    /// Absolute, and yet the same in each run.
    static let root: String = "/proc/self/cwd/"

    let name: String
    let role: Role
    /// A clone has its original's.
    let node: String
    let runtime = FakeRuntime()
    /// The last two bytes of its address.
    var hostNumber: UInt32
    var link: Link = .up
    var isOn: Bool = false
    var skewSeconds: Int64 = 0
    /// Of `keelson server` or `keelson agent`.
    var host: SimulatedHost?
    var children: [Component: SimulatedProcess] = [:]
    var upgradeGuard: UpgradeGuard?
    /// The release of its last start.
    var runningVersion: String = "first"
    /// No release would start with it.
    var hasWrongConfiguration: Bool = false
    /// Does nothing if one runs.
    var startGuard: () -> Void = {}
    /// Beyond those that all have.
    var ownFlags: [String] = []
    var joinFlags: [String] = []
    var restoreFlags: [String] = []
    /// Why its process has last ended by itself, or failed to join.
    var lastError: String = ""
    var snapshot: Image?
    /// It has lost its disk. The cluster that it may found has the same ID as every new one.
    var isForeign: Bool = false
    /// Those that containers have written to.
    var volumes: Set<String> = []
    /// Since its boot, the cluster may have given its pods away without being able to stop them.
    var isUnfenced: Bool = false

    init(_ name: String, _ role: Role, node: String? = nil, hostNumber: UInt32) {
        (self.name, self.role, self.node, self.hostNumber) = (name, role, node ?? name, hostNumber)
    }

    var address: String { "10.0.\(hostNumber >> 8).\(hostNumber & 255)" }
    var addressBits: UInt32 { 10 << 24 | hostNumber }
    var directory: String { Self.root + name }
    var processes: [SimulatedProcess] {
        [host?.process, children[.controllers], children[.node]].compactMap { $0 }
    }
    var isSound: Bool { link == .up && host?.process.state == .running }

    /// The line of its store's identity that names the cluster.
    var clusterID: Substring? {
        // With a token it founds nothing, and may join again once its old member is gone.
        guard !isForeign || !joinFlags.isEmpty else { return nil }
        return HostFiles.text(directory + "/member/identity")?.split(separator: "\n").first {
            $0.hasPrefix("cluster")
        }
    }

    func reaches(_ other: Machine) -> Bool {
        guard other !== self else { return true }
        let isSplit: Bool = role == other.role && (link == .split || other.link == .split)
        return isOn && other.isOn && !isSplit && link != .cut && other.link != .cut
            && other.link != .oneWay
    }

    /// Its service manager does not start it again.
    func kill() { host.take()?.process.end(code: nil) }

    func powerOff() {
        (isOn, isUnfenced) = (false, false)
        kill()
        upgradeGuard.take()?.process.end(code: nil)
        runtime.killAll()
    }

    func image() throws -> Image {
        let copy: String = "\(directory).\(Scheduler.shared.now)"
        try HostFiles.makeFolder(directory)
        try FileManager.default.copyItem(atPath: directory, toPath: copy)
        return Image(
            directory: copy, records: runtime.records, volumes: volumes, joinFlags: joinFlags)
    }

    /// Leaves the machine off.
    /// - Parameter image: nil for an empty disk.
    func replaceDisk(with image: Image?) throws {
        try HostFiles.removeTree(directory)
        if let image {
            try FileManager.default.copyItem(atPath: image.directory, toPath: directory)
        }
        (runtime.records, volumes) = (image?.records ?? FakeRuntime.Records(), image?.volumes ?? [])
        isForeign = false
        joinFlags = image?.joinFlags ?? joinFlags
        powerOff()
    }
}
