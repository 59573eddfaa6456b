internal import BackupArchive
internal import Environment
internal import Glibc
internal import HostSystem
internal import ObjectStorage
internal import Primitives
internal import VolumeProtocol

/// The files of a `VolumeLocation`. Unlike a `BackupStore` it lists sizes and reads ranges, as
/// restic needs. Every call blocks; for one thread at a time.
protocol VolumeStorage {
    /// The files below a directory at any depth, with their paths from it.
    func list(_ directory: String) throws -> [(name: String, bytes: Int)]
    /// Nil if there is no such file.
    func size(of name: String) throws -> Int?
    func read(_ name: String, offset: Int, count: Int?) throws -> Bytes?
    /// Atomic and durable.
    func write(_ name: String, _ bytes: Bytes) throws
    /// - Returns: false if the bucket forbids it.
    func remove(_ name: String) throws -> Bool
}

extension VolumeStorage {
    /// Empties a file that may not be deleted. In a restic repository, an empty file counts as gone.
    func discard(_ name: String) throws {
        if try !remove(name) { try write(name, []) }
    }
}

/// - Parameter isStopped: polled during requests to a bucket.
func openVolumeStorage(_ place: VolumeLocation, isStopped: @escaping () -> Bool = { false }) throws
    -> any VolumeStorage
{
    let storage: any VolumeStorage = try openWritable(place, isStopped)
    return place.isReadOnly ? ReadOnlyVolumes(storage: storage) : storage
}

private struct ReadOnlyVolumes: VolumeStorage {
    private static let refusal: VolumeError = VolumeError(
        "this cluster has read-only access to that backup location")

    let storage: any VolumeStorage

    func list(_ directory: String) throws -> [(name: String, bytes: Int)] {
        try storage.list(directory)
    }
    func size(of name: String) throws -> Int? { try storage.size(of: name) }
    func read(_ name: String, offset: Int, count: Int?) throws -> Bytes? {
        try storage.read(name, offset: offset, count: count)
    }
    func write(_ name: String, _ bytes: Bytes) throws { throw Self.refusal }
    func remove(_ name: String) throws -> Bool { throw Self.refusal }
}

private func openWritable(_ place: VolumeLocation, _ isStopped: @escaping () -> Bool) throws
    -> any VolumeStorage
{
    let location: String = place.settings.policy.directory
    guard place.settings.policy.isRemote else {
        return DirectoryVolumes(location: location, top: place.directory)
    }
    if let remote = try RcloneLocation("\(location)/\(place.directory)") {
        return RcloneVolumes(
            store: try RcloneStore(remote, settings: place.settings.secret, isStopped: isStopped))
    }
    var configuration: S3Configuration = try place.settings.s3Configuration()
    configuration.silentAttemptsMax = 4
    configuration.stallTimeout = .seconds(30)
    return BucketVolumes(
        root: try S3Location(parsing: location), top: place.directory,
        client: S3Client(configuration, isStopped: isStopped))
}

private struct BucketVolumes: VolumeStorage {
    let root: S3Location
    let top: String
    let client: S3Client

    private func place(_ name: String) -> S3Location {
        let slash: String = root.key.isEmpty || BytePath(root.key).hasTrailingSlash ? "" : "/"
        return S3Location(bucket: root.bucket, key: "\(root.key)\(slash)\(top)/\(name)")
    }

    func list(_ directory: String) throws -> [(name: String, bytes: Int)] {
        let prefix: String = place(directory.isEmpty ? "" : directory + "/").key
        return try client.list(bucket: root.bucket, prefix: prefix).map {
            (String(decoding: $0.key.utf8.dropFirst(prefix.utf8.count), as: UTF8.self), $0.size)
        }
    }

    func size(of name: String) throws -> Int? { try client.head(place(name))?.size }

    func read(_ name: String, offset: Int, count: Int?) throws -> Bytes? {
        var bytes: Bytes = []
        bytes.reserveCapacity(count ?? 0)
        do throws(S3Error) {
            try client.get(place(name), from: offset, count: count) { piece in
                bytes += piece
                return bytes.count <= VolumeKeys.fileBytesMax
            }
        } catch {
            if case .response(404, "NoSuchKey", _) = error { return nil }
            throw error
        }
        return bytes
    }

    func write(_ name: String, _ bytes: Bytes) throws { try client.put(place(name), bytes) }

    func remove(_ name: String) throws -> Bool {
        do {
            try client.delete(place(name))
            return true
        } catch  where error.isDenied {
            return false
        } catch {
            throw error
        }
    }
}

private struct RcloneVolumes: VolumeStorage {
    let store: RcloneStore

    func list(_ directory: String) throws -> [(name: String, bytes: Int)] {
        try store.files(below: directory)
    }
    func size(of name: String) throws -> Int? { try store.size(of: name) }

    func read(_ name: String, offset: Int, count: Int?) throws -> Bytes? {
        var bytes: Bytes = []
        bytes.reserveCapacity(count ?? 0)
        do {
            try store.read(name, offset: offset, count: count) {
                bytes += $0
                guard bytes.count <= VolumeKeys.fileBytesMax else {
                    throw VolumeError("\(name) is too large")
                }
            }
        } catch DiskError.notFound {
            return nil
        }
        return bytes
    }

    func write(_ name: String, _ bytes: Bytes) throws {
        let sink: any BackupSink = try store.create(name, replaces: true)
        try sink.write(bytes)
        try sink.finish()
    }

    func remove(_ name: String) throws -> Bool {
        do {
            try store.remove([name])
            return true
        } catch ArchiveError.deletionDenied {
            return false
        }
    }
}

private struct DirectoryVolumes: VolumeStorage {
    let location: String
    let top: String

    private func path(_ name: String) throws -> String {
        // It may be a disk that is not mounted.
        guard HostFiles.isFolder(location) else {
            throw VolumeError("the directory does not exist")
        }
        return "\(location)/\(top)/\(name)"
    }

    func list(_ directory: String) throws -> [(name: String, bytes: Int)] {
        let place: String = try path(directory)
        return try HostFiles.names(in: place).flatMap { name -> [(name: String, bytes: Int)] in
            guard let status = HostFiles.status("\(place)/\(name)") else { return [] }
            guard status.st_mode.kind == S_IFDIR else { return [(name, status.st_size)] }
            return try list("\(directory)/\(name)").map { ("\(name)/\($0.name)", $0.bytes) }
        }
    }

    func size(of name: String) throws -> Int? { HostFiles.status(try path(name))?.st_size }

    func read(_ name: String, offset: Int, count: Int?) throws -> Bytes? {
        let place: String = try path(name)
        guard let size = HostFiles.status(place)?.st_size else { return nil }
        let file: Descriptor = try HostFiles.open(place, O_RDONLY)
        defer { withExtendedLifetime(file) {} }
        try HostCalls.check("lseek", place) { lseek(file.number, offset, SEEK_SET) }
        return try HostFiles.read(
            from: file.number, path: place, bytesMax: count ?? min(size, VolumeKeys.fileBytesMax))
    }

    func write(_ name: String, _ bytes: Bytes) throws {
        let place: String = try path(name)
        let directory: String = BytePath(place).directory
        if !HostFiles.isFolder(directory) {
            try HostFiles.makeFolder(directory)
            try HostFiles.syncFileSystem(of: directory)
        }
        do {
            try HostFiles.replaceDurably(place, with: bytes)
        } catch {
            // It would keep a full disk full.
            try? HostFiles.remove(place + ".new")
            throw error
        }
    }

    func remove(_ name: String) throws -> Bool {
        try HostFiles.remove(try path(name))
        return true
    }
}
