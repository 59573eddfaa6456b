internal import GatewayModel
internal import Planning
internal import ResourceModel

/// The Leases in which a node tells the cluster which hosts fail, and which work again.
struct HostReports {
    private static let renewalSeconds: Int64 = 20
    private static let workingHostsMax: Int = 200

    /// What the Lease of each Service says.
    private var published: [ObjectKey: TrafficReport] = [:]
    /// The name of the Ingress that a Service has lost.
    private var formerIngresses: [ObjectKey: String] = [:]
    private var lastLogged: WallTime?

    mutating func note(_ change: ObjectCache.Change) {
        guard case .removed(let ingress) = change, ingress.controller == nil else { return }
        for service in NetworkingV1.Ingress(ingress.json).backendServices {
            formerIngresses[ObjectKey(ingress.namespace, service)] = ingress.name
        }
    }

    /// The reports that differ from what was written, each with the Service whose Lease holds it.
    /// - Parameter routes: Those of the gateway, by `NAMESPACE/SERVICE`.
    mutating func due(
        failing: [FailingHost], working: [String: Int64], routes: [String: Route],
        services: ObjectCache
    ) -> [(service: Resource, report: TrafficReport)] {
        formerIngresses = formerIngresses.filter { services[$0.key] != nil }
        published = published.filter { services[$0.key] != nil }
        var wanted: [ObjectKey: TrafficReport] = published.mapValues { _ in TrafficReport() }
        for found in failing.sorted(by: { $0.host < $1.host }) {
            let own = ObjectKey(found.namespace, found.service)
            var outage = HostOutage(host: found.host, service: own, failure: Self.failure(found))
            (outage.route, outage.formerIngress) = (found.route, formerIngresses[own])
            // The Lease of a model's Service has the model's report.
            let isModel: Bool =
                routes["\(own.namespace)/\(own.name)"].map { $0.policy != .emptyObject } == true
            wanted[
                services[own] == nil || isModel ? IngressContract.service : own,
                default: TrafficReport()
            ]
            .outages.append(outage)
        }
        for (host, seconds) in working.sorted(by: { ($0.value, $0.key) > ($1.value, $1.key) })
            .prefix(Self.workingHostsMax)
        {
            wanted[IngressContract.service, default: TrafficReport()].workingSince[host] = WallTime(
                seconds: seconds)
        }
        return wanted.sorted { $0.key < $1.key }.compactMap { key, report in
            report == published[key] ? nil : services[key].map { ($0, report) }
        }
    }

    mutating func noteWritten(_ report: TrafficReport, of service: Resource) {
        published[service.key] = report
    }

    /// True at most twice a minute.
    mutating func shouldLogFailure(at now: WallTime) -> Bool {
        guard lastLogged.map({ now.seconds(since: $0) >= 30 }) ?? true else { return false }
        lastLogged = now
        return true
    }

    /// The time of the last failure is rounded down, so that a report is renewed and not rewritten every second.
    private static func failure(_ found: FailingHost) -> BackendFailure {
        let last: Int64 =
            found.lastSeconds - (found.lastSeconds - found.sinceSeconds) % renewalSeconds
        return BackendFailure(
            status: found.status, since: WallTime(seconds: found.sinceSeconds),
            lastFailure: WallTime(seconds: last),
            lastSuccess: found.lastSuccessSeconds.map { WallTime(seconds: $0) })
    }
}
