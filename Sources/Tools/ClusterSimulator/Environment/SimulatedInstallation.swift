internal import ClusterHost
internal import ClusterPlanning
internal import HostSystem
internal import Messages
internal import Primitives

/// A machine's release is a word in a file. One that begins with `broken` exits at once, one that begins with
/// `hangingServer` or `hangingAgent` hangs on machines of that role, and `podless` fails the test pod.
struct SimulatedInstallation: Installation {
    /// What a release's file begins with.
    static let magic: Bytes = [0x1F, 0x8B]

    private let machine: Machine
    let directory: UpgradeDirectory

    init(on machine: Machine) {
        self.machine = machine
        directory = UpgradeDirectory(in: machine.directory)
    }

    /// What the next start runs.
    var version: String { HostFiles.text(installedPath) ?? "first" }
    private var installedPath: String { directory.path + ".installed" }

    var release: KeelsonV1.Release {
        KeelsonV1.Release(
            version: machine.runningVersion, architecture: "amd64", format: "Archive",
            digest: Self.digest(of: machine.runningVersion), programFiles: ["/keelson=check"])
    }

    func add(_ file: String) throws -> String? {
        let new = String(
            decoding: try HostFiles.read(file).dropFirst(Self.magic.count), as: UTF8.self)
        guard !new.hasPrefix("foreign") else {
            throw LifecycleError("the new binary does not run here")
        }
        return new.hasPrefix("older") ? nil : try keep(new)
    }

    func prepare(for digest: String) throws {
        _ = try version(of: digest)
        try keep(machine.runningVersion)
        if machine.hasWrongConfiguration {
            throw LifecycleError("that release would not start here")
        }
    }

    func install(_ digest: String, isRollBack: Bool, timeoutSeconds: Int) throws {
        let result: MachineState = isRollBack ? .reverted : .installed
        try directory.write("\(release.digest) \(digest) \(result.rawValue)", to: "change")
        try directory.set(.installing)
        machine.startGuard()
    }

    func addUndigestedCopies() -> String? { nil }

    func version(of digest: String) throws -> String {
        guard let version = HostFiles.text("\(directory.keptPath)/\(digest)/version") else {
            throw LifecycleError("its copy of that release is gone")
        }
        return version
    }

    func replaceFiles(with version: String) throws {
        try HostFiles.replace(installedPath, with: Bytes(version.utf8))
    }

    @discardableResult
    private func keep(_ version: String) throws -> String {
        let digest: String = Self.digest(of: version)
        try HostFiles.makeFolder("\(directory.keptPath)/\(digest)")
        try HostFiles.replace("\(directory.keptPath)/\(digest)/version", with: Bytes(version.utf8))
        return digest
    }

    private static func digest(of version: String) -> String {
        var digest = Digest()
        digest.update(Bytes(version.utf8))
        return digest.text
    }
}
