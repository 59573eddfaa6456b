package import Environment
package import ObjectStorage
package import Primitives

/// A directory or a bucket prefix that holds backups. Names are relative, with `/`. For one thread
/// at a time. A missing file is `DiskError.notFound` in both.
package protocol BackupStore: AnyObject {
    /// The path or URL of a file, for messages; of the location itself for an empty name.
    func path(of name: String) -> String
    /// The disk that has the files at those paths; nil for a bucket.
    var localDisk: (any Disk)? { get }
    /// The files directly in a subdirectory (empty for the top) whose names sort after `after`.
    func list(_ directory: String, after: String?) throws -> [StoredFile]
    /// Nil if there is no such file.
    func size(of name: String) throws -> Int?
    /// Streams a file, or its first `count` bytes.
    func read(_ name: String, count: Int?, to output: @escaping (Bytes) throws -> Void) throws
    /// Starts a file, which gets its name only when it is complete and durable.
    func create(_ name: String, replaces: Bool) throws -> any BackupSink
    /// No error for files that are gone.
    func remove(_ names: [String]) throws
}

package protocol BackupSink: AnyObject {
    func write(_ bytes: Bytes) throws
    func finish() throws
    /// Discards what was written, unless `finish` succeeded.
    func abort()
}

package struct StoredFile: Sendable, Equatable {
    /// Without its directory.
    package var name: String
    /// Since 1970.
    package var writtenSeconds: Int64
}

extension BackupStore {
    /// The first bytes of a file: enough to tell its format.
    package func start(of name: String) throws -> Bytes {
        var bytes: Bytes = []
        try read(name, count: PackHeader.size) { bytes += $0 }
        return bytes
    }
}

/// Opens a directory or a bucket; nothing is read or created yet.
/// - Parameters:
///   - isPersistent: the caller retries by itself, so requests give up early.
///   - isStopped: polled during requests to a bucket.
package func openBackupStore(
    _ location: String, isPersistent: Bool = false, isStopped: @escaping () -> Bool = { false },
    secret: [String: String] = [:],
    s3: () throws -> S3Configuration = { try S3Configuration.fromEnvironment() }
) throws -> any BackupStore {
    try checkBackupScheme(location)
    if let place = try RcloneLocation(location) {
        return try RcloneStore(place, settings: secret, isStopped: isStopped)
    }
    guard S3Location.isS3(location) else { return DirectoryStore(location) }
    let place: S3Location = try S3Location(parsing: location)
    var configuration: S3Configuration = try s3()
    if isPersistent {
        configuration.silentAttemptsMax = 3
        configuration.stallTimeout = .seconds(15)
    }
    return BucketStore(place, configuration, isStopped: isStopped)
}

/// Splits the path or URL of one file into a store and a name in it.
package func openBackupFile(_ path: String) throws -> (store: any BackupStore, name: String) {
    try checkBackupScheme(path)
    if let place = try RcloneLocation(path) {
        return (try openBackupStore("\(place.scheme)://\(place.authority)"), place.path)
    }
    guard S3Location.isS3(path) else { return (DirectoryStore(""), path) }
    let place: S3Location = try S3Location(parsing: path)
    return (try openBackupStore("s3://\(place.bucket)"), place.key)
}

package func isBucketLocation(_ text: String) -> Bool {
    S3Location.isS3(text) || RcloneLocation.matches(text)
}

/// Refuses the URL of another service, which would otherwise become a local directory.
package func checkBackupScheme(_ text: String) throws(ArchiveError) {
    // restic and rclone write these without slashes.
    let services: [String] = ["azure", "b2", "gs", "rclone", "rest", "s3", "sftp", "swift"]
    let bytes: Bytes = Bytes(text.utf8)
    guard !isBucketLocation(text), let colon = bytes.firstIndex(of: UInt8(ascii: ":")),
        !bytes[..<colon].contains(UInt8(ascii: "/"))
    else { return }
    let scheme: String = String(decoding: bytes[..<colon], as: UTF8.self)
    guard bytes[colon...].starts(with: ":/".utf8) || services.contains(scheme.lowercased()) else {
        return
    }
    throw .failed(
        "unsupported backup location \"\(scheme):...\": expected a local path or s3://BUCKET/PREFIX, or gs://, azblob:// or sftp://. "
            + "For another service with an S3 API, set AWS_ENDPOINT_URL")
}
