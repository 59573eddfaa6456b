internal import CUpgradeGuard
internal import ClusterPlanning
internal import Containerd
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
        if release.obstacle == nil {
            do {
                release.digest = try ReleaseFiles.digest(
                    of: HostFiles.open("/proc/self/exe", O_RDONLY), at: Machine.program)
                release.programFiles = SmokeTestServer.files(of: Machine.program)
            } catch {
                release.obstacle = "it cannot read its own binary: \(error)"
            }
        }
        self.release = release
    }

    func add(_ file: String) async throws -> String? {
        let digest: String = try await run(["add", HostMounts.canonical(file) ?? file])
        let versions: [[Int]] = [directory.line("version"), ServerVersion.keelson].map {
            NodePackage.version(in: $0) ?? []
        }
        return digest != release.digest && versions[0].lexicographicallyPrecedes(versions[1])
            ? nil : digest
    }

    func prepare(for digest: String) async throws {
        try await run(["prepare", digest, "\(getpid())"])
    }

    func install(_ digest: String, isRollBack: Bool, timeoutSeconds: Int) async throws {
        let result: MachineState = isRollBack ? .reverted : .installed
        try await run(["begin", digest, result.rawValue, "\(timeoutSeconds)"])
    }

    func addUndigestedCopies() async throws -> String? { try await run(["add_undigested"]) }

    /// - Returns: the last line of the output.
    @discardableResult
    private func run(_ arguments: [String]) async throws -> String {
        guard let place = HostMounts.canonical(directory.path),
            !place.contains(where: { "\"\\%$\n".contains($0) })
        else {
            throw LifecycleError(
                "the path of its data directory has characters that a systemd unit cannot contain")
        }
        guard let shell = HostProgram("sh") else { throw LifecycleError("it has no sh") }
        let settings: [(String, String)] = [
            ("unit", unit), ("prefix", prefix), ("format", release.format),
            ("running", release.digest),
        ]
        // The script is kept, so that the way back from a failed trial does not depend on the new release.
        try directory.write(Self.script, to: "guard.sh")
        try directory.write(
            settings.map { "\($0)='\($1.replacing("'", with: "'\\''"))'" }.joined(separator: "\n"),
            to: "settings")
        let (code, output): (Int32, String) = try await offPoolUntilCancelled {
            try shell.run([place + "/guard.sh"] + arguments)
        }
        guard code != 0 else { return String(output.split(separator: "\n").last ?? "") }
        throw LifecycleError(
            String(output.split(separator: "\n").last ?? "guard.sh has exited with \(code)"))
    }
}
