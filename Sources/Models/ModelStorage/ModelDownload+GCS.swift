internal import APIClient
internal import Certificates
internal import HTTPClient
internal import HostSystem
internal import ModelSources
internal import Primitives
internal import ResourceModel

/// Google Cloud Storage, through its JSON API. The node's own identity is never used.
extension ModelDownload {
    private static let keyNames: [String] = ["gcloud-application-credentials.json", "key.json"]

    private struct Object {
        var name: String
        var key: String
        var sizeBytes: Int64
        var generation: String
        /// Big-endian, in base64. Every object has one, unlike an MD5.
        var crc: String?
        /// It is sent unpacked, so that neither its size nor its checksum applies.
        var isTranscoded: Bool

        init(_ json: JSON, below prefix: String) throws(ModelFailure) {
            key = json["name"].stringValue ?? ""
            name = try ModelFiles.relativePath(
                String(decoding: key.utf8.dropFirst(prefix.utf8.count), as: UTF8.self))
            sizeBytes = json["size"].stringValue.flatMap { Int64($0) } ?? 0
            generation = json["generation"].stringValue ?? ""
            (crc, isTranscoded) = (json["crc32c"].stringValue, json["contentEncoding"] == "gzip")
        }
    }

    /// An object, or else all objects below `KEY/`.
    func downloadFromGCS(bucket: String, key: String) async throws {
        let host: String = access["STORAGE_EMULATOR_HOST"] ?? ModelCache.defaultGCS
        let api: String =
            (host.contains("://") ? "" : "http://") + Self.withoutTrailingSlashes(host)
            + "/storage/v1/b/\(ObjectClient.escaped(bucket))/o"
        let headers: [HTTPHeader] = try await googleCredentials()
        let prefix: String = key.isEmpty || BytePath(key).hasTrailingSlash ? key : key + "/"
        var files: [Object] = []
        if prefix != key {
            let (status, json): (Int, JSON) = try await source.json(
                api + "/" + ObjectClient.escaped(key), headers)
            if status == 200 {
                try refusePatterns()
                files = [try Object(json, below: key)]
            }
        }
        if files.isEmpty {
            files = try ModelFiles.select(
                try await list(api, prefix, headers), by: volume.include, name: \.name)
        }
        let current: Token = Token(headers)
        try await downloadAll(files, size: \.sizeBytes) { lane, file in
            let pin: String? = file.generation.isEmpty ? nil : file.generation
            let version: String = pin.map { "&generation=" + ObjectClient.escaped($0) } ?? ""
            // A token lasts an hour.
            try await lane.renewing(after: headers.isEmpty ? [] : [401]) { renews in
                if renews { await current.set(try await googleCredentials()) }
                try await lane.download(
                    "\(api)/\(ObjectClient.escaped(file.key))?alt=media\(version)",
                    headers: await current.headers, to: file.name, pin: pin, size: file.sizeBytes,
                    sumsCRC: true)
            }
            guard !file.isTranscoded else { return }
            try await lane.checkSize(file.sizeBytes, of: file.key)
            let sum: UInt32 = await lane.draft.partCRC ?? 0
            let found: String = Base64.encode(
                [24, 16, 8, 0].map { UInt8(truncatingIfNeeded: sum >> $0) })
            guard let crc = file.crc, crc != found else { return }
            throw ModelFailure.invalid(
                "\(GoText.quoted(file.key)) does not have the bucket's CRC32C: expected \(crc), found \(found)"
            )
        }
    }

    private actor Token {
        private(set) var headers: [HTTPHeader]

        init(_ headers: [HTTPHeader]) { self.headers = headers }

        func set(_ new: [HTTPHeader]) { headers = new }
    }

    private func list(_ api: String, _ prefix: String, _ headers: [HTTPHeader]) async throws
        -> [Object]
    {
        var files: [Object] = []
        var next: String = ""
        for _ in 0..<2_000 {
            let (status, page): (Int, JSON) = try await source.json(
                api + "?prefix=" + ObjectClient.escaped(prefix) + next, headers)
            guard status != 401, status != 403 else {
                throw ModelFailure.unavailable(
                    headers.isEmpty
                        ? "HTTP \(status): the bucket is not public; give a Secret with \(Self.keyNames[0])"
                        : "HTTP \(status): the service account in Secret \(volume.secretName) may not read it"
                )
            }
            guard status == 200 else { throw ModelFailure.answer(status: status) }
            for item in page["items"].arrayValue ?? []
            where !BytePath(item["name"].stringValue ?? "/").hasTrailingSlash {
                files.append(try Object(item, below: prefix))
            }
            guard let token = page["nextPageToken"].stringValue else {
                guard !files.isEmpty else {
                    throw ModelFailure.unavailable("no such object or prefix")
                }
                return files
            }
            next = "&pageToken=" + ObjectClient.escaped(token)
        }
        throw ModelFailure.unavailable("the bucket's file list has too many pages")
    }

    /// Exchanges a signed assertion for an access token (RFC 7523).
    private func googleCredentials() async throws -> [HTTPHeader] {
        guard let text = Self.keyNames.lazy.compactMap({ access.secret[$0] }).first else {
            guard
                volume.secretName.isEmpty || !volume.uri.hasPrefix("gs:")
                    || access["STORAGE_EMULATOR_HOST"] != nil
            else {
                throw ModelFailure.unavailable(
                    "Secret \(volume.secretName) has no key \(Self.keyNames[0])")
            }
            return []
        }
        func encoded(_ bytes: Bytes) -> String {
            Base64.encode(bytes).replacing("+", with: "-").replacing("/", with: "_").replacing(
                "=", with: "")
        }
        // A parser's message could quote the key.
        let account: JSON? = try? JSON(parsing: String(text.trimmingPrefix("\u{FEFF}")))
        let address: String =
            account["token_uri"].stringValue ?? "https://oauth2.googleapis.com/token"
        let now: Int64 = HostClock.now() / 1_000_000_000
        let claims: JSON = [
            "iss": account["client_email"] ?? "", "aud": .string(address), "iat": .integer(now),
            "exp": .integer(now + 3_600),
            "scope": "https://www.googleapis.com/auth/devstorage.read_only",
        ]
        var head: JSON = ["alg": "RS256", "typ": "JWT"]
        head["kid"] = account["private_key_id"]
        let signed: String = encoded(head.encoded) + "." + encoded(claims.encoded)
        guard let pem = account["private_key"].stringValue,
            let signature = try? RS256.signature(of: Bytes(signed.utf8), key: pem)
        else {
            throw ModelFailure.unavailable(
                "Secret \(volume.secretName) does not hold the JSON key of a service account")
        }
        let form: String =
            "grant_type=urn%3Aietf%3Aparams%3Aoauth%3Agrant-type%3Ajwt-bearer&assertion=\(signed).\(encoded(signature))"
        let answer: HTTPAnswer = try await web.send(
            HTTPRequest(
                "POST", address,
                headers: [HTTPHeader("Content-Type", "application/x-www-form-urlencoded")],
                body: Bytes(form.utf8)))
        guard let token = try await answer.json()["access_token"].stringValue, token.isHeaderValue
        else {
            throw ModelFailure.unavailable(
                "HTTP \(answer.status): the service account key in Secret \(volume.secretName) was not accepted"
            )
        }
        return [.bearer(token)]
    }
}
