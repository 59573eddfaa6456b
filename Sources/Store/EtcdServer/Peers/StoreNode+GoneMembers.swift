internal import Primitives
internal import ReplicatedStore
internal import StoreModel
internal import Synchronization

/// The names of the members whose processes seem to have ended, for other threads.
final class GoneMembers: Sendable {
    let names: Mutex<[String]> = Mutex([])
}

extension StoreNode {
    /// The members that have hung up and refuse new connections. For any thread.
    package var goneMemberNames: [String] { goneMembers.names.withLock { $0 } }

    func reportGoneMembers() {
        let names: [String] = links.links.filter { links.isGone($0) }.compactMap {
            member.attributes(of: $0.peer)?.name
        }
        goneMembers.names.withLock { $0 = names }
    }
}
