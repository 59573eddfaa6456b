/// What `systemctl show` says of a service.
package struct UnitState: Sendable, Equatable {
    package enum Phase: Sendable {
        case stopped
        /// It has not said yet that it is ready.
        case starting
        case running
        /// It has failed, and is not ready again yet.
        case failing
    }

    static let properties: [String] = [
        "LoadState", "ActiveState", "SubState", "UnitFileState", "Result", "NRestarts", "Job",
        "ExecStart",
    ]

    package let phase: Phase
    package let isEnabled: Bool
    /// How its last process ended, such as `exit-code` or `oom-kill`.
    package let result: String
    /// The words of `ExecStart`, with variables as they are written.
    package let command: [String]

    /// Nil for a unit that does not exist.
    package init?(show text: String) {
        var values: [Substring: Substring] = [:]
        for line in text.split(separator: "\n") {
            let name: Substring = line.prefix { $0 != "=" }
            values[name] = line.dropFirst(name.count + 1)
        }
        guard let load = values["LoadState"], load != "not-found" else { return nil }
        let hasFailed: Bool =
            values["SubState"]?.hasPrefix("auto-restart") == true
            || values["NRestarts", default: "0"] != "0"
        switch values["ActiveState"] ?? "" {
        case "active", "reloading": phase = .running
        case "failed": phase = .failing
        case "activating": phase = hasFailed ? .failing : .starting
        default: phase = values["Job", default: ""].isEmpty ? .stopped : .starting
        }
        isEnabled = values["UnitFileState"] == "enabled"
        result = String(values["Result"] ?? "success")
        let line: Substring? = values["ExecStart"]?.split(separator: " ; ").first {
            $0.hasPrefix("argv[]=")
        }
        command = (line ?? "").dropFirst("argv[]=".count).split(separator: " ").map(String.init)
    }

    /// Whether the machine is meant to run it.
    package var isInUse: Bool { isEnabled || phase != .stopped }
}
