internal import APIServer
internal import HostSystem
internal import NodeAgent
internal import ResourceModel
internal import Synchronization

/// What the listener of a node's port tells the node agent, which publishes it.
final class KubeletEndpoint: Sendable {
    static let defaultPort: Int = 10_250

    /// Nil until the first attempt to listen is over; zero if it failed.
    private let bound: Mutex<Int?> = Mutex(nil)

    var port: Int { bound.withLock { $0 ?? 0 } }

    func listens(on port: Int) { bound.withLock { $0 = port } }

    /// Lets the Node have its port from the start.
    func awaitFirstAttempt() async {
        for _ in 0..<500 where bound.withLock({ $0 == nil }) {
            guard (try? await Task.sleep(for: .milliseconds(10))) != nil else { return }
        }
    }

    /// - Parameter expiries: by `client` and `server`, in seconds since 1970.
    static func metrics(ofExpiries expiries: JSON?) -> String {
        let now: Int64 = HostClock.unixSeconds
        return ["client", "server"].compactMap { role in
            let name: String = "kubelet_certificate_manager_\(role)_ttl_seconds"
            return expiries[role].integerValue.map {
                "# HELP \(name) Time until the certificate expires.\n# TYPE \(name) gauge\n"
                    + "\(name) \($0 - now)\n"
            }
        }.joined()
    }
}

extension LocalPods {
    func nodePage(_ path: [String], isBrief: Bool) async throws(APIFailure)
        -> (contentType: String, body: [UInt8])
    {
        try await node().pages.page(path, isBrief: isBrief)
    }
}
