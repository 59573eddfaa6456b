internal import ClusterHost
internal import FoundationEssentials
internal import Glibc
internal import HostSystem
internal import SystemdUnits

/// Configures, enables and starts a packaged unit. A start that fails leaves the unit as it was.
struct ServiceLauncher {
    let unit: SystemdUnit
    /// How long the unit may take to be ready; nil for no limit.
    var timeout: Duration? = .seconds(300)

    /// Has the settings for one start. It is gone after a reboot, and the unit removes it when it is ready,
    /// so that an interrupted command cannot leave `--force-new-cluster` behind.
    private var onceFile: String { "/run/\(unit.name).once" }
    private var dropIns: String { "/run/systemd/system/\(unit.name).service.d" }
    private var dropIn: String { dropIns + "/keelson-up.conf" }

    init(_ unit: SystemdUnit) { self.unit = unit }

    /// Throws unless this user can manage the units.
    static func checkMachine() throws {
        guard SystemdUnit.isSystemdRunning else {
            throw LifecycleError("--service needs systemd, which is not running here: leave it out")
        }
        guard geteuid() == 0 else { throw LifecycleError("--service needs root: run it with sudo") }
    }

    /// - Returns: the arguments of the unit's process, and whether this call started it.
    @discardableResult
    func start(_ request: ServiceRequest) throws -> (command: [String], isStarted: Bool) {
        let before: UnitState = try state()
        let oldText: [UInt8]? = try HostFiles.status(unit.settingsFile).map { _ in
            try HostFiles.read(unit.settingsFile)
        }
        let old = EnvironmentFile(String(decoding: oldText ?? [], as: UTF8.self))
        let settings: ServiceRequest.Settings = try request.settings(after: old)
        let command: [String] = before.command.flatMap {
            $0 == "$KEELSON_FLAGS" ? (settings.once ?? settings.lasting).flags : [$0]
        }
        let isChanged: Bool = settings.lasting != old || settings.once != nil
        if isChanged {
            guard before.command.contains("$KEELSON_FLAGS") else {
                throw LifecycleError(
                    "the ExecStart of \(unit.name) lacks $KEELSON_FLAGS, so nothing was changed")
            }
            try check(command, settings)
        }
        let isStarted: Bool =
            isChanged || request.restarts || [.stopped, .failing].contains(before.phase)
        if settings.lasting != old {
            try HostFiles.makeFolder("/etc/default", mode: 0o755)
            try HostFiles.replaceDurably(unit.settingsFile, with: Array(settings.lasting.text.utf8))
        }
        if !before.isEnabled { try unit.systemctl("enable") }
        let since: Int64 = HostClock.unixSeconds
        if isStarted { try restart(once: settings.once) }
        let after: UnitState = try wait(since: since)
        guard after.phase == .running else {
            let reason: String = unit.explanation(after, since: since)
            try stop()
            if settings.lasting != old, let oldText {
                try HostFiles.replaceDurably(unit.settingsFile, with: oldText)
            } else if settings.lasting != old {
                try HostFiles.remove(unit.settingsFile)
            }
            if !before.isEnabled { try unit.systemctl("disable") }
            let resumes: Bool = before.phase != .stopped
            if resumes { try unit.systemctl("start", "--no-block") }
            throw LifecycleError(
                "\(unit.name) did not start: \(reason)"
                    + (isChanged
                        ? "\nIt has its previous settings"
                            + (resumes ? ", and is starting with them." : ", and is stopped.") : "")
            )
        }
        try removeOnce()
        // A server says only in its log that it has skipped an action.
        for warning in settings.once == nil
            ? [] : ServerLog.warnings(in: unit.log(lines: 200, since: since))
        {
            StandardStream.error.offer("warning: \(warning)\n")
        }
        return (command, isStarted)
    }

    func stop() throws {
        try unit.systemctl("stop")
        // It fails for a unit that systemd has unloaded, which has no failure to forget.
        _ = try? unit.systemctl("reset-failed")
        try removeOnce()
    }

    private func state() throws -> UnitState {
        guard let state = unit.state else {
            throw LifecycleError(
                "the unit \(unit.name) is not installed: install the package or the archive first")
        }
        return state
    }

    /// Lets the unit's own program check the flags before anything is changed. `keelson store` has no such check.
    private func check(_ command: [String], _ settings: ServiceRequest.Settings) throws {
        guard unit != .store else { return }
        let nothing: Descriptor = try HostFiles.open("/dev/null", O_RDWR)
        defer { withExtendedLifetime(nothing) {} }
        var spawn = Spawn(
            path: command[0], arguments: command + ["--check"],
            standard: [nothing.number, nothing.number, 2])
        spawn.workingDirectory = "/"
        spawn.environment = ["PATH": "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"]
            .merging(settings.lasting.variables) { $1 }.merging(settings.once?.variables ?? [:]) {
                $1
            }
            .map { "\($0.key)=\($0.value)" }
        guard Spawn.wait(for: try spawn.start()) == 0 else {
            throw LifecycleError(
                "\(unit.name) would not start with these settings, so nothing was changed")
        }
    }

    private func restart(once: EnvironmentFile?) throws {
        try stop()
        if let once {
            try HostFiles.replace(onceFile, with: Array(once.text.utf8))
            try HostFiles.makeFolder(dropIns, mode: 0o755)
            let text: String =
                "[Service]\nEnvironmentFile=-\(onceFile)\nExecStartPost=+/bin/rm -f \(onceFile)\n"
            try HostFiles.replace(dropIn, with: Array(text.utf8), mode: 0o644)
            try SystemdUnit.reload()
        }
        try unit.systemctl("start", "--no-block")
    }

    private func removeOnce() throws {
        try HostFiles.remove(onceFile)
        guard HostFiles.status(dropIn) != nil else { return }
        try HostFiles.remove(dropIn)
        if HostFiles.names(in: dropIns).isEmpty { try HostFiles.remove(dropIns) }
        try SystemdUnit.reload()
    }

    /// - Returns: the first state in which the unit is no longer starting.
    private func wait(since: Int64) throws -> UnitState {
        let began: ContinuousClock.Instant = .now
        var nextReport: ContinuousClock.Instant = began + .seconds(20)
        while true {
            let state: UnitState = try state()
            guard state.phase == .starting else { return state }
            if let timeout, .now > began + timeout {
                throw LifecycleError(
                    "\(unit.name) is enabled and still starting, perhaps for lack of a quorum; "
                        + unit.explanation(state, since: since))
            }
            if .now > nextReport {
                nextReport += .seconds(60)
                StandardStream.error.offer(
                    "waiting for \(unit.name); \(unit.explanation(state, since: since))\n")
            }
            Standard.pause(.milliseconds(200))
        }
    }
}
