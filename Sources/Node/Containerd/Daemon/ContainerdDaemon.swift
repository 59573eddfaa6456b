internal import Glibc
internal import Primitives
package import Runtimes

/// A node's own containerd. It runs in a session of its own and outlives the server, since
/// containers block on their output while it is away.
package actor ContainerdDaemon {
    /// Its log is cut at a start if it is longer.
    private static let logBytesMax: Int = 10 << 20

    package nonisolated let paths: ContainerdPaths
    private let registries: RegistrySettings
    /// Starting and importing block; one at a time.
    private nonisolated let executor: QueueExecutor = QueueExecutor(label: "keelson.containerd")
    private var program: HostProgram?
    private var child: (process: Int32, startedAt: ContinuousClock.Instant)?
    /// Starts in a row after which it ended soon.
    private var failedStarts: Int = 0

    /// SAFETY: the actor keeps its executor.
    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        unsafe executor.asUnownedSerialExecutor()
    }

    package init(nodeDirectory: String, registries: RegistrySettings) {
        paths = ContainerdPaths(nodeDirectory: nodeDirectory)
        self.registries = registries
    }

    /// Starts containerd unless it runs with the present configuration.
    /// - Returns: the process, if one was started.
    func ensureRunning() throws(RuntimeFailure) -> Int32? {
        if program == nil { program = try configure() }
        guard let program, running() == nil else { return nil }
        if let child {
            waitpid(child.process, nil, WNOHANG)
            let age: Duration = child.startedAt.duration(to: .now)
            if failedStarts >= 3, age < .seconds(10) {
                let tail: Substring? = HostFiles.text(paths.log, bytesMax: 2 * Self.logBytesMax)?
                    .suffix(1_000).split(separator: "\n").last
                throw .unavailable("containerd keeps exiting; \(paths.log) ends: \(tail ?? "")")
            }
            failedStarts = age < .seconds(15) ? failedStarts + 1 : 0
        }
        if HostFiles.status(paths.log)?.st_size ?? 0 > Self.logBytesMax {
            try host { () throws(HostFailure) in
                try HostFiles.rename(paths.log, to: paths.log + ".1")
            }
        }
        let process: Int32 = try program.startDaemon(
            ["--config", paths.configuration], log: paths.log)
        child = (process, .now)
        return process
    }

    /// Starts containerd if need be, and waits up to a minute until it serves `runtime`.
    package func awaitReady(_ runtime: any ContainerRuntime) async throws(RuntimeFailure) {
        let deadline: ContinuousClock.Instant = .now + .seconds(60)
        while true {
            _ = try ensureRunning()
            do throws(RuntimeFailure) {
                _ = try await runtime.sandboxes()
                return
            } catch {
                if .now > deadline { throw error }
            }
            guard (try? await Task.sleep(for: .milliseconds(100))) != nil else { throw .cancelled }
        }
    }

    private func configure() throws(RuntimeFailure) -> HostProgram {
        if let obstacle = ContainerdHost.obstacle() { throw .unsupported(obstacle) }
        guard let program = HostProgram("containerd"), let plugins = ContainerdHost.pluginDirectory,
            let version = ContainerdConfiguration.version(
                in: try program.run(["--version"]).output),
            version >= (1, 6)
        else { throw .unsupported("containerd 1.6 or later is required") }
        let text: String = ContainerdConfiguration.text(
            paths, version: version, pluginDirectory: plugins,
            restrictsOOMScores: !ProcessRuntime.hasCapability(24))
        // Containers go on while it restarts.
        if HostFiles.text(paths.configuration) != text { stop() }
        try host { () throws(HostFailure) in
            for directory in [paths.cni, paths.run] { try HostFiles.makeFolder(directory) }
            try HostFiles.replace(paths.configuration, with: Bytes(text.utf8))
            // containerd reads these at each pull.
            try HostFiles.removeTree(paths.registries)
            for (registry, file) in registries.hostFiles {
                let directory: String = paths.registries + "/" + registry
                try HostFiles.makeFolder(directory)
                try HostFiles.replace(directory + "/hosts.toml", with: Bytes(file.utf8))
            }
        }
        return program
    }

    /// The containerd of this node, found by its arguments, so that no record of it can be lost.
    package func running() -> Int32? {
        func isOurs(_ process: Int32) -> Bool {
            HostFiles.text("/proc/\(process)/cmdline")?
                .hasSuffix("/containerd\0--config\0\(paths.configuration)\0") ?? false
        }
        // A child that has just been started has no arguments yet.
        if let child, waitpid(child.process, nil, WNOHANG) == 0 { return child.process }
        return HostFiles.names(in: "/proc").compactMap { Int32($0) }.first(where: isOurs)
    }

    /// Ends containerd; containers go on.
    package func stop() {
        guard let process = running() else { return }
        kill(process, SIGTERM)
        for round in 0..<1_500 where running() == process {
            if round == 1_000 { kill(process, SIGKILL) }
            poll(nil, 0, 10)
        }
        child = nil
    }

    private var pauseImportedAt: ContinuousClock.Instant?

    /// Sandboxes need the pause image, which no registry has.
    func ensurePauseImage(_ client: CRIClient) async throws(RuntimeFailure) {
        for _ in 0..<600 {
            if try await client.image(PauseImage.name) != nil { return }
            // CRI learns of an imported image a moment later.
            if pauseImportedAt.map({ $0.duration(to: .now) > .seconds(10) }) ?? true {
                var archive: Bytes? = PauseImage.archive
                _ = try ImageImport(socket: paths.socket).load { archive.take() }
                pauseImportedAt = .now
            }
            guard (try? await Task.sleep(for: .milliseconds(20))) != nil else { throw .cancelled }
        }
        throw .engine("containerd does not list the imported image \(PauseImage.name)")
    }
}
