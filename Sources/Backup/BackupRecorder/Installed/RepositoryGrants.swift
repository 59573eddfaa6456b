internal import BackupVolumes
internal import ClusterAccess
internal import Messages
internal import Primitives
internal import ResourceModel
internal import Synchronization

/// The tokens with which workers reach a recorder's relay. Each opens one repository, and ends with the process at the latest.
final class RepositoryGrants: Sendable {
    static let route: String = "/relay/"

    private let address: KeelsonV1.Relay
    /// By the digest of the token.
    private let grants:
        Mutex<[Bytes: (repository: StoredRepository, end: ContinuousClock.Instant?)]> = Mutex([:])

    /// - Parameter address: the recorder's `url`, with the `name` and `authority` of its certificate.
    init(address: KeelsonV1.Relay) { self.address = address }

    /// - Parameter idleTime: after which it ends; nil if it will be revoked.
    func grant(_ repository: StoredRepository, for idleTime: Duration?) -> (
        token: String, relay: KeelsonV1.Relay
    ) {
        let token: String = RecorderLink.newToken()
        grants.withLock { grants in
            grants = grants.filter { $0.value.end.map { $0 > .now } ?? true }
            grants[Digest.sha256(Bytes(token.utf8))] = (repository, idleTime.map { .now + $0 })
        }
        var relay: KeelsonV1.Relay = address
        relay.url += Self.route + token
        return (token, relay)
    }

    func revoke(_ token: String) { grants.withLock { $0[Digest.sha256(Bytes(token.utf8))] = nil } }

    /// The repository of `/relay/TOKEN/FILE`, and the rest of the target.
    func resolve(_ target: String) -> (repository: StoredRepository, target: String)? {
        let token: Substring = target.trimmingPrefix(Self.route).prefix { $0 != "/" }
        let key: Bytes = Digest.sha256(Bytes(token.utf8))
        return grants.withLock { grants in
            guard let (repository, end) = grants[key], end.map({ $0 > .now }) ?? true else {
                return nil
            }
            grants[key]?.end = end.map { max($0, .now + .seconds(600)) }
            return (repository, String(target[token.endIndex...]))
        }
    }
}
