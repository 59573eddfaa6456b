package import APIClient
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
    /// Of the Services that the Secret's endpoints name, by host.
    package var serviceAddresses: [String: String] = [:]
    /// The way to the servers, which have the uploads.
    package var api: (any APITransport)?
    /// The variables of the pod that downloads, which may name its role. Never those of a node.
    package var podVariables: [String: String] = [:]

    package init() {}

    var identity: HTTPIdentity {
        var identity: HTTPIdentity = HTTPIdentity(
            authorities: secret["ca.crt"].map { Bytes($0.utf8) })
        (identity.addressFilter, identity.addresses) = (addressFilter, serviceAddresses)
        return identity
    }

    /// Without the line break that `echo` leaves in many Secrets.
    subscript(key: String) -> String? {
        secret[key]?.split(whereSeparator: \.isNewline).first.map(String.init)
    }
}

/// One attempt to bring a model from its source into a draft.
struct ModelDownload {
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
        case .upload(let model): try await download(upload: model)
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

    var source: SourceClient {
        SourceClient(volume: volume, access: access, web: web, activity: draft.activity)
    }

    /// Repeats a download with a new token or address when the old one has expired. It goes on where it
    /// broke off.
    /// - Parameter attempt: is told whether to renew them.
    func renewing(after statuses: Set<Int>, _ attempt: (_ renews: Bool) async throws -> Void)
        async throws
    {
        var reached: Int64?
        while true {
            do {
                return try await attempt(reached != nil)
            } catch ModelFailure.answer(let status) where statuses.contains(status) {
                let written: Int64 = await draft.abandonPart()
                try await cache.account(-Int(written), for: volume)
                guard written > reached ?? -1 else { throw ModelFailure.answer(status: status) }
                reached = written
            }
        }
    }

    /// Continues where a connection or an earlier attempt broke off, if the content is known to be
    /// the same: by the server's validator, or by a digest that will be checked.
    /// - Parameter size: from a list of files, whose sum the cache expects already.
    func download(
        _ address: String, headers: [HTTPHeader], to name: String, pin: String?, size: Int64? = nil,
        hashesAsGit: Bool = false, sumsCRC: Bool = false
    ) async throws {
        var (offset, validator): (Int64, String) = try await draft.open(
            name, gitSize: hashesAsGit ? size : nil, sumsCRC: sumsCRC)
        try await cache.account(Int(offset), for: volume)
        var mayResume: Bool = pin == nil || pin == validator
        var maySplit: Bool = true
        while !mayResume || pin == nil || offset != size {
            var asked: [HTTPHeader] = headers
            let resumes: Bool = mayResume && offset > 0
            if resumes { asked.append(HTTPHeader("Range", "bytes=\(offset)-")) }
            if resumes, pin == nil { asked.append(HTTPHeader("If-Range", validator)) }
            let answer: HTTPAnswer = try await source.get(address, asked)
            defer { answer.close() }
            if answer.status == 200 {
                let tag: String? = answer.header("etag").flatMap { $0.hasPrefix("W/") ? nil : $0 }
                validator = pin ?? tag ?? answer.header("last-modified") ?? ""
                try await draft.restart(validator: validator)
                try await cache.account(-Int(offset), for: volume)
                (offset, mayResume) = (0, true)
            } else if !resumes || (answer.status != 206 && answer.status != 416) {
                throw SourceClient.refusal(answer)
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

    /// - Parameter sizeBytes: what the list of files says of the one that was just written.
    func checkSize(_ sizeBytes: Int64, of name: String) async throws {
        let found: Int64 = await draft.partBytes
        guard found != sizeBytes else { return }
        throw ModelFailure.invalid(
            "\(GoText.quoted(name)) has \(found) bytes, and is listed with \(sizeBytes)")
    }

    // MARK: The Hugging Face hub

    /// Resolves the revision once, so that all files are of one commit.
    private func download(_ repository: String, at revision: String) async throws {
        let (hub, headers): (String, [HTTPHeader]) = try source.hub()
        let api: String = "\(hub)/api/models/\(Self.escaped(repository))"
        let commit: String = ObjectClient.escaped(
            try await source.commit(of: repository, at: revision))
        var all: [HubFile] = []
        var next: String? = "\(api)/tree/\(commit)?recursive=true"
        var visited: Set<String> = []
        while let address = next {
            guard visited.insert(address).inserted, visited.count < 2_000 else {
                throw ModelFailure.unavailable("the hub's file list has too many pages")
            }
            let listing: (json: JSON, next: String?) = try await source.page(address, headers)
            all += try HubFile.all(in: listing.json)
            // A mirror's link may name the origin, and the token goes nowhere but to the hub.
            next = listing.next.map { "\(api)/tree/\(commit)" + $0.drop { $0 != "?" } }
        }
        let files: [HubFile] = try ModelFiles.select(all, by: volume.include, name: \.path)
        try await downloadAll(files, size: \.sizeBytes) { lane, file in
            let address: String =
                "\(hub)/\(Self.escaped(repository))/resolve/\(commit)/\(Self.escaped(file.path))"
            // The hub counts each request for that address against a limit, and its CDN does not.
            try await lane.renewing(after: [403, 410]) { _ in
                let (place, sent): (String, [HTTPHeader]) =
                    file.sizeBytes < Self.splitBytesMin
                    ? (address, headers) : try await lane.source.locate(address, headers)
                try await lane.download(
                    place, headers: sent, to: file.path, pin: file.digest, size: file.sizeBytes,
                    hashesAsGit: !file.isLarge)
            }
            let found: String = await lane.draft.digest
            guard found == file.digest else {
                throw ModelFailure.invalid(
                    "\(file.path) does not have the hub's hash: expected \(file.digest), found \(found)"
                )
            }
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
