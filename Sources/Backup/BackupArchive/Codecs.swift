internal import CCrypto
internal import CZstd
internal import Primitives

// SAFETY: libzstd and libcrypto get arrays together with their sizes and keep no pointer; the
// cipher context lives within one call.

enum Zstd {
    /// The fastest level: a snapshot's time goes into compression otherwise.
    private static let level: Int32 = 1

    /// Nil if the bytes do not get smaller.
    static func compress(_ plain: Bytes) -> Bytes? {
        var packed: Bytes = Bytes(repeating: 0, count: plain.count)
        let count: Int = unsafe ZSTD_compress(&packed, plain.count, plain, plain.count, level)
        guard ZSTD_isError(count) == 0, count < plain.count else { return nil }
        packed.removeLast(plain.count - count)
        return packed
    }

    /// Nil unless the result has exactly `count` bytes.
    static func decompress(_ packed: Bytes, count: Int) -> Bytes? {
        var plain: Bytes = Bytes(repeating: 0, count: count)
        let result: Int = unsafe ZSTD_decompress(&plain, count, packed, packed.count)
        return result == count ? plain : nil
    }
}

/// AES-256-GCM under a key that encrypts one file, so that a frame's number is a safe nonce.
struct FrameCipher {
    static let tagBytes: Int = 16

    let key: Bytes

    func seal(_ plain: Bytes, number: UInt64, context: Bytes) -> Bytes {
        var tag: Bytes = Bytes(repeating: 0, count: Self.tagBytes)
        guard let sealed = run(plain, number, context, &tag, encrypts: true) else {
            invariantBroken("OpenSSL cannot encrypt")
        }
        return sealed + tag
    }

    /// Nil if the bytes, their number or their context are not those that were sealed.
    func open(_ sealed: Bytes, number: UInt64, context: Bytes) -> Bytes? {
        guard sealed.count >= Self.tagBytes else { return nil }
        var tag: Bytes = Bytes(sealed.suffix(Self.tagBytes))
        return run(Bytes(sealed.dropLast(Self.tagBytes)), number, context, &tag, encrypts: false)
    }

    private func run(
        _ input: Bytes, _ number: UInt64, _ context: Bytes, _ tag: inout Bytes, encrypts: Bool
    ) -> Bytes? {
        invariant(CryptoLibrary.isReady, "OpenSSL cannot start")
        guard let state = unsafe EVP_CIPHER_CTX_new() else { return nil }
        defer { unsafe EVP_CIPHER_CTX_free(state) }
        var nonce: ByteWriter = ByteWriter()
        nonce.write(number)
        nonce.write(UInt32(0))
        var output: Bytes = Bytes(repeating: 0, count: input.count)
        var rest: Bytes = Bytes(repeating: 0, count: Self.tagBytes)
        var count: Int32 = 0
        let (size, direction): (Int32, Int32) = (Int32(Self.tagBytes), encrypts ? 1 : 0)
        guard
            unsafe EVP_CipherInit_ex(state, EVP_aes_256_gcm(), nil, key, nonce.bytes, direction)
                == 1,
            unsafe EVP_CipherUpdate(state, nil, &count, context, Int32(context.count)) == 1,
            unsafe EVP_CipherUpdate(state, &output, &count, input, Int32(input.count)) == 1
        else { return nil }
        if !encrypts {
            guard unsafe EVP_CIPHER_CTX_ctrl(state, EVP_CTRL_AEAD_SET_TAG, size, &tag) == 1 else {
                return nil
            }
        }
        guard unsafe EVP_CipherFinal_ex(state, &rest, &count) == 1 else { return nil }
        if encrypts {
            guard unsafe EVP_CIPHER_CTX_ctrl(state, EVP_CTRL_AEAD_GET_TAG, size, &tag) == 1 else {
                return nil
            }
        }
        return output
    }
}
