internal import Glibc
internal import HTTPClient
internal import HostSystem
package import Primitives

/// A blocking S3 client for one thread at a time. It keeps its connection open, and retries
/// transient failures with exponential back-off.
package final class S3Client {
    private static let responseBytesMax: Int = 16 << 20

    private var configuration: S3Configuration
    private let connection: HTTPConnection
    private let isStopped: () -> Bool

    /// - Parameter isStopped: polled at least once a second; true fails the call with `.stopped`.
    package init(_ configuration: S3Configuration, isStopped: @escaping () -> Bool = { false }) {
        self.configuration = configuration
        self.isStopped = isStopped
        connection = HTTPConnection(configuration.identity)
    }

    /// All objects whose keys start with `prefix` and sort after `after`, from all pages.
    /// - Parameter isRecursive: false leaves out keys with a `/` behind the prefix.
    package func list(
        bucket: String, prefix: String, after: String? = nil, isRecursive: Bool = true
    ) throws(S3Error) -> [S3Object] {
        var query: [String: String] = ["list-type": "2", "prefix": prefix]
        query["start-after"] = after
        if !isRecursive { query["delimiter"] = "/" }
        var objects: [S3Object] = []
        var tokens: Set<String> = []
        while true {
            let body: Bytes = try send("GET", S3Location(bucket: bucket, key: ""), query).body
            guard let page = XMLFragment(body[...]).elements("ListBucketResult").first else {
                throw .malformed("the listing has no ListBucketResult")
            }
            for entry in page.elements("Contents") {
                guard let key = entry["Key"], let size = Int(entry["Size"] ?? "") else {
                    throw .malformed("a listed object has no key or size")
                }
                objects.append(
                    S3Object(
                        key: key, size: size, etag: entry["ETag"] ?? "",
                        lastModified: entry["LastModified"] ?? ""))
            }
            guard page["IsTruncated"] == "true" else { return objects }
            guard let token = page["NextContinuationToken"], tokens.insert(token).inserted else {
                throw .malformed("a truncated listing has no new continuation token")
            }
            query["continuation-token"] = token
        }
    }

    /// Nil if the object does not exist.
    package func head(_ location: S3Location) throws(S3Error) -> S3Object? {
        let head: HTTPHead
        do {
            head = try send("HEAD", location).head
        } catch {
            if error.isNotFound { return nil }
            throw error
        }
        guard let size = Int(head["content-length"] ?? "") else {
            throw .malformed("no Content-Length")
        }
        return S3Object(key: location.key, size: size, etag: head["etag"] ?? "")
    }

    /// Streams an object, or up to `count` bytes of it. A cut connection resumes where it ended,
    /// on the same version of the object, so each byte is delivered once.
    /// - Parameter onPiece: returns false to cancel.
    package func get(
        _ location: S3Location, from offset: Int = 0, count: Int? = nil,
        onPiece: @escaping (Bytes) -> Bool
    ) throws(S3Error) {
        var position: Int = offset
        var etag: String?
        var failures: Int = 0
        while count.map({ position < offset + $0 }) ?? true {
            let start: Int = position
            let isRanged: Bool = start > 0 || count != nil
            var headers: [HTTPHeader] = etag.map { [HTTPHeader("if-match", $0)] } ?? []
            let last: String = count.map { String(offset + $0 - 1) } ?? ""
            if isRanged { headers.append(HTTPHeader("range", "bytes=\(start)-\(last)")) }
            // A server may ignore the range and send everything.
            var unwanted: Int?
            do {
                _ = try attempt("GET", location, [:], headers, nil) { head, piece in
                    if etag == nil, head["etag"]?.hasPrefix("W/") == false { etag = head["etag"] }
                    let skipped: Int = min(
                        piece.count, unwanted ?? (head.status == 206 ? 0 : start))
                    unwanted = (unwanted ?? (head.status == 206 ? 0 : start)) - skipped
                    let room: Int = count.map { offset + $0 - position } ?? .max
                    let taken: Int = min(room, piece.count - skipped)
                    position += taken
                    guard taken > 0 else { return true }
                    return onPiece(
                        taken == piece.count ? piece : Bytes(piece[skipped..<skipped + taken]))
                }
                return
            } catch {
                // The range starts at the end of the object.
                if case .response(416, _, _) = error { return }
                failures = position > start ? 1 : failures + 1
                try backOff(after: error, failures)
            }
        }
    }

    /// Stores an object of at most 5 GiB in one request; see `S3Upload` for streams.
    package func put(_ location: S3Location, _ body: Bytes) throws(S3Error) {
        _ = try send("PUT", location, body: body)
    }

    /// No error if the object does not exist.
    package func delete(_ location: S3Location) throws(S3Error) {
        do {
            _ = try send("DELETE", location)
        } catch {
            if !error.isNotFound { throw error }
        }
    }

    /// Sends a request until it succeeds, and collects the response.
    func send(
        _ method: String, _ location: S3Location, _ query: [String: String] = [:],
        body: Bytes? = nil
    ) throws(S3Error) -> (head: HTTPHead, body: Bytes) {
        var failures: Int = 0
        while true {
            var response: Bytes = []
            do throws(S3Error) {
                let head: HTTPHead = try attempt(method, location, query, [], body) { _, piece in
                    response += piece
                    return response.count <= Self.responseBytesMax
                }
                // Completing a multipart upload can fail after status 200 was sent.
                if method == "POST", !XMLFragment(response[...]).elements("Error").isEmpty {
                    throw Self.error(head, response)
                }
                return (head, response)
            } catch {
                guard response.count <= Self.responseBytesMax else {
                    throw .transport(.tooLarge(bytesMax: Self.responseBytesMax))
                }
                failures += 1
                try backOff(after: error, failures)
            }
        }
    }

    /// One request, repeated once if the service names another region for the bucket.
    private func attempt(
        _ method: String, _ location: S3Location, _ query: [String: String],
        _ headers: [HTTPHeader], _ body: Bytes?, followsRegion: Bool = true,
        onPiece: @escaping (HTTPHead, Bytes) -> Bool
    ) throws(S3Error) -> HTTPHead {
        let request: HTTPRequest = try request(method, location, query, headers, body)
        var head: HTTPHead?
        var refusal: Bytes = []
        do {
            try connection.perform(
                request, isStopped: isStopped, onHead: { head = $0 },
                onPiece: { piece in
                    if let head, (200..<300).contains(head.status) { return onPiece(head, piece) }
                    if refusal.count < 64 << 10 { refusal += piece }
                    return true
                })
        } catch {
            throw error == .stopped ? .stopped : .transport(error)
        }
        guard let head else { throw .malformed("no status line") }
        if (200..<300).contains(head.status) { return head }
        if followsRegion, [301, 307, 400].contains(head.status),
            let region = head["x-amz-bucket-region"] ?? XMLFragment(refusal[...])["Region"],
            region != configuration.region
        {
            configuration.region = region
            return try attempt(
                method, location, query, headers, body, followsRegion: false, onPiece: onPiece)
        }
        throw Self.error(head, refusal)
    }

    private func request(
        _ method: String, _ location: S3Location, _ query: [String: String],
        _ extra: [HTTPHeader], _ body: Bytes?
    ) throws(S3Error) -> HTTPRequest {
        let (scheme, host, path): (String, String, String) = try configuration.address(of: location)
        let text: String = Signature.canonical(query)
        var headers: [HTTPHeader] = extra + [HTTPHeader("host", host)]
        if body != nil { headers.append(HTTPHeader("content-type", "application/octet-stream")) }
        if method == "PUT", let sum = body.flatMap(contentMD5) {
            headers.append(HTTPHeader("content-md5", sum))
        }
        if let credentials = try configuration.role?.credentials(configuration.identity)
            ?? configuration.credentials
        {
            let signature: Signature = Signature(
                credentials: credentials, region: configuration.region,
                unixSeconds: HostClock.unixSeconds)
            headers = signature.sign(
                method, path: path, query: text, headers: headers,
                payloadHash: Signature.hash(body ?? []))
        }
        var request: HTTPRequest = HTTPRequest(
            method, "\(scheme)://\(host)\(path)" + (text.isEmpty ? "" : "?\(text)"),
            headers: headers, body: body)
        request.stallTimeout = configuration.stallTimeout
        request.keepsPath = true
        return request
    }

    /// Waits before the next attempt, or throws `error` if there is to be none.
    private func backOff(after error: S3Error, _ failures: Int) throws(S3Error) {
        // With a wrong clock, a role's credentials expire before they seem to.
        if case .response(_, "ExpiredToken", _) = error, let role = configuration.role,
            failures == 1
        {
            return role.forget()
        }
        var attemptsMax: Int = configuration.attemptsMax
        if case .transport = error {
            attemptsMax = min(attemptsMax, configuration.silentAttemptsMax)
        }
        guard error.isTransient, failures < attemptsMax else { throw error }
        let backoff = Backoff(first: configuration.backoff, longest: .seconds(20))
        let end: ContinuousClock.Instant =
            .now + backoff.delay(retry: failures - 1, jitter: .random(in: 0...1))
        while ContinuousClock.now < end {
            guard !isStopped() else { throw .stopped }
            usleep(10_000)
        }
    }

    private static func error(_ head: HTTPHead, _ body: Bytes) -> S3Error {
        let document: XMLFragment = XMLFragment(body[...])
        func line(_ name: String) -> String {
            let scalars: [Unicode.Scalar] = (document[name] ?? "").unicodeScalars
                .filter { $0.properties.generalCategory != .control }
            return String(String.UnicodeScalarView(scalars.prefix(300)))
        }
        return .response(status: head.status, code: line("Code"), message: line("Message"))
    }
}
