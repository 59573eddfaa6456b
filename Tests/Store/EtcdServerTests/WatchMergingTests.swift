import Primitives
import StoreModel
import Testing

@testable import EtcdServer

@Suite struct WatchMergingTests {
    private func response(_ watch: Int64, _ revision: Int64, _ body: WatchDelivery.Body)
        -> WatchDelivery
    {
        WatchDelivery(
            stream: WatchStreamID(1), watchID: watch, revision: Revision(revision), body: body)
    }

    private func puts(_ watch: Int64, _ revisions: Int64..., bytes: Int = 1, isPart: Bool = false)
        -> WatchDelivery
    {
        let events = revisions.map {
            Event(
                kind: .put,
                keyValue: KeyValue(
                    key: [1], value: Bytes(repeating: 2, count: bytes),
                    createRevision: Revision(2), modRevision: Revision($0), version: $0 - 1,
                    lease: LeaseID(0)))
        }
        return response(watch, revisions.last ?? 0, .events(events, hasMoreFragments: isPart))
    }

    @Test func `each watch gets its events in one response with the last revision`() {
        let merged = WatchDelivery.merged([
            puts(0, 2), puts(1, 2), puts(0, 3), puts(2, 3), puts(0, 4), puts(1, 4),
        ])
        #expect(merged == [puts(0, 2, 3, 4), puts(1, 2, 4), puts(2, 3)])
    }

    @Test(arguments: [
        WatchDelivery.Body.progress, .created, .cancelled(compactRevision: .zero, reason: ""),
    ])
    func `no event passes a response without events`(body: WatchDelivery.Body) {
        let between = response(-1, 3, body)
        let merged = WatchDelivery.merged([puts(0, 2), puts(0, 3), between, puts(0, 4), puts(0, 5)])
        #expect(merged == [puts(0, 2, 3), between, puts(0, 4, 5)])
    }

    @Test func `the fragments of a revision stay apart and in a row`() {
        let deliveries = [
            puts(0, 2), puts(1, 2), puts(0, 3, isPart: true), puts(0, 3), puts(1, 3, isPart: true),
            puts(1, 3), puts(1, 4),
        ]
        #expect(WatchDelivery.merged(deliveries) == deliveries)
    }

    @Test func `a full response is followed by another, and later events stay behind it`() {
        let large = WatchDelivery.mergedBytesMax * 2 / 5
        let merged = WatchDelivery.merged((2...6).map { puts(0, $0, bytes: large) })
        #expect(
            merged == [
                puts(0, 2, 3, bytes: large), puts(0, 4, 5, bytes: large), puts(0, 6, bytes: large),
            ])
        let uneven = [puts(0, 2), puts(0, 3, bytes: WatchDelivery.mergedBytesMax), puts(0, 4)]
        #expect(WatchDelivery.merged(uneven) == uneven)
    }
}
