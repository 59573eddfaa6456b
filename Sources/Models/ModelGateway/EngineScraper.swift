internal import Gateway
internal import GatewayModel
internal import HostSystem
internal import ModelRouting

/// Reads `spec.scaleMetrics` from the replicas on this gateway's node.
final class EngineScraper {
    private static let intervalSeconds: Int = 2
    private static let timeoutSeconds: Int = 10

    private enum Reading {
        case load(Double)
        case problem(String)
    }

    private var readings: [String: Reading] = [:]
    private var underWay: Set<String> = []
    private var ticks: Int = 0

    /// Called every second.
    func tick(_ route: LiveRoute, metrics: [String]) {
        let settings: Route = route.balancer.route
        let own: [Replica] =
            metrics.isEmpty
            ? [] : settings.replicas.filter { route.peers.network?.gateway(of: $0.address) == nil }
        readings = readings.filter { address, _ in own.contains { $0.address == address } }
        ticks += 1
        guard ticks % Self.intervalSeconds == 0 else { return }
        for replica in own {
            guard let port = replica.ports["metrics"] ?? replica.ports[settings.mainPort],
                underWay.insert(replica.address).inserted
            else { continue }
            var head: MessageHead = .request("GET", "/metrics")
            head.add("content-length", "0")
            let place: RouteBalancer.Choice = RouteBalancer.Choice(
                address: replica.address, port: port, revision: replica.revision)
            Subrequest(route, to: place) { result in
                self.underWay.remove(replica.address)
                self.readings[replica.address] = Self.reading(of: metrics, in: result)
            }.call(head, body: [], timeoutSeconds: Self.timeoutSeconds)
        }
    }

    private static func reading(of metrics: [String], in result: Subrequest.Result) -> Reading {
        guard result.isComplete else { return .problem("GET /metrics got no response") }
        guard result.status == 200 else { return .problem("GET /metrics got \(result.status)") }
        return ModelUsage.sum(of: metrics, in: result.body).map(Reading.load)
            ?? .problem("/metrics lacks one of \(metrics.joined(separator: ", "))")
    }

    func fill(_ usage: inout ModelUsage) {
        for (_, reading) in readings.sorted(by: { $0.key < $1.key }) {
            switch reading {
            case .load(let load): usage.engineLoad = (usage.engineLoad ?? 0) + load
            case .problem(let text): usage.engineProblem = text
            }
        }
        guard usage.engineLoad ?? 0 > 0 || usage.engineProblem != nil else { return }
        // Coarse, since each change is a write to the API.
        usage.engineTime = Int(HostClock.unixSeconds) / 10 * 10
    }
}
