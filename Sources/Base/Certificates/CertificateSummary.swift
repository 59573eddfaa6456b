internal import Primitives

/// What decides whether a TLS client accepts a certificate, apart from its issuer.
package struct CertificateSummary: Sendable {
    /// Seconds since 1970.
    package let notBefore: Int64
    package let notAfter: Int64
    /// Its DNS names, or its common name if it has none.
    package let names: [String]
    /// False only if the key could be read and belongs to another certificate.
    package let matchesKey: Bool

    /// Reads the first certificate of a chain.
    package init(_ identity: CertificateAuthority.Identity) throws(CertificateError) {
        guard identity.key.contains("PRIVATE KEY-----") else { throw .notPEM("PRIVATE KEY") }
        let bytes: Bytes = try PEM.bytes("CERTIFICATE", in: identity.certificate)
        notBefore = try CertificateSubject.start(of: bytes) ?? 0
        notAfter = try CertificateSubject.end(of: bytes) ?? .max
        let alternatives: [String] = try AlternativeNames(certificate: bytes).names
        if alternatives.isEmpty {
            names = [try CertificateSubject(certificate: bytes).commonName]
        } else {
            names = alternatives
        }
        let certificate = try X509Certificate(pem: identity.certificate)
        // A server may support types of keys that cannot be read here.
        matchesKey =
            (try? SigningKey(pem: identity.key)).map { certificate.belongs(to: $0) } ?? true
    }
}
