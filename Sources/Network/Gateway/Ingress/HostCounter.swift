internal import GatewayModel
internal import HostSystem

/// Tells `HostTraffic` how the requests through the Ingress end.
final class HostCounter {
    private(set) var traffic = HostTraffic()

    /// A backend's 5xx is counted by its route. A 401 asks for a sign-in, and a 429 for a pause.
    /// - Parameter route: nil if the gateway has responded itself.
    func note(_ status: Int, for request: MessageHead, from route: LiveRoute?) {
        let isRefusal: Bool = (400..<500).contains(status) && status != 401 && status != 429
        guard isRefusal || status < 400 && traffic.wantsSuccesses,
            request.method == "GET" || status < 400
        else { return }
        let host: String = IngressTable.patterns(of: request["host"] ?? "")[0]
        guard host.utf8.count <= 253 else { return }
        let path: Int = request.origin?.backend?.originalPath ?? request.path.hashValue
        if isRefusal {
            traffic.noteRefusal(
                host: host, path: path, status: status, atSeconds: HostClock.unixSeconds)
        } else if let served = route?.balancer.route {
            traffic.noteSuccess(
                host: host, path: path, namespace: served.namespace, service: served.name,
                atSeconds: HostClock.unixSeconds)
        }
    }

    func tick() { traffic.tick(atSeconds: HostClock.unixSeconds) }
}
