package import Messages

/// Names the store's history for clients. Each start of a server begins an epoch with a random ID, so a
/// store that was reverted continues under an ID that its lost history never had.
extension KeelsonV1.EpochList {
    private static let countMax: Int = 32

    package func appending(id: String, after revision: Int64) -> Self {
        Self(items: items.suffix(Self.countMax - 1) + [KeelsonV1.Epoch(id: id, revision: revision)])
    }

    /// Whether the store still has all that a client has seen up to a revision, in the epoch `id`.
    /// Only a later epoch proves it: a machine that is reverted with its memory begins none.
    package func contains(_ revision: Int64, of id: String) -> Bool {
        items.drop { $0.id != id }.dropFirst().first.map { revision <= $0.revision } ?? false
    }
}
