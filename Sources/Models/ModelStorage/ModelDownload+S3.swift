internal import HTTPClient
internal import ModelSources
internal import ObjectStorage
internal import Primitives
internal import ResourceModel
internal import Runtimes

extension ModelDownload {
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
        let settings: S3Configuration = try configuration()
        let source: BlockingS3 = BlockingS3(settings)
        let prefix: String = key.isEmpty || BytePath(key).hasTrailingSlash ? key : key + "/"
        var files: [(name: String, object: S3Object)] = []
        var single: S3Object?
        do {
            if prefix != key {
                single = try await source.head(S3Location(bucket: bucket, key: key))
            }
        } catch S3Error.response(403, let code, let message) {
            // Keys that may list only a prefix get 403 for what does not exist, such as the prefix.
            guard (try? await source.list(bucket, prefix))?.isEmpty == false else {
                throw S3Error.response(status: 403, code: code, message: message)
            }
        }
        if let object = single, try await isFile(object, bucket, source) {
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
        let clients: S3Clients = S3Clients(settings)
        try await downloadAll(files, size: { Int64($0.object.size) }) { lane, file in
            try await lane.copy(file.object, in: bucket, to: file.name, clients)
        }
    }

    private func copy(_ object: S3Object, in bucket: String, to name: String, _ clients: S3Clients)
        async throws
    {
        let location: S3Location = S3Location(bucket: bucket, key: object.key)
        let left: (offset: Int64, validator: String) = try await draft.open(name)
        var offset: Int64 = left.validator == object.etag ? left.offset : 0
        if offset == 0 { try await draft.restart(validator: object.etag) }
        try await cache.account(Int(offset), for: volume)
        try await copyRanges(from: &offset, to: Int64(object.size)) { start, count in
            try await clients.lend {
                try await $0.read(location, from: Int(start), count: count, draft.activity)
            }
        }
        let after: S3Object? = try await clients.lend { try await $0.head(location) }
        guard offset == object.size, Self.bare(after?.etag) == Self.bare(object.etag) else {
            throw ModelFailure.invalid("\(object.key) changed during the download")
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

    /// From the Secret, or the pod's own role. The server's own AWS settings may open its backups, so they are
    /// never lent to a model.
    private func configuration() throws -> S3Configuration {
        var settings: S3Configuration = try S3Configuration.resolve(variables: { name in
            name == "AWS_CA_BUNDLE" || name == "AWS_PROFILE" ? nil : access[name]
        })
        if settings.credentials == nil, !access.podVariables.isEmpty {
            settings = try S3Configuration.resolve(
                assumesRoles: true, variables: { access[$0] ?? access.podVariables[$0] })
        }
        if settings.endpoint == nil, let host = access["S3_ENDPOINT"] {
            let scheme: String = access["S3_USE_HTTPS"] == "0" ? "http://" : "https://"
            settings.endpoint = host.contains("://") ? host : scheme + host
        }
        guard
            volume.secretName.isEmpty || settings.credentials != nil || settings.endpoint != nil
                || settings.role != nil || !volume.uri.hasPrefix("s3:")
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

/// Clients with their connections, one for each request at a time.
private actor S3Clients {
    private let configuration: S3Configuration
    private var idle: [BlockingS3] = []

    init(_ configuration: S3Configuration) { self.configuration = configuration }

    func lend<Result: Sendable>(_ body: @Sendable (BlockingS3) async throws -> Result) async throws
        -> Result
    {
        let client: BlockingS3 = idle.popLast() ?? BlockingS3(configuration)
        defer { idle.append(client) }
        return try await body(client)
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

    func read(_ location: S3Location, from offset: Int, count: Int, _ activity: DownloadActivity)
        throws -> Bytes
    {
        var bytes: Bytes = []
        try client.get(location, from: offset, count: count) { piece in
            bytes += piece
            activity.note()
            return bytes.count <= count
        }
        return bytes
    }
}
