package import Primitives

/// A key that signs tokens and knows its own again: ECDSA on P-256 with SHA-256, `ES256` of JSON
/// Web Signatures (RFC 7518 §3.4).
package struct TokenKey: Sendable {
    /// Bytes of each of the two numbers in a signature.
    private static let numberBytes = 32

    private let key: SigningKey
    /// Tells keys apart: SHA-256 of the public one, in hexadecimal digits.
    package let identifier: String
    /// `PRIVATE KEY` (PKCS #8), the contents of a PEM file.
    package let pem: String
    /// The coordinates of the public key, big-endian.
    package let point: (x: Bytes, y: Bytes)

    /// Makes a new key.
    package init() throws(CertificateError) {
        try self.init(SigningKey())
    }

    /// Takes up a key that was made before.
    /// - Throws: `.badKey` if it is none.
    package init(pem: String) throws(CertificateError) {
        try self.init(SigningKey(pem: pem))
    }

    private init(_ key: SigningKey) throws(CertificateError) {
        guard key.isOnP256 else { throw .badKey }
        self.key = key
        pem = try key.pem
        var digest = Digest()
        digest.update(try key.publicInformation)
        identifier = digest.text
        let both: Bytes = try key.publicInformation.suffix(2 * Self.numberBytes)
        point = (Bytes(both[..<Self.numberBytes]), Bytes(both[Self.numberBytes...]))
    }

    /// Signs bytes: two numbers, big-endian, of 32 bytes each.
    package func signature(of bytes: Bytes) throws(CertificateError) -> Bytes {
        var reader = DERReader(try key.signature(of: bytes)[...])
        var numbers = try reader.next(DER.Tag.sequence).inside
        var signature: Bytes = []
        for _ in 0..<2 {
            let digits = try numbers.next(DER.Tag.integer).content.drop { $0 == 0 }
            signature += Bytes(repeating: 0, count: Self.numberBytes - digits.count)
            signature += digits
        }
        return signature
    }

    /// Whether this key has signed the bytes.
    package func hasSigned(_ bytes: Bytes, with signature: Bytes) -> Bool {
        guard signature.count == 2 * Self.numberBytes else { return false }
        let first = DER.integer(Bytes(signature.prefix(Self.numberBytes)))
        let second = DER.integer(Bytes(signature.suffix(Self.numberBytes)))
        return key.hasSigned(bytes, with: DER.sequence(first, second))
    }
}
