package import CProcess
internal import Glibc

/// The one way to start a program. The child has no signal blocked or ignored, and inherits no
/// descriptor but its standard streams: NIO's sockets are not close-on-exec.
///
/// SAFETY: the C strings are copies that live until the call has returned; the child has its own
/// from exec on, and until then the caller stands still.
package struct Spawn {
    package var path: String
    /// Its name first.
    package var arguments: [String]
    /// `NAME=value`; nil for this process's.
    package var environment: [String]?
    /// Empty for this process's.
    package var workingDirectory: String = ""
    /// Become its descriptors 0, 1 and 2.
    package var standard: [Int32]
    /// Whether it shares this process's terminal and its signals, rather than outliving them.
    package var keepsSession: Bool = false

    package init(path: String, arguments: [String], standard: [Int32] = [0, 1, 2]) {
        (self.path, self.arguments, self.standard) = (path, arguments, standard)
    }

    /// The machine's program, or the archive's where that stands in for it.
    package static func find(_ name: String) -> String? {
        let package: NodePackage? = NodePackage.all.first { $0.programs.contains(name) }
        return package.flatMap(Distribution.programs(of:)).map { "\($0)/\(name)" }
            ?? findOnMachine(name)
    }

    /// Looks up a name without a slash in `PATH`, then in the system's directories: an ordinary
    /// user's `PATH` lacks the sbin ones, and a service may have none.
    static func findOnMachine(_ name: String) -> String? {
        guard !name.utf8.contains(UInt8(ascii: "/")) else { return name }
        let own: String = unsafe getenv("PATH").map { unsafe String(cString: $0) } ?? ""
        return (own + ":/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin")
            .split(separator: ":").lazy.filter { $0.hasPrefix("/") }.map { "\($0)/\(name)" }
            .first { unsafe access($0, X_OK) == 0 && HostFiles.status($0)?.st_mode.kind == S_IFREG }
    }

    /// - Returns: its process ID.
    package func start() throws(HostFailure) -> Int32 {
        let started: keelson_start = unsafe start { unsafe keelson_start_process(&$0) }
        guard started.error == 0 else { throw HostFailure("exec", path, started.error) }
        return started.process
    }

    /// Runs it in place of this program, with its descriptors. Returns only if that fails.
    package func replaceThisProcess() -> HostFailure {
        unsafe Self.withCStrings(arguments) { arguments in
            unsafe Self.withCStrings(environment ?? []) { variables in
                _ = unsafe execve(
                    path, arguments, environment == nil ? UnsafePointer(environ) : variables)
                return HostFailure("exec", path, errno)
            }
        }
    }

    /// Lets a container runtime add namespaces, mounts and limits before it makes the call.
    package func start(_ launch: (inout keelson_process) -> keelson_start) -> keelson_start {
        unsafe Self.withCStrings(arguments) { arguments in
            unsafe Self.withCStrings(environment ?? []) { variables in
                unsafe Self.withCStrings([path, workingDirectory, ""]) { texts in
                    var process: keelson_process = unsafe keelson_process()
                    unsafe process.path = UnsafePointer(texts[0])
                    unsafe process.working_directory = UnsafePointer(texts[1])
                    unsafe process.oom_score = UnsafePointer(texts[2])
                    unsafe process.arguments = arguments
                    unsafe process.environment =
                        environment == nil ? UnsafePointer(environ) : variables
                    unsafe process.standard = (standard[0], standard[1], standard[2])
                    unsafe process.keeps_session = keepsSession ? 1 : 0
                    unsafe (process.mount_namespace, process.user, process.group) = (-1, -1, -1)
                    return unsafe launch(&process)
                }
            }
        }
    }

    /// Waits for a child.
    /// - Returns: its exit code, or 128 plus the signal that ended it, as shells have it.
    package static func wait(for process: Int32) -> Int32 {
        var status: Int32 = 0
        while unsafe waitpid(process, &status, 0) < 0, errno == EINTR {}
        return status & 0x7F == 0 ? (status >> 8) & 0xFF : 128 + status & 0x7F
    }

    /// A null-terminated array of C strings, valid during `body`.
    package static func withCStrings<Result>(
        _ texts: [String], _ body: (UnsafePointer<UnsafeMutablePointer<CChar>?>) -> Result
    ) -> Result {
        let copies: [UnsafeMutablePointer<CChar>?] = unsafe texts.map { unsafe strdup($0) } + [nil]
        defer { for index in texts.indices { unsafe free(copies[index]) } }
        return unsafe body(copies)
    }
}
