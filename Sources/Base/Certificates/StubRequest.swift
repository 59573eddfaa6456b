package import Primitives

/// A new private key, with a PKCS #10 request that has no subject and only proves its possession.
package struct StubRequest: Sendable {
    /// In DER.
    package let request: Bytes
    /// In PEM.
    package let key: String

    /// - Parameter keyType: as a pod's `podCertificate` names it, such as `ECDSAP256`.
    package init(keyType: String) throws(CertificateError) {
        defer { CryptoErrors.clear() }
        let made = try SigningKey(type: keyType)
        request = try made.stubRequest
        key = try made.pem
    }
}
