internal import CCurl

/// Lets a connection resume the TLS session of another with the same identity.
///
/// SAFETY: libcurl takes the mutex around each use, and every connection that uses the cache keeps it alive.
@safe final class TLSSessionCache: @unchecked Sendable {
    private let mutex: UnsafeMutablePointer<pthread_mutex_t> = .allocate(capacity: 1)
    let share: UnsafeMutableRawPointer?

    init() { unsafe share = keelson_curl_share_sessions(mutex) }

    deinit {
        unsafe curl_share_cleanup(share)
        unsafe mutex.deallocate()
    }
}
