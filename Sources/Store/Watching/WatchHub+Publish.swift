package import Primitives
package import StoreModel

/// Taking in what the store has applied. Nothing here delivers an event.
extension WatchHub {
    /// Puts what one applied entry changed into the ring, and wakes the watches that want it.
    ///
    /// `events` are all of one revision, in order, with previous versions if `wantsPreviousVersions`
    /// said so before the entry was applied. An event that nobody watches is not kept.
    package mutating func publish(_ events: [Event], revision: Revision) {
        invariant(
            revision > self.revision, "revision \(revision) published after \(self.revision)")
        self.revision = revision
        if index.isEmpty { return }
        var found: [Int] = []
        for event in events {
            index.collect(event.keyValue.key, into: &found)
            if found.isEmpty { continue }
            ring.append(event)
            for slot in found where watches[slot].state == .synced && watches[slot].accepts(event) {
                let isDropped: Bool =
                    configuration.mutation.isActive(.dropsSlowWatcherBatch) && !isWritable(slot)
                wake(slot, at: isDropped ? revision.next : revision, crowd: found.count)
            }
            found.removeAll(keepingCapacity: true)
        }
    }

    /// Continues after the whole state was replaced by an image that includes more: every watch
    /// goes on where it was, with the history of the image (never back: etcd #15271), or is
    /// cancelled if that is compacted there.
    package mutating func stateReplaced(
        revision: Revision, compactRevision: Revision, into deliveries: inout [WatchDelivery]
    ) {
        let published: Revision = self.revision
        self.revision = revision
        ring.restart(at: revision.next)
        let isReset: Bool = configuration.mutation.isActive(.resetsWatchersOnSnapshot)
        for slot in watches.indices where watches[slot].state != .free {
            if watches[slot].state == .synced {
                let next: Revision = max(watches[slot].next, published.next)
                watches[slot].next = isReset ? watches[slot].start : next
                if watches[slot].next <= revision { wake(slot, at: watches[slot].next) }
            }
            if watches[slot].next < compactRevision, isWritable(slot) {
                cancelCompacted(slot, compactRevision, into: &deliveries)
            }
        }
        answerProgressRequests(into: &deliveries)
    }
}
