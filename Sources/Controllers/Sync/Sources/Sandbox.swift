internal import CProcess
internal import Dispatch
internal import Glibc
internal import HostSystem
internal import Primitives
internal import SyncPlanning
internal import Synchronization

/// A scratch directory, and the programs that run confined to it: without capabilities, without the
/// server's environment, and with no access to other files than the system's programs and libraries.
///
/// SAFETY: the lists of paths and the sandbox outlive the start of the process, and `poll` is given
/// one descriptor.
final class Sandbox: Sendable {
    enum Network: Equatable {
        case none
        /// For fetching.
        case any
        /// One TCP port.
        case port(Int)
    }

    private static let proxyVariables: [String] = [
        "https_proxy", "HTTPS_PROXY", "http_proxy", "HTTP_PROXY", "no_proxy", "NO_PROXY",
    ]
    private static let authorityVariables: [String] = [
        "SSL_CERT_FILE", "SSL_CERT_DIR", "GIT_SSL_CAINFO",
    ]
    private static let systemFiles: [String] = [
        "/usr/bin", "/usr/lib", "/usr/lib64", "/usr/libexec", "/usr/share", "/bin", "/lib",
        "/lib64", "/nix/store", "/etc/ld.so.cache", "/dev/urandom",
    ]
    private static let networkFiles: [String] = [
        "resolv.conf", "hosts", "nsswitch.conf", "gai.conf", "services", "passwd", "ssl/certs",
        "ssl/openssl.cnf",
        "pki/ca-trust", "pki/tls/certs", "pki/tls/openssl.cnf", "ca-certificates",
        "crypto-policies",
    ].map { "/etc/" + $0 }

    let directory: String
    private let isCancelled = Atomic(false)
    private let deadline = Mutex<ContinuousClock.Instant>(.now)

    /// Whether the kernel can hold a program to one port.
    static var confinesPorts: Bool { keelson_landlock_version() >= 4 }

    /// Where the source's files are.
    var tree: String { directory + "/tree" }

    init(in parent: String) throws {
        directory = "\(parent)/\(UInt64.random(in: 0 ... .max))"
        try HostFiles.makeFolder(tree)
    }

    /// A path outside the tree that nothing has yet.
    func newPath(_ kind: String) -> String {
        "\(directory)/\(kind)-\(UInt64.random(in: 0 ... .max))"
    }

    /// Removes the directory after the work. The next start of the controller removes what a crash has left.
    static func using<Value>(
        _ parent: String, isolation: isolated (any Actor)? = #isolation,
        _ work: (Sandbox) async throws -> Value
    ) async throws -> Value {
        let sandbox = try Sandbox(in: parent)
        let result: Result<Value, any Error>
        do { result = .success(try await work(sandbox)) } catch { result = .failure(error) }
        try? await runBlocking { try HostFiles.removeTree(sandbox.directory) }
        return try result.get()
    }

    func allow(_ time: Duration) { deadline.withLock { $0 = .now + time } }

    /// Runs blocking work. Its programs are killed when the time is over or the task is cancelled.
    func perform<Value: Sendable>(
        within time: Duration, on queue: DispatchQueue? = nil,
        _ work: @escaping @Sendable () throws -> Value
    ) async throws -> Value {
        try await withTaskCancellationHandler {
            try await runBlocking(on: queue) {
                self.allow(time)
                return try work()
            }
        } onCancel: {
            isCancelled.store(true, ordering: .relaxed)
        }
    }

