internal import ClusterAccess
package import ResourceModel

/// Waits for something to become of an object.
package struct Waiting {
    package let session: Session
    private let deadline: ContinuousClock.Instant?

    /// - Parameter timeout: nil for ever.
    package init(_ session: Session, timeout: Duration?) {
        self.session = session
        deadline = timeout.map { ContinuousClock().now.advanced(by: $0) }
    }

    /// Whether the time is up.
    package var isOver: Bool { deadline.map { $0 <= ContinuousClock().now } ?? false }

    /// Follows an object until a condition holds for it; nil stands for an object that is not
    /// there.
    /// - Returns: whether it came to hold in time.
    package func follow(
        _ place: ObjectPlace, until holds: @escaping (JSON?) throws -> Bool
    ) throws -> Bool {
        let fields = "metadata.name=" + SelectorOptions.escaped(place.name)
        let (items, version) = try session.list(
            place.kind, namespace: place.namespace, fields: fields)
        if try holds(items.first) { return true }
        let watch = CollectionWatch(
            session, place.kind, namespace: place.namespace, fields: fields, known: items,
            version: version)
        // Who waits has said for how long; a server that starts again only takes part of it.
        return try watch.run(until: deadline, isPatient: true) { type, object in
            try !holds(type == "DELETED" ? nil : object)
        }
    }
}
