internal import FoundationEssentials
internal import HTTPClient
internal import HostSystem
internal import JSONModel
internal import Primitives
internal import Synchronization

/// A service that gives this process temporary credentials.
package enum S3Role: Sendable, Hashable {
    /// STS's AssumeRoleWithWebIdentity.
    case webIdentity(endpoint: String, role: String, session: String, tokenFile: String)
    /// The agent of ECS, or of EKS Pod Identity.
    case container(url: String, token: String?, tokenFile: String?)
    /// EC2's instance metadata service, version 2.
    case instance(endpoint: String)

    private typealias Grant = (credentials: S3Credentials, expiry: Date)

    /// The prefixes of the variables that choose a role.
    package static let variables: [String] = [
        "AWS_ROLE_", "AWS_WEB_IDENTITY_", "AWS_ENDPOINT_URL_STS", "AWS_CONTAINER_",
        "AWS_EC2_METADATA_",
    ]
    private static let renewalSeconds: Double = 300
    /// Most clients serve one request, so the process keeps the credentials.
    private static let grants: Mutex<[S3Role: Grant]> = Mutex([:])

    /// Nil if the variables choose none.
    init?(_ variable: (String) -> String?, region: String) throws(S3Error) {
        if let file = variable("AWS_WEB_IDENTITY_TOKEN_FILE") {
            guard let role = variable("AWS_ROLE_ARN") else {
                throw .configuration("AWS_WEB_IDENTITY_TOKEN_FILE needs AWS_ROLE_ARN")
            }
            self = .webIdentity(
                endpoint: variable("AWS_ENDPOINT_URL_STS") ?? variable("AWS_ENDPOINT_URL")
                    ?? "https://sts.\(region).amazonaws.com"
                    + (region.hasPrefix("cn-") ? ".cn" : ""),
                role: role, session: variable("AWS_ROLE_SESSION_NAME") ?? "keelson", tokenFile: file
            )
        } else if let url = variable("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI").map({
            "http://169.254.170.2" + $0
        })
            ?? variable("AWS_CONTAINER_CREDENTIALS_FULL_URI")
        {
            guard Self.mayCarryCredentials(url) else {
                throw .configuration(
                    "the container credentials URI must be https, or on loopback or the address of ECS or EKS"
                )
            }
            self = .container(
                url: url, token: variable("AWS_CONTAINER_AUTHORIZATION_TOKEN"),
                tokenFile: variable("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE"))
        } else if variable("AWS_EC2_METADATA_DISABLED")?.lowercased() == "false" {
            let mode: String = variable("AWS_EC2_METADATA_SERVICE_ENDPOINT_MODE") ?? "IPv4"
            let hosts: [String: String] = ["ipv4": "169.254.169.254", "ipv6": "[fd00:ec2::254]"]
            guard let host = hosts[mode.lowercased()] else {
                throw .configuration("AWS_EC2_METADATA_SERVICE_ENDPOINT_MODE must be IPv4 or IPv6")
            }
            var endpoint: String = variable("AWS_EC2_METADATA_SERVICE_ENDPOINT") ?? "http://" + host
            while endpoint.hasSuffix("/") { endpoint.removeLast() }
            self = .instance(endpoint: endpoint)
        } else {
            return nil
        }
    }

    /// The rule of AWS's SDKs: the token and the credentials cross no network in the clear.
    private static func mayCarryCredentials(_ url: String) -> Bool {
        guard url.hasPrefix("http://") else { return url.hasPrefix("https://") }
        var host: Substring = url.dropFirst("http://".count).prefix { $0 != "/" }
        if let colon = host.lastIndex(of: ":"), host[colon...].dropFirst().allSatisfy(\.isNumber) {
            host = host[..<colon]
        }
        return ["localhost", "[::1]", "169.254.170.2", "169.254.170.23", "[fd00:ec2::23]"].contains(
            host)
            || (host.hasPrefix("127.") && host.allSatisfy { $0.isNumber || $0 == "." })
    }

    /// Renews them shortly before they expire. Blocks.
    func credentials(_ identity: HTTPIdentity) throws(S3Error) -> S3Credentials {
        let known: Grant? = Self.grants.withLock { $0[self] }
        if let known, known.expiry.timeIntervalSinceNow > Self.renewalSeconds {
            return known.credentials
        }
        do {
            let grant: Grant = try fetch(HTTPConnection(identity))
            Self.grants.withLock { $0[self] = grant }
            return grant.credentials
        } catch {
            guard let known, Int64(known.expiry.timeIntervalSince1970) > HostClock.unixSeconds
            else { throw error }
            return known.credentials
        }
    }

    /// For credentials that the service has refused as expired.
    func forget() { Self.grants.withLock { $0[self] = nil } }

    private func fetch(_ connection: HTTPConnection) throws(S3Error) -> Grant {
        func send(_ method: String, _ url: String, _ headers: [HTTPHeader], body: Bytes? = nil)
            throws(S3Error) -> Bytes
        {
            var request: HTTPRequest = HTTPRequest(
                method, url, headers: headers, body: body, timeout: .seconds(10))
            // A proxy would answer with the credentials of its own machine.
            if case .webIdentity = self {} else { request.proxy = "" }
            var (status, response): (Int, Bytes) = (0, [])
            do {
                try connection.perform(
                    request, onHead: { status = $0.status },
                    onPiece: {
                        response += $0
                        return response.count < 1 << 20
                    })
            } catch {
                throw .role(service, "\(error)", isTransient: true)
            }
            guard status == 200 else {
                // The message may quote the token.
                let code: String = String(
                    (XMLFragment(response[...])["Code"] ?? "").filter(\.isLetter).prefix(64))
                throw .role(
                    service, (code.isEmpty ? "" : code + ": ") + "HTTP \(status)",
                    isTransient: status >= 500 || status == 429
                        || ["IDPCommunicationError", "Throttling"].contains(code))
            }
            return response
        }
        let document: Bytes
        switch self {
        case .webIdentity(let endpoint, let role, let session, let file):
            let form: String = Signature.canonical([
                "Action": "AssumeRoleWithWebIdentity", "Version": "2011-06-15", "RoleArn": role,
                "RoleSessionName": session, "WebIdentityToken": try Self.token(in: file),
            ])
            let type: HTTPHeader = HTTPHeader("content-type", "application/x-www-form-urlencoded")
            let result: XMLFragment = XMLFragment(
                try send("POST", endpoint, [type], body: Bytes(form.utf8))[...])
            return try grant { result[$0 == "Token" ? "SessionToken" : $0] }
        case .container(let url, let token, let file):
            let secret: String? = try file.map(Self.token) ?? token
            document = try send("GET", url, secret.map { [HTTPHeader("authorization", $0)] } ?? [])
        case .instance(let endpoint):
            let lifetime: HTTPHeader = HTTPHeader("x-aws-ec2-metadata-token-ttl-seconds", "60")
            let token: Bytes = try send("PUT", endpoint + "/latest/api/token", [lifetime], body: [])
            let session: [HTTPHeader] = [HTTPHeader("x-aws-ec2-metadata-token", Self.line(token))]
            let roles: String = endpoint + "/latest/meta-data/iam/security-credentials/"
            document = try send("GET", roles + Self.line(try send("GET", roles, session)), session)
        }
        // The parser's error may quote a secret.
        let json: JSON? = try? JSON(parsing: document)
        return try grant { json[$0].stringValue }
    }

    private func grant(_ field: (String) -> String?) throws(S3Error) -> Grant {
        guard let id = field("AccessKeyId"), let secret = field("SecretAccessKey"),
            let time = field("Expiration"),
            let expiry = try? Date(time.prefix(19) + "Z", strategy: .iso8601)
        else { throw .role(service, "the response has no credentials", isTransient: false) }
        return (
            S3Credentials(accessKeyID: id, secretAccessKey: secret, sessionToken: field("Token")),
            expiry
        )
    }

    private var service: String {
        switch self {
        case .webIdentity: "STS"
        case .container: "the container credentials endpoint"
        case .instance: "the instance metadata service"
        }
    }

    /// Read each time: the platform rotates it.
    private static func token(in file: String) throws(S3Error) -> String {
        guard let content = FileManager.default.contents(atPath: file) else {
            throw .configuration("cannot read the token file \(file)")
        }
        return line(Bytes(content))
    }

    private static func line(_ bytes: Bytes) -> String {
        String(decoding: bytes.prefix { $0 != 0x0A && $0 != 0x0D }, as: UTF8.self)
    }
}
