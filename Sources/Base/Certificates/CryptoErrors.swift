internal import CTLS

/// OpenSSL's queue of errors, of which each thread has one.
enum CryptoErrors {
    /// TLS on this thread would take an error that is left there for its own.
    static func clear() { ERR_clear_error() }
}
