internal import APIClient
internal import Authorization
internal import Certificates
internal import HTTPClient
internal import HostSystem
internal import Logging
internal import Primitives
internal import ResourceModel
internal import Synchronization

/// A JSON Web Token in compact form (RFC 7519), not yet verified.
struct WebToken: Sendable {
    private static let bytesMax: Int = 64 << 10

    let text: String
    let head: JSON
    let claims: JSON
    let signed: Bytes
    let signature: Bytes

    init?(_ text: String) {
        guard text.utf8.count <= Self.bytesMax else { return nil }
        let parts: [Substring.UTF8View] = text.utf8.split(
            separator: UInt8(ascii: "."), omittingEmptySubsequences: false)
        let decoded: [Bytes] = parts.prefix(3).compactMap { URLBase64.bytes(String(Substring($0))) }
        // What is no JSON is no token.
        guard parts.count == 3, decoded.count == 3, let head = try? JSON(parsing: decoded[0]),
            let claims = try? JSON(parsing: decoded[1])
        else { return nil }
        (self.text, self.head, self.claims, signature) = (text, head, claims, decoded[2])
        signed = Bytes(text.utf8.dropLast(parts[2].count + 1))
    }
}

/// Verifies the ID tokens of one OpenID Connect provider with the keys that it publishes.
///
/// The keys are fetched at the start, every ten minutes, and when a token is signed by none of them,
/// but at most once a second. While the provider is away, the last keys stay in use.
final class IdentityProvider: Sendable {
    enum Verdict {
        case user(UserInfo)
        case refused(String)
        /// The provider may have a newer key.
        case unknownKey
    }

    private struct Key {
        let identifier: JSON?
        let algorithm: JSON?
        let key: VerificationKey
    }

    private struct State {
        var keys: [Key] = []
        var verified: [String: (user: UserInfo, expiry: Int64)] = [:]
        var fetchesBegun: Int = 0
        var fetchesEnded: Int = 0
        /// Why the last fetch failed.
        var failure: String?
    }

    /// Beyond so many verified tokens, all are forgotten.
    private static let verifiedMax: Int = 1_000
    private static let documentBytesMax: Int = 1 << 20

    let provider: Provider
    private let pool: HTTPConnectionPool
    private let state: Mutex<State> = Mutex(State())
    private let wakeups: Wakeups = Wakeups()

    /// - Parameter earlier: those that it replaces. Keys from the same place stay in use, so that
    ///   a change of the rules needs no running provider.
    init(_ provider: Provider, after earlier: [IdentityProvider] = []) {
        self.provider = provider
        pool = HTTPConnectionPool(
            HTTPIdentity(authorities: provider.authority.map { Bytes($0.utf8) }))
        let same: IdentityProvider? = earlier.first {
            ($0.provider.issuer, $0.provider.discoveryURL) == (
                provider.issuer, provider.discoveryURL
            )
                && $0.provider.authority == provider.authority
        }
        let keys: [Key] = same?.state.withLock { $0.keys } ?? []
        state.withLock { $0.keys = keys }
    }

    var failure: String? { state.withLock { $0.failure } }

    func verifiedUser(showing token: String, now: Int64) -> UserInfo? {
        state.withLock { $0.verified[token] }.flatMap { now < $0.expiry ? $0.user : nil }
    }

    func verdict(on token: WebToken, now: Int64) -> Verdict {
        let algorithm: String = token.head["alg"].stringValue ?? ""
        guard provider.algorithms.contains(algorithm), token.head["crit"] == nil else {
            return .refused("the token's signing algorithm is not accepted")
        }
        let (keys, fetch): ([Key], Int) = state.withLock { ($0.keys, $0.fetchesEnded) }
        let isSigned: Bool = keys.contains {
            [nil, $0.identifier].contains(token.head["kid"])
                && [nil, .string(algorithm)].contains($0.algorithm)
                && $0.key.verifies(token.signature, of: token.signed, algorithm: algorithm)
        }
        guard isSigned else { return .unknownKey }
        let identity: Provider.Identity
        do {
            identity = try provider.identity(of: token.claims, now: now)
        } catch {
            return .refused(error.description)
        }
        var user: UserInfo = UserInfo(
            name: identity.name, uid: identity.uid, groups: identity.groups)
        if !user.groups.contains(UserInfo.authenticatedGroup) {
            user.groups.append(UserInfo.authenticatedGroup)
        }
        if identity.extra != .emptyObject { user.extra = identity.extra }
        state.withLock { state in
            if state.verified.count >= Self.verifiedMax { state.verified = [:] }
            // Else the key may have been withdrawn meanwhile.
            if state.fetchesEnded == fetch { state.verified[token.text] = (user, identity.expiry) }
        }
        return .user(user)
    }

