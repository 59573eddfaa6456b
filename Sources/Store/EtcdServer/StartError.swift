internal import Environment
package import Primitives
internal import ReplicatedStore

/// Why a node cannot start.
package enum StartError: Error, Equatable, Sendable, CustomStringConvertible {
    case nameMissing(String)
    case otherURLs(String, given: [String], advertised: [String])
    case sameURLs
    case noCluster(String)
    case notListed([String])
    /// A member at this peer URL runs etcd.
    case peerIsEtcd(ServerURL)
    /// The hash of the history differs from that of these peers.
    case corrupt(peers: [PeerID], revision: Revision)
    /// The member took part before, and its folder is gone.
    case hasServed(PeerID)
    case cannotListen(ServerURL, String)
    case removed
    /// The history in this member directory differs from the majority's.
    case diverged(String)
    /// The engine, a file or a certificate refused.
    case other(String)

    /// Gives whatever went wrong a text for the operator.
    init(_ error: any Error) {
        switch error {
        case let error as StartError: self = error
        case let error as MemberFailure: self = .other(error.text)
        case let error as DiskError: self = .other(MemberFailure.disk(error).text)
        default: self = .other("\(error)")
        }
    }

    /// For the operator.
    package var description: String {
        switch self {
        case .nameMissing(let name):
            "couldn't find local name \"\(name)\" in the initial cluster configuration: "
                + "--initial-cluster must name this member too"
        case .otherURLs(let name, let given, let advertised):
            "--initial-cluster has \(name)=\(given.joined(separator: ",")) but "
                + "--initial-advertise-peer-urls=\(advertised.joined(separator: ","))"
        case .sameURLs: "--initial-cluster gives two members the same URLs"
        case .noCluster(let problem):
            "cannot fetch cluster info from the peers in --initial-cluster: \(problem)"
        case .peerIsEtcd(let url):
            "the member at \(url) runs etcd. Keelson cannot join it, because the two replicate "
                + "with different protocols and data formats. If this member was added to etcd, "
                + "remove it again (etcdctl member remove), and move all members with `keelson migrate`"
        case .corrupt(let peers, let revision):
            "found data inconsistency with peers: at revision \(revision), this member's history "
                + "differs from that of \(peers.map { MemberRecord.hex($0.rawValue) }.joined(separator: ", ")). "
                + "Remove it from the cluster, move its data directory away, and join it again"
        case .notListed(let urls):
            "no member of the cluster has the peer URLs \(urls.joined(separator: ",")): add this "
                + "member first (etcdctl member add)"
        case .hasServed(let id):
            "member \(MemberRecord.hex(id.rawValue)) has already been bootstrapped, and its data "
                + "is not here: without it writes could be lost. Remove the member and add it as "
                + "a new one (etcdctl member remove, member add)"
        case .other(let text): text
        case .cannotListen(let url, let problem): "cannot listen on \(url): \(problem)"
        case .diverged(let directory):
            "the history of this member has diverged from the majority's, as after a disk was "
                + "reverted, so it serves nothing. Remove it from the cluster (keelson node remove, "
                + "or keelson member remove), move \(directory) away, and join it again. That "
                + "directory may hold writes that the cluster lacks"
        case .removed:
            "the member has been permanently removed from the cluster; to join again, remove its "
                + "data and add it as a new member"
        }
    }
}
