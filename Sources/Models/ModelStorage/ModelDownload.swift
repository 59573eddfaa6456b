internal import APIClient
package import HTTPClient
internal import ModelKinds
internal import ModelSources
internal import Primitives
internal import ResourceModel

/// What a pod brings to the download of its model.
package struct ModelAccess: Sendable {
    /// The entries of the model's Secret.
    package var secret: [String: String] = [:]
    /// Where the volume of a `pvc://` claim is on this node.
    package var claimDirectory: String?
    /// Where the node may connect for the pod; nil for anywhere.
    package var addressFilter: AddressFilter?
    /// Whether the pod must not get what the node has fetched for other namespaces.
    package var isConfined: Bool = false

    package init() {}

    var identity: HTTPIdentity {
        var identity: HTTPIdentity = HTTPIdentity(
            authorities: secret["ca.crt"].map { Bytes($0.utf8) })
        identity.addressFilter = addressFilter
        return identity
    }

    /// Without the line break that `echo` leaves in many Secrets.
    subscript(key: String) -> String? {
        secret[key]?.split(whereSeparator: \.isNewline).first.map(String.init)
    }
}

/// One attempt to bring a model from its source into a draft.
struct ModelDownload {
    private static let redirectsMax: Int = 5

    let volume: ModelVolume
    let access: ModelAccess
    let draft: ModelDraft
    let web: HTTPConnectionPool
    let cache: ModelCache

    func run() async throws {
        switch try ModelPlace(volume) {
        case .inline(let bytes): try await keep(bytes)
        case .file(let path): try await copy(ModelFile(path))
        case .claim(let path):
            guard let root = access.claimDirectory else {
                throw ModelFailure.unavailable("the claim has no volume on this node")
            }
            try await copy(ModelFile(path.isEmpty ? root : root + "/" + path, within: root))
        case .web(let address):
            let pin: String? = volume.sha256.isEmpty ? nil : volume.sha256
            try await download(address, headers: try webCredentials(), to: "", pin: pin)
        case .hub(let repository, let revision): try await download(repository, at: revision)
        case .bucket(let bucket, let key): try await downloadFromS3(bucket: bucket, key: key)
        }
    }

    /// Writes a piece once there is room for it.
    func keep(_ piece: Bytes) async throws {
        try await cache.account(piece.count, for: volume)
        try await draft.write(piece)
    }

    private func copy(_ source: ModelFile) async throws {
        guard let all = try await source.list() else {
            try await cache.expect(try await source.open(), for: volume)
            try refusePatterns()
            while let piece = try await source.next() { try await keep(piece) }
            return
        }
        let files: [(name: String, sizeBytes: Int64)] = try ModelFiles.select(
            all, by: volume.include, name: \.name)
        try await cache.expect(files.reduce(0) { $0 &+ $1.sizeBytes }, for: volume)
        for file in files {
            try await source.open(file.name)
            try await draft.open(file.name)
            while let piece = try await source.next() { try await keep(piece) }
        }
    }

    func refusePatterns() throws(ModelFailure) {
        guard volume.include.isEmpty else {
            throw .invalid("`include` needs a directory, not one file")
        }
    }

    // MARK: HTTP

    private func webCredentials() throws(ModelFailure) -> [HTTPHeader] {
        if let token = access["token"] { return [.bearer(token)] }
        if let user = access["username"] {
            let pair: String = Base64.encode("\(user):\(access["password"] ?? "")".utf8)
            return [HTTPHeader("Authorization", "Basic " + pair)]
        }
        guard volume.secretName.isEmpty || access["ca.crt"] != nil else {
            throw .unavailable("Secret \(volume.secretName) has no key token, username or ca.crt")
        }
        return []
    }

    private func get(_ address: String, _ headers: [HTTPHeader]) async throws -> HTTPAnswer {
        try await web.send(
            HTTPRequest(
                "GET", address, headers: headers + [HTTPHeader("User-Agent", "keelson")],
                redirectsMax: Self.redirectsMax))
    }

