internal import APIClient
internal import HostSystem
internal import Messages
internal import Primitives
internal import ResourceModel
internal import VolumeProtocol

/// A volume's repository, as the server has opened it for this node.
struct Restic: Sendable {
    private struct Ending {
        let code: Int32
        let output: String
        let snapshot: String?
    }

    /// Three uploads of this size, with the largest blob on top, fit a connection to the server.
    private static let options: [String] = [
        "--quiet", "--pack-size", "8", "--option", "rest.connections=3",
    ]

    /// Longer than a server retries a bucket that does not respond.
    private static let stallMax: Duration = .seconds(180)

    let transport: any APITransport
    /// Of the repository's root.
    let route: String
    let password: String
    /// For restic's cache and temporary files.
    let directory: String
    var tools: (any VolumeTools)?
    let onProgress: @Sendable (_ transferredBytes: Int64) async -> Void

    /// Makes the repository fit for a backup, as the response to `open` asks.
    func prepare(_ opened: KeelsonV1.Repository) async throws {
        if !opened.isInitialized {
            let relay = RepositoryRelay(transport, route: route, stop: {}, onStage: nil)
            for file in try NewRepository.files(password: password) {
                try await relay.store(file.content, as: file.name)
            }
        }
        guard opened.needsIndex else { return }
        // 0.16 has renamed it.
        let isRenamed: Bool = tools == nil ? try await Self.knows(["repair", "index"]) : false
        try await run(isRenamed ? ["repair", "index"] : ["rebuild-index"])
    }

    /// - Returns: the ID of the snapshot.
    func backUp(
        _ path: String, _ parent: String?, isLive: Bool = false, options: [String] = [],
        onStage: (@Sendable (RepositoryRelay.Stage) async throws -> Void)? = nil
    ) async throws -> String {
        let arguments: [String] =
            ["backup", "--host", "keelson"] + options
            + (parent.map { ["--parent", $0] } ?? ["--force"])
        guard
            let snapshot = try await run(
                arguments + ["--", BytePath(path).name], in: BytePath(path).directory,
                toleratesUnread: isLive, onStage: onStage
            ).snapshot
        else { throw VolumeError("restic wrote no snapshot") }
        return snapshot
    }

    /// Writes a backup durably below a new directory.
    /// - Parameters:
    ///   - disk: what errors call its file system.
    ///   - makeRoom: returns false once it can free nothing more.
    /// - Returns: a warning, if the storage has taken the data but refused some metadata.
    func restore(
        _ backup: VolumeBackup, into staging: String, on disk: String,
        makeRoom: () async -> Bool = { false }
    ) async throws -> String? {
        try await runBlocking { try HostFiles.makeFolder(staging) }
        let writesHoles: Bool = try await Self.writesHoles(backup)
        let needed: Int64 = writesHoles ? backup.dataBytes : backup.bytes
        while let space = await runBlocking({ VolumeFiles.space(at: staging) }),
            space.available < needed
        {
            if space.capacity > needed, await makeRoom() { continue }
            throw VolumeError(
                "no space left on the \(disk): \(backup.summary) needs "
                    + "\(VolumeKeys.size(needed)), and \(VolumeKeys.size(space.available)) are free"
            )
        }
        let warning: String? = try await withThrowingDiscardingTaskGroup { group in
            // The disk works while restic does, which shortens the last sync.
            group.addTask {
                while (try? await Task.sleep(for: .milliseconds(500))) != nil {
                    try await runBlocking { try HostFiles.syncFileSystem(of: staging) }
                }
            }
            defer { group.cancelAll() }
            return try await download(
                "", of: backup, into: staging, options: writesHoles ? ["--sparse"] : [])
        }
        try await runBlocking {
            if backup.isSparse { try VolumeFiles.digHoles(in: staging) }
            try HostFiles.syncFileSystem(of: staging)
        }
        return warning
    }

    /// Writes one file or directory of a backup durably below a new directory, with the directories above it.
    /// - Parameter path: from the root of the volume; empty for all of it.
    /// - Returns: a warning, if the storage has taken the data but refused some metadata.
    func restore(_ path: String, of backup: VolumeBackup, into staging: String) async throws
        -> String?
    {
        try await runBlocking { try HostFiles.makeFolder(staging) }
        let warning: String? = try await download(
            path, of: backup, into: staging,
            options: path.isEmpty ? [] : ["--include", "/*/" + Self.escaped(path)])
        try await runBlocking { try HostFiles.syncFileSystem(of: staging) }
        return warning
    }

    /// restic also fails if only an owner, a mode or a time was refused. The restore then counts if all data is there.
    private func download(
        _ path: String, of backup: VolumeBackup, into staging: String, options: [String]
    ) async throws -> String? {
        let ended: Ending = try await launch(
            ["restore", "--no-lock", "--target", staging] + options + [backup.snapshot])
        guard ended.code != 0 else { return nil }
        let reason: String = Self.reason(code: ended.code, output: ended.output, verb: "restore")
        guard ended.code == 1, let top = try? RestoreJob.directory(in: staging) else {
            throw VolumeError(reason)
        }
        let scope: String = BytePath(top).name + (path.isEmpty ? "" : "/" + path)
        let restored: String = staging + "/" + scope
        // restic writes an archive only of a directory.
        let isDirectory: Bool = HostFiles.link(restored) == nil && HostFiles.isFolder(restored)
        let dumped: String = isDirectory ? "/" + scope : BytePath("/" + scope).directory
        let comparison = DumpComparison(root: staging, scope: scope)
        do {
            try await run(
                ["dump", "--no-lock", backup.snapshot, dumped],
                output: .reader { try comparison.run(reading: $0) })
        } catch let error as VolumeError {
            throw VolumeError("\(reason); \(error)")
        }
        return
            "all data is restored, but the storage refused the owner, mode or attributes of some files"
    }

