import Foundation

/// With `KEELSON_TEST_ETCD` set, each `ControlPlane` runs on a real etcd of three
/// members. Its leader is killed just before the test's second command, and then before the first
/// command that comes that many seconds after the last kill; 0 never kills it.
final class ExternalEtcd {
    private static let period = ProcessInfo.processInfo.environment["KEELSON_TEST_ETCD"]
        .flatMap { Int($0) }

    private let cluster: StoreCluster
    private var nextKill: Deadline?

    /// Nil for the embedded store.
    static func ifWanted() throws -> ExternalEtcd? { period == nil ? nil : try ExternalEtcd() }

    private init() throws {
        cluster = try StoreCluster(
            .etcd, Setup(memberCount: 3, isSecure: false), flags: StoreCluster.impatient)
    }

    var endpoints: [String] { cluster.endpoints }

    /// Kills the leader and starts it again if that is due. It does not wait for the election.
    func disturb() throws {
        guard let period = Self.period, period > 0 else { return }
        guard let due = nextKill else {
            nextKill = Deadline(.zero)
            return
        }
        guard due.hasPassed else { return }
        let leader = try eventually("etcd to have a leader") {
            try endpoints.firstIndex { endpoint in
                try ChildProcess.run(["/usr/bin/curl", "--silent", endpoint + "/metrics"]).lines
                    .contains("etcd_server_is_leader 1")
            }
        }
        cluster.kill(leader)
        try cluster.start(leader)
        nextKill = Deadline(.seconds(period))
    }
}
