package import Primitives
package import ResourceModel
package import StoreModel

/// The continuous backup, as the history API reads it. Its failures go to tenants, so they do not
/// name the location.
package protocol HistoryArchive: Sendable {
    /// The start of the archive; nil if the cluster has no continuous backup yet.
    func oldest() async throws(APIFailure) -> DatedRevision?
    func revision(at milliseconds: Int64) async throws(APIFailure) -> Revision
    /// The last state that the backup has at or before a moment, which may be that of a snapshot
    /// without segments; nil if it has none.
    func state(atOrBefore moment: Moment) async throws(APIFailure) -> DatedRevision?
    /// The keys of a selection as they were, in order.
    func keyValues(_ selection: KeySelection, at revision: Revision) async throws(APIFailure)
        -> [KeyValue]
    /// The newest changes within `revisions`. A page ends early if reading takes long.
    func changes(_ selection: KeySelection, in revisions: ClosedRange<Revision>, limit: Int)
        async throws(APIFailure) -> ChangePage
    /// Answers a `KeelsonV1.SnapshotRequest`, or lists the backups without one.
    func backups(_ request: JSON?) async throws(APIFailure) -> JSON
    /// Has the server whose backups `backups` lists answer a request, with headers that impersonate its user.
    /// - Returns: nil if that is this server, or does not respond.
    func relay(
        _ method: String, _ target: String, headers: [(name: String, value: String)], body: Bytes
    ) async throws(APIFailure) -> Bytes?
}

extension HistoryArchive {
    package func relay(
        _ method: String, _ target: String, headers: [(name: String, value: String)], body: Bytes
    ) async throws(APIFailure) -> Bytes? { nil }
}

/// The keys that a request may read.
package struct KeySelection: Sendable {
    /// The values that one request may hold.
    package static let bytesMax: Int = 128 << 20

    /// They do not overlap.
    package var ranges: [KeyRange]
    /// Narrows the ranges, for a key as of a revision.
    package var includes: @Sendable (Bytes, Revision) -> Bool

    package init(ranges: [KeyRange], includes: @escaping @Sendable (Bytes, Revision) -> Bool) {
        (self.ranges, self.includes) = (ranges, includes)
    }

    package static var tooLarge: APIFailure {
        .tooLarge(
            "the objects take more than \(bytesMax >> 20) MiB: name a namespace or a resource")
    }
}

package struct DatedEvent: Sendable {
    package var event: Event
    /// Since 1970.
    package var milliseconds: Int64

    package init(_ event: Event, milliseconds: Int64) {
        (self.event, self.milliseconds) = (event, milliseconds)
    }

    package var revision: Revision { event.keyValue.modRevision }
    package var byteCount: Int { event.keyValue.value.count + (event.previous?.value.count ?? 0) }
}

/// Changes of whole revisions, the newest first.
package struct ChangePage: Sendable {
    package var events: [DatedEvent] = []
    /// The newest revision that was not looked at; nil if none is left.
    package var next: Revision?
    /// Revisions whose changes are lost.
    package var gaps: [ClosedRange<Revision>] = []

    package init() {}
}
