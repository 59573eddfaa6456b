internal import GatewayModel
internal import HostSystem
internal import ResourceModel

/// The metrics and the access log of Ingress backends.
enum IngressTraffic {
    static func metrics(of routes: [LiveRoute]) -> String {
        guard !routes.isEmpty else { return "" }
        let counter: String = "keelson_ingress_requests_total"
        let histogram: String = "keelson_ingress_request_duration_seconds"
        var requests: String =
            "# HELP \(counter) Requests to an Ingress backend, by the class of their response.\n# TYPE \(counter) counter\n"
        var durations: String =
            "# HELP \(histogram) The time until a backend's response ended.\n# TYPE \(histogram) histogram\n"
        for live in routes {
            let labels: String =
                "namespace=\"\(live.balancer.route.namespace)\",service=\"\(live.balancer.route.name)\""
            for (index, count) in live.responses.enumerated() {
                requests +=
                    "\(counter){\(labels),code=\"\(index == 0 ? "none" : "\(index)xx")\"} \(count)\n"
            }
            let counts: RequestCounts = live.balancer.revisions[""] ?? RequestCounts()
            var total: Int = 0
            for (bound, count) in zip(RequestCounts.boundsMicroseconds, counts.buckets) {
                total += count
                durations +=
                    "\(histogram)_bucket{\(labels),le=\"\(Double(bound) / 1e6)\"} \(total)\n"
            }
            durations += "\(histogram)_bucket{\(labels),le=\"+Inf\"} \(counts.requests)\n"
            durations += "\(histogram)_sum{\(labels)} \(Double(counts.microseconds) / 1e6)\n"
            durations += "\(histogram)_count{\(labels)} \(counts.requests)\n"
        }
        return requests + durations
    }

    static func metrics(of hosts: [HostCounter]) -> String {
        guard !hosts.isEmpty else { return "" }
        let counter: String = "keelson_host_requests_total"
        let time: String = "keelson_host_request_seconds_total"
        var requests: String =
            "# HELP \(counter) Requests to a host of the Ingress, by the class of their response.\n# TYPE \(counter) counter\n"
        var durations: String =
            "# HELP \(time) The time that they took together.\n# TYPE \(time) counter\n"
        for host in hosts {
            let labels: String = "namespace=\"\(host.namespace)\",host=\"\(host.traffic.host)\""
            for (index, count) in host.responses.enumerated() {
                requests +=
                    "\(counter){\(labels),code=\"\(index == 0 ? "none" : "\(index)xx")\"} \(count)\n"
            }
            durations += "\(time){\(labels)} \(Double(host.microseconds) / 1e6)\n"
        }
        return requests + durations
    }

    /// Writes one line of JSON. The query is left out, since it may hold a credential.
    static func log(_ request: MessageHead, to route: Route, status: Int?, microseconds: Int64) {
        let line: JSON = [
            "time": .string(Timestamp.text(seconds: HostClock.unixSeconds)),
            "client": .string(request["x-real-ip"] ?? ""), "method": .string(request.method),
            "host": .string(request["host"] ?? ""),
            "path": .string(String(request.path.prefix(1_000))),
            "status": .integer(Int64(status ?? 0)), "microseconds": .integer(microseconds),
            "namespace": .string(route.namespace), "service": .string(route.name),
        ]
        LogQueue.standardError.append(line.encodedText + "\n")
    }
}
