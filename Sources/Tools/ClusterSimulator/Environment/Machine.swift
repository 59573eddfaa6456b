internal import FoundationEssentials
internal import HostSystem
internal import Runtimes

/// A virtual machine with one Keelson process. Its disk is a directory and the runtime's records.
///
/// SAFETY: `@unchecked Sendable` because a run has one thread.
final class Machine: @unchecked Sendable {
    enum Link {
        case up, cut
        /// Its requests arrive, and the responses do not.
        case oneWay
    }

    struct Image {
        let directory: String
        let records: FakeRuntime.Records
        let volumes: Set<String>
    }

    let name: String
    /// A clone has its original's.
    let node: String
    let runtime: FakeRuntime = FakeRuntime()
    var address: String
    var link: Link = .up
    var isOn: Bool = false
    var process: SimulatedProcess?
    var clockOffset: Duration = .zero {
        didSet { process?.clockOffset = clockOffset }
    }
    /// The join token in its unit file.
    var token: String?
    /// Why its process has ended by itself.
    var exitReason: String?
    var snapshot: Image?
    /// Those that containers have written to.
    var volumes: Set<String> = []
    /// Since its boot, the cluster may have given its pods away without being able to stop them.
    var isUnfenced: Bool = false

    init(_ name: String, node: String? = nil, address: String) {
        (self.name, self.node, self.address) = (name, node ?? name, address)
    }

    /// Absolute, and yet the same in each run.
    var directory: String { "/proc/self/cwd/" + name }

    func kill() { process.take()?.state = .dead }

    func powerOff() {
        kill()
        runtime.killAll()
        (isOn, isUnfenced) = (false, false)
    }

    func image() throws -> Image {
        let copy: String = "\(directory).\(Scheduler.shared.now)"
        try HostFiles.makeFolder(directory)
        try FileManager.default.copyItem(atPath: directory, toPath: copy)
        return Image(directory: copy, records: runtime.records, volumes: volumes)
    }

    /// Leaves the machine off.
    /// - Parameter image: nil for an empty disk.
    func replaceDisk(with image: Image?) throws {
        try HostFiles.removeTree(directory)
        if let image {
            try FileManager.default.copyItem(atPath: image.directory, toPath: directory)
        }
        (runtime.records, volumes) = (image?.records ?? FakeRuntime.Records(), image?.volumes ?? [])
        powerOff()
    }
}
