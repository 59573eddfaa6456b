internal import EtcdFormats
internal import EtcdServer
internal import FoundationEssentials
internal import Glibc
internal import HostNetwork
internal import HostSystem
internal import Manifests
internal import Primitives
internal import ResourceModel

/// An etcd under systemd. The packaged keelson-store.service takes its place, with its user and settings.
struct EtcdUnit: EtcdService {
    private static let store: String = "keelson-store.service"
    private static let configuration: String = "/etc/keelson-store.yaml"
    private static let storeDropIn: String = dropIn(of: store)
    /// Settings that would make the store use etcd's files, or leave its cluster.
    private static let droppedSettings: [String] = ["wal-dir", "force-new-cluster"]

    let startTime: Duration = .seconds(30)
    private let unit: String
    private let database: String
    private let dataDirectory: String

    init(_ name: String, etcdDirectory: String, dataDirectory: String) throws {
        guard geteuid() == 0 else { throw CommandFailure(message: "--unit needs root") }
        guard try Self.property("LoadState", of: name) == "loaded" else {
            throw CommandFailure(message: "systemd has no unit \(name)")
        }
        guard try Self.property("LoadState", of: Self.store) == "loaded" else {
            throw CommandFailure(
                message:
                    "systemd has no unit \(Self.store): install Keelson from its package or with install.sh"
            )
        }
        unit = try Self.property("Id", of: name)
        guard unit != Self.store else {
            throw CommandFailure.badArguments("--unit must name etcd's systemd unit, not Keelson's")
        }
        database = etcdDirectory + "/member/snap/db"
        self.dataDirectory = dataDirectory
    }

    /// Names what was prepared, so that a command with other arguments does not continue it.
    private var heading: String {
        "# keelson migrate has moved \(unit) with \(database.debugDescription) to \(dataDirectory.debugDescription)."
    }

    var isPrepared: Bool { HostFiles.text(Self.storeDropIn)?.hasPrefix(heading + "\n") == true }

    var hasSwitched: Bool { HostFiles.status(Self.dropIn(of: unit)) != nil }
    var storeLog: String { "journalctl -u " + Self.store }

    func prepare() async throws {
        let process = RunningProcess(id: Int32(try Self.property("MainPID", of: unit)) ?? 0)
        guard process.id != 0 else {
            guard !isPrepared else { return }
            if let other = HostFiles.text(Self.storeDropIn)?.split(separator: "\n").first {
                throw CommandFailure(
                    message: "give the same unit and directories as before:" + other.dropFirst())
            }
            throw CommandFailure(
                message:
                    "\(unit) does not run, so etcd's settings cannot be read: start it, and run this command again"
            )
        }
        guard process.hasOpen(database) else {
            throw CommandFailure(
                message:
                    "the main process of \(unit) does not use \(database): give the --data-dir of its etcd, "
                    + "or move an etcd in a container without --unit")
        }
        guard try Self.property("MainPID", of: Self.store) == "0" || isPrepared else {
            throw CommandFailure(message: "\(Self.store) is running already: stop it first")
        }
        guard HostFiles.text(Self.configuration)?.hasPrefix("# keelson migrate ") != false else {
            throw CommandFailure(
                message:
                    "\(Self.configuration) exists, and is needed for etcd's settings: move it away first"
            )
        }
        var settings: [String: String] = try StoreFlags.effective(
            Array(process.arguments.dropFirst()), environment: process.environment,
            workingDirectory: process.workingDirectory)
        for name in Self.droppedSettings { settings[name] = nil }
        settings["data-dir"] = dataDirectory
        let document: JSON = settings.sorted { $0.key < $1.key }.reduce(into: .emptyObject) {
            $0[$1.key] = .string($1.value)
        }
        try Self.write(heading + "\n" + Manifest.text(of: document), to: Self.configuration)
        do {
            _ = try StoreFlags.parse(["--config-file", Self.configuration])
        } catch {
            throw CommandFailure(message: "the store does not accept etcd's settings: \(error)")
        }
        guard let user = process.identifiers("Uid").first,
            let group = process.identifiers("Gid").first
        else {
            throw CommandFailure(message: "etcd has just stopped: run this command again")
        }
        try FileManager.default.setAttributes(
            [.ownerAccountID: UInt(user), .groupOwnerAccountID: UInt(group)],
            ofItemAtPath: dataDirectory + "/.")
        let lines: [String] = [
            heading, "[Unit]",
            "RequiresMountsFor=" + dataDirectory.debugDescription.replacing("%", with: "%%"),
            "[Service]", "DynamicUser=no", "User=\(user)", "Group=\(group)",
            "SupplementaryGroups="
                + process.identifiers("Groups").map { "\($0)" }.joined(separator: " "),
            "WorkingDirectory=" + process.workingDirectory.replacing("%", with: "%%"),
            "Environment=ETCD_DATA_DIR= ETCD_CONFIG_FILE=" + Self.configuration, "",
        ]
        try Self.write(lines.joined(separator: "\n"), to: Self.storeDropIn)
        try await tryStore()
    }

