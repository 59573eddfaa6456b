internal import ResourceModel

/// A host, or a busy route of one, whose requests fail on one node.
package struct HostOutage: Equatable, Sendable {
    /// As an Ingress rule names it, and `*` for a rule without a host.
    package let host: String
    /// The Service that was last asked.
    package let service: ObjectKey
    package let failure: BackendFailure
    /// As in `POST /checkout`; nil for the whole host.
    package var route: String?
    /// The name of an Ingress that led to the Service, and was deleted.
    package var formerIngress: String?

    package init(host: String, service: ObjectKey, failure: BackendFailure) {
        self.host = host
        self.service = service
        self.failure = failure
    }

    /// Whether the backend fails, as opposed to refusing requests or not being asked.
    package var isOfBackend: Bool { failure.status == 0 || failure.status >= 500 }
}

/// What a node's Lease beside a Service says of hosts. The Lease of the Ingress's own Service has the hosts that work,
/// and those whose Service is gone.
package struct TrafficReport: Equatable, Sendable {
    private static let outagesMax: Int = 100

    package var outages: [HostOutage] = []
    /// When each host began to work on the node.
    package var workingSince: [String: WallTime] = [:]

    package init() {}

    /// Leaves out the outages that have expired. A report that cannot be read is empty.
    package init(_ lease: Resource, at now: WallTime) {
        let json: JSON =
            lease.annotation(BackendFailure.annotation).flatMap { try? JSON(parsing: $0) } ?? .null
        let own = ObjectKey(lease.namespace, lease.labels[BackendFailure.label].stringValue ?? "")
        // A tenant can write a Lease, and must not speak for other namespaces.
        let isCentral: Bool = own == IngressContract.service
        outages = json[items: "hosts"].compactMap { entry in
            guard let failure = BackendFailure(entry, at: now) else { return nil }
            var outage = HostOutage(
                host: entry[string: "host"],
                service: isCentral
                    ? ObjectKey(entry[string: "namespace"], entry[string: "service"]) : own,
                failure: failure)
            (outage.route, outage.formerIngress) = (
                entry[stringOrNil: "route"], entry[stringOrNil: "formerIngress"]
            )
            return outage
        }
        for member in json["working"].objectValue?.members ?? [] where isCentral {
            workingSince[member.name] = WallTime(member.value)
        }
    }

    package func lease(of service: Resource, on node: String) -> Resource {
        // The fields at the top are about the Service, and are all that 0.5.0 reads.
        let ofBackend: [BackendFailure] = outages.filter {
            $0.isOfBackend && $0.service == service.key
        }.map(\.failure)
        var json: JSON = ofBackend.max { $0.lastFailure < $1.lastFailure }?.json ?? [:]
        json["hosts"] = .array(
            outages.prefix(Self.outagesMax).map { outage in
                var entry: JSON = outage.failure.json
                entry[string: "host"] = outage.host
                entry[string: "namespace"] = outage.service.namespace
                entry[string: "service"] = outage.service.name
                entry[stringOrNil: "route"] = outage.route
                entry[stringOrNil: "formerIngress"] = outage.formerIngress
                return entry
            })
        var working: JSON = [:]
        for (host, time) in workingSince.sorted(by: { $0.key < $1.key }) {
            working[host] = time.json
        }
        json["working"] = workingSince.isEmpty ? .none : working
        var report: Resource = BackendFailure.lease(nil, of: service, on: node)
        report.metadata.annotations = [BackendFailure.annotation: json.encodedText]
        return report
    }
}
