internal import CCrypto

/// OpenSSL's one start for the process, which everything of ours that uses it asks for first.
package enum CryptoLibrary {
    /// Whether it has started. Left to itself it would take itself down when the process exits,
    /// while other threads may still be using it.
    package static let isReady =
        OPENSSL_init_crypto(UInt64(OPENSSL_INIT_NO_ATEXIT), nil) == 1
}
