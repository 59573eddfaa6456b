internal import Environment
internal import Logging
internal import Primitives
internal import Raft
internal import ReplicatedStore
internal import StoreModel
internal import Transport

/// Acts on the comparisons of history: a member that differs from the majority stops, and the
/// others report it.
extension StoreNode {
    func respond(to probe: HistoryProbe, from peer: PeerID, on connection: FrameConnection) {
        guard !hasEnded else { return }
        func send(_ finding: HistoryComparison) {
            if finding == .different || finding == .notCommitted { noteDiverged(peer) }
            connection.send(HistoryProbe(checkpoint: member.checkpoint, finding: finding).encoded)
            connection.flush()
        }
        if probe.finding == .different { return send(.different) }
        let index: LogIndex = probe.checkpoint.entry.index
        guard member.isLeader, index > member.commitIndex else {
            return send(member.compare(probe.checkpoint))
        }
        // The peer is ahead of this leader. Either this leader is stale or newly elected, or the
        // peer has entries of a history that the cluster has lost. A linearizable read decides.
        var isConfirmed: Bool?
        ask(.readBarrier) { isConfirmed = (try? $0.get()) != nil }
        // The read may need that very peer, which sends nothing until it has the response.
        let deadline: MonotonicInstant = links.now.adding(
            milliseconds: Int64(settings.electionMilliseconds / 4))
        wait { [unowned self] in
            guard isConfirmed != nil || deadline < links.now else { return false }
            let isLost: Bool = isConfirmed == true && index > member.appliedIndex
            send(isLost ? .notCommitted : member.compare(probe.checkpoint))
            return true
        }
    }

    func historyCompared(on link: PeerLink) {
        if link.history.isVerified, link.history.agreement.awaited == nil {
            divergedPeers.remove(link.peer)
        }
        guard link.history.agreement.state == .diverged, !hasEnded else { return }
        noteDiverged(link.peer)
        let agreements: [PeerID: HistoryAgreement] = Dictionary(
            uniqueKeysWithValues: links.links.map { ($0.peer, $0.history.agreement) })
        guard HistoryAgreement.isInMinority(agreements, voters: member.membership.voters) else {
            return
        }
        stopForGood(because: nil)
    }

    func metMigratedMember(at url: String) {
        guard !hasEnded else { return }
        stopForGood(
            because:
                "this member has started empty, but its peer at \(url) has the data of etcd. Move "
                + "\(folder.memberPath) away, and run `keelson migrate` here too. That directory has what was "
                + "written to this member. To keep it instead, stop that peer and delete \(folder.divergedPath)"
        )
    }

    /// From the first leader on, a migrated member may have writes that etcd lacks.
    func noteElection() {
        guard !disk.exists(folder.electedPath) else { return }
        do {
            try folder.replace(folder.electedPath, with: "")
        } catch {
            log.error("cannot note the first election", metadata: ["error": "\(error)"])
        }
    }

    /// - Parameter reason: nil for a history that differs from the majority's.
    private func stopForGood(because reason: String?) {
        do {
            try folder.replace(folder.divergedPath, with: reason ?? "")
        } catch {
            // The next start compares again, and stops again.
            log.error("cannot mark the data directory as diverged", metadata: ["error": "\(error)"])
        }
        failed(.refused(reason: reason ?? StartError.diverged(folder.memberPath).description))
    }

    /// The errors that the Status RPC lists, and `keelson status` with it.
    var divergenceErrors: [String] {
        member.membership.everyone.filter(divergedPeers.contains).map { peer in
            let name: String = member.attributes(of: peer)?.name ?? ""
            let subject: String = "history diverged: member \(name) (\(links.hex(peer)))"
            guard member.leader != .zero, !divergedPeers.contains(member.leader) else {
                return "\(subject) has other data than this member, and no majority has decided "
                    + "which is right. Start the remaining members"
            }
            return "\(subject) has other data than the majority, as after a disk was reverted. "
                + "Remove it from the cluster, move its member directory away, and join it again"
        }
    }

    private func noteDiverged(_ peer: PeerID) {
        guard member.membership.everyone.contains(peer), divergedPeers.insert(peer).inserted else {
            return
        }
        log.warning("peer has a different history", metadata: ["peer": "\(links.hex(peer))"])
    }
}
