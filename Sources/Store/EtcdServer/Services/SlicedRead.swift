internal import Environment
internal import HostSystem
internal import NIOCore
internal import Primitives
internal import ReplicatedStore
internal import StoreModel

/// Ranges that are read off fixed revisions a slice at a time, between which the loop serves
/// other requests.
protocol SlicedRead: AnyObject {
    /// The oldest revision that it reads.
    var revision: Revision { get }
    var isOver: Bool { get }
    /// Since when its client has had no room; nil while it has.
    var blockedSince: MonotonicInstant? { get }
    /// Reads one slice.
    func advance()
    /// Ends it early.
    func abort()
}

/// How much one slice may do.
struct SliceBudget {
    private static let bytesMax: Int = 1 << 20
    private static let nanosecondsMax: Int64 = 1_000_000

    private let began: MonotonicInstant = HostClock.instant
    var bytes: Int = 0

    var isSpent: Bool {
        bytes >= Self.bytesMax || HostClock.instant.nanoseconds(since: began) >= Self.nanosecondsMax
    }
}

extension StoreNode {
    /// A client that reads nothing for so long no longer holds a compaction back.
    private static let stallSeconds: Int64 = 60

    /// Serves the first slice at once, and the others in turn with those of other reads.
    func begin(_ read: any SlicedRead) {
        if !member.isInstalling { read.advance() }
        guard !read.isOver else { return }
        slicedRanges.append(read)
        pinRanges()
        scheduleSlice()
    }

    /// Lets go of the reads that are over; to be called at every tick.
    func expireRanges(_ now: MonotonicInstant) {
        guard !slicedRanges.isEmpty else { return }
        for read in slicedRanges where read.revision < member.compactRevision {
            if let since = read.blockedSince, since.adding(seconds: Self.stallSeconds) <= now {
                read.abort()
            }
        }
        pinRanges()
    }

    /// Ends the reads of a node that serves no more slices.
    func abortRanges() {
        for read in slicedRanges where !read.isOver { read.abort() }
        slicedRanges = []
    }

    private func pinRanges() {
        slicedRanges.removeAll { $0.isOver }
        member.pin(slicedRanges.map(\.revision).min())
    }

    func scheduleSlice() {
        guard !isSliceScheduled else { return }
        isSliceScheduled = true
        // The loop looks at its sockets only when no task is due. So the timer is set behind the
        // flush of the last slice, and there is one timer for all ranges.
        loop.assumeIsolated().execute { [self] in
            loop.assumeIsolated().scheduleTask(in: .microseconds(100)) { self.serveSlice() }
        }
    }

    private func serveSlice() {
        isSliceScheduled = false
        guard !hasEnded else { return abortRanges() }
        pinRanges()
        guard let next = slicedRanges.firstIndex(where: { $0.blockedSince == nil }) else { return }
        let read: any SlicedRead = slicedRanges.remove(at: next)
        slicedRanges.append(read)
        if !member.isInstalling { read.advance() }
        scheduleSlice()
    }
}
