internal import CProcess
internal import Glibc
internal import HostSystem

/// systemd's manager, where it is process 1. Every call blocks until the manager has responded.
///
/// SAFETY: the C functions only read the strings that they are lent, and fill a local with a
/// terminated string.
package enum Systemd {
    /// Whether systemd owns this machine's cgroup tree.
    package static var isRunning: Bool { HostFiles.isFolder("/run/systemd/system") }

    /// Whether this process can also create units.
    package static var isManageable: Bool {
        isRunning && geteuid() == 0 && HostFiles.status(KEELSON_SYSTEMD_SOCKET) != nil
    }

    /// Whether the machine is powering off or rebooting.
    package static var isShuttingDown: Bool {
        // A manager that does not respond is taken to be running: pods then stay.
        guard isManageable else { return false }
        let state: String? = try? unsafe call("get", "SystemState") {
            unsafe keelson_systemd_state($0)
        }
        return state == "stopping"
    }

    /// Keeps a slice and those below it running at shutdown, until the node has stopped their pods.
    /// systemd loads a slice before it takes its transient properties, and the conflict with
    /// shutdown.target that it gets then would stay; a drop-in file is read in time.
    static func exemptFromShutdown(slicesOf root: String) throws(HostFailure) {
        for directory in dropInDirectories(root)
        where HostFiles.status(directory + "/shutdown.conf") == nil {
            try HostFiles.makeFolder(directory, mode: 0o755)
            try HostFiles.replace(
                directory + "/shutdown.conf", with: Array("[Unit]\nDefaultDependencies=no\n".utf8),
                mode: 0o644)
        }
    }

    static func removeShutdownExemption(slicesOf root: String) throws(HostFailure) {
        for directory in dropInDirectories(root) {
            try HostFiles.remove(directory + "/shutdown.conf")
        }
        for directory in dropInDirectories(root) { try HostFiles.removeFolder(directory) }
    }

    private static func dropInDirectories(_ root: String) -> [String] {
        ["\(root).slice.d", "\(root)-.slice.d"].map { "/run/systemd/system/" + $0 }
    }

    /// Starts a transient slice.
    /// - Returns: false if the slice exists already, and is left as it is.
    static func startSlice(_ name: String, _ limits: CgroupLimits) throws(RuntimeFailure) -> Bool {
        let text: String? = try unsafe call("start", name, tolerating: EEXIST) {
            unsafe keelson_systemd_start_slice(name, limits.properties, $0)
        }
        return text != nil
    }

    static func setLimits(of name: String, _ limits: CgroupLimits) throws(RuntimeFailure) {
        try unsafe call("set the limits of", name) {
            unsafe keelson_systemd_set_limits(name, limits.properties, $0)
        }
    }

    /// Queues the move of a process into a new scope, whose cgroups are delegated to us.
    static func startScope(_ name: String, in slice: String, process: Int32) throws(RuntimeFailure)
    {
        try unsafe call("start", name) {
            unsafe keelson_systemd_start_scope(name, slice, process, $0)
        }
    }

    /// Queues the end of a unit and of all units in it.
    static func stop(_ name: String) throws(RuntimeFailure) {
        try unsafe call("stop", name, tolerating: ENOENT) { unsafe keelson_systemd_stop(name, $0) }
    }

    /// - Returns: the call's text; nil if it failed in the tolerated way.
    @discardableResult
    private static func call(
        _ verb: String, _ name: String, tolerating tolerated: Int32? = nil,
        _ body: (UnsafeMutablePointer<keelson_systemd_text>) -> Int32
    ) throws(RuntimeFailure) -> String? {
        var buffer: keelson_systemd_text = keelson_systemd_text()
        let code: Int32 = unsafe body(&buffer)
        let text: String = unsafe withUnsafeBytes(of: buffer.bytes) {
            unsafe String(decoding: $0.prefix { $0 != 0 }, as: UTF8.self)
        }
        if code == 0 { return text }
        if code == tolerated { return nil }
        throw .engine("systemd cannot \(verb) \(name): \(text)")
    }
}

extension CgroupLimits {
    /// The largest value is systemd's `infinity`.
    fileprivate var properties: keelson_unit_limits {
        keelson_unit_limits(
            memory_max: memoryBytes.map(UInt64.init(clamping:)) ?? .max,
            cpu_weight: UInt64(cpuWeight),
            // systemd keeps whole percents of a processor.
            cpu_microseconds_per_second: cpuQuotaMicroseconds.map {
                UInt64(($0 + 999) / 1_000 * 10_000)
            } ?? .max)
    }
}
