internal import APIClient
internal import HTTPClient
internal import ModelSources
internal import PodModel
internal import Primitives
internal import ResourceModel

/// The OCI distribution protocol. Of an image the model is `/models`, as in KServe's modelcars; of
/// an artifact it is the files that its layers name.
extension ModelDownload {
    func download(_ image: ImageReference) async throws {
        var headers: [HTTPHeader] = []
        var manifest: JSON = try await source.manifest(image.reference, of: image, &headers).json
        if let all = manifest["manifests"].arrayValue {
            // Weights are the same on every platform. Attestations have the platform `unknown`.
            guard
                let digest = all.first(where: { $0["platform"]["os"] != "unknown" })["digest"]
                    .stringValue
            else { throw ModelFailure.invalid("the image index lists no image") }
            manifest = try await source.manifest(digest, of: image, &headers).json
        }
        // Of Ollama's layers only the weights are a model server's.
        let all: [JSON] = manifest["layers"].arrayValue ?? []
        let weights: [JSON] = all.filter { $0["mediaType"] == "application/vnd.ollama.image.model" }
        let layers: [JSON] = weights.isEmpty ? all : Array(weights.prefix(1))
        let isImage: Bool =
            weights.isEmpty
            && [
                "application/vnd.oci.image.config.v1+json",
                "application/vnd.docker.container.image.v1+json",
            ]
            .contains(manifest["config"]["mediaType"].stringValue)
        try await cache.expect(
            layers.reduce(0) { $0 + min(max(0, $1["size"].integerValue ?? 0), 1 << 40) },
            for: volume)
        var tree = ImageTree()
        var packed: [(path: String, sizeBytes: Int64)] = []
        for layer in layers {
            let (notes, digest): (JSON?, String) = (
                layer["annotations"], layer["digest"].stringValue ?? ""
            )
            let title: String? =
                (notes["org.opencontainers.image.title"] ?? notes["org.cncf.model.filepath"])
                .stringValue
            // On an image's layer a title is only a label.
            let isPacked: Bool =
                isImage || title == nil && weights.isEmpty
                || notes["io.deis.oras.content.unpack"] == "true"
                || (notes["org.cncf.model.filepath"] != nil
                    && layer["mediaType"].stringValue?.contains(".tar") == true)
            // No file of a model has an absolute name.
            let name: String =
                isPacked
                ? "/layer\(packed.count)"
                : weights.isEmpty ? try ModelFiles.relativePath(title ?? "") : ""
            guard !name.isEmpty || !weights.isEmpty else {
                throw ModelFailure.invalid("a layer has an empty title")
            }
            let address: String = image.address + "/blobs/" + SourceClient.escapedDigest(digest)
            // Tokens last minutes.
            try await renewing(after: [401]) { renews in
                if renews {
                    headers = []
                    _ = try await source.manifest(image.reference, of: image, &headers)
                }
                try await download(address, headers: headers, to: name, pin: digest)
            }
            guard "sha256:" + (await draft.digest) == digest else {
                throw ModelFailure.invalid(
                    "a layer does not have its digest \(GoText.quoted(digest))")
            }
            guard isPacked else { continue }
            let sizeBytes: Int64 = await draft.partBytes
            let listing: (path: String, entries: [ImageTree.Entry]) = try await draft.listLayer()
            try tree.add(listing.entries)
            packed.append((listing.path, sizeBytes))
        }
        try await extract(try tree.files(in: isImage ? "models" : ""), from: packed)
        guard await draft.hasFiles else {
            throw ModelFailure.invalid(
                isImage ? "the image has no files in /models" : "it has no files")
        }
    }

