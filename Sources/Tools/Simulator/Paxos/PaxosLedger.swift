internal import Paxos
internal import Primitives

/// Checks P1 to P4 (docs/internals/SIMULATOR.md) from the messages that members emit.
struct PaxosLedger {
    private struct Decree {
        var values: [ProposalNumber: PaxosValue] = [:]
        var acceptors: [ProposalNumber: Set<PeerID>] = [:]
        /// The lowest number that a majority is known to have accepted.
        var chosen: ProposalNumber?
    }

    private var promises: [PeerID: ProposalNumber] = [:]
    /// In which run of its proposer a number was first sent to another member.
    private var runs: [ProposalNumber: UInt64] = [:]
    private var decrees: [Slot: Decree] = [:]
    private var checkedThrough: [PeerID: Slot] = [:]

    mutating func observe(_ message: PaxosMessage, run: UInt64, members: Int) throws(RunFailure) {
        switch message.body {
        case .prepare(let number, _) where message.to != message.from:
            guard runs.updateValue(run, forKey: number) ?? run == run else {
                throw RunFailure("P2", "proposal number \(number) is used again after a restart")
            }
        case .promise(let number, _, _): try notePromise(number, by: message.from)
        case .accept(let number, let values, _):
            for (slot, value) in values {
                guard
                    decrees[slot, default: Decree()].values.updateValue(value, forKey: number)
                        ?? value == value
                else { throw RunFailure("P2", "proposal \(number) has two values in slot \(slot)") }
                try checkAgreement(slot)
            }
        case .accepted(let number, let slots):
            try notePromise(number, by: message.from)
            for slot in slots {
                var decree: Decree = decrees.removeValue(forKey: slot) ?? Decree()
                decree.acceptors[number, default: []].insert(message.from)
                if decree.acceptors[number, default: []].count > members / 2 {
                    decree.chosen = min(decree.chosen ?? number, number)
                }
                decrees[slot] = decree
                try checkAgreement(slot)
            }
        default: break
        }
    }

    private mutating func notePromise(_ number: ProposalNumber, by peer: PeerID) throws(RunFailure)
    {
        if let promised = promises.updateValue(number, forKey: peer), promised > number {
            throw RunFailure(
                "P1", "member \(peer) responds to \(number) after promising \(promised)")
        }
    }

    private func checkAgreement(_ slot: Slot) throws(RunFailure) {
        guard let decree = decrees[slot], let chosen = decree.chosen,
            let other = decree.values
                .filter({ $0.key > chosen && $0.value != decree.values[chosen] }).keys.min()
        else { return }
        throw RunFailure(
            "P3", "slot \(slot) was chosen at \(chosen), but \(other) has another value")
    }

    /// A restarted acceptor has all that it promised and accepted.
    mutating func checkRestart(of node: PaxosNode) throws(RunFailure) {
        checkedThrough[node.id] = 0
        if let promised = promises[node.id], node.promised < promised {
            throw RunFailure("P1", "member \(node.id) has forgotten its promise of \(promised)")
        }
        let forgotten: Slot? = decrees.filter { slot, decree in
            decree.acceptors.contains {
                $0.value.contains(node.id) && node.accepted(in: slot)?.number ?? .zero < $0.key
            }
        }.keys.min()
        if let forgotten {
            throw RunFailure("P1", "member \(node.id) has forgotten its vote in slot \(forgotten)")
        }
    }

    mutating func checkLearned(by node: PaxosNode) throws(RunFailure) {
        let checked: Slot = checkedThrough.updateValue(node.chosenThrough, forKey: node.id) ?? 0
        for slot in stride(from: checked + 1, through: node.chosenThrough, by: 1) {
            guard let decree = decrees[slot], let number = decree.chosen,
                decree.values[number] == node.chosen(in: slot)
            else {
                throw RunFailure(
                    "P4", "member \(node.id) learned a value in slot \(slot) that was not chosen")
            }
        }
    }
}
