internal import Primitives

/// The lifetimes of a cluster's certificates, and CAs that are kept as `NAME.crt` and `NAME.key`.
extension CertificateAuthority {
    package static let authoritySeconds: Int64 = 10 * 365 * 86_400
    package static let leafSeconds: Int64 = 365 * 86_400
    /// A clock before 2020 has not been set.
    private static let plausibleSeconds: Int64 = 1_577_836_800

    /// A machine may start with any time. So certificates are valid since 1970, and one that is issued
    /// before the clock is set lasts until 2038, and is renewed once it is.
    package static func validity(seconds: Int64, now: Int64) -> Validity {
        0...(now < plausibleSeconds ? Int64(Int32.max) : now + seconds)
    }

    package init(commonName: String, now: Int64) throws(CertificateError) {
        try self.init(
            commonName: commonName, serial: Self.randomSerial,
            validity: Self.validity(seconds: Self.authoritySeconds, now: now))
    }

    package static var randomSerial: UInt64 { .random(in: 1...(1 << 63)) }

    /// A certificate for one year.
    package func issue(
        to subject: CertificateSubject, for purpose: Purpose, now: Int64
    ) throws(CertificateError) -> Identity {
        try issue(
            to: subject, for: purpose, serial: Self.randomSerial,
            validity: Self.validity(seconds: Self.leafSeconds, now: now))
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

    /// Whether a third of a leaf certificate's year is over, or it was issued by a clock that was far off.
    package static func needsRenewal(_ pem: String, now: Int64) -> Bool {
        let end: Int64 = expiry(of: pem)
        return end - now < leafSeconds / 3 * 2
            || end > validity(seconds: 2 * leafSeconds, now: now).upperBound
    }
}

extension CertificateAuthority.Identity {
    /// For `PrivateFiles.write`. The key comes first: a certificate is never there without it.
    package func files(_ stem: String) -> [(path: String, text: String)] {
        [(stem + ".key", key), (stem + ".crt", certificate)]
    }
}
