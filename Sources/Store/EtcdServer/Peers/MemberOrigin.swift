/// Where a founding member's first data came from. An empty founder can have the addresses and the IDs of
/// an etcd member that was not migrated, and must not outvote one that was.
///
/// A greeting carries the origin among its peer URLs, where earlier releases ignore it.
enum MemberOrigin: String, Sendable, CaseIterable {
    case etcd = "origin:etcd"
    case empty = "origin:empty"

    /// Whether the sender of a greeting takes the place of a fellow member, and has the other origin.
    static func conflicts(_ greeting: PeerGreeting, _ facts: PeerFacts) -> Bool {
        guard let own = facts.origin,
            allCases.contains(where: { $0 != own && greeting.peerURLs.contains($0.rawValue) })
        else { return false }
        return greeting.clusterID == facts.clusterID
            || facts.members.contains {
                $0.id != facts.id
                    && $0.attributes.peerURLs.contains(where: greeting.peerURLs.contains)
            }
    }
}
