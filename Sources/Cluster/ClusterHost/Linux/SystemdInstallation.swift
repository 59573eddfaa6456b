internal import CUpgradeGuard
internal import ClusterPlanning
internal import FoundationEssentials
internal import Glibc
internal import HostSystem
internal import Messages
internal import Primitives
internal import Runtimes

/// An installation from the archive or the Debian package that runs as a systemd service.
struct SystemdInstallation: Installation {
    // SAFETY: the text is static, and ends with a zero.
    private static let script = unsafe String(cString: keelson_upgrade_guard())

    let release: KeelsonV1.Release
    private let directory: UpgradeDirectory
    private let unit: String
    /// Of the archive's files, or `/usr`.
    private let prefix: String

    init(_ directory: UpgradeDirectory, commit: String) {
        self.directory = directory
        prefix = BytePath(BytePath(Machine.program).directory).directory
        let groups: [Substring] = (HostFiles.text("/proc/self/cgroup") ?? "").split {
            $0 == "/" || $0 == "\n"
        }
        unit = String(groups.last { $0.hasSuffix(".service") } ?? "")
        let isArchive: Bool =
            Distribution.directory.flatMap { HostFiles.status($0 + "/installed") } != nil
        let isPackage: Bool =
            Machine.program == "/usr/bin/keelson"
            && HostFiles.status("/var/lib/dpkg/info/keelson.list") != nil
        var release = KeelsonV1.Release(
            version: ServerVersion.keelson + (commit.isEmpty ? "" : "+" + commit),
            architecture: Machine.architecture,
            format: isArchive ? "Archive" : isPackage ? "Package" : "")
        if !isArchive, !isPackage {
            release.obstacle = "it was installed neither with install.sh nor from the package"
        } else if unit.isEmpty || getppid() != 1 || geteuid() != 0 {
            release.obstacle = "it is not a systemd service of root"
        }
        self.release = release
    }

    func stage(_ file: String, timeoutSeconds: Int) async throws -> MachineState {
        guard let place = HostMounts.canonical(directory.path),
            let source = HostMounts.canonical(file),
            !place.contains(where: { "\"\\%$\n".contains($0) })
        else {
            throw LifecycleError("the path of its data directory cannot stand in a systemd unit")
        }
        let settings: [(String, String)] = [
            ("unit", unit), ("prefix", prefix), ("format", release.format), ("file", source),
            ("timeout", "\(timeoutSeconds)"),
        ]
        // The script is kept, so that the way back does not depend on the new release.
        try directory.write(Self.script, to: "guard.sh")
        try directory.write(
            settings.map { "\($0)='\($1.replacing("'", with: "'\\''"))'" }.joined(separator: "\n"),
            to: "settings")
        try await run(["stage", "\(getpid())"])
        guard HostFiles.isFolder(place + "/new") else { return .current }
        let versions: [[Int]] = [directory.line("version"), ServerVersion.keelson].map {
            NodePackage.version(in: $0) ?? []
        }
        guard versions[0].lexicographicallyPrecedes(versions[1]) else { return .staged }
        try await discard()
        return .newer
    }

    func begin(_ state: MachineState) async throws { try await run(["begin", state.rawValue]) }

    func discard() async throws {
        // Without the script, nothing has been unpacked.
        if HostFiles.status(directory.path + "/guard.sh") != nil { try await run(["discard"]) }
    }

    private func run(_ arguments: [String]) async throws {
        guard let shell = HostProgram("sh") else { throw LifecycleError("it has no sh") }
        let script: String = directory.path + "/guard.sh"
        let (code, output): (Int32, String) = try await offPoolUntilCancelled {
            try shell.run([script] + arguments)
        }
        guard code != 0 else { return }
        throw LifecycleError(
            String(output.split(separator: "\n").last ?? "guard.sh has exited with \(code)"))
    }
}
