internal import Dispatch
package import HTTPClient
internal import HostSystem
internal import Primitives
internal import Synchronization

/// A token or a client certificate that may be replaced. Without either, the kubeconfig's apply.
package struct Credential: Sendable, Equatable {
    package var token: String?
    package var certificate: [UInt8]?
    package var key: [UInt8]?
    /// Seconds since 1970; nil for as long as the server accepts it.
    package var expiry: Int64?
}

/// Keeps a credential until it expires or the server rejects it. Concurrent requests share one
/// refresh.
package final class CredentialCache: Sendable {
    private static let tokenFileSeconds: Int64 = 60

    /// Consecutive refreshes that failed or were rejected. From the third on, the next one waits.
    private struct Failures {
        var count: Int = 0
        var last: ContinuousClock.Instant = .now
        var failure: HTTPFailure?

        var isWaiting: Bool {
            count >= 3
                && .now < last
                    + Backoff(first: .seconds(1), longest: .seconds(30)).delay(retry: count - 3)
        }

        mutating func note(_ failure: HTTPFailure?) {
            count = .now > last + .seconds(120) ? 1 : count + 1
            (last, self.failure) = (.now, failure)
        }
    }

    private let backoff: Mutex<Failures> = Mutex(Failures())
    private let fetch: @Sendable () throws(HTTPFailure) -> Credential
    private let cached: Mutex<Credential?> = Mutex(nil)
    /// Refreshes block, so they have a thread of their own.
    private let refreshes: DispatchQueue = DispatchQueue(label: "keelson.credentials")

    init(fetch: @escaping @Sendable () throws(HTTPFailure) -> Credential) {
        self.fetch = fetch
    }

    /// While the file is missing or empty, the last token read from it is used.
    convenience init(tokenFile path: String) {
        let last: LastToken = LastToken()
        self.init {
            let text: String = String(decoding: (try? Kubeconfig.read(path)) ?? [], as: UTF8.self)
            let token: String? = last.value.withLock { last in
                if let token = text.split(whereSeparator: \.isWhitespace).first {
                    last = String(token)
                }
                return last
            }
            return Credential(token: token, expiry: Self.now + Self.tokenFileSeconds)
        }
    }

    private final class LastToken: Sendable {
        let value: Mutex<String?> = Mutex(nil)
    }

    private static var now: Int64 { HostClock.unixSeconds }

    private var valid: Credential? {
        cached.withLock { $0 }.flatMap { $0.expiry ?? .max > Self.now ? $0 : nil }
    }

    /// Blocks while a plugin runs.
    package func current() throws(HTTPFailure) -> Credential {
        if let valid { return valid }
        return try refreshes.sync { refresh() }.get()
    }

    /// The same for tasks.
    /// - Throws: `.stopped` if the task is cancelled.
    package func awaitCurrent() async throws(HTTPFailure) -> Credential {
        if let valid { return valid }
        let results: AsyncStream<Result<Credential, HTTPFailure>> = AsyncStream { continuation in
            refreshes.async { continuation.yield(self.refresh()) }
        }
        for await result in results { return try result.get() }
        throw .stopped
    }

    /// The server responded 401 to this credential.
    func reject(_ credential: Credential) {
        cached.withLock { cached in
            guard cached == credential, !backoff.withLock({ $0.isWaiting }) else { return }
            backoff.withLock { $0.note(nil) }
            cached = nil
        }
    }

    private func refresh() -> Result<Credential, HTTPFailure> {
        if let valid { return .success(valid) }
        if let failure = backoff.withLock({ $0.isWaiting ? $0.failure : nil }) {
            return .failure(failure)
        }
        do {
            let fresh: Credential = try fetch()
            cached.withLock { $0 = fresh }
            return .success(fresh)
        } catch {
            backoff.withLock { $0.note(error) }
            return .failure(error)
        }
    }
}
