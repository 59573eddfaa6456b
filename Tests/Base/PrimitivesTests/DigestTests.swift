import Primitives
import Testing

@Suite struct `Digests` {
    /// The examples of FIPS 180-4, and the hashes of nothing.
    @Test(arguments: [
        ("", "da39a3ee", "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855"),
        ("abc", "a9993e36", "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad"),
        (
            "abcdbcdecdefdefgefghfghighijhijkijkljklmklmnlmnomnopnopq", "84983e44",
            "248d6a61d20638b8e5c026930c3e6039a33ce45964ff2167f6ecedd419db06c1"
        ),
    ])
    func `known texts have their known hashes`(text: String, sha1: String, sha256: String) {
        var (short, long) = (Digest(.sha1), Digest())
        short.update(Bytes(text.utf8))
        long.update(Bytes(text.utf8))
        #expect(short.text.hasPrefix(sha1) && short.finalized().count == 20)
        #expect(long.text == sha256 && long.finalized() == Digest.sha256(Bytes(text.utf8)))
    }

    @Test func `copies go on by themselves, and a hash that was asked for can go on`() {
        var first = Digest()
        first.update(Bytes("ab".utf8))
        var second = first
        second.update(Bytes("xcx".utf8), in: 1..<2)
        #expect(first.finalized() == Digest.sha256(Bytes("ab".utf8)))
        first.update(Bytes("d".utf8))
        #expect(second.finalized() == Digest.sha256(Bytes("abc".utf8)))
        #expect(first.finalized() == Digest.sha256(Bytes("abd".utf8)))
    }
}
