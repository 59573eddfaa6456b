internal import APIClient
internal import APIServer
internal import Certificates
internal import FoundationEssentials
internal import Logging
internal import NodeAgent
internal import ResourceModel
internal import ServiceModel
internal import Synchronization

/// What the listener of a node's port tells the node agent, which publishes it.
final class KubeletEndpoint: Sendable {
    static let defaultPort: Int = 10_250

    private struct State {
        /// Nil until the first attempt to listen is over; zero if it failed.
        var port: Int?
        /// By `client` and `server`, in seconds since 1970.
        var expiries: [String: Int64] = [:]
    }

    private let state: Mutex<State> = Mutex(State())

    var port: Int { state.withLock { $0.port ?? 0 } }

    func listens(on port: Int) { state.withLock { $0.port = port } }

    /// - Parameter role: `client` or `server`.
    func uses(certificate: String, as role: String) {
        let expiry: Int64 = CertificateAuthority.expiry(of: certificate)
        state.withLock { $0.expiries[role] = expiry }
    }

    /// Lets the Node have its port from the start.
    func awaitFirstAttempt() async {
        for _ in 0..<500 where state.withLock({ $0.port == nil }) {
            guard (try? await Task.sleep(for: .milliseconds(10))) != nil else { return }
        }
    }

    var metrics: String {
        let now: Int64 = Int64(Date().timeIntervalSince1970)
        return state.withLock { $0.expiries }.sorted { $0.key < $1.key }.map { role, expiry in
            let name: String = "kubelet_certificate_manager_\(role)_ttl_seconds"
            return "# HELP \(name) Time until the certificate expires.\n# TYPE \(name) gauge\n"
                + "\(name) \(expiry - now)\n"
        }.joined()
    }
}

extension ControlPlane {
    /// Serves the kubelet API of a server's node until the task is cancelled. Nothing else depends
    /// on this port, so a failure is logged and tried again.
    func serveKubeletAPI(
        on transport: any APITransport, at host: @escaping @Sendable () -> IPv4Address
    )
        async
    {
        let server: PodStreamServer = PodStreamServer(
            node: machine.nodeName, certificate: .server(dataDirectory: dataFolder), api: transport,
            podStreams: pods, surroundings: ServerCommand.surroundings, log: log)
        var reported: String?
        repeat {
            do {
                try await server.run(port: KubeletEndpoint.defaultPort, hosts: { [host()] }) {
                    kubelet.listens(on: $1)
                }
            } catch {
                kubelet.listens(on: 0)
                if reported != "\(error)", !Task.isCancelled {
                    log.warning("cannot serve the kubelet API", metadata: ["reason": "\(error)"])
                }
                reported = "\(error)"
            }
        } while (try? await Task.sleep(for: .seconds(10))) != nil
    }
}

extension LocalPods {
    func nodePage(_ path: [String], isBrief: Bool) async throws(APIFailure)
        -> (contentType: String, body: [UInt8])
    {
        try await node().pages.page(path, isBrief: isBrief)
    }
}
