package import Environment
package import ObjectStorage
package import Primitives
internal import ResourceModel

package final class BucketStore: BackupStore {
    private let bucket: String
    /// Empty, or ends with a slash.
    private let prefix: String
    private let client: S3Client
    private let isAnonymous: Bool

    package init(
        _ location: S3Location, _ configuration: S3Configuration,
        isStopped: @escaping () -> Bool = { false }
    ) {
        bucket = location.bucket
        let key: String = location.key
        prefix = key.isEmpty || BytePath(key).hasTrailingSlash ? key : key + "/"
        client = S3Client(configuration, isStopped: isStopped)
        isAnonymous = configuration.credentials == nil && configuration.role == nil
    }

    package var localDisk: (any Disk)? { nil }

    package func path(of name: String) -> String { location(name).description }

    package func list(_ directory: String, after: String?) throws -> [StoredFile] {
        let start: String = prefix + (directory.isEmpty ? "" : directory + "/")
        let objects: [S3Object] = try request(directory) {
            try client.list(
                bucket: bucket, prefix: start, after: after.map { start + $0 }, isRecursive: false)
        }
        return objects.compactMap { object in
            let name: String = String(
                decoding: object.key.utf8.dropFirst(start.utf8.count), as: UTF8.self)
            guard !name.isEmpty, !BytePath(name).hasSlash else { return nil }
            return StoredFile(
                name: name, writtenSeconds: Timestamp.seconds(object.lastModified) ?? 0)
        }
    }

    package func size(of name: String) throws -> Int? {
        try request(name) { try client.head(location(name))?.size }
    }

    package func read(
        _ name: String, count: Int?, to output: @escaping (Bytes) throws -> Void
    ) throws {
        var failure: (any Error)?
        do {
            try request(name) {
                try client.get(location(name), count: count) { piece in
                    do { try output(piece) } catch { failure = error }
                    return failure == nil
                }
            }
        } catch {
            throw failure ?? error
        }
    }

    package func create(_ name: String, replaces: Bool) throws -> any BackupSink {
        guard try replaces || size(of: name) == nil else {
            throw ArchiveError.failed("\(path(of: name)) exists already: --force replaces it")
        }
        return UploadSink(store: self, name: name, upload: S3Upload(client, location(name)))
    }

    package func remove(_ names: [String]) throws {
        for name in names {
            try request(name) {
                do throws(S3Error) {
                    try client.delete(location(name))
                } catch {
                    if error.isDenied { throw ArchiveError.deletionDenied(path: path(of: name)) }
                    throw error
                }
            }
        }
    }

    private func location(_ name: String) -> S3Location {
        S3Location(bucket: bucket, key: prefix + name)
    }

    /// Adds the object's URL to an error.
    fileprivate func request<Value>(_ name: String, _ body: () throws -> Value) throws -> Value {
        do {
            return try body()
        } catch let error as S3Error {
            if case .response(404, let code, _) = error, ["NoSuchKey", ""].contains(code) {
                throw DiskError.notFound(path: path(of: name))
            }
            var hint: String = ""
            if case .response(403, let code, _) = error {
                if isAnonymous {
                    hint =
                        " (no credentials found: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY)"
                } else if code.isEmpty {
                    hint = " (access denied: check the credentials and the bucket's policy)"
                }
            }
            if case .response(_, "RequestTimeTooSkewed", _) = error {
                hint = " (this machine's clock is wrong)"
            }
            throw ArchiveError.failed("\(path(of: name)): \(error)\(hint)")
        }
    }
}

private final class UploadSink: BackupSink {
    private let store: BucketStore
    private let name: String
    private let upload: S3Upload

    init(store: BucketStore, name: String, upload: S3Upload) {
        self.store = store
        self.name = name
        self.upload = upload
    }

    func write(_ bytes: Bytes) throws { try store.request(name) { try upload.write(bytes) } }
    func finish() throws { try store.request(name) { try upload.finish() } }
    func abort() { upload.abort() }
}
