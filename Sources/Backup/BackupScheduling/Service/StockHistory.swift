package import BackupArchive
package import ObjectHistory
package import Primitives
package import ResourceModel
package import StoreModel

/// The archive of a stock Kubernetes' etcd, under Keelson's keys and as JSON.
package struct StockHistory: HistoryArchive {
    private let archive: any HistoryArchive
    private let layout: StockLayout

    package init(_ archive: any HistoryArchive, layout: StockLayout) {
        (self.archive, self.layout) = (archive, layout)
    }

    private func stock(_ selection: KeySelection) -> KeySelection {
        KeySelection(ranges: [layout.everything]) { [layout] stockKey, revision in
            layout.ownKey(of: stockKey).map { selection.includes($0, revision) } ?? false
        }
    }

    package func oldest() async throws(APIFailure) -> DatedRevision? { try await archive.oldest() }

    package func backups(_ request: JSON?) throws(APIFailure) -> JSON { throw .pageNotFound }

    package func revision(at milliseconds: Int64) async throws(APIFailure) -> Revision {
        try await archive.revision(at: milliseconds)
    }

    package func state(atOrBefore moment: Moment) async throws(APIFailure) -> DatedRevision? {
        try await archive.state(atOrBefore: moment)
    }

    package func keyValues(_ selection: KeySelection, at revision: Revision)
        async throws(APIFailure) -> [KeyValue]
    {
        try await archive.keyValues(stock(selection), at: revision).compactMap(layout.own)
            .sorted { $0.key.lexicographicallyPrecedes($1.key) }
    }

    package func changes(_ selection: KeySelection, in revisions: ClosedRange<Revision>, limit: Int)
        async throws(APIFailure) -> ChangePage
    {
        var page: ChangePage = try await archive.changes(
            stock(selection), in: revisions, limit: limit)
        page.events = page.events.compactMap { change in
            guard let entry = layout.own(change.event.keyValue) else { return nil }
            var own: DatedEvent = change
            (own.event.keyValue, own.event.previous) = (
                entry, change.event.previous.flatMap(layout.own)
            )
            return own
        }
        return page
    }
}
