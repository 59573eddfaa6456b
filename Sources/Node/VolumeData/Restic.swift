internal import APIClient
internal import HostSystem
internal import Messages
internal import Primitives
internal import ResourceModel
internal import VolumeProtocol

/// A volume's repository, as the server has opened it for this node.
struct Restic: Sendable {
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
        if opened.needsIndex { try await run(["rebuild-index"]) }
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
            return try await run(
                ["restore", "--no-lock", "--target", staging, backup.snapshot]
                    + (writesHoles ? ["--sparse"] : [])
            ).output.warning
        }
        try await runBlocking {
            if backup.isSparse { try VolumeFiles.digHoles(in: staging) }
            try HostFiles.syncFileSystem(of: staging)
        }
        return warning
    }

    /// Writes one file or directory of a backup durably below a new directory, with the directories above it.
    /// - Parameter pattern: its path in the snapshot, in which `*` may stand for the volume's directory.
    /// - Returns: a warning, as `restore` does.
    func restore(_ pattern: String, of backup: VolumeBackup, into staging: String) async throws
        -> String?
    {
        try await runBlocking { try HostFiles.makeFolder(staging) }
        let output: ResticOutput = try await run([
            "restore", "--no-lock", "--target", staging, "--include", pattern, backup.snapshot,
        ]).output
        try await runBlocking { try HostFiles.syncFileSystem(of: staging) }
        return output.warning
    }

    /// The pattern that matches only this path.
    static func escaped(_ path: String) -> String {
        path.unicodeScalars.map { "*?[\\".unicodeScalars.contains($0) ? "\\\($0)" : String($0) }
            .joined()
    }

    /// Reads and authenticates all of a backup, without keeping it. Files are deleted to make room only after this.
    func verify(_ backup: VolumeBackup) async throws {
        do {
            try await run(["dump", "--no-lock", backup.snapshot, "/"], outputPath: "/dev/null")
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
        outputPath: String? = nil,
        onStage: (@Sendable (RepositoryRelay.Stage) async throws -> Void)? = nil
    ) async throws -> (snapshot: String?, output: ResticOutput) {
        try HostFiles.makeFolder(directory)
        let process = ResticProcess(outputPath: outputPath)
        let relay: RepositoryRelay = RepositoryRelay(
            transport, route: route, stop: process.stop, onStage: onStage
        )
        let (code, output): (Int32, ResticOutput) = try await withThrowingTaskGroup(of: Void.self) {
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
                return (code, ResticOutput())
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
        guard
            code == 0 || (code == 3 && toleratesUnread)
                || (code == 1 && output.hasOnlyMetadataErrors)
        else {
            throw VolumeError(
                Self.reason(code: code, output: output.text, verb: arguments[0]),
                cause: code == 3 ? .skippedFiles : nil)
        }
        return (await relay.snapshot, output)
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
        return try await ResticProcess().run(["restore", "--help"]).output.text.firstRange(
            of: "--sparse")
            != nil
    }
}
