internal import MVCC
internal import Primitives
internal import Raft
internal import StoreModel

/// Applying committed entries and answering those who wait for them.
extension Member {
    /// Applies entries that are committed and durable here, in order. After a restart Raft hands
    /// out entries again that the backend already includes: those are passed over.
    mutating func apply(_ entries: [Entry]) {
        guard !snapshots.isInstalling else {
            snapshots.committedMeanwhile += entries
            return
        }
        let hasPeers: Bool = raft.membership.voters.count + raft.membership.learners.count > 1
        for entry in entries where entry.index > store.appliedIndex {
            if hasPeers { checkpoints.append(checkpoint()) }
            invariant(
                entry.index == store.appliedIndex.next,
                "entry \(entry.index) applied after \(store.appliedIndex)")
            apply(entry)
        }
        isCompacting = store.isCompacting
    }

    private mutating func apply(_ entry: Entry) {
        switch entry.payload {
        case .noOp:
            store.skip(to: entry.index, term: entry.term)
            record(entry, nil, nil)
            if entry.term == raft.term, raft.isLeader { becomePrimary() }
            proposeLostCommands(before: entry.term)
        case .command(let bytes):
            apply(bytes, entry)
        case .membership(let membership, let context):
            store.membershipRecord = membership.encoded()
            if context.isEmpty {
                store.skip(to: entry.index, term: entry.term)
                record(entry, nil, nil)
            } else {
                apply(context, entry)
            }
        }
    }

    /// Every member must read an entry alike, so bytes that are no proposal are our bug.
    private func decode(_ bytes: Bytes, _ entry: Entry) -> Proposal {
        do {
            return try Proposal(decoding: bytes)
        } catch {
            invariantBroken("entry \(entry.index) is no proposal: \(error)")
        }
    }

    private mutating func apply(_ bytes: Bytes, _ entry: Entry) {
        var request: PendingRequest?
        // What has no address is reported by `decode`.
        if pending.count > 0, let address = try? Proposal.address(of: bytes), address.origin == id,
            address.requestNumber != 0
        {
            request = pending.take(address.requestNumber)
        }
        let command: Command
        if let put = request?.put, put.proposal == bytes {
            command = put.command
        } else {
            command = decode(bytes, entry).command
        }
        store.recordsPreviousVersions = hub.wantsPreviousVersions
        if request == nil {
            store.readMode = .skipped
        } else {
            store.readMode = configuration.defersRanges ? .deferred : .inline
        }
        #if SIMULATION
            store.permissionMutation = configuration.permissionMutation
        #endif
        let leaseCount: Int = store.leaseCount
        let outcome = store.apply(command, at: entry.index, term: entry.term)
        let deferred: [DeferredRange] = store.takeDeferredRanges()
        record(entry, command, outcome)
        if !outcome.events.isEmpty {
            hub.publish(outcome.events, revision: outcome.revision)
        }
        count(outcome, of: command, leaseCount: leaseCount)
        follow(command, outcome)
        if store.usesAuth { followAuth(command, outcome) }
        guard let request else { return }
        if !deferred.isEmpty, case .success(let response) = outcome.result {
            return respond(request.requestID, .command(response), deferred)
        }
        answer(request, outcome)
    }

    /// Answers the request that proposed the entry.
    private mutating func answer(_ request: PendingRequest, _ outcome: ApplyOutcome) {
        switch (request.kind, outcome.result) {
        case (.command, .success(let response)):
            respond(request.requestID, .success(.command(response)))
        case (.membershipChange, .success):
            respond(request.requestID, .success(.members(memberList())))
        case (.checkpointClear(let renewal), .success):
            renew(renewal)
        case (.checkpointClear(let renewal), .failure):
            refuse(renewal, .leaderChanged)
        case (_, .failure(let error)):
            respond(request.requestID, .failure(.store(error)))
        }
    }

    /// Tells the simulator's checkers what was applied and what came of it.
    private mutating func record(
        _ entry: Entry, _ command: Command?, _ outcome: ApplyOutcome?
    ) {
        guard configuration.reportsAppliedEntries else { return }
        var hasher = StableHasher()
        hasher.combine(entry.index.rawValue)
        hasher.combine(entry.term.rawValue)
        switch entry.payload {
        case .noOp: hasher.combine(UInt64(0))
        case .command(let bytes): hasher.combine(bytes)
        case .membership(let membership, let context):
            hasher.combine(membership.encoded())
            hasher.combine(context)
        }
        if let outcome { outcome.hash(into: &hasher) }
        var caller: Caller = .anonymous
            if case .onBehalf(let given, _) = command { caller = given }
            output.applied.append(
            AppliedEntry(
                id: EntryID(index: entry.index, term: entry.term), command: command?.bare,
                    caller: caller,                outcome: outcome, outcomeHash: hasher.value, revision: store.revision))
    }
}
