internal import CCrypto
internal import Primitives

/// A private key, by OpenSSL. New ones are on the curve P-256.
///
/// SAFETY: `@unchecked Sendable` because nothing changes the key after `init`, and OpenSSL allows
/// any number of threads to sign with one. It is valid until `deinit`. What OpenSSL allocates is
/// copied and freed at once, and buffers are read during the call that lends them.
@safe
final class SigningKey: @unchecked Sendable {
    let key: OpaquePointer

    /// Makes a new key.
    init() throws(CertificateError) {
        guard CryptoLibrary.isReady, let key = unsafe keelson_make_p256_key() else {
            throw .badKey
        }
        unsafe self.key = key
    }

    init(type: String) throws(CertificateError) {
        guard CryptoLibrary.isReady, let key = unsafe keelson_make_key(type) else { throw .badKey }
        unsafe self.key = key
    }

    /// Reads an unencrypted key from a PEM file: PKCS #8, RFC 5915 or PKCS #1.
    init(pem text: String) throws(CertificateError) {
        // Each label but one is missing.
        let blocks: [Bytes] = ["PRIVATE KEY", "EC PRIVATE KEY", "RSA PRIVATE KEY"].compactMap {
            try? PEM.bytes($0, in: text)
        }
        guard CryptoLibrary.isReady, let bytes = blocks.first else { throw .badKey }
        let key = unsafe bytes.withUnsafeBufferPointer { buffer in
            var next = buffer.baseAddress
            return unsafe d2i_AutoPrivateKey(nil, &next, buffer.count)
        }
        guard let key = unsafe key else { throw .badKey }
        unsafe self.key = key
    }

    var isOnP256: Bool {
        var name = [CChar](repeating: 0, count: 32)
        let code = unsafe EVP_PKEY_get_group_name(key, &name, name.count, nil)
        let isRight = name.prefix { $0 != 0 }.elementsEqual("prime256v1".utf8.map(CChar.init))
        return code == 1 && isRight
    }

    deinit {
        unsafe EVP_PKEY_free(key)
    }

    /// `PRIVATE KEY` (PKCS #8).
    var pem: String {
        get throws(CertificateError) {
            guard let form = unsafe EVP_PKEY2PKCS8(key) else { throw .badKey }
            defer { unsafe PKCS8_PRIV_KEY_INFO_free(form) }
            return PEM.text(
                "PRIVATE KEY", try unsafe Self.take { unsafe i2d_PKCS8_PRIV_KEY_INFO(form, &$0) })
        }
    }

    /// `EC PRIVATE KEY` (SEC 1, RFC 5915); nil unless the key is on P-256.
    var sec1PEM: String? {
        get throws(CertificateError) {
            guard isOnP256 else { return nil }
            return PEM.text(
                "EC PRIVATE KEY", try unsafe Self.take { unsafe i2d_PrivateKey(key, &$0) })
        }
    }

    /// SubjectPublicKeyInfo (RFC 5280 §4.1.2.7).
    var publicInformation: Bytes {
        get throws(CertificateError) { try unsafe Self.take { unsafe i2d_PUBKEY(key, &$0) } }
    }

    /// A PKCS #10 request without a subject, in DER.
    var stubRequest: Bytes {
        get throws(CertificateError) {
            guard let request = unsafe X509_REQ_new() else { throw .badKey }
            defer { unsafe X509_REQ_free(request) }
            // Without a digest, OpenSSL takes the key type's own.
            guard unsafe X509_REQ_set_pubkey(request, key) == 1,
                unsafe X509_REQ_sign(request, key, nil) > 0
            else { throw .badKey }
            return try unsafe Self.take { unsafe i2d_X509_REQ(request, &$0) }
        }
    }

    /// ECDSA with SHA-256, in DER.
    func signature(of bytes: Bytes) throws(CertificateError) -> Bytes {
        let context = unsafe EVP_MD_CTX_new()
        defer { unsafe EVP_MD_CTX_free(context) }
        var count = Int(unsafe EVP_PKEY_get_size(key))
        var signature = Bytes(repeating: 0, count: count)
        guard unsafe EVP_DigestSignInit(context, nil, EVP_sha256(), nil, key) == 1,
            unsafe EVP_DigestSign(context, &signature, &count, bytes, bytes.count) == 1
        else { throw .badKey }
        return Bytes(signature.prefix(count))
    }

    /// Whether this key has made a signature, in DER, of the bytes.
    func hasSigned(_ bytes: Bytes, with signature: Bytes) -> Bool {
        let context = unsafe EVP_MD_CTX_new()
        defer { unsafe EVP_MD_CTX_free(context) }
        guard unsafe EVP_DigestVerifyInit(context, nil, EVP_sha256(), nil, key) == 1,
            unsafe EVP_DigestVerify(context, signature, signature.count, bytes, bytes.count) == 1
        else { return false }
        return true
    }

    /// Copies what OpenSSL writes into memory of its own.
    static func take(
        _ write: (inout UnsafeMutablePointer<UInt8>?) -> Int32
    ) throws(CertificateError) -> Bytes {
        var start: UnsafeMutablePointer<UInt8>?
        let count = unsafe write(&start)
        defer { unsafe keelson_free(start) }
        guard count > 0, let first = unsafe start else { throw .badKey }
        return unsafe Bytes(UnsafeBufferPointer(start: first, count: Int(count)))
    }
}
