internal import CCrypto
package import Primitives

/// AES-GCM with a random nonce: `nonce (12 bytes) | ciphertext | tag (16 bytes)`.
///
/// SAFETY: each buffer is sized for what libcrypto reads or writes, and lent for one call.
package enum AESGCM {
    static let keySizes: Set<Int> = [16, 24, 32]
    private static let nonceBytes: Int = 12
    private static let tagBytes: Int = 16

    package static func seal(_ plain: Bytes, key: Bytes, context: Bytes) -> Bytes {
        let nonce: Bytes = (0..<nonceBytes).map { _ in UInt8.random(in: 0...255) }
        var tag: Bytes = Bytes(repeating: 0, count: tagBytes)
        guard let body = run(plain, key, nonce, context, tag: &tag, encrypts: true) else {
            invariantBroken("libcrypto cannot encrypt with AES-GCM")
        }
        return nonce + body + tag
    }

    /// Nil if the key, the context or any byte is wrong.
    package static func open(_ sealed: ArraySlice<UInt8>, key: Bytes, context: Bytes) -> Bytes? {
        guard sealed.count >= nonceBytes + tagBytes else { return nil }
        var tag: Bytes = Bytes(sealed.suffix(tagBytes))
        return run(
            Bytes(sealed.dropFirst(nonceBytes).dropLast(tagBytes)), key,
            Bytes(sealed.prefix(nonceBytes)), context, tag: &tag, encrypts: false)
    }

    private static func run(
        _ input: Bytes, _ key: Bytes, _ nonce: Bytes, _ context: Bytes, tag: inout Bytes,
        encrypts: Bool
    ) -> Bytes? {
        guard CryptoLibrary.isReady, let state = unsafe EVP_CIPHER_CTX_new() else { return nil }
        defer { unsafe EVP_CIPHER_CTX_free(state) }
        let cipher: OpaquePointer? =
            unsafe key.count == 16
            ? EVP_aes_128_gcm() : key.count == 24 ? EVP_aes_192_gcm() : EVP_aes_256_gcm()
        var output: Bytes = Bytes(repeating: 0, count: input.count + 1)
        var count: Int32 = 0
        let size: Int32 = Int32(tagBytes)
        guard unsafe EVP_CipherInit_ex(state, cipher, nil, key, nonce, encrypts ? 1 : 0) == 1,
            unsafe EVP_CipherUpdate(state, nil, &count, context, Int32(context.count)) == 1,
            unsafe EVP_CipherUpdate(state, &output, &count, input, Int32(input.count)) == 1,
            unsafe encrypts || EVP_CIPHER_CTX_ctrl(state, EVP_CTRL_AEAD_SET_TAG, size, &tag) == 1,
            // GCM writes nothing here.
            unsafe EVP_CipherFinal_ex(state, &output, &count) == 1,
            unsafe !encrypts || EVP_CIPHER_CTX_ctrl(state, EVP_CTRL_AEAD_GET_TAG, size, &tag) == 1
        else { return nil }
        output.removeLast()
        return output
    }
}
