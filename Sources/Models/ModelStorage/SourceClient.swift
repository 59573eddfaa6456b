internal import APIClient
internal import HTTPClient
package import ModelKinds
internal import ModelSources
internal import Primitives
internal import ResourceModel

/// Asks the server of a model's source, for a download or for the controller.
package struct SourceClient: Sendable {
    private static let redirectsMax: Int = 5
    /// The hub's limits are for five minutes.
    private static let waitSecondsMax: Int = 330

    let volume: ModelVolume
    let access: ModelAccess
    let web: HTTPConnectionPool
    let activity: DownloadActivity

    /// What a branch of the hub or a tag of a registry is now: a commit, or `sha256:DIGEST`.
    package static func revision(of volume: ModelVolume, _ access: ModelAccess) async throws
        -> String
    {
        let client: SourceClient = SourceClient(
            volume: volume, access: access, web: HTTPConnectionPool(access.identity),
            activity: DownloadActivity())
        var headers: [HTTPHeader] = []
        do {
            switch try ModelPlace(volume) {
            case .hub(let repository, let revision):
                return try await client.commit(of: repository, at: revision)
            case .image(let image):
                return try await client.manifest(image.reference, of: image, &headers).digest
            default: throw ModelFailure.invalid("it has no revisions")
            }
        } catch {
            throw ModelFailure.unavailable(access.redacting("\(error)"))
        }
    }

    /// Waits as a 429 asks, up to three times.
    func get(_ address: String, _ headers: [HTTPHeader], follows: Bool = true) async throws
        -> HTTPAnswer
    {
        var waits: Int = 0
        while true {
            let answer: HTTPAnswer = try await web.send(
                HTTPRequest(
                    "GET", address, headers: headers + [HTTPHeader("User-Agent", "keelson")],
                    redirectsMax: follows ? Self.redirectsMax : 0))
            guard answer.status == 429, waits < 3, let seconds = Self.waitSeconds(answer),
                (0...Self.waitSecondsMax).contains(seconds)
            else { return answer }
            answer.close()
            waits += 1
            activity.changeBusy(by: 1)
            defer { activity.changeBusy(by: -1) }
            try await Task.sleep(for: .seconds(seconds))
        }
    }

    /// From `Retry-After`, or from the hub's `RateLimit: "api";r=0;t=SECONDS`.
    private static func waitSeconds(_ answer: HTTPAnswer) -> Int? {
        let reset: Substring? = answer.header("ratelimit")?.split {
            $0 == ";" || $0 == "," || $0 == " "
        }
        .first { $0.hasPrefix("t=") }
        return answer.header("retry-after").flatMap { Int($0) }
            ?? reset.flatMap { Int($0.dropFirst(2)) }
    }

    func json(_ address: String, _ headers: [HTTPHeader]) async throws -> (status: Int, json: JSON)
    {
        let answer: HTTPAnswer = try await get(address, headers)
        defer { activity.note() }
        return (answer.status, try await answer.json())
    }

    /// Where an address redirects to, and the headers that may go there. Any other response is left to
    /// the download.
    func locate(_ address: String, _ headers: [HTTPHeader]) async throws -> (String, [HTTPHeader]) {
        let origin: String = RedactedURL(address).scheme + RedactedURL(address).authority
        var place: String = address
        for _ in 0..<Self.redirectsMax {
            let answer: HTTPAnswer = try await get(
                place, headers + [HTTPHeader("Range", "bytes=0-0")], follows: false)
            defer { answer.close() }
            guard (301...308).contains(answer.status), let next = answer.header("location"),
                next.isHeaderValue, !next.contains(" ")
            else { break }
            if next.hasPrefix("https://") || next.hasPrefix("http://") {
                guard BytePath(next).starts(with: origin + "/") else { return (next, []) }
                place = next
            } else if BytePath(next).isAbsolute, !BytePath(next).starts(with: "//") {
                place = origin + next
            } else {
                break
            }
        }
        return (place, headers)
    }

    // MARK: The Hugging Face hub

    func hub() throws(ModelFailure) -> (address: String, headers: [HTTPHeader]) {
        let token: String? = access["HF_TOKEN"] ?? access["token"]
        guard token != nil || volume.secretName.isEmpty || access["HF_ENDPOINT"] != nil else {
            throw .unavailable("Secret \(volume.secretName) has no key HF_TOKEN")
        }
        return (
            ModelDownload.withoutTrailingSlashes(access["HF_ENDPOINT"] ?? ModelCache.defaultHub),
            token.map { [.bearer($0)] } ?? []
        )
    }

    func commit(of repository: String, at revision: String) async throws -> String {
        if revision.utf8.count == 40, revision.allSatisfy(\.isHexDigit) { return revision }
        let (hub, headers): (String, [HTTPHeader]) = try hub()
        let address: String =
            "\(hub)/api/models/\(ModelDownload.escaped(repository))/revision/\(ObjectClient.escaped(revision))"
        guard let commit = try await page(address, headers).json["sha"].stringValue else {
            throw ModelFailure.unavailable("the hub names no commit for revision \(revision)")
        }
        return commit
    }

    func page(_ address: String, _ headers: [HTTPHeader]) async throws -> (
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
    static func refusal(_ answer: HTTPAnswer) -> ModelFailure {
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
}
