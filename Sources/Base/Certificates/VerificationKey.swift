internal import CCrypto
package import Primitives

/// A public key that verifies JSON Web Signatures: RS, PS and ES of RFC 7518 §3.
///
/// SAFETY: `@unchecked Sendable` because nothing changes the key after `init`, and OpenSSL allows
/// any number of threads to verify with one. It is valid until `deinit`. Buffers are read during the
/// call that lends them.
@safe
package final class VerificationKey: @unchecked Sendable {
    private struct Curve {
        let identifier: Bytes
        let algorithm: String
        let numberBytes: Int
    }

    private static let curves: [String: Curve] = [
        "P-256": Curve(
            identifier: [0x2A, 0x86, 0x48, 0xCE, 0x3D, 3, 1, 7], algorithm: "ES256", numberBytes: 32
        ),
        "P-384": Curve(identifier: [0x2B, 0x81, 4, 0, 0x22], algorithm: "ES384", numberBytes: 48),
        "P-521": Curve(identifier: [0x2B, 0x81, 4, 0, 0x23], algorithm: "ES512", numberBytes: 66),
    ]
    private static let rsaEncryption: Bytes = [0x2A, 0x86, 0x48, 0x86, 0xF7, 0x0D, 1, 1, 1]
    private static let ecPublicKey: Bytes = [0x2A, 0x86, 0x48, 0xCE, 0x3D, 2, 1]

    private let key: OpaquePointer
    /// Nil for RSA.
    private let curve: Curve?

    /// An RSA key of at least 2,048 bits (RFC 7518 §3.3), from big-endian numbers.
    package convenience init(modulus: Bytes, exponent: Bytes) throws(CertificateError) {
        guard modulus.drop(while: { $0 == 0 }).count >= 256 else { throw .badKey }
        try self.init(
            Self.rsaEncryption, parameters: [0x05, 0],
            key: DER.sequence(DER.integer(modulus), DER.integer(exponent)), curve: nil)
    }

    /// - Parameter name: as in `P-256`.
    package convenience init(curve name: String, x: Bytes, y: Bytes) throws(CertificateError) {
        guard let curve = Self.curves[name], max(x.count, y.count) <= curve.numberBytes else {
            throw .badKey
        }
        let point: Bytes = [x, y].flatMap {
            Bytes(repeating: 0, count: curve.numberBytes - $0.count) + $0
        }
        try self.init(
            Self.ecPublicKey, parameters: DER.value(DER.Tag.objectIdentifier, curve.identifier),
            key: [4] + point, curve: curve)
    }

    private init(_ type: Bytes, parameters: Bytes, key: Bytes, curve: Curve?)
        throws(CertificateError)
    {
        let information: Bytes = DER.sequence(
            DER.sequence(DER.value(DER.Tag.objectIdentifier, type), parameters),
            DER.value(DER.Tag.bitString, [0] + key))
        guard CryptoLibrary.isReady else { throw .badKey }
        defer { CryptoErrors.clear() }
        let read: OpaquePointer? = unsafe information.withUnsafeBufferPointer { buffer in
            var next: UnsafePointer<UInt8>? = buffer.baseAddress
            return unsafe d2i_PUBKEY(nil, &next, buffer.count)
        }
        guard let read = unsafe read else { throw .badKey }
        unsafe self.key = read
        self.curve = curve
    }

    deinit {
        unsafe EVP_PKEY_free(key)
    }

    /// False also for an algorithm that does not fit the key.
    package func verifies(_ signature: Bytes, of bytes: Bytes, algorithm: String) -> Bool {
        var encoded: Bytes = signature
        if let curve {
            let count: Int = curve.numberBytes
            guard algorithm == curve.algorithm, signature.count == 2 * count else { return false }
            encoded = DER.sequence(
                DER.integer(Bytes(signature[..<count])), DER.integer(Bytes(signature[count...])))
        } else if !["RS", "PS"].contains(algorithm.prefix(2)) {
            return false
        }
        guard ["256", "384", "512"].contains(algorithm.dropFirst(2)) else { return false }
        let context: OpaquePointer? = unsafe EVP_MD_CTX_new()
        defer {
            unsafe EVP_MD_CTX_free(context)
            CryptoErrors.clear()
        }
        var options: OpaquePointer?
        let digest: String = "SHA" + algorithm.dropFirst(2)
        guard unsafe EVP_DigestVerifyInit_ex(context, &options, digest, nil, nil, key, nil) == 1
        else { return false }
        if algorithm.hasPrefix("PS"),
            unsafe EVP_PKEY_CTX_ctrl_str(options, "rsa_padding_mode", "pss") != 1
        {
            return false
        }
        return unsafe EVP_DigestVerify(context, encoded, encoded.count, bytes, bytes.count) == 1
    }
}
