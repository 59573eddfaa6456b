internal import CCrypto

/// A cryptographic hash of bytes that come in one or more runs, by OpenSSL, which has the
/// processor's own instructions for it.
///
/// SAFETY: the context is valid from `State.init` to its `deinit` and belongs to one value, since
/// a shared one is copied before it changes; buffers are read during the call that lends them.
package struct Digest {
    /// Which hash.
    package enum Algorithm {
        /// For protocols that ask for it; forgeries of it exist.
        case sha1
        /// FIPS 180-4.
        case sha256
    }

    private var state: State

    /// The hash of no bytes at all, to be continued.
    package init(_ algorithm: Algorithm = .sha256) {
        state = State(algorithm)
    }

    /// Adds a run of bytes.
    package mutating func update(_ bytes: Bytes) {
        update(bytes, in: 0..<bytes.count)
    }

    /// Adds a part of a run of bytes.
    package mutating func update(_ bytes: Bytes, in range: Range<Int>) {
        if !isKnownUniquelyReferenced(&state) { state = State(copying: state) }
        unsafe bytes.withUnsafeBytes { buffer in
            unsafe state.update(UnsafeRawBufferPointer(rebasing: buffer[range]))
        }
    }

    /// The hash of everything so far: 20 bytes of SHA-1, 32 of SHA-256.
    package func finalized() -> Bytes {
        State(copying: state).finish()
    }

    /// The hash of everything so far, in small hexadecimal digits.
    package var text: String {
        finalized().map { byte in (byte < 16 ? "0" : "") + String(byte, radix: 16) }.joined()
    }

    /// SHA-256 of a run of bytes.
    package static func sha256(_ bytes: Bytes) -> Bytes {
        var digest = Digest()
        digest.update(bytes)
        return digest.finalized()
    }

    /// SHA-1 of a run of bytes.
    package static func sha1(_ bytes: Bytes) -> Bytes {
        var digest = Digest(.sha1)
        digest.update(bytes)
        return digest.finalized()
    }

    @safe
    private final class State {
        private let context: OpaquePointer?

        init(_ algorithm: Algorithm) {
            invariant(CryptoLibrary.isReady, "OpenSSL cannot start")
            unsafe context = EVP_MD_CTX_new()
            let function = unsafe algorithm == .sha1 ? EVP_sha1() : EVP_sha256()
            check(unsafe EVP_DigestInit_ex(context, function, nil), "begin")
        }

        init(copying other: State) {
            unsafe context = EVP_MD_CTX_new()
            check(unsafe EVP_MD_CTX_copy_ex(context, other.context), "copy")
        }

        deinit {
            unsafe EVP_MD_CTX_free(context)
        }

        func update(_ buffer: UnsafeRawBufferPointer) {
            check(unsafe EVP_DigestUpdate(context, buffer.baseAddress, buffer.count), "go on")
        }

        func finish() -> Bytes {
            var count: UInt32 = 0
            var bytes = Bytes(repeating: 0, count: Int(EVP_MAX_MD_SIZE))
            check(unsafe EVP_DigestFinal_ex(context, &bytes, &count), "finish")
            return Bytes(bytes.prefix(Int(count)))
        }

        /// It fails for want of memory, or where the system forbids the algorithm.
        private func check(_ code: Int32, _ step: String) {
            invariant(code == 1, "OpenSSL cannot \(step) a hash")
        }
    }
}
