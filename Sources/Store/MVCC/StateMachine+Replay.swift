package import Environment
package import Primitives
package import StoreModel

/// Point-in-time restore: recording what watch events leave out, and replaying both.
extension StateMachine {
    private static let leaseJournalMax: Int = 32_768
    /// For a lease whose grant had left the journal, and which had ended, before it was archived.
    private static let unknownLeaseTTLSeconds: Int64 = 60

    package static func revision(in view: any BackendView) throws(LoadError) -> Revision {
        try Meta(from: view).revision
    }

    /// The grants and revocations from a revision on, as far as this process remembers them.
    package func leaseChanges(from first: Revision) -> [LeaseChange] {
        let older: Int? = leaseJournal.lastIndex { $0.revision < first }
        return Array(leaseJournal[(older.map { $0 + 1 } ?? 0)...])
    }

    mutating func journal(_ id: LeaseID, ttlSeconds: Int64?) {
        if leaseJournal.count >= Self.leaseJournalMax {
            leaseJournal.removeFirst(Self.leaseJournalMax / 4)
        }
        leaseJournal.append(LeaseChange(revision: revision.next, id: id, ttlSeconds: ttlSeconds))
    }

    /// Makes the next revision again. Lease changes that the state already has are harmless.
    /// - Returns: false if the change does not follow from this state, which is then unusable.
    package mutating func replay(_ change: RevisionChange) -> Bool {
        guard change.revision == revision.next, !change.events.isEmpty else { return false }
        var ending: [LeaseID] = []
        for lease in change.leases {
            if let ttlSeconds = lease.ttlSeconds {
                grantUnlessPresent(lease.id, ttlSeconds)
            } else if !removeIfUnused(lease.id) {
                ending.append(lease.id)
            }
        }
        var draft: RevisionDraft = RevisionDraft(main: change.revision)
        for event in change.events {
            let saved: KeyValue = event.keyValue
            guard !saved.key.isEmpty else { return false }
            switch event.kind {
            case .put:
                grantUnlessPresent(saved.lease, Self.unknownLeaseTTLSeconds)
                _ = write(
                    PutRequest(key: saved.key, value: saved.value, lease: saved.lease), &draft)
                let made: KeyValue? = draft.events.last?.keyValue
                guard made?.version == saved.version, made?.createRevision == saved.createRevision
                else { return false }
            case .delete:
                guard index.item(of: saved.key)?.isLive == true else { return false }
                bury(saved.key, &draft)
            }
        }
        for id in ending { _ = removeIfUnused(id) }
        meta.revision = change.revision
        return true
    }

    private mutating func grantUnlessPresent(_ id: LeaseID, _ ttlSeconds: Int64) {
        guard id != .zero, !leases.contains(id) else { return }
        leases.grant(id, ttlSeconds: ttlSeconds, at: appliedIndex)
    }

    private mutating func removeIfUnused(_ id: LeaseID) -> Bool {
        guard leases[id]?.keys.isEmpty != false else { return false }
        leases.remove(id)
        return true
    }
}
