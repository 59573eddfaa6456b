package import Objects
internal import Planning
internal import ResourceModel

/// A host that has worked and now fails, by the reports of all nodes.
package struct Outage: Equatable, Sendable {
    /// Of the kind `Host`. It has no namespace if that is gone.
    package let id: ObjectID
    /// The Service that was last asked.
    package let service: ObjectID
    package let route: String?
    /// That of the last response; 0 if there was none.
    package let status: Int
    package let since: WallTime
    package let lastSuccess: WallTime
    let formerIngress: String?

    /// What its visitors get, as in "shop.example in shop answers 500".
    package var symptom: String {
        let outcome: String = status == 0 ? "does not respond" : "answers \(status)"
        return "\(id.name) in \(service.namespace) \(outcome)" + (route.map { " to " + $0 } ?? "")
    }

    var dismissal: String { "keelson problem dismiss " + id.name.shellQuoted + id.namespaceFlag }

    /// Whether an Ingress has a rule for the host. A rule without a host stands for `*`.
    func isNamed(by ingress: Resource) -> Bool { Self.isHost(id.name, namedBy: ingress) }

    static func isHost(_ host: String, namedBy ingress: Resource) -> Bool {
        let spec: NetworkingV1.IngressSpec = NetworkingV1.Ingress(ingress.json).spec
        return spec.rules.contains { ($0.host.isEmpty ? "*" : $0.host) == host }
            || host == "*" && spec.defaultBackend != nil
    }
}

/// What a Problem says about an outage of a host.
package struct RecordedOutage: Sendable {
    let host: ObjectID
    let start: WallTime
    /// Nil while it is open.
    let end: WallTime?
    let dismissal: WallTime?

    package init(host: ObjectID, start: WallTime, end: WallTime?, dismissal: WallTime?) {
        (self.host, self.start, self.end, self.dismissal) = (host, start, end, dismissal)
    }
}

extension ClusterSnapshot {
    /// One for each host, from the node that has seen it fail first.
    var outages: [Outage] {
        let reported: [HostOutage] = backendReports.flatMap { TrafficReport($0, at: now).outages }
            .filter { !isDismissed($0) && ["", $0.service.namespace].contains(namespace) }.sorted {
                $0.failure.since < $1.failure.since
            }
        var seen: Set<ObjectID> = []
        return reported.compactMap { found in
            let home: String = found.service.namespace
            let isGone: Bool =
                lists["Namespace"]?.contains { $0.name == home && !$0.isTerminating } == false
            let id = ObjectID("Host", isGone && namespace.isEmpty ? "" : home, found.host)
            guard let lastSuccess = found.failure.lastSuccess, seen.insert(id).inserted else {
                return nil
            }
            return Outage(
                id: id, service: ObjectID("Service", home, found.service.name), route: found.route,
                status: found.failure.status, since: found.failure.since, lastSuccess: lastSuccess,
                formerIngress: found.formerIngress)
        }
    }

    /// Whether a snapshot of one namespace has neither an Ingress nor a report for a host.
    package func knowsNothing(of host: ObjectID) -> Bool {
        guard !namespace.isEmpty, !outages.contains(where: { $0.id == host }) else { return false }
        return !lists["Ingress", default: []].contains { Outage.isHost(host.name, namedBy: $0) }
    }

    /// When a request to each host last succeeded after a failure, a silence or the start of a gateway.
    package var workingHosts: [String: WallTime] {
        backendReports.reduce(into: [:]) {
            $0.merge(TrafficReport($1, at: now).workingSince, uniquingKeysWith: max)
        }
    }

    /// A dismissal holds until the host has worked again.
    func isDismissed(_ outage: HostOutage) -> Bool {
        recordedOutages.contains { record in
            record.host.name == outage.host
                && [outage.service.namespace, ""].contains(record.host.namespace)
                && record.dismissal.map { outage.failure.lastSuccess ?? $0 <= $0 } == true
        }
    }
}
