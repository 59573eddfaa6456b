internal import ClusterHost
internal import ClusterPlanning
internal import HostSystem
internal import Messages
internal import Primitives

/// A machine's release is a word in a file. One that begins with `broken` exits at once, and one
/// that begins with `hangingServer` or `hangingAgent` hangs on machines of that role.
struct SimulatedInstallation: Installation {
    /// What a release's file begins with.
    static let magic: Bytes = [0x1F, 0x8B]

    private let machine: Machine
    let directory: UpgradeDirectory

    init(on machine: Machine) {
        self.machine = machine
        directory = UpgradeDirectory(in: machine.directory)
    }

    var version: String { HostFiles.text(installedPath) ?? "first" }
    /// Beside the upgrade's directory, which the next upgrade moves.
    private var installedPath: String { directory.path + ".installed" }
    var release: KeelsonV1.Release {
        KeelsonV1.Release(version: version, architecture: "amd64", format: "Archive")
    }

    func stage(_ file: String, timeoutSeconds: Int) throws -> MachineState {
        let new = String(
            decoding: try HostFiles.read(file).dropFirst(Self.magic.count), as: UTF8.self)
        guard new != version else { return .current }
        try write(new, to: "new")
        try write(version, to: "previous")
        return .staged
    }

    func begin(_ state: MachineState) throws {
        try directory.set(state)
        machine.startGuard()
    }

    func discard() throws { try HostFiles.remove(directory.path + "/previous") }

    /// - Parameter copy: `new` or `previous`.
    func install(_ copy: String) throws {
        guard let version = read(copy) else { throw LifecycleError("the \(copy) release is gone") }
        try HostFiles.replace(installedPath, with: Bytes(version.utf8))
    }

    private func read(_ name: String) -> String? { HostFiles.text(directory.path + "/" + name) }

    private func write(_ text: String, to name: String) throws {
        try HostFiles.replace(directory.path + "/" + name, with: Bytes(text.utf8))
    }
}
