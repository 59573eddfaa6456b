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
    package var namespaceUID: String?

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
            try await download(
                address, headers: try access.kserveHeaders(for: address) ?? webCredentials(),
                to: "", pin: pin)
        case .hub(let repository, let revision): try await download(repository, at: revision)
        case .bucket(let bucket, let key): try await downloadFromS3(bucket: bucket, key: key)
        case .googleBucket(let bucket, let key): try await downloadFromGCS(bucket: bucket, key: key)
        case .image(let image): try await download(image)
        case .registry(let uri): try await download(uri)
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

    func get(_ address: String, _ headers: [HTTPHeader]) async throws -> HTTPAnswer {
        try await web.send(
            HTTPRequest(
                "GET", address, headers: headers + [HTTPHeader("User-Agent", "keelson")],
                redirectsMax: Self.redirectsMax))
    }

    func json(_ address: String, _ headers: [HTTPHeader]) async throws -> (status: Int, json: JSON)
    {
        let answer: HTTPAnswer = try await get(address, headers)
        defer { draft.activity.note() }
        return (answer.status, try await answer.json())
    }

    /// Continues where a connection or an earlier attempt broke off, if the content is known to be
    /// the same: by the server's validator, or by a digest that will be checked.
    /// - Parameter size: from a list of files, whose sum the cache expects already.
    func download(
        _ address: String, headers: [HTTPHeader], to name: String, pin: String?, size: Int64? = nil,
        hashesAsGit: Bool = false
    ) async throws {
        var (offset, validator): (Int64, String) = try await draft.open(
            name, gitSize: hashesAsGit ? size : nil)
        try await cache.account(Int(offset), for: volume)
        var mayResume: Bool = pin == nil || pin == validator
        var maySplit: Bool = true
        while !mayResume || pin == nil || offset != size {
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
                throw Self.refusal(answer)
            } else if answer.header("content-range")?.hasPrefix("bytes \(offset)-") != true {
                mayResume = false
                continue
            }
            let left: Int64? = answer.header("content-length").flatMap { Int64($0) }.map {
                min($0, 1 << 60)
            }
            if size == nil, name.isEmpty, let left {
                try await cache.expect(offset + left, for: volume)
            }
            if maySplit, let left, left >= Self.splitBytesMin, !validator.isEmpty,
                answer.header("content-encoding") == nil,
                answer.status == 206 || answer.header("accept-ranges") == "bytes"
            {
                answer.close()
                let total: Int64 = offset + left
                let same: [HTTPHeader] =
                    headers + (pin == nil ? [HTTPHeader("If-Range", validator)] : [])
                do {
                    return try await copyRanges(from: &offset, to: total) {
                        try await range(address, same, $0, $1, of: total)
                    }
                } catch ModelFailure.answer, is HTTPFailure {
                    // The server may allow fewer connections. One goes on from here.
                    maySplit = false
                    continue
                }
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
        let hub: String = Self.withoutTrailingSlashes(
            access["HF_ENDPOINT"] ?? ModelCache.defaultHub)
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
            guard visited.insert(address).inserted, visited.count < 2_000 else {
                throw ModelFailure.unavailable("the hub's file list never ends")
            }
            let listing: (json: JSON, next: String?) = try await page(address, headers)
            all += try HubFile.all(in: listing.json)
            // A mirror's link may name the origin, and the token goes nowhere but to the hub.
            next = listing.next.map { "\(api)/tree/\(commit)" + $0.drop { $0 != "?" } }
        }
        let files: [HubFile] = try ModelFiles.select(all, by: volume.include, name: \.path)
        try await downloadAll(files, size: \.sizeBytes) { lane, file in
            try await lane.download(
                "\(hub)/\(Self.escaped(repository))/resolve/\(commit)/\(Self.escaped(file.path))",
                headers: headers, to: file.path, pin: file.digest, size: file.sizeBytes,
                hashesAsGit: !file.isLarge)
            let found: String = await lane.draft.digest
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
        guard
            answer.status != 401 && answer.status != 403
                || answer.header("x-error-code") == "GatedRepo"
        else {
            throw ModelFailure.unavailable(
                "\(ModelFailure.answer(status: answer.status)): the repository does not exist, or "
                    + "needs a Secret with an HF_TOKEN that may read it")
        }
        guard answer.status == 200 else { throw Self.refusal(answer) }
        let link: Substring? = answer.header("link")?.split(separator: "<")
            .first { $0.contains("rel=\"next\"") }?.prefix { $0 != ">" }
        let body: Bytes = try await answer.body(bytesMax: 64 << 20)
        return ((try? JSON(parsing: body)) ?? .null, link.map(String.init))
    }

    /// The hub names its reason in a header.
    private static func refusal(_ answer: HTTPAnswer) -> ModelFailure {
        let plain: ModelFailure = .answer(status: answer.status)
        switch answer.header("x-error-code") {
        case "GatedRepo":
            return .unavailable(
                "\(plain): the repository is gated; accept its terms on the hub, and name a Secret "
                    + "with an HF_TOKEN of that account")
        case "RevisionNotFound":
            return .unavailable("\(plain): the repository has no such revision")
        default: return plain
        }
    }

    static func withoutTrailingSlashes(_ text: String) -> String {
        String(
            decoding: text.utf8.dropLast(text.utf8.reversed().prefix { $0 == 0x2F }.count),
            as: UTF8.self)
    }

    static func escaped(_ path: String) -> String {
        BytePath(path).components.map(ObjectClient.escaped).joined(separator: "/")
    }
}
