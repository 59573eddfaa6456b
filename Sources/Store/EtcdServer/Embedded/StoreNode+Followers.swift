internal import NIOCore
internal import ReplicatedStore

extension StoreNode {
    /// On the leader, how many committed entries each other voter lacks, by member name.
    package func followerLags() async throws -> [String: UInt64] {
        try await loop.submit { self.member?.followerLags ?? [:] }.get()
    }
}
