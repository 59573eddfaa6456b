internal import Certificates
internal import Dispatch
internal import Environment
internal import HostSystem
internal import Primitives
internal import ReplicatedStore
internal import StoreModel
internal import Transport

/// Finds out who a client is, from its token or its certificate. Belongs to the event loop.
///
/// Simple tokens are known to every member through the log, but are kept only in memory: each
/// member forgets one that it has not seen for the token's TTL, and all of them when it restarts.
final class Credentials {
    private final class Session {
        let caller: Caller
        var expiry: MonotonicInstant
        /// A simple token lives on while it is used.
        let isRenewed: Bool

        init(_ caller: Caller, expiry: MonotonicInstant, isRenewed: Bool) {
            self.caller = caller
            self.expiry = expiry
            self.isRenewed = isRenewed
        }
    }

    /// Password hashes that may wait; more are refused as overload.
    static let waitingMax: Int = 1_000
    private static let cachedMax: Int = 100_000

    let settings: AuthSettings
    /// Nil for simple tokens.
    let signer: TokenSigner?
    /// Hashes passwords, one at a time, so that logins cannot take every core.
    let queue: DispatchQueue = DispatchQueue(label: "keelson.passwords")
    let work: DispatchGroup = DispatchGroup()
    var waitingCount: Int = 0
    private var byDigest: [Bytes: Session] = [:]
    /// Tokens that clients have shown, so that each is hashed or verified once.
    private var byToken: [String: Session] = [:]
    private var byCertificate: [(certificate: Bytes, caller: Caller)] = []
    private var now: MonotonicInstant = HostClock.instant
    private var nextSweep: MonotonicInstant = HostClock.instant

    /// - Throws: what is wrong with `--auth-token` or its keys.
    init(_ settings: AuthSettings) throws(SettingsError) {
        self.settings = settings
        signer = try TokenSigner(option: settings.tokenOption)
    }

    func tick(_ instant: MonotonicInstant, _ member: MemberService) {
        now = instant
        guard member.usesAuth else { return }
        takeLogins(member)
        guard nextSweep <= now else { return }
        nextSweep = now.adding(seconds: 10)
        byDigest = byDigest.filter { now < $0.value.expiry }
        byToken = byToken.filter { now < $0.value.expiry }
    }

    /// Who makes a call. A token counts before a certificate.
    /// - Throws: `.invalidToken`.
    func caller(of call: GRPCCall, _ member: MemberService) throws(AuthError) -> Caller {
        if call.stream.isPrivileged { return .system }
        guard let header = call.metadata("token") ?? call.metadata("authorization") else {
            return call.stream.peerCertificate.map(caller(certificate:)) ?? .anonymous
        }
        guard let session = byToken[header] ?? find(header, member), now < session.expiry else {
            throw .invalidToken
        }
        if session.isRenewed { session.expiry = now.adding(seconds: settings.tokenSeconds) }
        return session.caller
    }

    private func find(_ header: String, _ member: MemberService) -> Session? {
        let token: Substring = header.dropFirst(header.hasPrefix("Bearer ") ? 7 : 0)
        var session: Session?
        if let signer {
            guard let claims = signer.verify(token) else { return nil }
            let seconds: Int64 = min(claims.expiry - HostClock.unixSeconds, 86_400)
            guard seconds > 0 else { return nil }
            session = Session(claims.caller, expiry: now.adding(seconds: seconds), isRenewed: false)
        } else {
            takeLogins(member)
            session = byDigest[Digest.sha256(Bytes(token.utf8))]
        }
        if byToken.count < Self.cachedMax { byToken[header] = session }
        return session
    }

    private func takeLogins(_ member: MemberService) {
        for login in member.takeLogins() {
            byDigest[login.tokenDigest] = Session(
                login.caller, expiry: now.adding(seconds: settings.tokenSeconds), isRenewed: true)
        }
    }

    /// The user of a verified certificate's common name, with `--client-cert-auth`.
    private func caller(certificate: Bytes) -> Caller {
        guard settings.usesCommonNames else { return .anonymous }
        if let known = byCertificate.first(where: { $0.certificate == certificate }) {
            return known.caller
        }
        // A subject that cannot be read names no user.
        let name: String = (try? CertificateSubject(certificate: certificate))?.commonName ?? ""
        let caller: Caller = name.isEmpty ? .anonymous : .user(Bytes(name.utf8), revision: .max)
        if byCertificate.count == 32 { byCertificate.removeFirst() }
        byCertificate.append((certificate, caller))
        return caller
    }
}
