package import Primitives

/// Everything that takes the store from one revision to the next, as continuous backup keeps it.
package struct RevisionChange: Sendable, Equatable {
    package var revision: Revision
    /// When it was applied, since 1970.
    package var milliseconds: Int64
    package var leases: [LeaseChange]
    /// Never empty; without previous versions.
    package var events: [Event]

    package init(revision: Revision, milliseconds: Int64, leases: [LeaseChange], events: [Event]) {
        self.revision = revision
        self.milliseconds = milliseconds
        self.leases = leases
        self.events = events
    }
}

/// A grant or a revocation. Neither makes a revision by itself, so each counts as part of the next.
package struct LeaseChange: Sendable, Equatable {
    package var revision: Revision
    package var id: LeaseID
    /// Nil for a revocation or an expiry.
    package var ttlSeconds: Int64?

    package init(revision: Revision, id: LeaseID, ttlSeconds: Int64?) {
        self.revision = revision
        self.id = id
        self.ttlSeconds = ttlSeconds
    }
}
