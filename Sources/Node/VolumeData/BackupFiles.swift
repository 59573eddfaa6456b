package import APIClient
internal import HostSystem
internal import Primitives
internal import ResourceModel
package import VolumeProtocol

/// The files of one volume backup, for a command that reads the location itself.
package struct BackupFiles: Sendable {
    package struct Entry: Sendable {
        /// From the root of the volume.
        package let path: String
        /// restic's word, such as `file`, `dir` or `symlink`.
        package let type: String
        package let bytes: Int64
        package let modified: String
    }

    private static let listingBytesMax: Int = 512 << 20

    private let restic: Restic
    private let backup: VolumeBackup

    /// - Parameters:
    ///   - repository: serves the repository at its root.
    ///   - scratch: a private directory, which the caller removes.
    package init(
        _ backup: VolumeBackup, in repository: any APITransport, password: String, scratch: String
    ) {
        self.backup = backup
        restic = Restic(transport: repository, route: "", password: password, directory: scratch) {
            _ in
        }
    }

    /// What lies at and below a path, which is empty for the whole volume.
    package func list(_ path: String) async throws -> [Entry] {
        let root: String = try await root()
        let found: [Entry] = try await nodes([
            "--recursive", root + (path.isEmpty ? "" : "/" + path),
        ]).compactMap {
            let own: String = BytePath($0[string: "path"]).components.dropFirst().joined(
                separator: "/")
            guard !own.isEmpty, path.isEmpty || BytePath(own).isWithin(path) else { return nil }
            return Entry(
                path: own, type: $0[string: "type"], bytes: $0[int64: "size"],
                modified: $0[string: "mtime"])
        }
        guard path.isEmpty || !found.isEmpty else {
            throw VolumeError(
                "\(backup.summary) has no file \(path). To see its files, give --list-files")
        }
        return found
    }

    /// Writes a file or a directory. Nothing is at `target` unless all of it was read.
    /// - Parameter staging: a new directory on the target's file system, which the caller removes.
    /// - Returns: a warning, if some metadata was refused.
    package func fetch(_ path: String, to target: String, staging: String) async throws -> String? {
        let source: String = try await root() + (path.isEmpty ? "" : "/" + path)
        let warning: String? = try await restic.restore(path, of: backup, into: staging)
        try await runBlocking { try HostFiles.rename(staging + source, to: target) }
        return warning
    }

    /// Restores all files without keeping them, which reads and authenticates every byte.
    package func test() async throws {
        try await restic.run(
            ["dump", "--no-lock", backup.snapshot, "/"], output: .file("/dev/null"))
    }

    /// A snapshot holds the volume's directory under the name that it had on its node.
    private func root() async throws -> String {
        guard let top = try await nodes(["/"]).first else {
            throw VolumeError("\(backup.summary) is empty")
        }
        return top[string: "path"]
    }

    private func nodes(_ arguments: [String]) async throws -> [JSON] {
        let file: String = restic.directory + "/listing"
        try await restic.run(
            ["ls", "--no-lock", "--json", backup.snapshot] + arguments, output: .file(file))
        let text: Bytes = try await runBlocking {
            try HostFiles.read(file, bytesMax: Self.listingBytesMax)
        }
        guard text.count < Self.listingBytesMax else {
            throw VolumeError(
                "\(backup.summary) has too many files to list: give --path with a directory")
        }
        return try text.split(separator: 0x0A).map { try JSON(parsing: Bytes($0)) }.filter {
            $0["path"] != nil
        }
    }
}
