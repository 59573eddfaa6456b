internal import NIOCore
internal import ReplicatedStore

extension StoreNode {
    /// On the leader, how many committed entries each other voter lacks, by member name.
    package func followerLags() async throws -> [String: UInt64] {
        try await loop.submit { self.member?.followerLags ?? [:] }.get()
    }

    /// A peer URL of each voter, by member name, as far as this member knows them.
    package func voterURLs() async throws -> [String: String] {
        try await loop.submit {
            guard let member = self.member else { return [:] }
            return member.membership.voters.compactMap(member.attributes(of:)).reduce(into: [:]) {
                $0[$1.name] = $1.peerURLs.first
            }
        }.get()
    }
}
