internal import Environment
internal import MVCC
package import Primitives
internal import Raft
internal import Storage
package import StoreModel

extension PeerID {
    /// The roster entry whose name identifies this cluster's history in a backup location.
    ///
    /// The cluster ID cannot: it follows from the flags, so a server started on an emptied
    /// directory has the same. The roster is replicated without adding a key or a revision, and a
    /// restore, which starts a new history, clears it.
    package static let backupIdentity: PeerID = PeerID(.max)
}

extension MemberService {
    package func leaseChanges(from first: Revision) -> [LeaseChange] {
        member.store.leaseChanges(from: first)
    }

    package func grantedTTLSeconds(of lease: LeaseID) -> Int64? {
        member.store.lease(lease, wantsKeys: false)?.grantedTTLSeconds
    }
}

extension BackendCaretaker {
    /// As `streamBackup`, but `start` is told the revision that the backup has.
    package func streamSnapshot(
        start: (Revision) throws -> Void, to output: @escaping (Bytes) throws -> Void
    ) throws {
        let view: any BackendView = try files.backend.makeView()
        guard let description = try SnapshotDescription(of: view) else {
            throw MemberFailure.refused(reason: "the backend has no applied entry yet")
        }
        try start(try StateMachine.revision(in: view))
        try SnapshotFile.stream(view: view, header: description.encoded(), to: output)
    }
}
