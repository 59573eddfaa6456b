internal import ResourceModel

/// A gateway's report that a host refuses the requests that it served before. It is kept in the Lease of the Service
/// that served them, or in that of the Ingress's own Service if that one is gone.
package struct HostRefusal: Equatable, Sendable {
    private static let annotation: String = "keelson.dev/refusing-hosts"

    package let host: String
    package let namespace: String
    package let failure: BackendFailure

    package init(host: String, namespace: String, failure: BackendFailure) {
        self.host = host
        self.namespace = namespace
        self.failure = failure
    }

    /// Those that have not expired. A report that cannot be read has none.
    package static func all(in lease: Resource, at now: WallTime) -> [HostRefusal] {
        let entries: [JSON] =
            lease.annotation(annotation).flatMap { try? JSON(parsing: $0) }?.arrayValue ?? []
        return entries.compactMap { entry in
            BackendFailure(entry, at: now).map {
                HostRefusal(
                    host: entry[string: "host"], namespace: entry[string: "namespace"], failure: $0)
            }
        }
    }

    /// - Parameter refusals: none withdraws the report.
    package static func lease(_ refusals: [HostRefusal], of service: Resource, on node: String)
        -> Resource
    {
        let entries: [JSON] = refusals.prefix(100).map { refusal in
            var entry: JSON = refusal.failure.json
            entry[string: "host"] = refusal.host
            entry[string: "namespace"] = refusal.namespace
            return entry
        }
        var report: Resource = BackendFailure.lease(nil, of: service, on: node)
        report.metadata.annotations = [annotation: JSON.array(entries).encodedText]
        return report
    }
}
