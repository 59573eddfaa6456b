internal import CCredentials
internal import Certificates
internal import Primitives
internal import SyncPlanning

extension DerivedValues {
    /// Asks libcrypt and libcrypto.
    ///
    /// SAFETY: the C function reads two terminated strings.
    static let system = DerivedValues(
        isHash: { hash, password in
            unsafe keelson_crypt_matches(
                password.map { CChar(truncatingIfNeeded: $0) } + [0],
                hash.map { CChar(truncatingIfNeeded: $0) } + [0]) == 1
        },
        certificateNames: { pem in
            // A key is no certificate. Without a key of its own, the summary only lacks the check of that.
            try? CertificateSummary(
                .init(certificate: String(decoding: pem, as: UTF8.self), key: "PRIVATE KEY-----")
            ).names
        })
}
