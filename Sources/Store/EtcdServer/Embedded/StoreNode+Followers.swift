internal import NIOCore
internal import Primitives
internal import ReplicatedStore

extension StoreNode {
    /// On the leader, how many committed entries each other voter lacks, by member name.
    package func followerLags() async throws -> [String: UInt64] {
        try await loop.submit { self.member?.followerLags ?? [:] }.get()
    }

    /// A sentence for each member that a second machine claims.
    package func duplicateMembers() async throws -> [String] {
        try await loop.submit { self.links.map { $0.claims.problems(at: $0.now) } ?? [] }.get()
    }

    /// Whether this member would now refuse to remove another.
    package func refusesToRemove(_ id: UInt64) async throws -> Bool {
        try await loop.submit {
            self.member == nil || (try? self.checkRemoval(of: PeerID(id))) == nil
        }.get()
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
