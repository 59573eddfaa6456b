internal import Dispatch
internal import HostSystem
internal import NIOCore
internal import Primitives

/// The users of one version of a Secret. A hash is slow on purpose, so it is checked off the event
/// loop, and each user's last right password is remembered.
final class PasswordFile {
    enum Verdict {
        case admitted, denied
        /// Too many checks are waiting.
        case busy
    }

    private static let checksMax: Int = 64
    private static let requestsPerCheckMax: Int = 1_024
    private static let credentialBytesMax: Int = 512

    private let queue: DispatchQueue
    private let loop: any EventLoop
    private var hashes: [Bytes: Bytes] = [:]
    /// By user, the digest of the credentials that were last admitted.
    private var admitted: [Bytes: Bytes] = [:]
    /// By that digest. A browser sends the same credentials in many requests at once.
    private var waiting: [Bytes: [(Verdict) -> Void]] = [:]

    init(path: String, queue: DispatchQueue, loop: any EventLoop) throws(HostFailure) {
        self.queue = queue
        self.loop = loop
        // Of two lines for one user the first counts.
        for line in try HostFiles.read(path, bytesMax: .max).split(separator: 0x0A).reversed() {
            let columns: [ArraySlice<UInt8>] = line.split(
                separator: UInt8(ascii: ":"), omittingEmptySubsequences: false)
            if columns.count >= 2 { hashes[Bytes(columns[0])] = Bytes(columns[1]) }
        }
    }

    /// Checks an Authorization header (RFC 7617). It may call `done` before it returns.
    func check(_ header: String?, done: @escaping (Verdict) -> Void) {
        let words: [Substring] = header?.split(separator: " ") ?? []
        guard words.count == 2, words[0].lowercased() == "basic",
            let credentials = Base64.decode(String(words[1])),
            credentials.count <= Self.credentialBytesMax,
            let colon = credentials.firstIndex(of: UInt8(ascii: ":"))
        else { return done(.denied) }
        let user = Bytes(credentials[..<colon])
        guard let hash = hashes[user] else { return done(.denied) }
        let digest: Bytes = Digest.sha256(hash + credentials)
        guard admitted[user] != digest else { return done(.admitted) }
        let others: Int = waiting[digest]?.count ?? 0
        guard others == 0 ? waiting.count < Self.checksMax : others < Self.requestsPerCheckMax
        else { return done(.busy) }
        waiting[digest, default: []].append(done)
        guard others == 0 else { return }
        let result: EventLoopPromise<Bool> = loop.makePromise()
        result.futureResult.assumeIsolated().whenSuccess { matches in
            if matches { self.admitted[user] = digest }
            for done in self.waiting.removeValue(forKey: digest) ?? [] {
                done(matches ? .admitted : .denied)
            }
        }
        queue.async {
            result.succeed(HtpasswdHash.matches(Bytes(credentials[(colon + 1)...]), hash))
        }
    }
}