    /// Continues where a connection or an earlier attempt broke off, if the content is known to be
    /// the same: by the server's validator, or by a digest that will be checked.
    private func download(
        _ address: String, headers: [HTTPHeader], to name: String, pin: String?,
        file: HubFile? = nil
    ) async throws {
        var (offset, validator): (Int64, String) = try await draft.open(
            name, gitSize: file?.isLarge == false ? file?.sizeBytes : nil)
        try await cache.account(Int(offset), for: volume)
        var mayResume: Bool = pin == nil || pin == validator
        while !mayResume || offset != file?.sizeBytes {
            var asked: [HTTPHeader] = headers
            let resumes: Bool = mayResume && offset > 0
            if resumes { asked.append(HTTPHeader("Range", "bytes=\(offset)-")) }
            if resumes, pin == nil { asked.append(HTTPHeader("If-Range", validator)) }
            let answer: HTTPAnswer = try await get(address, asked)
            defer { answer.close() }
            if answer.status == 200 {
                let tag: String? = answer.header("etag").flatMap { $0.hasPrefix("W/") ? nil : $0 }
                validator = pin ?? tag ?? answer.header("last-modified") ?? ""
                try await draft.restart(validator: validator)
                try await cache.account(-Int(offset), for: volume)
                (offset, mayResume) = (0, true)
            } else if !resumes || (answer.status != 206 && answer.status != 416) {
                throw ModelFailure.answer(status: answer.status)
            } else if answer.header("content-range")?.hasPrefix("bytes \(offset)-") != true {
                mayResume = false
                continue
            }
            if file == nil, let size = answer.header("content-length").flatMap({ Int64($0) }) {
                try await cache.expect(offset + min(size, 1 << 60), for: volume)
            }
            let start: Int64 = offset
            do {
                while let piece = try await answer.next() {
                    try await keep(piece)
                    offset += Int64(piece.count)
                }
                return
            } catch HTTPFailure.lost(let reason) {
                // A server that starts over each time would be asked for ever.
                let hasGained: Bool = offset > start && (start > 0 || !resumes)
                guard hasGained, !validator.isEmpty else { throw HTTPFailure.lost(reason) }
            }
        }
    }

    // MARK: The Hugging Face hub

    /// Resolves the revision once, so that all files are of one commit.
    private func download(_ repository: String, at revision: String) async throws {
        var hub: String = access["HF_ENDPOINT"] ?? ModelCache.defaultHub
        while hub.hasSuffix("/") { hub.removeLast() }
        let token: String? = access["HF_TOKEN"] ?? access["token"]
        guard token != nil || volume.secretName.isEmpty || access["HF_ENDPOINT"] != nil else {
            throw ModelFailure.unavailable("Secret \(volume.secretName) has no key HF_TOKEN")
        }
        let headers: [HTTPHeader] = token.map { [.bearer($0)] } ?? []
        let api: String = "\(hub)/api/models/\(Self.escaped(repository))"
        let facts: JSON = try await page(
            api + "/revision/" + ObjectClient.escaped(revision), headers
        ).json
        guard let commit = facts["sha"].stringValue.map(ObjectClient.escaped) else {
            throw ModelFailure.unavailable("the hub names no commit for revision \(revision)")
        }
        var all: [HubFile] = []
        var next: String? = "\(api)/tree/\(commit)?recursive=true"
        var visited: Set<String> = []
        while let address = next {
            // The token goes nowhere but to the hub.
            guard BytePath(address).starts(with: hub + "/"), visited.insert(address).inserted,
                visited.count < 2_000
            else {
                throw ModelFailure.unavailable("the hub's file list leads elsewhere or never ends")
            }
            let listing: (json: JSON, next: String?) = try await page(address, headers)
            all += try HubFile.all(in: listing.json)
            next = listing.next
        }
        let files: [HubFile] = try ModelFiles.select(all, by: volume.include, name: \.path)
        try await cache.expect(files.reduce(0) { $0 + $1.sizeBytes }, for: volume)
        for file in files {
            try await download(
                "\(hub)/\(Self.escaped(repository))/resolve/\(commit)/\(Self.escaped(file.path))",
                headers: headers, to: file.path, pin: file.digest, file: file)
            let found: String = await draft.digest
            guard found == file.digest else {
                throw ModelFailure.invalid(
                    "\(file.path) does not have the hub's hash: expected \(file.digest), found \(found)"
                )
            }
        }
    }

    private func page(_ address: String, _ headers: [HTTPHeader]) async throws -> (
        json: JSON, next: String?
    ) {
        let answer: HTTPAnswer = try await get(address, headers)
        defer { answer.close() }
        guard answer.status != 401, answer.status != 403 else {
            throw ModelFailure.unavailable(
                "\(ModelFailure.answer(status: answer.status)): the repository does not exist, or "
                    + "needs a Secret with an HF_TOKEN that may read it")
        }
        guard answer.status == 200 else { throw ModelFailure.answer(status: answer.status) }
        let link: Substring? = answer.header("link")?.split(separator: "<")
            .first { $0.contains("rel=\"next\"") }?.prefix { $0 != ">" }
        let body: Bytes = try await answer.body(bytesMax: 64 << 20)
        return ((try? JSON(parsing: body)) ?? .null, link.map(String.init))
    }

    private static func escaped(_ path: String) -> String {
        BytePath(path).components.map(ObjectClient.escaped).joined(separator: "/")
    }
}