    /// Only the last layer decides which files there are, so none is unpacked before all are listed.
    private func extract(
        _ files: [(name: String, origin: ImageTree.Origin)],
        from layers: [(path: String, sizeBytes: Int64)]
    ) async throws {
        var firstNames: [[Int: String]] = layers.map { _ in [:] }
        var copies: [(original: String, name: String)] = []
        for (name, origin) in files {
            if let original = firstNames[origin.layer][origin.entry] {
                copies.append((original, name))
            } else {
                firstNames[origin.layer][origin.entry] = name
            }
        }
        for (layer, names) in zip(layers, firstNames) {
            try await draft.beginLayer(at: layer.path, names: names)
            while let piece = try await draft.nextOfLayer() { try await keep(piece) }
            try await cache.account(-Int(layer.sizeBytes), for: volume)
        }
        for (original, name) in copies { try await draft.copy(original, to: name) }
    }
}

/// The manifests and the tokens of a registry.
extension SourceClient {
    private static let manifestTypes: String = [
        "oci.image.manifest.v1", "oci.image.index.v1", "docker.distribution.manifest.v2",
        "docker.distribution.manifest.list.v2",
    ].map { "application/vnd.\($0)+json" }.joined(separator: ", ")

    fileprivate static func escapedDigest(_ text: String) -> String {
        ObjectClient.escaped(text).replacing("%3A", with: ":")
    }

    func manifest(
        _ reference: String, of image: ImageReference, _ headers: inout [HTTPHeader]
    )
        async throws -> (json: JSON, digest: String)
    {
        let address: String = image.address + "/manifests/" + Self.escapedDigest(reference)
        let accept: HTTPHeader = HTTPHeader("Accept", Self.manifestTypes)
        var answer: HTTPAnswer = try await get(address, headers + [accept])
        if answer.status == 401, let challenge = answer.header("www-authenticate") {
            headers = try await authorize(challenge, image)
            answer = try await get(address, headers + [accept])
        }
        guard answer.status != 401, answer.status != 403 else {
            throw ModelFailure.unavailable(
                "HTTP \(answer.status): the repository does not exist, or needs a pull Secret that may read it"
            )
        }
        guard answer.status == 200 else { throw ModelFailure.answer(status: answer.status) }
        let body: Bytes = try await answer.body(bytesMax: 4 << 20)
        var digest: Digest = Digest()
        digest.update(body)
        guard !reference.contains(":") || reference == "sha256:" + digest.text,
            let json = try? JSON(parsing: body)
        else { throw ModelFailure.invalid("the registry sent another manifest than \(reference)") }
        return (json, "sha256:" + digest.text)
    }

    private func authorize(_ challenge: String, _ image: ImageReference) async throws
        -> [HTTPHeader]
    {
        // A parser's message could quote a password.
        let configuration: JSON? = access.secret[".dockerconfigjson"].flatMap {
            try? JSON(parsing: $0)
        }
        let pair: String? =
            configuration.flatMap(image.credentials)
            ?? access["username"].map { Base64.encode("\($0):\(access["password"] ?? "")".utf8) }
        let basic: [HTTPHeader] =
            pair.flatMap { $0.isHeaderValue ? [HTTPHeader("Authorization", "Basic " + $0)] : nil }
            ?? []
        func parameter(_ name: String) -> String? {
            challenge.firstRange(of: name + "=\"").map {
                String(challenge[$0.upperBound...].prefix { $0 != "\"" })
            }
        }
        guard challenge.lowercased().hasPrefix("bearer"), let realm = parameter("realm") else {
            return basic
        }
        guard realm.hasPrefix("https://") || image.address.hasPrefix("http://") else {
            throw ModelFailure.invalid("the registry asks for credentials without TLS")
        }
        var query: String = "scope=" + ObjectClient.escaped("repository:\(image.repository):pull")
        if let service = parameter("service") {
            query += "&service=" + ObjectClient.escaped(service)
        }
        let granted: JSON = try await json(realm + (realm.contains("?") ? "&" : "?") + query, basic)
            .json
        let token: String? = (granted["token"] ?? granted["access_token"]).stringValue
        return token.flatMap { $0.isHeaderValue ? [.bearer($0)] : nil } ?? []
    }
}
