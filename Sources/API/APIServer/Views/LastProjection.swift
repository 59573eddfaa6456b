internal import Primitives
internal import Synchronization

/// The projection of a cached object that was last asked for. Every node asks for the same one of
/// every Node, so scanning them for each would take time in the square of their number.
final class LastProjection: Sendable, Equatable {
    private static let nodes: RegistryKeys = RegistryKeys(
        group: "", resource: "nodes", isNamespaced: false)

    private let last: Mutex<(projection: FieldProjection, value: Bytes)?> = Mutex(nil)

    /// Nil for a resource where it is not worth the memory.
    init?(in keys: RegistryKeys) {
        guard keys == Self.nodes else { return nil }
    }

    /// It is no part of its object's value.
    static func == (left: LastProjection, right: LastProjection) -> Bool { true }

    func value(of projection: FieldProjection, compute: () -> Bytes) -> Bytes {
        if let known = last.withLock({ $0 }), known.projection == projection { return known.value }
        let value: Bytes = compute()
        last.withLock { $0 = (projection, value) }
        return value
    }
}