    /// The pattern that matches only this path.
    private static func escaped(_ path: String) -> String {
        path.unicodeScalars.map { "*?[\\".unicodeScalars.contains($0) ? "\\\($0)" : String($0) }
            .joined()
    }

    /// Reads and authenticates all of a backup, without keeping it. Files are deleted to make room only after this.
    func verify(_ backup: VolumeBackup) async throws {
        do {
            try await run(["dump", "--no-lock", backup.snapshot, "/"], output: .file("/dev/null"))
        } catch let error as VolumeError {
            throw VolumeError(
                "\(backup.summary) cannot be read completely, so the volume was not changed: \(error)"
            )
        }
    }

    /// - Parameter toleratesUnread: accepts a backup that lacks files, which is restic's exit code 3.
    /// - Returns: the ID of the snapshot that it wrote, and the start of what it printed.
    @discardableResult
    func run(
        _ arguments: [String], in workingDirectory: String = "/", toleratesUnread: Bool = false,
        output: ResticProcess.Output = .text,
        onStage: (@Sendable (RepositoryRelay.Stage) async throws -> Void)? = nil
    ) async throws -> (snapshot: String?, output: String) {
        let ended: Ending = try await launch(
            arguments, in: workingDirectory, output: output, onStage: onStage)
        guard ended.code == 0 || (ended.code == 3 && toleratesUnread) else {
            throw VolumeError(
                Self.reason(code: ended.code, output: ended.output, verb: arguments[0]),
                cause: ended.code == 3 ? .skippedFiles : nil)
        }
        return (ended.snapshot, ended.output)
    }

    /// - Throws: if the repository has failed, whatever restic makes of that.
    private func launch(
        _ arguments: [String], in workingDirectory: String = "/",
        output: ResticProcess.Output = .text,
        onStage: (@Sendable (RepositoryRelay.Stage) async throws -> Void)? = nil
    ) async throws -> Ending {
        try HostFiles.makeFolder(directory)
        let process = ResticProcess(output: output)
        let relay: RepositoryRelay = RepositoryRelay(
            transport, route: route, stop: process.stop, onStage: onStage
        )
        let (code, printed): (Int32, String) = try await withThrowingTaskGroup(of: Void.self) {
            group in
            group.addTask {
                var shown: Int64 = 0
                while true {
                    try await Task.sleep(for: .seconds(2))
                    await relay.stopIfStalled(for: Self.stallMax)
                    let bytes: Int64 = await relay.transferredBytes
                    if bytes != shown { await onProgress(bytes) }
                    shown = bytes
                }
            }
            defer { group.cancelAll() }
            if let tools {
                let code: Int32 = await tools.runRestic(arguments, in: workingDirectory) {
                    let response: RepositoryListener.Response = await relay.respond(
                        to: RepositoryListener.Request(method: $0, path: $1, body: $2))
                    return (response.status, response.body)
                }
                return (code, "")
            }
            return try await RepositoryListener.serve(relay.respond) { url in
                let environment: [String] = [
                    "RESTIC_REPOSITORY=\(url)", "RESTIC_PASSWORD=\(password)",
                    "RESTIC_CACHE_DIR=\(directory)", "TMPDIR=\(directory)",
                ]
                return try await process.run(
                    Self.options + arguments, environment: environment, in: workingDirectory)
            }
        }
        if let failure = await relay.failure { throw VolumeError(failure) }
        return Ending(code: code, output: printed, snapshot: await relay.snapshot)
    }

    /// One line for what restic prints once for each file, and then with a stack trace.
    static func reason(code: Int32, output: String, verb: String) -> String {
        if output.firstRange(of: "no space left on device") != nil {
            return "no space left on the node's disk"
        }
        guard code < 128 else { return "restic \(verb) was interrupted by signal \(code - 128)" }
        let line: Substring = output.split(separator: "\n").first ?? "exit code \(code)"
        // The URL of the relay has its password.
        let words: [Substring] = line.split(separator: " ").map {
            $0.firstRange(of: "://") == nil ? $0 : "the repository"
        }
        return "restic \(verb) failed: " + words.joined(separator: " ").prefix(400)
    }

    /// `restore --sparse` came with 0.15.
    static func writesHoles(_ backup: VolumeBackup) async throws -> Bool {
        guard backup.isSparse else { return false }
        return try await knows(["restore", "--sparse"])
    }

    /// Whether the installed restic has a command with these flags.
    private static func knows(_ command: [String]) async throws -> Bool {
        try await ResticProcess().run(command + ["--help"]).code == 0
    }
}
