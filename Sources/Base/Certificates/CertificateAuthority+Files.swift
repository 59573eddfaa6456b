internal import Primitives

/// The lifetimes of a cluster's certificates, and CAs that are kept as `NAME.crt` and `NAME.key`.
extension CertificateAuthority {
    package static let authoritySeconds: Int64 = 10 * 365 * 86_400
    package static let leafSeconds: Int64 = 365 * 86_400
    /// Clocks of other machines may be behind by this.
    package static let skewSeconds: Int64 = 3_600

    package init(commonName: String, now: Int64) throws(CertificateError) {
        try self.init(
            commonName: commonName, serial: Self.randomSerial,
            validity: (now - Self.skewSeconds)...(now + Self.authoritySeconds))
    }

    package static var randomSerial: UInt64 { .random(in: 1...(1 << 63)) }

    /// A certificate for one year.
    package func issue(
        to subject: CertificateSubject, for purpose: Purpose, now: Int64
    ) throws(CertificateError) -> Identity {
        try issue(
            to: subject, for: purpose, serial: Self.randomSerial,
            validity: (now - Self.skewSeconds)...(now + Self.leafSeconds))
    }

    /// Nil if there is no certificate.
    package static func load(_ stem: String) throws -> CertificateAuthority? {
        guard let certificate = try PrivateFiles.read(stem + ".crt") else { return nil }
        guard let key = try PrivateFiles.read(stem + ".key") else {
            throw CertificateError.unusable("the CA \(stem).crt needs its key, \(stem).key")
        }
        do {
            return try CertificateAuthority(Identity(certificate: certificate, key: key))
        } catch {
            throw CertificateError.unusable("cannot use the CA \(stem).crt, \(stem).key: \(error)")
        }
    }

    /// When the first certificate of a PEM text expires; 0 if it cannot be read.
    package static func expiry(of pem: String) -> Int64 {
        (try? CertificateSubject.end(of: PEM.bytes("CERTIFICATE", in: pem))) ?? 0
    }

    /// Whether a third of a leaf certificate's year is over.
    package static func needsRenewal(_ pem: String, now: Int64) -> Bool {
        expiry(of: pem) - now < leafSeconds / 3 * 2
    }
}

extension CertificateAuthority.Identity {
    /// For `PrivateFiles.write`. The key comes first: a certificate is never there without it.
    package func files(_ stem: String) -> [(path: String, text: String)] {
        [(stem + ".key", key), (stem + ".crt", certificate)]
    }
}
