internal import HostNetwork
internal import HostSystem

/// One of the units that the package and the archive install.
package enum SystemdUnit: String, CaseIterable, Sendable {
    case server
    case agent
    case store

    package static var isSystemdRunning: Bool { HostFiles.isFolder("/run/systemd/system") }

    package var name: String { "keelson-" + rawValue }
    package var settingsFile: String { "/etc/default/" + name }

    /// Nil if the unit is not installed, or systemd cannot be asked.
    package var state: UnitState? {
        guard Self.isSystemdRunning,
            let text = try? systemctl(
                "show", "--property=" + UnitState.properties.joined(separator: ","))
        else { return nil }
        return UnitState(show: text)
    }

    @discardableResult
    package func systemctl(_ arguments: String...) throws -> String {
        try HostCommand.run(["systemctl"] + arguments + [name + ".service"])
    }

    package static func reload() throws { try HostCommand.run(["systemctl", "daemon-reload"]) }

    /// The last lines that the unit's processes wrote; none if this user may not read the journal.
    /// - Parameter seconds: leaves out what is older than this Unix time.
    package func log(lines: Int, since seconds: Int64? = nil) -> [String] {
        // It fails without root, and the journal may then lack the newest lines.
        _ = try? HostCommand.run(["journalctl", "--sync"])
        var arguments: [String] = ["journalctl", "--quiet", "--no-pager", "--output=cat", "--boot"]
        arguments += ["--lines=\(lines)", "_SYSTEMD_UNIT=\(name).service"]
        if let seconds { arguments.append("--since=@\(seconds)") }
        let text: String? = try? HostCommand.run(arguments)
        return (text ?? "").split(separator: "\n").map(String.init)
    }

    /// Why the unit's process ended, or what it is doing, and where to read more.
    package func explanation(_ state: UnitState, since seconds: Int64? = nil) -> String {
        let lines: [String] = log(lines: 10, since: seconds)
        let ending: String =
            ["success", "exit-code"].contains(state.result)
            ? "" : "it ended with the result \(state.result). "
        let cause: String? =
            state.phase == .failing && ending.isEmpty ? ServerLog.fatalReason(in: lines) : nil
        let text: String =
            cause.map { $0 + ". " } ?? lines.last.map { "its log ends with: \($0). " }
            ?? "its log is empty or not readable. "
        return ending + text + "See: sudo journalctl -u \(name)"
    }
}
