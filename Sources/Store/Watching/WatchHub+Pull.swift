internal import Primitives
package import StoreModel

/// Moving the cursors of the watches whose turn it is.
extension WatchHub {
    /// The watches that pull in one turn. They have left the queue.
    private struct Readers {
        var ofRing: [Int] = []
        var ofHistory: [Int] = []
    }

    /// Lets the watches at the front of the queue read on from their cursors, within the budget of a turn.
    ///
    /// A cursor behind the ring reads one slice of the history, of at most `eventsMax` records. A
    /// revision that is larger is read all the same. A watch that compaction has overtaken is cancelled.
    package mutating func pull(
        history: some WatchHistory, eventsMax: Int, into deliveries: inout [WatchDelivery]
    ) {
        hasReadyProgress = false
        revision = max(revision, history.revision)
        let readers: Readers = takeReaders(
            compactRevision: history.compactRevision, reach: Int64(eventsMax), into: &deliveries)
        if !readers.ofRing.isEmpty {
            var source: EventRing = exchange(&ring, with: EventRing())
            let groups = ReaderGroups(readers.ofRing, of: watches)
            deliver(&source, through: revision, to: groups, into: &deliveries)
            ring = source
        }
        if !readers.ofHistory.isEmpty {
            let groups = ReaderGroups(readers.ofHistory, of: watches)
            let slice: (events: [Event], next: Revision) = history.events(
                from: groups.first,
                wantsPrevious: groups.selections.contains(where: \.wantsPrevious),
                recordsMax: eventsMax, bytesMax: configuration.catchUpBytesMax,
                isWanted: { groups.index.contains($0) })
            invariant(
                slice.next > groups.first,
                "history read from \(groups.first) on ended at \(slice.next)")
            var source = EventRing(slice.events)
            deliver(&source, through: slice.next.previous, to: groups, into: &deliveries)
        }
        trimRing()
        answerProgressRequests(into: &deliveries)
    }

    /// Drops what no cursor needs, and what exceeds the ring's size. To be called after each turn.
    package mutating func trimRing() {
        ring.trim(to: behindCount == 0 ? 0 : configuration.ringBytesMax)
    }

    /// Whether the ring has all that the watch is still to get.
    func isInRing(_ slot: Int) -> Bool {
        watches[slot].next >= max(ring.floor, watches[slot].firstPublished)
    }

    private mutating func takeReaders(
        compactRevision: Revision, reach: Int64, into deliveries: inout [WatchDelivery]
    ) -> Readers {
        var readers = Readers()
        // Under a steady load, the watches of a stream would otherwise never be synced all at once.
        for stream in progressRequests
        where streams[stream].isWritable && streams[stream].unsyncedCount > 0 {
            for slot in streams[stream].watches.values.sorted() where watches[slot].isUnsynced {
                if watches[slot].state == .resting {
                    links.remove(slot, from: &resting)
                    enqueue(slot)
                }
                guard watches[slot].state == .queued, isInRing(slot) else { continue }
                links.remove(slot, from: &queue)
                readers.ofRing.append(slot)
            }
        }
        var position: Int? = queue.first
        for _ in 0..<configuration.catchUpWatchesMax {
            guard let slot = position else { break }
            position = links.following(slot)
            let next: Revision = watches[slot].next
            if !isWritable(slot) {
                links.remove(slot, from: &queue)
                enqueue(slot)
                continue
            }
            if isInRing(slot) || next > revision {
                links.remove(slot, from: &queue)
                readers.ofRing.append(slot)
            } else if next < compactRevision {
                cancelCompacted(slot, compactRevision, into: &deliveries)
            } else {
                // Others share the slice of the first if they are a little ahead of it.
                let first: Revision = readers.ofHistory.first.map { watches[$0].next } ?? next
                guard (0..<reach).contains(next.rawValue - first.rawValue) else { continue }
                links.remove(slot, from: &queue)
                readers.ofHistory.append(slot)
            }
        }
        return readers
    }

    /// Gives the watches their events. `source` has all of them up to `reached`.
    private mutating func deliver(
        _ source: inout EventRing, through reached: Revision, to groups: ReaderGroups,
        into deliveries: inout [WatchDelivery]
    ) {
        let positions: [[Int]] = groups.positions(in: source, watches)
        var budget: Int = configuration.turnBytesMax
        var unserved: [Int] = []
        for (number, selection) in groups.selections.enumerated() {
            guard budget > 0 else {
                unserved += groups.slots[number]
                continue
            }
            let responses = Responses(
                positions[number], of: &source, for: selection, through: reached, configuration)
            for slot in groups.slots[number] {
                guard budget > 0 else {
                    unserved.append(slot)
                    continue
                }
                budget -= responses.bytes
                for response in responses.all {
                    tell(
                        slot, response.body, at: response.header, encoded: response.encoded,
                        into: &deliveries)
                }
                advance(slot, to: reached.next)
            }
        }
        for slot in unserved.reversed() { links.prepend(slot, to: &queue) }
    }

    /// Moves the cursor of a watch that is in no list.
    private mutating func advance(_ slot: Int, to next: Revision) {
        watches[slot].next = max(watches[slot].next, next)
        guard watches[slot].next > revision else { return links.append(slot, to: &queue) }
        watches[slot].state = .synced
        streams[watches[slot].stream].unsyncedCount -= 1
        behindCount -= 1
    }

    mutating func cancelCompacted(
        _ slot: Int, _ compactRevision: Revision, into deliveries: inout [WatchDelivery]
    ) {
        tell(slot, .cancelled(compactRevision: compactRevision, reason: ""), into: &deliveries)
        remove(slot)
    }

    /// Delivers anything to one watch. The header has the store's revision unless one is given.
    mutating func tell(
        _ slot: Int, _ body: WatchDelivery.Body, at header: Revision? = nil, encoded: Bytes = [],
        into deliveries: inout [WatchDelivery]
    ) {
        watches[slot].lastDeliveryTick = tickCount
        deliveries.append(
            WatchDelivery(
                stream: streams[watches[slot].stream].id, watchID: watches[slot].id,
                revision: header ?? revision, body: body, encodedEvents: encoded))
    }
}
