internal import HTTPClient
internal import ModelSources
internal import ObjectStorage
internal import Primitives
internal import ResourceModel
internal import Runtimes

extension ModelDownload {
    private static let rangeBytes: Int = 8 << 20

    func downloadFromS3(bucket: String, key: String) async throws {
        do {
            try await download(bucket: bucket, key: key)
        } catch S3Error.response(403, "", _) {
            // The response to HEAD has no body that would say why.
            throw ModelFailure.unavailable(
                volume.secretName.isEmpty
                    ? "HTTP 403: the bucket is not public; name a Secret in secretName"
                    : "HTTP 403: the keys in Secret \(volume.secretName) are wrong, or may not read it"
            )
        }
    }

    /// An object, or else all objects below `KEY/`.
    private func download(bucket: String, key: String) async throws {
        let source: BlockingS3 = BlockingS3(try configuration())
        let prefix: String = key.isEmpty || BytePath(key).hasTrailingSlash ? key : key + "/"
        var files: [(name: String, object: S3Object)] = []
        if prefix != key, let object = try await source.head(S3Location(bucket: bucket, key: key)),
            try await isFile(object, bucket, source)
        {
            try refusePatterns()
            files = [("", object)]
        } else {
            // Keys that end in a slash are the directory markers of S3 consoles.
            for object in try await source.list(bucket, prefix)
            where !BytePath(object.key).hasTrailingSlash {
                let rest: String = String(
                    decoding: object.key.utf8.dropFirst(prefix.utf8.count), as: UTF8.self)
                files.append((try ModelFiles.relativePath(rest), object))
            }
            guard !files.isEmpty else { throw ModelFailure.unavailable("no such object or prefix") }
            files = try ModelFiles.select(files, by: volume.include, name: \.name)
        }
        try await cache.expect(files.reduce(0) { $0 &+ Int64($1.object.size) }, for: volume)
        for (name, object) in files {
            let location: S3Location = S3Location(bucket: bucket, key: object.key)
            let left: (offset: Int64, validator: String) = try await draft.open(name)
            var offset: Int = left.validator == object.etag ? Int(left.offset) : 0
            if offset == 0 { try await draft.restart(validator: object.etag) }
            try await cache.account(offset, for: volume)
            while offset < object.size {
                let piece: Bytes = try await source.read(
                    location, from: offset, count: min(Self.rangeBytes, object.size - offset))
                guard !piece.isEmpty else { break }
                try await keep(piece)
                offset += piece.count
            }
            let after: S3Object? = try await source.head(location)
            guard offset == object.size, Self.bare(after?.etag) == Self.bare(object.etag) else {
                throw ModelFailure.invalid("\(object.key) changed during the download")
            }
        }
    }

    /// Servers that keep real directories answer HEAD for one as for an empty object.
    private func isFile(_ object: S3Object, _ bucket: String, _ source: BlockingS3) async throws
        -> Bool
    {
        if object.size > 0 { return true }
        return try await source.list(bucket, object.key + "/").isEmpty
    }

    private static func bare(_ etag: String?) -> String? { etag?.filter { $0 != "\"" } }

    /// From the Secret alone. The server's own AWS settings may open its backups, so they are
    /// never lent to a model.
    private func configuration() throws -> S3Configuration {
        var settings: S3Configuration = try S3Configuration.resolve(variables: { name in
            name == "AWS_CA_BUNDLE" || name == "AWS_PROFILE" ? nil : access[name]
        })
        if settings.endpoint == nil, let host = access["S3_ENDPOINT"] {
            let scheme: String = access["S3_USE_HTTPS"] == "0" ? "http://" : "https://"
            settings.endpoint = host.contains("://") ? host : scheme + host
        }
        guard volume.secretName.isEmpty || settings.credentials != nil || settings.endpoint != nil
        else {
            throw ModelFailure.unavailable(
                "Secret \(volume.secretName) has no AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY")
        }
        if let flag = access["S3_USER_VIRTUAL_BUCKET"] {
            settings.usesPathStyle = ["0", "false"].contains(flag.lowercased())
        }
        settings.identity = access.identity
        // The cache has its own back-off, and reports each failure meanwhile.
        settings.attemptsMax = 2
        return settings
    }
}

/// Keeps the blocking S3 client off the cooperative pool.
private actor BlockingS3 {
    private let executor: QueueExecutor = QueueExecutor(label: "keelson.model.s3")
    private let client: S3Client

    /// SAFETY: the actor keeps its executor.
    nonisolated var unownedExecutor: UnownedSerialExecutor {
        unsafe executor.asUnownedSerialExecutor()
    }

    init(_ configuration: S3Configuration) {
        client = S3Client(configuration) { Task.isCancelled }
    }

    func head(_ location: S3Location) throws -> S3Object? { try client.head(location) }

    func list(_ bucket: String, _ prefix: String) throws -> [S3Object] {
        try client.list(bucket: bucket, prefix: prefix)
    }

    func read(_ location: S3Location, from offset: Int, count: Int) throws -> Bytes {
        var bytes: Bytes = []
        try client.get(location, from: offset, count: count) { piece in
            bytes += piece
            return bytes.count <= count
        }
        return bytes
    }
}
