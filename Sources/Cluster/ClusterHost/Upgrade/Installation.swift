package import ClusterPlanning
internal import HostSystem
package import Messages
internal import Primitives
internal import ResourceModel

/// Keelson's files on a machine, and the service that runs them.
package protocol Installation: Sendable {
    /// Its version, architecture and format, or why it cannot be replaced.
    var release: KeelsonV1.Release { get }

    /// Unpacks a release and copies the installed one. It changes nothing outside the upgrade's directory.
    /// - Returns: `staged`, or `current` or `newer` if there is nothing to install.
    func stage(_ file: String, timeoutSeconds: Int) async throws -> MachineState
    /// Starts the guard in the state `installing` or `reverting`. It outlives this process and a reboot, and
    /// writes the further states.
    func begin(_ state: MachineState) async throws
    /// Deletes both copies.
    func discard() async throws
}

/// The files in which a machine and its guard keep the state of an upgrade (docs/internals/formats/registry.md).
package struct UpgradeDirectory: Sendable {
    package let path: String

    package init(in dataDirectory: String) { path = dataDirectory + "/upgrade" }

    /// Where the directory of an unconfirmed upgrade is kept during the next one, which may be refused or rolled back.
    private var earlierPath: String { path + ".earlier" }
    var hasEarlier: Bool { HostFiles.status(earlierPath + "/state") != nil }

    package var state: MachineState? { MachineState(rawValue: line("state")) }
    package var message: String { String(line("message").prefix(500)) }
    /// Whether the release on trial has reached the cluster.
    package var isHealthy: Bool { HostFiles.status(path + "/healthy") != nil }

    var run: (id: String, attempt: Int) {
        let words: [Substring] = line("run").split(separator: " ")
        return (String(words.first ?? ""), words.dropFirst().first.flatMap { Int($0) } ?? 0)
    }

    package func set(_ state: MachineState, message: String = "") throws {
        try write(message.replacing("\n", with: " "), to: "message")
        try write(state.rawValue, to: "state")
    }

    /// The state comes first, so that a power cut cannot leave the last run's result under this one's name.
    func beginStaging(_ order: KeelsonV1.UpgradeOrder) throws {
        if state == .installed { try Self.move(path, to: earlierPath) }
        try HostFiles.makeFolder(path)
        try set(.staging)
        try join(order)
    }

    func join(_ order: KeelsonV1.UpgradeOrder) throws {
        try write("\(order.run) \(order.attempt)", to: "run")
    }

    /// Returns to the unconfirmed upgrade, with its state, guard and previous release.
    func restoreEarlier() throws { try Self.move(earlierPath, to: path) }

    func discardEarlier() throws { try Self.remove(earlierPath) }

    private static func move(_ source: String, to target: String) throws {
        try remove(target)
        try HostFiles.rename(source, to: target)
        try HostFiles.sync(BytePath(target).directory)
    }

    /// The state goes first, so that what a power cut leaves of a directory is not used.
    private static func remove(_ directory: String) throws {
        try HostFiles.remove(directory + "/state")
        try HostFiles.removeTree(directory)
    }

    func markHealthy() throws { try write("", to: "healthy") }

    func clearHealth() throws { try HostFiles.remove(path + "/healthy") }

    func write(_ text: String, to name: String) throws {
        try HostFiles.replaceDurably(path + "/" + name, with: Bytes((text + "\n").utf8))
    }

    func line(_ name: String) -> String {
        String((HostFiles.text(path + "/" + name) ?? "").prefix { $0 != "\n" })
    }
}
