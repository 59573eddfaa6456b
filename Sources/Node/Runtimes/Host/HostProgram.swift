internal import Dispatch
internal import Glibc
package import HostSystem
internal import Primitives

/// As `runBlocking`, for work that can hang, as on a network file system: a task that is cancelled
/// leaves it behind.
package func offPoolUntilCancelled<Value: Sendable>(
    _ work: @escaping @Sendable () throws -> Value
) async throws -> Value {
    let (results, sink) = AsyncStream<Result<Value, any Error>>.makeStream()
    DispatchQueue(label: "keelson.blocking").async { sink.yield(Result(catching: work)) }
    for await result in results { return try result.get() }
    throw RuntimeFailure.cancelled
}

/// A program of this machine that the node relies on.
///
/// SAFETY: the kernel fills a local; the environment's strings are copied.
package struct HostProgram: Sendable {
    package typealias InputFailure = HostFailure

    package let path: String

    /// Looks in `PATH` and the system's directories.
    package init?(_ name: String) {
        guard let path = Spawn.find(name) else { return nil }
        self.path = path
    }

    /// What programs inherit: the search path, and what leads to registries.
    package static var environment: [String] {
        func value(_ name: String) -> String? {
            unsafe getenv(name).map { unsafe String(cString: $0) }
        }
        let proxies: [String] = ["HTTP_PROXY", "HTTPS_PROXY", "NO_PROXY"]
        let names: [String] =
            proxies + proxies.map { $0.lowercased() } + ["SSL_CERT_FILE", "SSL_CERT_DIR"]
        let own: [Substring] = (value("PATH") ?? "").split(separator: ":").filter {
            $0.first == "/"
        }
        let bundled: [Substring] = NodePackage.all.compactMap {
            Distribution.programs(of: $0)?[...]
        }
        let path: String = (bundled + own + [ContainerSpec.defaultPath.dropFirst(5)])
            .joined(separator: ":")
        return ["PATH=\(path)"] + names.compactMap { name in value(name).map { "\(name)=\($0)" } }
    }

    /// Runs it to its end, blocking. Its output must fit a pipe until it has read its input.
    /// - Parameter input: gives the next piece of its standard input; nil at the end.
    /// - Returns: the exit code, and both outputs together.
    package func run(
        _ arguments: [String], input: () throws(InputFailure) -> [UInt8]? = { nil }
    ) throws(RuntimeFailure) -> (code: Int32, output: String) {
        signal(SIGPIPE, SIG_IGN)
        var feed: Descriptor?
        let output: Descriptor
        let child: Int32
        do {
            let pipes: [Pipe] = try host { () throws(HostFailure) in [try Pipe(), try Pipe()] }
            child = try start(arguments, [pipes[0].reader, pipes[1].writer, pipes[1].writer])
            (feed, output) = (pipes[0].writer, pipes[1].reader)
        }
        var failure: HostFailure?
        do throws(HostFailure) {
            while let piece = try input(), let feed {
                try HostFiles.write(piece, to: feed.number, path: path)
            }
        } catch {
            // A program that stops reading says why.
            if error.code != EPIPE { failure = error }
        }
        feed = nil
        var said: Bytes = []
        while let more = try? HostFiles.read(from: output.number, path: path, bytesMax: 4_096),
            !more.isEmpty
        {
            said += more
        }
        let code: Int32 = Spawn.wait(for: child)
        if let failure { throw .host(failure) }
        return (code, String(decoding: said, as: UTF8.self))
    }

    /// Starts it in a session of its own, to outlive this process.
    package func startDaemon(_ arguments: [String], log: String) throws(RuntimeFailure) -> Int32 {
        let standard: [Descriptor] = try host { () throws(HostFailure) in
            let file: Descriptor = try HostFiles.open(log, O_WRONLY | O_CREAT | O_APPEND)
            return [try HostFiles.open("/dev/null", O_RDONLY), file, file]
        }
        return try start(arguments, standard)
    }

    private func start(_ arguments: [String], _ standard: [Descriptor]) throws(RuntimeFailure)
        -> Int32
    {
        try ProcessStart(
            path: path, arguments: [path] + arguments, environment: Self.environment,
            standard: standard
        ).start()
    }
}
