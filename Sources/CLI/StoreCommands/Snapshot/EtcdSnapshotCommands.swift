internal import ArgumentParser
internal import BackupArchive
internal import Environment
internal import EtcdFormats
internal import FoundationEssentials
internal import Glibc
internal import Primitives
internal import Storage

struct SnapshotExportCommand: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "export", abstract: "Convert a snapshot into one that etcdutl restores.",
        discussion: "keelson snapshot export --format etcd before.snapshot etcd.db")
    @Option(help: "The format to write: etcd.") var format: String
    @Argument(help: "A snapshot, a backup directory or s3://BUCKET/PREFIX.") var file: String
    @Argument(help: "The file to write.") var output: String
    @Option(
        help:
            "Added to the revision, so that clients list again. 0 keeps the revision and the history."
    )
    var bumpRevision: Int64 = 1_000_000_000
    @OptionGroup var moment: MomentOptions
    @OptionGroup var key: KeyOptions

    func run() throws {
        let command: SnapshotExportCommand = self
        try runOnBackups {
            guard command.format == "etcd" else {
                throw CommandFailure.badArguments(
                    "unknown --format \(command.format): expected etcd")
            }
            guard (0...1 << 60).contains(command.bumpRevision) else {
                throw CommandFailure.badArguments("--bump-revision must be between 0 and 2^60")
            }
            let disk: PosixDisk = PosixDisk()
            guard !disk.exists(command.output) else { throw DiskError.exists(path: command.output) }
            let local: LocalSnapshot = try BackupOpener(keys: try command.key.keys()).snapshot(
                command.file, at: try command.moment.target(), cluster: command.moment.cluster)
            let (revision, keyCount): (Revision, Int) = try EtcdSnapshot.export(
                SnapshotBackend(
                    path: local.path, disk: local.disk, ending: .any, onFault: endOnFault()),
                to: command.output, disk: disk, revisionStep: command.bumpRevision)
            print(
                "exported \(command.output): \(keyCount) keys, revision \(revision)"
                    + (command.bumpRevision > 0 ? ", compacted" : ""))
            guard command.bumpRevision == 0 else { return }
            complain(
                "Warning: a client that has seen a revision above \(revision) will keep a stale cache. "
                    + "Restart all clients, or give etcdutl --bump-revision 1000000000 --mark-compacted"
            )
        }
    }
}

/// Lets the commands that take a snapshot read etcd's snapshots and data directories: each
/// is converted into a private temporary directory, which is removed when the process exits.
package enum EtcdSources {
    private static let switches: [String] = [
        "--", "--skip-hash-check", "--mark-compacted", "--no-mark-compacted", "--name-only",
        "--all", "--dry-run", "--include-owned", "--overwrite-volumes",
    ]

    private static let directory: String = {
        let given: String = processEnvironment["TMPDIR"] ?? ""
        let usual: String =
            FileManager.default.isWritableFile(atPath: "/var/tmp") ? "/var/tmp" : "/tmp"
        // Nothing can be reported any more.
        atexit { try? PosixDisk().removeDirectory(EtcdSources.directory) }
        return "\(given.isEmpty ? usual : given)/keelson-from-etcd-\(UUID().uuidString)"
    }()

    /// The command line with converted files in the place of etcd's. Exits if one is unusable.
    package static func converted(_ arguments: [String]) -> [String] {
        guard arguments.count > 2, arguments[0] == "snapshot",
            ["restore", "status", "verify", "diff", "drill", "apply"].contains(arguments[1])
        else { return arguments }
        let restores: Bool = arguments[1] == "restore"
        let check: EtcdSnapshot.HashCheck =
            arguments.contains("--skip-hash-check") ? .skipped : restores ? .required : .ifPresent
        var result: [String] = arguments
        var hasFailed: Bool = false
        for place in 2..<arguments.count {
            let before: String = arguments[place - 1]
            guard !before.hasPrefix("-") || before.contains("=") || switches.contains(before)
            else { continue }
            do {
                let local: LocalSnapshot = try LocalSnapshot(
                    path: arguments[place], disk: PosixDisk()
                ).gunzipped()
                guard EtcdSnapshot.isEtcd(local.path, disk: local.disk) else { continue }
                result[place] = try convert(local, check, number: place - 1)
            } catch {
                complain(error: CommandFailure(any: error).message)
                hasFailed = true
            }
        }
        if hasFailed { exit(arguments[1] == "diff" ? 2 : 1) }
        // A move keeps its revisions, as with etcdutl.
        if restores, result != arguments,
            !arguments.contains(where: { $0.hasPrefix("--bump-revision") })
        {
            result.insert("--bump-revision=0", at: 2)
        }
        return result
    }

    private static func convert(
        _ source: LocalSnapshot, _ check: EtcdSnapshot.HashCheck, number: Int
    ) throws -> String {
        let disk: PosixDisk = PosixDisk()
        try disk.createDirectory("\(directory)/\(number)")
        let path: String = "\(directory)/\(number)/\(BytePath(source.path).components.last ?? "db")"
        let file: any DiskFile = try disk.open(path.hasSuffix(".") ? path + "db" : path, .new)
        defer { file.close() }
        var offset: Int = 0
        try EtcdSnapshot.convert(source.path, disk: source.disk, hash: check) { bytes in
            try file.write(bytes, at: offset)
            offset += bytes.count
        }
        return file.path
    }
}
