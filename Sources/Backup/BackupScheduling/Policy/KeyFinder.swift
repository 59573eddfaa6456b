internal import BackupArchive
internal import Objects
internal import Primitives
internal import ResourceModel
internal import StoreModel

/// Finds a Secret that a policy could take its key from. One that was deleted counts until the store has compacted it,
/// since snapshots and segments have the store's history, and a Secret with a mistake is created again with the same key.
actor KeyFinder {
    private let store: any KeyValueClient
    private var last: String?
    /// A revision at which that Secret was gone.
    private var goneAt: Revision?

    /// - Parameter store: must decrypt what is encrypted at rest.
    init(_ store: any KeyValueClient) { self.store = store }

    /// The Secret's name; nil if there is none.
    func find() async throws -> String? {
        var request = RangeRequest(.prefix(BackupSecret.key("")))
        let found = try await store.range(request, isSerializable: true)
        // What is no JSON, or no key, locks nothing.
        let secrets: [CoreV1.Secret] = found.answer.keyValues.compactMap {
            try? CoreV1.Secret(JSON(parsing: $0.value))
        }
        if let secret = secrets.first(where: Self.hasKey) {
            last = secret.name
            goneAt = nil
        } else if last != nil {
            request.revision = goneAt ?? found.revision
            goneAt = request.revision
            do throws(KeyValueFailure) {
                _ = try await store.range(request, isSerializable: true)
            } catch {
                guard case .store(.compacted) = error else { throw error }
                if goneAt == request.revision { last = nil }
            }
        }
        return last
    }

    private static func hasKey(_ secret: CoreV1.Secret) -> Bool {
        let bytes: Bytes? = secret.data[BackupSecret.encryptionKey].flatMap(Base64.decode)
        return bytes.flatMap { try? BackupKeys(parsing: $0, path: "") } != nil
    }
}
