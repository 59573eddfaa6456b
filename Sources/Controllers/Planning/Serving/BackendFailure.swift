package import ResourceModel

/// A gateway's report that requests through the Ingress fail. It is kept in a Lease beside the
/// Service, which a healthy backend never gets.
package struct BackendFailure: Equatable, Sendable {
    package static let label: String = "keelson.dev/ingress-backend"
    /// How long a report holds after the last failed request.
    package static let validSeconds: Int64 = 120
    static let annotation: String = "keelson.dev/backend-failure"

    /// The HTTP status of the last failure; 0 if the backend did not respond.
    package var status: Int
    package var since: WallTime
    package var lastFailure: WallTime
    package var lastSuccess: WallTime?

    package init(status: Int, since: WallTime, lastFailure: WallTime, lastSuccess: WallTime?) {
        self.status = status
        self.since = since
        self.lastFailure = lastFailure
        self.lastSuccess = lastSuccess
    }

    /// Nil if the backend has recovered, or the report has expired or cannot be read.
    package init?(_ lease: Resource, at now: WallTime) {
        guard let text = lease.annotation(Self.annotation), let json = try? JSON(parsing: text)
        else { return nil }
        self.init(json, at: now)
    }

    init?(_ json: JSON, at now: WallTime) {
        guard let since = json[time: "since"], let last = json[time: "lastFailure"],
            abs(now.seconds(since: last)) <= Self.validSeconds
        else { return nil }
        self.init(
            status: json[int: "status"], since: since, lastFailure: last,
            lastSuccess: json[time: "lastSuccess"])
    }

    var json: JSON {
        var report: JSON = [:]
        report[intOrNil: "status"] = status
        report[time: "since"] = since
        report[time: "lastFailure"] = lastFailure
        report[time: "lastSuccess"] = lastSuccess
        return report
    }

    /// - Parameter failure: Nil reports a recovery.
    package static func lease(_ failure: Self?, of service: Resource, on node: String) -> Resource {
        let report: JSON = failure?.json ?? [:]
        let owner: JSON = [
            "apiVersion": "v1", "kind": "Service", "name": .string(service.name),
            "uid": .string(service.uid),
        ]
        let lease = CoordinationV1.Lease.with {
            $0.metadata.name =
                service.name + "-gateway-" + ChildNames.hash(.string(node), collisions: 0)
            $0.metadata.namespace = service.namespace
            $0.metadata.labels = [label: service.name]
            $0.metadata.annotations = [annotation: report.encodedText]
            $0.metadata.ownerReferences = [MetaV1.OwnerReference(owner)]
            $0.spec.holderIdentity = node
        }
        return Resource(lease.json)
    }

    /// Whether a Lease is the one that this node writes about the Service.
    package static func isReport(_ given: JSON, of service: JSON, on node: String) -> Bool {
        let own: Resource = lease(nil, of: Resource(service), on: node)
        let report = Resource(given)
        return report.name == own.name && report.labels == own.labels
            && report.owners.map(\.uid) == own.owners.map(\.uid)
    }
}

extension NetworkingV1.Ingress {
    /// The names of the Services that its rules lead to.
    package var backendServices: Set<String> {
        let rules: [NetworkingV1.IngressRule] = spec.rules
        let backends: [NetworkingV1.IngressBackend?] = rules.flatMap { $0.http?.paths ?? [] }.map {
            $0.backend
        }
        return Set((backends + [spec.defaultBackend]).compactMap { $0?.service?.name })
    }
}