    /// A store that can read its settings and its directory waits for the migration. Any other exits at once.
    private func tryStore() async throws {
        try RestoredOwner.adopt(dataDirectory + "/.migrating", in: dataDirectory)
        try Self.systemctl("daemon-reload")
        try Self.systemctl("restart", "--no-block", Self.store)
        try await Task.sleep(for: .milliseconds(1_500))
        let state: String = try Self.property("SubState", of: Self.store)
        try Self.systemctl("stop", Self.store)
        guard state == "failed" || state.hasPrefix("auto-restart") else { return }
        throw CommandFailure(
            message: "the store exits when it starts, and etcd is unchanged. See " + storeLog)
    }

    /// Units that need etcd keep running: a start of etcd's unit now starts the store instead.
    func stopEtcd() async throws {
        let path: String = Self.dropIn(of: unit)
        let lines: [String] = [
            heading, "[Unit]", "ConditionPathExists=!" + path.replacing("%", with: "%%"),
            "Wants=" + Self.store,
            "[Service]", "Restart=no", "",
        ]
        try Self.write(lines.joined(separator: "\n"), to: path)
        try Self.systemctl("enable", "--no-reload", Self.store)
        try Self.systemctl("daemon-reload")
        for _ in 0..<100 {
            if ["inactive", "failed"].contains(try Self.property("ActiveState", of: unit)) {
                break
            }
            // SIGKILL loses nothing. After SIGTERM etcd lingers without a leader, and ends watches.
            // This fails if it has just ended.
            _ = try? Self.systemctl("kill", "--signal=KILL", unit)
            try await Task.sleep(for: .milliseconds(50))
        }
        if try !["inactive", "failed"].contains(Self.property("ActiveState", of: unit)) {
            try Self.systemctl("stop", unit)
        }
        // This fails for a unit that systemd has unloaded.
        _ = try? Self.systemctl("reset-failed", unit)
    }

    func startStore() throws {
        try Self.systemctl("enable", "--no-reload", "--now", "--no-block", Self.store)
    }

    func stopStore() throws { try Self.systemctl("disable", "--no-reload", "--now", Self.store) }

    func startEtcd() throws {
        try HostFiles.remove(Self.dropIn(of: unit))
        try Self.systemctl("daemon-reload")
        try Self.systemctl("start", "--no-block", unit)
        for path in [Self.storeDropIn, Self.configuration] { try HostFiles.remove(path) }
        try Self.systemctl("daemon-reload")
    }

    private static func dropIn(of unit: String) -> String {
        "/etc/systemd/system/\(unit).d/keelson-migrate.conf"
    }

    private static func write(_ text: String, to path: String) throws {
        try HostFiles.makeFolder(BytePath(path).directory, mode: 0o755)
        try HostFiles.replaceDurably(path, with: Bytes(text.utf8))
        try FileManager.default.setAttributes([.posixPermissions: 0o644], ofItemAtPath: path)
    }

    private static func property(_ name: String, of unit: String) throws -> String {
        String(
            try systemctl("show", "--value", "--property", name, "--", unit).prefix { $0 != "\n" })
    }

    @discardableResult
    private static func systemctl(_ arguments: String...) throws -> String {
        try HostCommand.run(["systemctl"] + arguments)
    }
}
