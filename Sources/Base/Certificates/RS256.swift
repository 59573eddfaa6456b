package import Primitives

/// RSASSA-PKCS1-v1_5 with SHA-256 (RFC 7518 §3.3), for assertions to other services.
package enum RS256 {
    /// - Parameter pem: an unencrypted RSA private key.
    package static func signature(of bytes: Bytes, key pem: String) throws(CertificateError)
        -> Bytes
    {
        defer { CryptoErrors.clear() }
        return try SigningKey(pem: pem).signature(of: bytes)
    }
}
