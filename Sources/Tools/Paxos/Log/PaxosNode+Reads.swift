internal import Primitives

/// A linearizable read, which needs no leader. Whatever was chosen before it began was accepted by a
/// quorum, so the highest slot that any quorum reports covers it.
struct QuorumRead {
    let id: UInt64
    let startedAt: Int
    var responders: Set<PeerID> = []
    var highest: Slot = 0
}

extension PaxosNode {
    mutating func startRead(_ id: UInt64) {
        guard configuration.mutation != .readsWithoutQuorum else {
            return output.readyReads.append(id)
        }
        reads.append(QuorumRead(id: id, startedAt: tick))
        send(.readRequest(id), to: configuration.members)
    }

    mutating func receiveRead(_ id: UInt64, highest: Slot, from peer: PeerID) {
        guard let index = reads.firstIndex(where: { $0.id == id }), !hasQuorum(reads[index])
        else { return }
        reads[index].responders.insert(peer)
        reads[index].highest = max(reads[index].highest, highest)
    }

    mutating func resendReads() {
        for read in reads where !hasQuorum(read) && isLate(read) {
            send(.readRequest(read.id), to: others.filter { !read.responders.contains($0) })
        }
    }

    mutating func finishReads() {
        let ready: [UInt64] = reads.filter { hasQuorum($0) && $0.highest <= log.through }.map(\.id)
        output.readyReads += ready
        reads.removeAll { ready.contains($0.id) }
    }

    /// The highest slot that a late read waits for, or 0. Its proposer may be gone, so another has
    /// to fill the log up to it.
    var stalledSlot: Slot {
        reads.filter { hasQuorum($0) && isLate($0) }.map(\.highest).max() ?? 0
    }

    private func hasQuorum(_ read: QuorumRead) -> Bool {
        read.responders.count >= configuration.quorum
    }

    private func isLate(_ read: QuorumRead) -> Bool { tick >= read.startedAt + Self.resendTicks }
}
