internal import Glibc
internal import Primitives

/// Programs that a node runs and that must be of one release, under the name of Debian's package.
package struct NodePackage: Sendable {
    package static let containerd: NodePackage = NodePackage(
        "containerd", ["containerd", "ctr", "containerd-shim-runc-v2"], atLeast: [1, 6])
    /// 0.9.8 cannot parse the maps of Services, and none before 1.0.6 is tested.
    package static let nftables: NodePackage = NodePackage("nftables", ["nft"], atLeast: [1, 0, 6])
    package static let runc = NodePackage("runc", ["runc"], atLeast: [1, 1])
    package static let restic = NodePackage(
        "restic", ["restic"], atLeast: [0, 14], asking: "version")
    /// From 1.63 on, a file gets its name only when it is whole.
    package static let rclone = NodePackage("rclone", ["rclone"], atLeast: [1, 63])
    package static let all: [NodePackage] = [
        containerd, nftables, runc,
        // For `ip -N`. BusyBox's has a lower number.
        NodePackage("iproute2", ["ip", "bridge", "ss"], atLeast: [5, 3], asking: "-V"),
        restic,
        NodePackage("conntrack", ["conntrack"]),
        NodePackage("iptables", ["iptables", "iptables-restore"]),
        NodePackage("wireguard-tools", ["wg"]), NodePackage("wireguard-go", ["wireguard-go"]),
    ]

    package let name: String
    /// The first one prints the version.
    let programs: [String]
    private let minimum: [Int]
    private let versionArgument: String

    private init(
        _ name: String, _ programs: [String], atLeast minimum: [Int] = [],
        asking versionArgument: String = "--version"
    ) {
        (self.name, self.programs) = (name, programs)
        (self.minimum, self.versionArgument) = (minimum, versionArgument)
    }

    /// Why the node cannot use the machine's release, with the remedy. Nil if it can, if the
    /// archive's replaces it, or if there is none.
    package var obstacle: String? {
        guard Distribution.programs(of: self) == nil, let version = machineVersion,
            version.lexicographicallyPrecedes(minimum)
        else { return nil }
        let texts: [String] = [version, minimum].map { $0.map(String.init).joined(separator: ".") }
        return "\(programs[0]) \(texts[0]) is too old: upgrade the package \(name) to \(texts[1]) "
            + "or later, or install Keelson from its archive, which brings its own"
    }

    /// Whether the machine's programs serve instead of the archive's. containerd and runc go as a pair,
    /// since one's AppArmor profile must fit the other, and neither may be older than the archive's.
    var isOnMachine: Bool {
        let pair: [NodePackage] = [.containerd, .runc]
        guard pair.contains(where: { $0.name == name }) else {
            return isOnMachine(atLeast: minimum)
        }
        return pair.allSatisfy { each in
            let carried: [Int]? = Distribution.programs(named: each.name).flatMap {
                each.version(of: "\($0)/\(each.programs[0])")
            }
            return each.isOnMachine(atLeast: carried ?? each.minimum)
        }
    }

    private func isOnMachine(atLeast minimum: [Int]) -> Bool {
        programs.allSatisfy { Spawn.findOnMachine($0) != nil }
            && (minimum.isEmpty || machineVersion?.lexicographicallyPrecedes(minimum) == false)
    }

    /// The first dotted number of a text.
    package static func version(in text: String) -> [Int]? {
        text.split { !$0.isNumber && $0 != "." }.lazy
            .map { $0.split(separator: ".").compactMap { Int($0) } }.first { $0.count > 1 }
    }

    private var machineVersion: [Int]? { Spawn.findOnMachine(programs[0]).flatMap(version(of:)) }

    /// Nil if the program does not start or names none.
    package func version(of path: String) -> [Int]? {
        guard let (process, output) = try? start(path) else { return nil }
        var printed: Bytes = []
        while let more = try? HostFiles.read(from: output.number, path: path, bytesMax: 4_096),
            !more.isEmpty
        {
            printed += more
        }
        _ = Spawn.wait(for: process)
        return withExtendedLifetime(output) {
            Self.version(in: String(decoding: printed, as: UTF8.self))
        }
    }

    private func start(_ path: String) throws(HostFailure) -> (Int32, Descriptor) {
        let pipe: Pipe = try Pipe()
        let nothing: Descriptor = try HostFiles.open("/dev/null", O_RDWR)
        defer { withExtendedLifetime((pipe, nothing)) {} }
        let spawn: Spawn = Spawn(
            path: path, arguments: [path, versionArgument],
            standard: [nothing.number, pipe.writer.number, nothing.number])
        return (try spawn.start(), pipe.reader)
    }
}
