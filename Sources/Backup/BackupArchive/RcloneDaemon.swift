internal import CProcess
internal import Dispatch
internal import FoundationEssentials
internal import Glibc
internal import HostSystem
internal import Primitives
internal import Synchronization

/// `rclone rcd` on loopback, with a password. There is one for each set of credentials, which ends with this process.
///
/// SAFETY: the structure that describes the child lives until it has started.
final class RcloneDaemon: Sendable {
    private static let all: Mutex<[[String: String]: RcloneDaemon]> = Mutex([:])
    private static let options: [String] = [
        "rcd", "--rc-addr=127.0.0.1:0", "--rc-serve", "--config=", "--log-level=NOTICE",
        "--contimeout=15s", "--timeout=60s",
        "--low-level-retries=5", "--no-check-dest", "--fast-list", "--use-server-modtime",
        "--copy-links", "--buffer-size=0",
        "--multi-thread-streams=0", "--rc-job-expire-duration=1s", "--rc-job-expire-interval=1s",
    ]

    private let password: String = UUID().uuidString
    private let state: Mutex<Result<String, ArchiveError>> = Mutex(
        .failure(.failed("rclone did not start")))

    /// Starts one if need be.
    static func endpoint(for variables: [String: String]) throws -> (
        url: String, authorization: String
    ) {
        try all.withLock { all in
            // One that has ended is replaced.
            if let known = try? all[variables]?.endpoint() { return known }
            let (daemon, started) = (RcloneDaemon(), DispatchSemaphore(value: 0))
            // The child is tied to the thread that starts it, so that thread waits for its end.
            DispatchQueue(label: "keelson.rclone").async {
                do { try daemon.run(variables, started) } catch {
                    daemon.state.withLock { $0 = .failure(.failed("\(error)")) }
                }
                started.signal()
            }
            _ = started.wait(timeout: .now() + 60)
            all[variables] = daemon
            return try daemon.endpoint()
        }
    }

    private func endpoint() throws -> (url: String, authorization: String) {
        (try state.withLock { $0 }.get(), "Basic " + Base64.encode("keelson:\(password)".utf8))
    }

    /// A file without a name, and the path by which rclone reads it.
    static func scratchFile() throws -> (file: Descriptor, path: String) {
        let name: String = "\(ScratchFile.directory)/keelson-\(UUID().uuidString)"
        let file: Descriptor = try HostFiles.open(name, O_WRONLY | O_CREAT | O_EXCL)
        try HostFiles.remove(name)
        return (file, "/proc/\(HostFiles.link("/proc/self") ?? "")/fd/\(file.number)")
    }

    private func run(_ given: [String: String], _ started: DispatchSemaphore) throws {
        var variables: [String: String] = ProcessInfo.processInfo.environment.merging(given) { $1 }
        (variables["RCLONE_RC_USER"], variables["RCLONE_RC_PASS"], variables["GOGC"]) = (
            "keelson", password, "25"
        )
        let hosts: (file: Descriptor, path: String) = try Self.scratchFile()
        defer { withExtendedLifetime(hosts) {} }
        try HostFiles.write(
            Bytes((variables.removeValue(forKey: RcloneLocation.knownHosts) ?? "").utf8),
            to: hosts.file.number, path: hosts.path)
        (variables["RCLONE_SFTP_KNOWN_HOSTS_FILE"], variables["RCLONE_SFTP_KEY_FILE"]) = (
            hosts.path, nil
        )
        let (process, output): (Int32, Descriptor) = try Self.start(variables)
        var printed: String? = ""
        while case let more = try HostFiles.read(
            from: output.number, path: "rclone", bytesMax: 4_096), !more.isEmpty
        {
            printed? += String(decoding: more, as: UTF8.self)
            guard let text = printed, text.hasSuffix("\n"),
                let start = text.firstRange(of: "http://127.0.0.1:")
            else { continue }
            state.withLock {
                $0 = .success(
                    String(text[start] + text[start.upperBound...].prefix(while: \.isNumber)))
            }
            printed = nil
            started.signal()
        }
        throw ArchiveError.failed(
            "rclone ended with code \(Spawn.wait(for: process)) \((printed ?? "").prefix(300))")
    }

    private static func start(_ variables: [String: String]) throws -> (Int32, Descriptor) {
        if Distribution.directory == nil, let obstacle = NodePackage.rclone.obstacle {
            throw ArchiveError.failed(obstacle)
        }
        guard let command = Distribution.command(of: .rclone) ?? Spawn.find("rclone").map({ [$0] })
        else {
            throw ArchiveError.failed(
                "this location needs rclone: install it, or Keelson's archive, which has it")
        }
        let (pipe, nothing): (Pipe, Descriptor) = (
            try Pipe(), try HostFiles.open("/dev/null", O_RDONLY)
        )
        var spawn = Spawn(
            path: command[0], arguments: command + options,
            standard: [nothing.number, pipe.writer.number, pipe.writer.number])
        spawn.environment = variables.map { "\($0)=\($1)" }
        let child: keelson_start = unsafe spawn.start { process in
            unsafe process.parent_death_signal = SIGKILL
            return unsafe keelson_start_process(&process)
        }
        withExtendedLifetime((pipe, nothing)) {}
        guard child.error == 0 else { throw HostFailure("exec", command[0], child.error) }
        return (child.process, pipe.reader)
    }
}
