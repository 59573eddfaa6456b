package import ClusterPlanning
internal import HostSystem
package import Messages
internal import Primitives
internal import ResourceModel

/// Keelson's files on a machine, and the service that runs them. A release is known by the digest of its binary.
package protocol Installation: Sendable {
    /// Its version, digest, architecture and format, or why it cannot be replaced.
    var release: KeelsonV1.Release { get }

    /// Keeps the release in a file. It changes nothing outside the upgrade's directory.
    /// - Returns: its digest; nil if its version is older than the running one.
    func add(_ file: String) async throws -> String?
    /// Keeps a copy of the running release, and lets the other one check this machine's flags, configuration and data.
    func prepare(for digest: String) async throws
    /// Starts the guard in the state `installing`. It outlives this process and a reboot, and writes the further states.
    func install(_ digest: String, isRollBack: Bool, timeoutSeconds: Int) async throws
    /// Keeps the copies that the guard of release 0.4.0 has made.
    /// - Returns: the digest of the previous release; nil if there are no such copies.
    func addUndigestedCopies() async throws -> String?
}

/// The files in which a machine and its guard keep releases and the state of an upgrade (docs/internals/formats/registry.md).
package struct UpgradeDirectory: Sendable {
    package let path: String

    package init(in dataDirectory: String) { path = dataDirectory + "/upgrade" }

    /// Has a directory for each release, under its digest.
    package var keptPath: String { path + "/kept" }
    package var state: MachineState? { MachineState(rawValue: line("state")) }
    package var message: String { String(line("message").prefix(500)) }
    /// Whether the release on trial has reached the cluster.
    package var isHealthy: Bool { HostFiles.status(path + "/healthy") != nil }

    var hasUndigestedCopies: Bool {
        ["/previous", "/previous.deb"].contains { HostFiles.status(path + $0) != nil }
    }

    var run: (id: String, attempt: Int) {
        let words: [Substring] = line("run").split(separator: " ")
        return (String(words.first ?? ""), words.dropFirst().first.flatMap { Int($0) } ?? 0)
    }

    func releases(running: String) -> MachineReleases {
        let words: [String] = line("digests").split(separator: " ").map(String.init)
        return MachineReleases(
            running: running, wanted: words.first.flatMap { $0 == "-" ? nil : $0 } ?? "",
            history: words.dropFirst().filter { HostFiles.isFolder(keptPath + "/" + $0) })
    }

    /// Deletes the copies that are no longer needed.
    func save(_ releases: MachineReleases) throws {
        let words: [String] = [releases.wanted.isEmpty ? "-" : releases.wanted] + releases.history
        try write(words.joined(separator: " "), to: "digests")
        for name in HostFiles.names(in: keptPath) where !releases.kept.contains(name) {
            // What a power cut leaves of a copy must not have its name.
            try HostFiles.removeTree(path + "/draft")
            try HostFiles.rename(keptPath + "/" + name, to: path + "/draft")
        }
        try HostFiles.removeTree(path + "/draft")
    }

    func removeUndigestedCopies() throws {
        for name in ["previous", "previous.deb", "new", "new.deb"] {
            try HostFiles.removeTree(path + "/" + name)
        }
    }

    package func set(_ state: MachineState, message: String = "") throws {
        try write(message.replacing("\n", with: " "), to: "message")
        try write(state.rawValue, to: "state")
    }

    /// The state comes first, so that a power cut cannot leave the last run's result under this one's name.
    func beginStaging(_ order: KeelsonV1.UpgradeOrder) throws {
        try HostFiles.makeFolder(keptPath)
        try set(.staging)
        try join(order)
    }

    func join(_ order: KeelsonV1.UpgradeOrder) throws {
        try write("\(order.run) \(order.attempt)", to: "run")
    }

    func markHealthy() throws { try write("", to: "healthy") }

    func clearHealth() throws { try HostFiles.remove(path + "/healthy") }

    package func write(_ text: String, to name: String) throws {
        try HostFiles.replaceDurably(path + "/" + name, with: Bytes((text + "\n").utf8))
    }

    package func line(_ name: String) -> String {
        String((HostFiles.text(path + "/" + name) ?? "").prefix { $0 != "\n" })
    }
}
