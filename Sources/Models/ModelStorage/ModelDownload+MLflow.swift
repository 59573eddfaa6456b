internal import HTTPClient
internal import ModelKinds
internal import ModelSources
internal import Primitives
internal import ResourceModel

/// MLflow's artifact stores: S3, GCS, and the tracking server as a proxy for any other.
extension ModelDownload {
    func download(_ uri: RegistryURI) async throws {
        let client: MLflowClient = try MLflowClient(access, web: web)
        let location: String = Self.withoutTrailingSlashes(try await client.location(of: uri))
        let scheme: Substring = location.prefix { $0 != ":" }
        let rest: BytePath = BytePath(location.dropFirst(scheme.count + 1))
        let inner: BytePath = BytePath(rest.text.dropFirst(2))
        let api: String = "/api/2.0/mlflow-artifacts/artifacts"
        if scheme == "s3" {
            try await downloadFromS3(bucket: inner.head, key: inner.tail ?? "")
        } else if scheme == "gs" {
            try await downloadFromGCS(bucket: inner.head, key: inner.tail ?? "")
        } else if scheme == "mlflow-artifacts" {
            // Whatever host it names, the credentials go to the tracking server alone.
            try await download(
                rest.starts(with: "//") ? inner.tail ?? "" : rest.text, through: client, api)
        } else if scheme.hasPrefix("http"), let start = location.firstRange(of: api) {
            try await download(String(location[start.upperBound...]), through: client, api)
        } else {
            // A path would be read from this node, not from the server.
            throw ModelFailure.unavailable(
                "MLflow keeps it at \(ModelVolume.redacted(location)), which a node cannot read; "
                    + "use S3, GCS, or a server with --serve-artifacts")
        }
    }

    private func download(_ path: String, through client: MLflowClient, _ api: String) async throws
    {
        let root: String = BytePath(path).components.joined(separator: "/")
        var files: [(name: String, sizeBytes: Int64)] = []
        var pending: [String] = [""]
        var listed: Int = 0
        while let prefix = pending.popLast() {
            listed += 1
            guard listed <= 10_000, files.count <= ModelFiles.countMax else {
                throw ModelFailure.invalid("it has too many files or directories")
            }
            let page: JSON = try await client.get(
                "mlflow-artifacts/artifacts",
                ["path": Self.withoutTrailingSlashes(root + "/" + prefix)])
            for entry in page["files"].arrayValue ?? [] {
                let name: String = BytePath(entry["path"].stringValue ?? "").name
                guard BytePath(name).isFileName else {
                    throw ModelFailure.invalid("MLflow lists a bad file name")
                }
                if entry["is_dir"] == true {
                    pending.append(prefix + name + "/")
                } else {
                    let size: JSON? = entry["file_size"]
                    files.append(
                        (
                            prefix + name,
                            size.integerValue ?? size.stringValue.flatMap { Int64($0) } ?? 0
                        ))
                }
            }
            draft.activity.note()
        }
        // MLflow lists nothing for a file.
        files =
            files.isEmpty
            ? [("", 0)] : try ModelFiles.select(files, by: volume.include, name: \.name)
        try await downloadAll(files, size: \.sizeBytes) { lane, file in
            try await lane.download(
                client.base + api + "/" + Self.escaped(root + "/" + file.name),
                headers: client.headers,
                to: file.name, pin: nil, size: file.name.isEmpty ? nil : file.sizeBytes)
            // MLflow publishes no hashes, and some of its stores no sizes.
            if file.sizeBytes > 0 { try await lane.checkSize(file.sizeBytes, of: file.name) }
        }
    }
}
