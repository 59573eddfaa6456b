internal import Glibc
internal import HostNetwork
internal import HostSystem
internal import Primitives
package import Runtimes

/// A node's own containerd. It runs in a session of its own and outlives the server, since
/// containers block on their output while it is away.
package actor ContainerdDaemon {
    /// Its log is cut at a start if it is longer.
    package nonisolated let paths: ContainerdPaths
    private var settings: ContainerdSettings
    /// Starting and importing block; one at a time.
    private nonisolated let executor: QueueExecutor = QueueExecutor(label: "keelson.containerd")
    private var program: HostProgram?
    /// Why it could not be configured lately; a corrected drop-in file takes effect by itself.
    private var refusal: (failure: RuntimeFailure, at: ContinuousClock.Instant)?
    private var child: Int32?
    /// Whether the configuration is for an external CNI plugin; nil if this process has not written it.
    private var usesExternalCNI: Bool?
    private var suspectShims: Set<Int32> = []

    /// SAFETY: the actor keeps its executor.
    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        unsafe executor.asUnownedSerialExecutor()
    }

    package init(nodeDirectory: String, settings: ContainerdSettings) {
        paths = ContainerdPaths(nodeDirectory: nodeDirectory)
        self.settings = settings
    }

    /// Goes on with the configuration of the last server, whose flags the caller does not know.
    func keepConfiguration() throws(RuntimeFailure) {
        // A power cut may have left the file empty.
        guard HostFiles.status(paths.configuration)?.st_size ?? 0 > 0 else { return }
        try host { () throws(HostFailure) in try HostFiles.makeFolder(paths.run) }
        program = HostProgram("containerd")
    }

    /// Whether the pod network was turned on or off after the configuration was written.
    var isOutdated: Bool { usesExternalCNI == !ExternalCNI.isInUse(nodeDirectory: paths.node) }

    /// Writes the configuration once, and ends a containerd that runs with another.
    func ensureConfigured() throws(RuntimeFailure) {
        guard program == nil || isOutdated else { return }
        if let refusal, refusal.at.duration(to: .now) < .seconds(5) { throw refusal.failure }
        do throws(RuntimeFailure) {
            program = try configure()
        } catch {
            refusal = (error, .now)
            throw error
        }
    }

    /// Starts containerd unless it runs with the present configuration.
    /// - Returns: the process, if one was started.
    func ensureRunning() throws(RuntimeFailure) -> Int32? {
        try ensureConfigured()
        guard let program, running() == nil else { return nil }
        removeTornNetworkRecords()
        let process: Int32 = try program.startDaemon(
            ["--config", paths.configuration], log: paths.log)
        child = process
        return process
    }

    /// Why the containerd that this process started has ended, as far as its log tells.
    var lastWords: String? {
        guard child != nil else { return nil }
        let tail: Substring? = HostFiles.text(paths.log, bytesMax: 20 << 20)?
            .suffix(1_000).split(separator: "\n").last
        return "containerd has exited; \(paths.log) ends: \(tail ?? "")"
    }

    /// Starts containerd if need be, and waits up to a minute until it serves `runtime`.
    package func awaitReady(_ runtime: any ContainerRuntime) async throws(RuntimeFailure) {
        let deadline: ContinuousClock.Instant = .now + .seconds(60)
        _ = try ensureRunning()
        while true {
            do throws(RuntimeFailure) {
                _ = try await runtime.sandboxes()
                return
            } catch {
                if .now > deadline { throw error }
                if running() == nil { throw lastWords.map(RuntimeFailure.unavailable) ?? error }
            }
            guard (try? await Task.sleep(for: .milliseconds(100))) != nil else { throw .cancelled }
        }
    }

    private func configure() throws(RuntimeFailure) -> HostProgram {
        if let obstacle = ContainerdHost.obstacle() { throw .unsupported(obstacle) }
        guard let program = HostProgram("containerd"), let plugins = ContainerdHost.pluginDirectory,
            case let release = try program.run(["--version"]).output,
            let version = ContainerdConfiguration.version(in: release),
            version >= (1, 6)
        else { throw .unsupported("containerd 1.6 or later is required") }
        var machine: ContainerdConfiguration.Machine = ContainerdConfiguration.Machine(
            version: version, pluginDirectory: plugins)
        machine.restrictsOOMScores = !ProcessRuntime.hasCapability(24)
        machine.usesSystemd = Systemd.isManageable
        machine.hasSELinux = SELinux.obstacle == nil
        machine.runtimes = ContainerdHost.runtimes
        let isExternal: Bool = ExternalCNI.isInUse(nodeDirectory: paths.node)
        if isExternal {
            try host { () throws(HostFailure) in
                try ExternalCNI.provide(ContainerdHost.plugins, from: plugins)
            }
            (machine.pluginDirectory, machine.networkDirectory) = (
                ExternalCNI.pluginDirectory, ExternalCNI.configurationDirectory
            )
        }
        let dropIns: [(path: String, text: String)] = try readDropIns()
        let text: String =
            try ContainerdConfiguration.text(
                paths, machine, defaultRuntime: settings.defaultRuntime, dropIns: dropIns)
            + "# Proxies and CA certificates: \(Self.surroundingsDigest)\n"
            // An upgrade of containerd restarts it.
            + "# For \(release.prefix { !$0.isNewline })\n"
        let hasChanged: Bool = HostFiles.text(paths.configuration) != text
        if hasChanged, !dropIns.isEmpty { try check(text, with: program) }
        // Containers go on while it restarts.
        if hasChanged { stop() }
        try host { () throws(HostFailure) in
            for directory in [paths.cni, paths.run] { try HostFiles.makeFolder(directory) }
            if hasChanged {
                try HostFiles.replaceDurably(paths.configuration, with: Bytes(text.utf8))
            }
            // It leads `keelson image` from the socket to the images' files.
            try HostFiles.remove(paths.run + "/node")
            try HostFiles.makeLink(paths.run + "/node", to: paths.node)
            try writeRegistries()
        }
        usesExternalCNI = isExternal
        return program
    }

    package func use(clusterMirrors: [String: [String]]) throws(RuntimeFailure) {
        settings.registries.clusterMirrors = clusterMirrors
        guard program != nil else { return }
        try host { () throws(HostFailure) in try writeRegistries() }
    }

    /// containerd reads these at each pull.
    private func writeRegistries() throws(HostFailure) {
        let files: [String: String] = settings.registries.hostFiles
        for registry in HostFiles.names(in: paths.registries) where files[registry] == nil {
            try HostFiles.removeTree(paths.registries + "/" + registry)
        }
        for (registry, file) in files {
            let directory: String = paths.registries + "/" + registry
            try HostFiles.makeFolder(directory)
            try HostFiles.replace(directory + "/hosts.toml", with: Bytes(file.utf8))
        }
    }

    /// containerd reads these once, so a change must restart it as one of its settings does.
    private static var surroundingsDigest: Substring {
        let variables: [String] = HostProgram.environment.filter { !$0.hasPrefix("PATH=") }
        let changed: Int =
            Distribution.certificateFile.flatMap(HostFiles.status)?.st_mtim.tv_sec ?? 0
        var digest: Digest = Digest()
        digest.update(Bytes("\(variables) \(changed)".utf8))
        return digest.text.prefix(12)
    }

    private func readDropIns() throws(RuntimeFailure) -> [(path: String, text: String)] {
        try host { () throws(HostFailure) in
            try HostFiles.names(in: settings.dropInDirectory).filter { $0.hasSuffix(".toml") }
                .map { (name) throws(HostFailure) in
                    let path: String = settings.dropInDirectory + "/" + name
                    return (path, String(decoding: try HostFiles.read(path), as: UTF8.self))
                }
        }
    }

    /// Has containerd read a configuration before the running one is given up for it.
    private func check(_ text: String, with program: HostProgram) throws(RuntimeFailure) {
        let draft: String = paths.configuration + ".rejected"
        try host { () throws(HostFailure) in try HostFiles.replace(draft, with: Bytes(text.utf8)) }
        let (code, output): (Int32, String) = try program.run(["--config", draft, "config", "dump"])
        // containerd 2 only warns of a misspelt key.
        let unknown: Substring? = output.split(separator: "\n").first {
            $0.contains("Ignoring unknown key")
        }
        guard code == 0, unknown == nil else {
            throw .invalid(
                "containerd refuses the settings of \(settings.dropInDirectory), merged in \(draft): "
                    + (unknown ?? output.split(separator: "\n").last ?? ""))
        }
        try host { () throws(HostFailure) in try HostFiles.remove(draft) }
    }

    /// The CNI plugins sync nothing. After a power cut an empty lease holds its address for ever, and
    /// an empty cached result keeps its sandbox from being stopped.
    private func removeTornNetworkRecords() {
        let cache: String = SandboxNetwork.cacheDirectory
        let leases: String = paths.node + "/ipam/keelson"
        let files: [String] =
            HostFiles.names(in: cache).filter {
                $0.hasPrefix("keelson-") || $0.hasPrefix("cni-loopback-")
            }
            .map { cache + "/" + $0 }
            + HostFiles.names(in: leases).filter { $0 != "lock" }.map { leases + "/" + $0 }
        for file in files {
            // Another containerd may be writing a new one.
            guard let status = HostFiles.status(file), status.st_size == 0,
                file.hasPrefix(leases)
                    || abs(HostClock.now() / 1_000_000_000 - Int64(status.st_mtim.tv_sec)) > 2
            else { continue }
            // One that stays shows as FailedKillPod.
            try? HostFiles.remove(file)
        }
    }

    /// The containerd of this node, found by its arguments, so that no record of it can be lost.
    package func running() -> Int32? {
        // A child that has just been started has no arguments yet.
        if let child, waitpid(child, nil, WNOHANG) == 0 { return child }
        return paths.process
    }

    /// Ends containerd, and the shims and containers that it leaves.
    package func stopWithContainers() throws(RuntimeFailure) {
        stop()
        try ContainerdShims(paths: paths).endAll()
    }

    /// Ends the shims that are abandoned now and were so at the last call.
    /// - Returns: their processes.
    func endAbandonedShims() throws(RuntimeFailure) -> [Int32] {
        let shims: ContainerdShims = ContainerdShims(paths: paths)
        let found: Set<Int32> = shims.abandoned()
        let confirmed: [Int32] = Array(found.intersection(suspectShims))
        suspectShims = found
        try shims.end(confirmed)
        return confirmed
    }

    /// Ends containerd; containers go on.
    package func stop() {
        guard let process = running() else { return }
        kill(process, SIGTERM)
        for round in 0..<1_500 {
            guard running() == process else { break }
            if round == 1_000 { kill(process, SIGKILL) }
            poll(nil, 0, 10)
        }
        child = nil
    }
}
