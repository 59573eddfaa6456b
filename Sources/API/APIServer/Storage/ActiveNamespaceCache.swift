internal import Primitives
internal import Synchronization

/// The revisions at which namespaces were last seen open. A create compares that revision in its
/// transaction, so it need not read the namespace first, and an outdated entry costs one retry.
final class ActiveNamespaceCache: Sendable {
    private static let entriesMax: Int = 10_000

    private let revisions: Mutex<[String: Revision]> = Mutex([:])

    subscript(name: String) -> Revision? { revisions.withLock { $0[name] } }

    /// Nil forgets the namespace.
    func note(_ name: String, at revision: Revision?) {
        revisions.withLock { revisions in
            if revisions.count >= Self.entriesMax { revisions = [:] }
            revisions[name] = revision
        }
    }
}