    /// Runs a program in the tree.
    /// - Parameter helpers: further programs that it may run.
    /// - Returns: its standard output.
    func run(
        _ words: [String], environment given: [String: String] = [:], network: Network = .none,
        input: Bytes = [], helpers: [String] = []
    ) throws -> Bytes {
        let name: String = words[0]
        let reason: SyncFailure.Reason = network == .any ? .sourceUnavailable : .invalid
        guard let program = Spawn.find(name) else {
            throw SyncFailure(reason, "\(name) \(SyncPrograms.absence)")
        }
        guard ["git", "ssh-keygen"].contains(name) || keelson_landlock_version() > 0 else {
            throw SyncFailure(
                reason,
                "\(name) cannot be confined: the kernel needs Landlock (Linux 5.13 or later)")
        }
        let (source, output, log): (String, String, String) = (
            newPath("input"), newPath("output"), newPath("errors")
        )
        defer { for path in [source, output, log] { try? HostFiles.remove(path) } }
        try HostFiles.write(input, at: source, mode: 0o600)
        let streams: [Descriptor] = try [source, output, log].map {
            try HostFiles.open($0, O_RDWR | O_CREAT)
        }
        var environment: [String: String] = given
        for name in network == .any ? Self.proxyVariables + Self.authorityVariables : [] {
            environment[name] = given[name] ?? Standard.variable(name)
        }
        var spawn = Spawn(
            path: program, arguments: [program] + words.dropFirst(), standard: streams.map(\.number)
        )
        spawn.workingDirectory = tree
        spawn.environment =
            ["HOME=" + directory, "TMPDIR=" + directory, "PATH=/usr/bin:/bin", "LC_ALL=C"]
            + environment.map { "\($0)=\($1)" }
        let code: Int32? = try withExtendedLifetime(streams) {
            wait(for: try start(spawn, network, helpers: helpers))
        }
        guard let code else { throw SyncFailure(reason, "\(name) did not finish in time") }
        guard HostFiles.status(of: streams[1].number)?.st_size ?? 0 < SourceLimits.renderedBytes
        else {
            throw SyncFailure(
                reason, "\(name) printed more than \(SourceLimits.renderedBytes >> 20) MiB")
        }
        guard code == 0 else {
            let errors: String = String(
                decoding: try HostFiles.read(log, bytesMax: 1 << 20).prefix(
                    1_500), as: UTF8.self)
            let line: String = errors.replacing(tree + "/", with: "").replacing(directory, with: "")
                .split(whereSeparator: \.isWhitespace).joined(separator: " ")
            let known: Set<ProgramError> = ProgramError.all(in: line)
            var failure = SyncFailure(
                reason,
                "\(name) failed: "
                    + (known.contains(.outOfMemory)
                        ? "it needs more than \(SourceLimits.programMemoryBytes >> 20) MiB of memory"
                        : line.isEmpty ? "exit code \(code)" : line))
            failure.programErrors = known
            throw failure
        }
        return try HostFiles.read(output, bytesMax: SourceLimits.renderedBytes)
    }

    private func start(_ spawn: Spawn, _ network: Network, helpers: [String]) throws -> Int32 {
        let isFetching: Bool = network == .any
        let access: Int = if case .port(let port) = network { port } else { isFetching ? 1 : 0 }
        let authorities: [String] = Self.authorityVariables.compactMap(Standard.variable)
        // A git outside /usr has its helpers and libraries beside its bin directory.
        let prefix: String = BytePath(BytePath(spawn.path).directory).directory
        let readable: [String] =
            Self.systemFiles + [spawn.path] + helpers
            + (isFetching
                ? Self.networkFiles + authorities + [prefix + "/lib", prefix + "/libexec"] : [])
        let started: keelson_start = unsafe Spawn.withCStrings(readable) { readable in
            unsafe Spawn.withCStrings([directory, "/dev/null"]) { writable in
                let sandbox = unsafe keelson_sandbox(
                    readable: keelson_landlock_version() > 0 ? readable : nil, writable: writable,
                    has_network: Int32(access),
                    memory_bytes: UInt64(SourceLimits.programMemoryBytes),
                    file_bytes: UInt64(
                        isFetching ? SourceLimits.repositoryBytes : SourceLimits.renderedBytes))
                return unsafe withUnsafePointer(to: sandbox) { pointer in
                    unsafe spawn.start { process in
                        unsafe process.sandbox = pointer
                        unsafe process.parent_death_signal = SIGKILL
                        return unsafe keelson_start_process(&process)
                    }
                }
            }
        }
        guard started.error == 0 else { throw HostFailure("exec", spawn.path, started.error) }
        return started.process
    }

    /// Nil if the process had to be killed.
    private func wait(for process: Int32) -> Int32? {
        let descriptor = Descriptor(keelson_open_process(process))
        defer { withExtendedLifetime(descriptor) {} }
        var exit = pollfd(fd: descriptor.number, events: Int16(POLLIN), revents: 0)
        while unsafe poll(&exit, 1, 100) <= 0, !isCancelled.load(ordering: .relaxed),
            deadline.withLock({ .now < $0 })
        {}
        // Its own children are in its process group.
        kill(-process, SIGKILL)
        let code: Int32 = Spawn.wait(for: process)
        return exit.revents == 0 ? nil : code
    }
}
