internal import Certificates
internal import Primitives
internal import Synchronization

/// What the certificates of recent clients say. libcrypto takes longer to parse one than the server
/// takes for most requests. TLS has verified them.
final class ClientCertificates: Sendable {
    /// `end` is in seconds since 1970.
    typealias Facts = (user: UserInfo, end: Int64?)

    /// Enough for 5,000 nodes.
    private static let countMax: Int = 8_192
    private static let certificateBytesMax: Int = 4 << 10

    private let known: Mutex<[Bytes: Facts]> = Mutex([:])

    /// Nil for one that names nobody.
    func facts(of certificate: Bytes) -> Facts? {
        if let facts = known.withLock({ $0[certificate] }) { return facts }
        let facts: Facts
        do throws(CertificateError) {
            let subject: CertificateSubject = try CertificateSubject(certificate: certificate)
            guard !subject.commonName.isEmpty else { return nil }
            let groups: [String] = subject.organizations + [UserInfo.authenticatedGroup]
            facts = (
                UserInfo(name: subject.commonName, groups: groups),
                try CertificateSubject.end(of: certificate)
            )
        } catch {
            return nil
        }
        guard certificate.count <= Self.certificateBytesMax else { return facts }
        known.withLock { known in
            if known.count >= Self.countMax { known = [:] }
            known[certificate] = facts
        }
        return facts
    }
}
