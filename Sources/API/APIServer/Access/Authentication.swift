internal import Authorization
internal import Primitives
internal import ResourceModel

/// Finds out who makes a request: a client certificate, a bearer token, or nobody.
package struct Authentication: Sendable {
    /// A line of the token file, which is Kubernetes' CSV: token, user, uid, "group,group".
    struct Token: Sendable, Equatable {
        var token: Bytes
        var user: UserInfo
    }

    private static let joiningPaths: [String] = ["ca", "time", "join"].map { "/keelson/v1/" + $0 }

    private var tokens: [Token] = []
    private let certificates: ClientCertificates = ClientCertificates()
    /// Knows the tokens of service accounts.
    var accounts: AccountTokens?
    /// Seconds since 1970, by which certificates end.
    var now: (@Sendable () -> Int64)?

    package var identityProviders: IdentityProviders = IdentityProviders(AuthenticationConfiguration())

    /// Knows certificates only.
    package init() {}

    /// Reads a token file.
    /// - Throws: the number of the line that is wrong, and why.
    package init(tokenFile text: String) throws(TokenFileError) {
        // CRLF is one Character. Spreadsheets begin the file with a byte order mark.
        let lines = text.trimmingPrefix("\u{FEFF}").split(omittingEmptySubsequences: false) {
            $0 == "\n" || $0 == "\r\n" || $0 == "\r"
        }
        for (index, line) in lines.enumerated() {
            // UTF-16 would otherwise give tokens that no client can send.
            guard !line.utf8.contains(0) else { throw TokenFileError(line: index + 1) }
            if line.allSatisfy(\.isWhitespace) || line.hasPrefix("#") { continue }
            guard let fields = Self.fields(line), (3...4).contains(fields.count),
                !fields[0].isEmpty, !fields[1].isEmpty
            else { throw TokenFileError(line: index + 1) }
            let groups = fields.count == 4 ? fields[3].split(separator: ",").map(String.init) : []
            tokens.append(
                Token(
                    token: Bytes(fields[0].utf8),
                    user: UserInfo(
                        name: fields[1], uid: fields[2],
                        groups: groups + [UserInfo.authenticatedGroup])))
        }
    }

    /// Lets whoever shows a token in as an administrator: what runs in the server's own process.
    package mutating func admit(localToken: String, as name: String = "system:keelson") {
        tokens.append(
            Token(
                token: Bytes(localToken.utf8),
                user: UserInfo(
                    name: name,
                    groups: [UserInfo.mastersGroup, UserInfo.authenticatedGroup])))
    }

    /// The provider that a token claims to be from.
    func provider(of text: String) -> (provider: IdentityProvider, token: WebToken)? {
        let providers: [IdentityProvider] = identityProviders.all
        guard !providers.isEmpty, let token = WebToken(text) else { return nil }
        return providers.first { token.claims["iss"] == .string($0.provider.issuer) }
            .map { ($0, token) }
    }

    /// Who makes the request; nil if it shows something that is not valid.
    package func user(of request: HTTPRequest) -> UserInfo? {
        if let certificate = request.peerCertificate {
            guard let (user, end) = certificates.facts(of: certificate) else { return nil }
            // It was good when the connection began, which may be long ago.
            if let now, let end, now() > end { return nil }
            return user
        }
        guard request.header("authorization") != nil else {
            // A machine that joins fetches the CA before it has credentials.
            let isOpen: Bool =
                identityProviders.anonymousPaths.map {
                    ($0 + Self.joiningPaths).contains(request.path)
                } ?? true
            return request.hasInvalidCertificate || !isOpen ? nil : .anonymous
        }
        return request.bearerToken.flatMap(user(showing:))
    }

    /// Who shows a token; nil if it is none, or needs a key that is not known yet.
    package func user(showing token: String) -> UserInfo? {
        if let user = listedUser(showing: token) { return user }
        let providers: [IdentityProvider] = identityProviders.all
        guard !providers.isEmpty, let time = now?() else { return accounts?.user(of: token) }
        for provider in providers {
            if let user = provider.verifiedUser(showing: token, now: time) { return user }
        }
        if let user = accounts?.user(of: token) { return user }
        guard let (provider, parsed) = provider(of: token),
            case .user(let user) = provider.verdict(on: parsed, now: time)
        else { return nil }
        return user
    }

    /// The same for tokens of the token file alone.
    func listedUser(showing token: String) -> UserInfo? {
        let shown = Bytes(token.utf8)
        return tokens.first { Self.isEqual($0.token, shown) }?.user
    }

    /// Takes as long for a token that is nearly right as for any other of its length.
    private static func isEqual(_ left: Bytes, _ right: Bytes) -> Bool {
        guard left.count == right.count else { return false }
        return zip(left, right).reduce(UInt8(0)) { $0 | ($1.0 ^ $1.1) } == 0
    }

    /// The fields of a line of CSV; nil if a quote is not closed.
    private static func fields(_ line: some StringProtocol) -> [String]? {
        var fields = [""]
        var isQuoted = false
        for character in line {
            switch character {
            case "\"": isQuoted.toggle()
            case "," where !isQuoted: fields.append("")
            case " " where !isQuoted && fields.last == "": break
            default: fields[fields.count - 1].append(character)
            }
        }
        return isQuoted ? nil : fields
    }
}

/// A line of a token file that cannot be read.
package struct TokenFileError: Error, Equatable, CustomStringConvertible {
    /// Counted from 1.
    package var line: Int

    /// In words.
    package var description: String {
        "line \(line): expected token,user,uid[,\"group,group\"] in UTF-8"
    }
}