    /// Has the keys fetched again, and waits for that for up to ten seconds.
    func refresh(_ clock: Clockwork) async {
        let begun: Int = state.withLock { $0.fetchesBegun }
        wakeups.send()
        for _ in 0..<100 where state.withLock({ $0.fetchesEnded <= begun }) {
            guard (try? await clock.sleep(for: .milliseconds(100))) != nil else { return }
        }
    }

    /// Runs until its task is cancelled, which also ends each sleep.
    func maintainKeys(_ clock: Clockwork, log: Logger) async {
        await withDiscardingTaskGroup { group in
            group.addTask {
                var round: Int = 0
                repeat {
                    if round % 60 == 0 || self.failure != nil { self.wakeups.send() }
                    round += 1
                } while (try? await clock.sleep(for: .seconds(10))) != nil
            }
            for await _ in wakeups.stream {
                await fetch(log)
                try? await clock.sleep(for: .seconds(1))
            }
        }
    }

    private func fetch(_ log: Logger) async {
        state.withLock { $0.fetchesBegun += 1 }
        var keys: [Key]?
        var failure: String?
        do {
            keys = try await publishedKeys()
        } catch {
            failure = error.description
        }
        let isNews: Bool = state.withLock { [keys, failure] state in
            if let keys { (state.keys, state.verified) = (keys, [:]) }
            state.fetchesEnded += 1
            // An error that repeats in the log becomes a problem in `keelson status`.
            return exchange(&state.failure, with: failure) == nil || state.fetchesEnded % 6 == 0
        }
        guard let failure, isNews, !Task.isCancelled else { return }
        log.error(
            "failed to fetch the keys of an OpenID Connect provider",
            metadata: ["issuer": "\(provider.issuer)", "reason": "\(failure)"])
    }

    private func publishedKeys() async throws(CallFailure) -> [Key] {
        let discovery: JSON = try await document(at: provider.discoveryURL)
        guard discovery["issuer"] == .string(provider.issuer) else {
            let named: String = GoText.quoted(discovery["issuer"].stringValue ?? "")
            throw CallFailure("the discovery document names the issuer \(named)")
        }
        guard let url = discovery["jwks_uri"].stringValue, url.hasPrefix("https://") else {
            throw CallFailure("the discovery document has no https:// jwks_uri")
        }
        let keys: [Key] = (try await document(at: url)["keys"].arrayValue ?? []).compactMap(
            Self.key)
        guard !keys.isEmpty else {
            throw CallFailure("\(RedactedURL(url)) has no EC key, and no RSA key of 2,048 bits")
        }
        return keys
    }

    private func document(at url: String) async throws(CallFailure) -> JSON {
        let status: Int
        let body: Bytes
        do throws(HTTPFailure) {
            let answer: HTTPAnswer = try await pool.send(
                HTTPClient.HTTPRequest("GET", url, timeout: .seconds(10)))
            status = answer.status
            body = try await answer.body(bytesMax: Self.documentBytesMax)
        } catch {
            throw CallFailure("GET \(RedactedURL(url)): \(error)")
        }
        guard status == 200, let json = try? JSON(parsing: body) else {
            throw CallFailure("GET \(RedactedURL(url)): expected JSON, got status \(status)")
        }
        return json
    }

    /// A key of another type or use is skipped, as RFC 7517 §5 says.
    private static func key(_ json: JSON) -> Key? {
        func number(_ name: String) -> Bytes {
            json[name].stringValue.flatMap(URLBase64.bytes) ?? []
        }
        guard json["use"] ?? "sig" == "sig" else { return nil }
        let key: VerificationKey? =
            json["kty"] == "RSA"
            ? try? VerificationKey(modulus: number("n"), exponent: number("e"))
            : try? VerificationKey(
                curve: json["crv"].stringValue ?? "", x: number("x"), y: number("y"))
        return key.map { Key(identifier: json["kid"], algorithm: json["alg"], key: $0) }
    }
}
