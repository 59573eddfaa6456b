package import EtcdServer
package import Primitives
package import StoreModel

/// What the archive is written from: a member, or another cluster that is recorded. `BackupSource`
/// describes each call. They block.
package protocol ChangeSource: Sendable {
    func state() throws -> BackupSource.State
    func catchUp() throws
    func setIdentity(_ identity: String) throws
    func snapshot(
        start: @escaping (Revision) throws -> Void, write: @escaping (Bytes) throws -> Void)
        throws
    @discardableResult
    func follow(from first: Revision?) throws -> Revision
    func unfollow() throws
    /// - Throws: `BackupSource.Failure.compacted` if the next ones are lost.
    func takeChanges() throws -> [RevisionChange]
    /// Whether changes that have not been archived can be read again after this process was killed.
    var keepsChanges: Bool { get }
}

extension ChangeSource {
    package var keepsChanges: Bool { true }
}

extension BackupSource: ChangeSource {}
