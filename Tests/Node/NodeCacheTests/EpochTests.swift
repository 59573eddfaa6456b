import ClusterRecords
import Messages
import Testing

@testable import NodeCache

@Suite struct EpochTests {
    private static let first = KeelsonV1.EpochList(items: []).appending(id: "a", after: 10)

    /// It has listed in the epoch `a`, and its watch has broken.
    private func brokenFeed() -> Feed {
        var feed = Feed()
        feed.replace(with: [], version: 50)
        feed.listed(in: Self.first)
        _ = feed.nextWatch(now: 0, isUrgent: true)
        feed.watchEnded(isOrderly: false)
        return feed
    }

    @Test(arguments: [
        ("a restart", first.appending(id: "b", after: 100), true),
        ("two restarts", first.appending(id: "b", after: 120).appending(id: "c", after: 130), true),
        ("a reverted disk", first.appending(id: "b", after: 99), false),
        (
            "one that has caught up by other writes",
            first.appending(id: "b", after: 99).appending(id: "c", after: 500), false
        ),
        (
            "a disk from before the epoch",
            KeelsonV1.EpochList(items: []).appending(id: "x", after: 5).appending(
                id: "b", after: 500), false
        ),
        ("no restart, as after a revert with memory", first, false),
    ])
    func `a watch is resumed without a list only if the store has all that it has seen`(
        name: String, epochs: KeelsonV1.EpochList, resumes: Bool
    ) {
        var feed = brokenFeed()
        #expect(
            (feed.nextWatch(now: 5, isUrgent: true, after: 100, epochs: epochs) != .listInstead)
                == resumes)
    }

    @Test(arguments: [true, false])
    func `after a restart the node reads only its pods from the cache again`(isPods: Bool) {
        var feed = brokenFeed()
        let (lines, line) = AsyncStream.makeStream(of: [UInt8].self)
        feed.add(line, id: 1, after: feed.version)
        _ = feed.nextWatch(
            now: 5, isUrgent: isPods, after: 100, epochs: Self.first.appending(id: "b", after: 100))
        withExtendedLifetime(lines) { #expect(feed.hasReaders != isPods) }
    }

    @Test func `a resumed watch belongs to the new epoch`() {
        var feed = brokenFeed()
        let second = Self.first.appending(id: "b", after: 100)
        _ = feed.nextWatch(now: 5, isUrgent: true, after: 100, epochs: second)
        feed.watchEnded(isOrderly: false)
        #expect(
            feed.nextWatch(
                now: 9, isUrgent: true, after: 150, epochs: second.appending(id: "c", after: 150))
                != .listInstead)
    }
}
