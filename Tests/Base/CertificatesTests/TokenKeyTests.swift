import Primitives
import Testing

@testable import Certificates

/// Signatures of tokens.
@Suite struct TokenKeyTests {
    private static let text = Bytes("head.claims".utf8)

    @Test func `a key knows what it has signed, also when it is taken up again`() throws {
        let key = try TokenKey()
        let same = try TokenKey(pem: key.pem)
        #expect(same.identifier == key.identifier)
        // Numbers with zeros in front are shorter in DER, one in 128.
        for _ in 0..<300 {
            let signature = try key.signature(of: Self.text)
            #expect(signature.count == 64)
            #expect(same.hasSigned(Self.text, with: signature))
        }
    }

    @Test func `nothing else passes`() throws {
        let key = try TokenKey()
        let signature = try key.signature(of: Self.text)
        let other = try TokenKey()
        #expect(!other.hasSigned(Self.text, with: signature))
        #expect(!key.hasSigned(Self.text + [0x20], with: signature))
        for index in signature.indices {
            var changed = signature
            changed[index] ^= 1
            #expect(!key.hasSigned(Self.text, with: changed))
        }
        for count in [0, 63, 64, 65] {
            let zeros = Bytes(repeating: 0, count: count)
            #expect(!key.hasSigned(Self.text, with: zeros))
        }
        #expect(throws: CertificateError.badKey) { try TokenKey(pem: "") }
    }
}
