internal import APIClient
package import ClusterRecords
internal import HTTPClient
internal import Primitives
package import ResourceModel

/// `--join URL --token TOKEN`: a new machine's first requests.
package struct JoinClient: Sendable {
    package static let missingToken: String =
        "--join needs --token; create one with: keelson token create"

    /// `https://HOST:PORT`.
    package let url: String
    package let host: String
    package let port: Int
    /// For how long a server that is down or has no quorum is tried.
    package var retryTime: Duration = .seconds(60)
    /// Nil on a machine that has joined, and has been started without one.
    private let token: JoinToken?

    /// The part of the token that is no secret.
    package var tokenID: String? { token?.id }

    package init(url given: String, token: String?) throws(JoinError) {
        let place: Substring = given.trimmingPrefix("https://").dropLast(
            given.hasSuffix("/") ? 1 : 0)
        let parts: [Substring] = place.split(separator: ":", omittingEmptySubsequences: false)
        guard given.hasPrefix("https://"), parts.count <= 2, !parts[0].isEmpty,
            parts[0].allSatisfy({ $0.isASCII && ($0.isLetter || $0.isNumber || ".-".contains($0)) }
            ),
            let number = parts.count == 2 ? UInt16(parts[1]) : 443
        else {
            throw JoinError("invalid --join \(given.debugDescription): expected https://HOST:PORT")
        }
        host = String(parts[0])
        port = Int(number)
        url = "https://\(host):\(port)"
        if let token { self.token = try JoinToken(token) } else { self.token = nil }
    }

    /// Whether the token is for the cluster of this CA.
    package func pins(_ authority: String) -> Bool {
        JoinToken.hash(authority) == token?.authorityHash
    }

    /// Verifies the cluster by the token's CA hash, then asks to join it.
    /// - Returns: the cluster CA in PEM, and the server's response.
    package func join(
        as role: JoinRole, _ parameters: [(name: String, value: String)], nodeSecret: String? = nil,
        onRetry: (String) -> Void
    ) async throws -> (authority: String, response: JSON) {
        guard let token else { throw JoinError(Self.missingToken) }
        let query: String = ([("role", role.rawValue)] + parameters)
            .map { "\($0.0)=\(ObjectClient.escaped($0.1))" }.joined(separator: "&")
        var headers: [HTTPHeader] = [HTTPHeader(JoinToken.header, token.text)]
        if let nodeSecret { headers.append(HTTPHeader(JoinToken.nodeSecretHeader, nodeSecret)) }
        let deadline: ContinuousClock.Instant = .now + retryTime
        var reported: String?
        while true {
            do throws(APIFailure) {
                let authority: Bytes = try await send(
                    HTTPRequest("GET", url + "/keelson/v1/ca"), HTTPIdentity(trustsAnyone: true))
                let pem: String = String(decoding: authority, as: UTF8.self)
                guard JoinToken.hash(pem) == token.authorityHash else {
                    throw APIFailure.badRequest(
                        "its CA does not match the CA hash in the token; the token is for another "
                            + "cluster, or the connection is intercepted")
                }
                let response: Bytes = try await send(
                    HTTPRequest(
                        "POST", url + "/keelson/v1/join?" + query, headers: headers, body: []),
                    HTTPIdentity(authorities: authority))
                return (pem, (try? JSON(parsing: response)) ?? .null)
            } catch {
                guard error.code >= 500 || error.code == 429, .now < deadline else {
                    throw JoinError("cannot join \(url): \(error.message)")
                }
                if reported != error.message { onRetry(error.message) }
                reported = error.message
            }
            try await Task.sleep(for: .milliseconds(500))
        }
    }

    private func send(_ request: HTTPRequest, _ identity: HTTPIdentity) async throws(APIFailure)
        -> Bytes
    {
        var request: HTTPRequest = request
        request.timeout = .seconds(30)
        // A node's proxy is for registries. Nodes need a direct way to each other in any case.
        request.proxy = ""
        let status: Int
        let body: Bytes
        do throws(HTTPFailure) {
            let answer: HTTPAnswer = try await HTTPConnectionPool(identity).send(request)
            status = answer.status
            body = try await answer.body(bytesMax: 1 << 20)
        } catch {
            guard case .untrusted = error else { throw .serviceUnavailable(error.description) }
            throw .badRequest("\(error); start that server with --tls-san \(host)")
        }
        guard status != 200 else { return body }
        throw APIFailure(status: (try? JSON(parsing: body)) ?? .null)
            ?? APIFailure(status, .unknown, "it is not a Keelson server (HTTP \(status))")
    }
}
