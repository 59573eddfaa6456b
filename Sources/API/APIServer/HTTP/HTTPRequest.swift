package import Primitives
package import Transport

/// A complete request, decoded as far as HTTP goes.
package struct HTTPRequest: Sendable {
    /// In capitals.
    package var method: String
    /// The path's segments, decoded, without empty ones.
    package var segments: [String]
    /// What is behind `?`.
    package var query: QueryParameters
    /// Names in lower case.
    var headers: [(name: String, value: String)]
    /// The body, unpacked.
    package var body: Bytes = []
    /// The client's certificate in DER; verified.
    package var peerCertificate: Bytes?
    /// The client presented a certificate that failed verification.
    var hasInvalidCertificate = false

    /// Path and query as they were sent.
    package let target: String
    /// Known only if requests are audited.
    package var sourceAddress: String?
    /// Whom its credentials named when it arrived; `Authenticator` has the last word.
    var sender: UserInfo?

    /// Decodes a head.
    package init(_ head: RequestHead, peerCertificate: Bytes?) throws(MalformedTarget) {
        method = head.method
        target = head.target
        segments = []
        for part in BytePath(head.path).components {
            segments.append(try QueryParameters.decoded(part[...]))
        }
        query = try QueryParameters(head.query)
        headers = head.headers
        self.peerCertificate = peerCertificate
        if method == "GET" { try readWatchPath() }
    }

    /// Turns the older form `/api/v1/watch/RESOURCE[/NAME]` into a list with `watch=true`.
    private mutating func readWatchPath() throws(MalformedTarget) {
        let place: Int = segments.first == "api" ? 2 : 3
        guard segments.count > place + 1, segments[place] == "watch" else { return }
        var plain: [String] = segments
        plain.remove(at: place)
        guard case .resource(let address) = ResourcePath(plain), address.subresource == nil else { return }
        segments = address.name == nil ? plain : plain.dropLast()
        query.set("watch", "true")
        guard let name = address.name else { return }
        // As a selector's value it would say more.
        guard !name.utf8.contains(where: ",=\\".utf8.contains) else { throw MalformedTarget() }
        query.set("fieldSelector", "metadata.name=" + name)
    }

    /// The path as it is written in messages.
    package var path: String { "/" + segments.joined(separator: "/") }

    /// The first value of a header; the name in lower case.
    package func header(_ name: String) -> String? {
        headers.first { $0.name == name }?.value
    }

    package var bearerToken: String? {
        let parts: [Substring] = header("authorization")?.split(separator: " ", maxSplits: 1) ?? []
        return parts.count == 2 && parts[0].lowercased() == "bearer" ? String(parts[1]) : nil
    }

    /// The media type of the body, without parameters, in lower case; empty if none is given.
    var contentType: String {
        let text = header("content-type") ?? ""
        if text == "application/json" || text == "application/apply-patch+yaml" { return text }
        return text.prefix { $0 != ";" }.lowercased().filter { $0 != " " }
    }
}

/// A complete answer.
package struct Answer: Sendable {
    /// The HTTP status.
    package var status = 200
    /// The media type of the body.
    package var contentType = "application/json"
    /// More headers, names in lower case.
    package var headers: [(name: String, value: String)] = []
    /// The body.
    package var body: Bytes = []

    package init(
        status: Int = 200, contentType: String = "application/json",
        headers: [(name: String, value: String)] = [], body: Bytes = []
    ) {
        self.status = status
        self.contentType = contentType
        self.headers = headers
        self.body = body
    }

    /// Bytes from which on a body is packed for clients that accept gzip.
    static let packedBytesMin = 128 << 10
}

extension Answer {
    /// A page of plain text.
    package static func text(_ text: String, status: Int = 200) -> Answer {
        Answer(
            status: status, contentType: "text/plain; charset=utf-8", body: Bytes(text.utf8))
    }
}
