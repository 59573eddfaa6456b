internal import MVCC
internal import Primitives
internal import Raft
internal import StoreModel

/// Changing who takes part, and who leads.
extension Member {
    /// Puts a membership change on its way.
    mutating func changeMembership(
        _ steps: [MembershipStep], attributes: [(PeerID, MemberAttributes)], _ id: RequestID
    ) {
        if let error = objection(to: steps) {
            respond(id, .failure(error))
            return
        }
        let number = nextRequestNumber()
        let described = attributes.first ?? (self.id, store.attributes(of: self.id))
        let context = Proposal(
            origin: self.id, requestNumber: number,
            command: .setMember(described.0, described.1)
        ).encoded()
        pending.insert(
            PendingRequest(requestID: id, kind: .membershipChange, deadlineTick: requestDeadline),
            number: number)
        for (peer, attributes) in attributes.dropFirst() {
            proposeQuietly(.setMember(peer, attributes))
        }
        propose(MembershipChange(steps: steps, context: context))
    }

    private mutating func propose(_ change: MembershipChange) {
        guard !refusesAddress(in: change) else { return }
        absorb(raft.step(.proposeMembership(change)))
    }

    /// As leader, refuses to add a member one of whose addresses another has. Who asks has looked
    /// already, but only here does one change come after the other.
    mutating func refusesAddress(in change: MembershipChange) -> Bool {
        guard raft.isLeader, addsTakenAddress(change) else { return false }
        refuse(change, .addressTaken)
        return true
    }

    private func addsTakenAddress(_ change: MembershipChange) -> Bool {
        // What is no command of ours names no address.
        guard let proposal = try? Proposal(decoding: change.context),
            case .setMember(let peer, let attributes?) = proposal.command
        else { return false }
        let membership = raft.membership
        // A learner that gets a vote keeps its addresses.
        let isAdded =
            change.steps.contains(.addLearner(peer))
            || (change.steps.contains(.addVoter(peer)) && !membership.everyone.contains(peer))
        guard isAdded else { return false }
        return latestMembers().contains { member in
            !change.steps.contains(.remove(member.id))
                && !Set(member.attributes.peerURLs).isDisjoint(with: attributes.peerURLs)
        }
    }

    /// Raft did not take a change. One of this member's clients waits for a leader, as commands do,
    /// but whole: the command that goes with it says who a member is and changes no membership.
    mutating func refuse(_ change: MembershipChange, _ refusal: ProposalRefusal) {
        // Nobody waits for a change without an address, which is none of ours.
        let address = try? Proposal.address(of: change.context)
        guard refusal == .noLeader || refusal == .transferring, let address,
            address.origin == self.id, pending.contains(address.requestNumber)
        else {
            refuse(change.context, refusal)
            return
        }
        changesWithoutLeader.append((address.requestNumber, change))
    }

    /// Proposes the changes that wait for a leader once there is one that may make them: it has to
    /// commit an entry of its own term first.
    mutating func proposeWaitingChanges() {
        guard !changesWithoutLeader.isEmpty, raft.leader != .zero, raft.hasCommittedInTerm
        else { return }
        let changes = changesWithoutLeader
        changesWithoutLeader = []
        // What was given up meanwhile must not take place any more.
        for (number, change) in changes where pending.contains(number) {
            propose(change)
        }
    }

    /// What a change contradicts in the membership that this member knows.
    private func objection(to steps: [MembershipStep]) -> RequestError? {
        let membership = raft.membership
        guard !steps.isEmpty else { return .membership(.invalidMembership) }
        for step in steps {
            switch step {
            case .addLearner(let peer):
                if membership.everyone.contains(peer) { return .memberExists }
            case .addVoter(let peer):
                if membership.voters.contains(peer) { return .memberExists }
            case .demote(let peer):
                if !membership.isVoter(peer) { return .memberNotFound }
            case .remove(let peer):
                if !membership.everyone.contains(peer) { return .memberNotFound }
            }
        }
        return nil
    }

    /// The members as of the applied state.
    func memberList() -> [MemberDescription] {
        let membership = committedMembership()
        return membership.everyone.map { peer in
            MemberDescription(
                id: peer, attributes: store.attributes(of: peer) ?? MemberAttributes(),
                isLearner: membership.learners.contains(peer))
        }
    }

    /// The members as of the newest entry of the log, committed or not.
    func latestMembers() -> [MemberDescription] {
        let membership = raft.membership
        var proposed: (PeerID, MemberAttributes?)?
        if let entry = raft.entry(at: raft.membershipIndex),
            case .membership(_, let context) = entry.payload,
            // Without a command of ours in it there is nothing more to know.
            let proposal = try? Proposal(decoding: context),
            case .setMember(let peer, let attributes) = proposal.command
        {
            proposed = (peer, attributes)
        }
        return membership.everyone.map { peer in
            let known = store.attributes(of: peer)
            let added = proposed?.0 == peer ? proposed?.1 : nil
            return MemberDescription(
                id: peer, attributes: known ?? added ?? MemberAttributes(),
                isLearner: membership.learners.contains(peer))
        }
    }

    /// As leader, forgets what was known of members that are no longer there.
    mutating func manageRoster() {
        guard isPrimary, raft.isLeader, tick % 10 == 0, store.appliedIndex == raft.commitIndex
        else { return }
        let everyone = raft.membership.everyone
        for (peer, _) in store.roster where !everyone.contains(peer) && peer != .backupIdentity {
            proposeQuietly(.setMember(peer, nil))
        }
    }

    /// An operator wants another leader.
    mutating func transferLeadership(to target: PeerID, _ id: RequestID) {
        guard raft.membership.isVoter(target) else {
            respond(id, .failure(.badTransferee))
            return
        }
        guard raft.leader != .zero else {
            respond(id, .failure(.noLeader))
            return
        }
        guard raft.leader != target else {
            respond(id, .success(.moved))
            return
        }
        transfers.append((id, target, requestDeadline))
        absorb(raft.step(.transferLeadership(to: target)))
    }

    /// A new leader is known: transfers to it have succeeded.
    mutating func finishTransfers(leader: PeerID) {
        guard !transfers.isEmpty, leader != .zero else { return }
        let finished = transfers.filter { $0.target == leader }
        transfers.removeAll { $0.target == leader }
        for transfer in finished {
            respond(transfer.requestID, .success(.moved))
        }
    }
}
