internal import ArgumentParser
internal import BackupArchive
internal import EtcdAPI
internal import EtcdClient
internal import Synchronization

struct SnapshotSaveCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "save", abstract: "Save a snapshot of a running store.",
        discussion: """
            The snapshot is consistent as of one revision. The file gets its final name only \
            after it is complete and its SHA-256 is verified. With --compression none and no \
            key, the file is what `etcdctl snapshot save` writes. Without --endpoints, the \
            command connects to the server on this machine, or to 127.0.0.1:2379 if there is \
            none.

            keelson snapshot save before.snapshot
            """)
    @Argument(help: "A file or s3://BUCKET/KEY. With a trailing slash, the file is named after the time.")
    var file: String
    @Flag(help: "Replace an existing file.") var force = false
    @Option(help: "zstd or none (default: zstd with a key or a bucket, else none).")
    var compression: String?
    @Option(help: "required, or none to save to a bucket without a key.")
    var encryption: String = "required"
    @OptionGroup var key: KeyOptions
    @OptionGroup var connection: ConnectionOptions

    func run() throws {
        let command = self
        try runOnBackups { try await command.save() }
    }

    private func save() async throws {
        let settings = try connection.settings(processEnvironment)
        guard !file.isEmpty else { throw CommandFailure.badArguments("the file name is empty") }
        let isPacked: Bool = isBucketLocation(file) || key.encryptionKeyFile != nil
        let compression: String = compression ?? (isPacked ? "zstd" : "none")
        guard ["zstd", "none"].contains(compression) else {
            throw CommandFailure.badArguments(
                "invalid --compression \"\(compression)\": expected zstd or none")
        }
        let (path, keys) = (path, try key.keys())
        guard ["required", "none"].contains(encryption) else {
            throw CommandFailure.badArguments(
                "invalid --encryption \"\(encryption)\": expected required or none")
        }
        if PlainFiles.needKey(in: file, keys: keys, areAllowed: encryption == "none") {
            throw PlainFiles.refusal(of: file, flag: "--encryption")
        }
        let transfer: Transfer = Transfer(isPacked: compression == "zstd" || !keys.isEmpty)
        try transfer.state.withLock { state in
            let (store, name) = try openBackupFile(path)
            state.upload = SnapshotUpload(
                try store.create(name, replaces: force), keys: keys,
                compresses: compression == "zstd", checksSum: true)
        }
        defer { transfer.state.withLock { $0.upload?.abort() } }
        do {
            let progress = ProgressLine("saving \(path)")
            defer { progress.end() }
            try await withClient(settings) { client in
                try await client.snapshot { progress.show(try transfer.take($0)) }
            }
        }
        let size = try transfer.state.withLock { state in
            try state.upload?.finish()
            return state.upload?.storedBytes ?? 0
        }
        print("Snapshot saved at \(path): \(sizeText(Int64(size)))")
    }

    private var path: String {
        let isBucket = isBucketLocation(file) && file.count { $0 == "/" } == 2
        guard isBucket || file.hasSuffix("/") else { return file }
        let time = ArchiveTime.text(nowMilliseconds).dropLast(5).map { $0 == ":" ? "-" : $0 }
        return file + (isBucket ? "/" : "") + String(time) + "Z.snapshot"
    }
}

/// Shared with the client's thread, on which the parts arrive.
private final class Transfer: Sendable {
    struct State {
        var upload: SnapshotUpload?
        var receivedBytes = 0
        var expectedBytes = 0
    }

    let state = Mutex(State())
    private let isPacked: Bool

    init(isPacked: Bool) {
        self.isPacked = isPacked
    }

    func take(_ part: WireSnapshotPart) throws -> (done: Int, all: Int) {
        try state.withLock { state in
            if state.receivedBytes == 0 {
                // Neither etcdutl nor `snapshot restore` could read it.
                guard !isPacked || PackHeader.isSnapshot(part.blob) else {
                    throw CommandFailure(
                        message: "the endpoint is not a Keelson store: save its snapshot with"
                            + " --compression none and no key")
                }
                // The store does not count the sum at the end.
                state.expectedBytes = part.blob.count + Int(clamping: part.remainingBytes) + 32
            }
            try state.upload?.write(part.blob)
            state.receivedBytes += part.blob.count
            return (state.receivedBytes, state.expectedBytes)
        }
    }
}
