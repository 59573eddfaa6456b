package import GatewayModel
package import JSONModel

/// Reports in Prometheus' text format.
package enum GatewayMetrics {
    /// Responses by revision and status code.
    package typealias Codes = [String: [Int: Int]]

    /// The replicas as targets of Prometheus' HTTP service discovery.
    package static func targets(_ routes: [Route]) -> JSON {
        .array(
            routes.flatMap { route in
                route.replicas.compactMap { replica -> JSON? in
                    guard let port = replica.ports["metrics"] ?? replica.ports[route.mainPort]
                    else {
                        return nil
                    }
                    let labels: JSON = [
                        "namespace": .string(route.namespace),
                        "revision": .string(replica.revision),
                        "deployment": .string(route.deployment),
                    ]
                    return ["targets": [.string("\(replica.address):\(port)")], "labels": labels]
                }
            })
    }

    package static func text(_ routes: [(route: Route, report: RouteReport, codes: Codes)])
        -> String
    {
        var lines: [String] = []
        func family(_ name: String, _ type: String, _ help: String) {
            lines += [
                "# HELP keelson_model_\(name) \(help)", "# TYPE keelson_model_\(name) \(type)",
            ]
        }
        func sample(_ name: String, _ labels: String, _ value: some CustomStringConvertible) {
            lines.append("keelson_model_\(name){\(labels)} \(value)")
        }
        func histogram(_ name: String, _ help: String, _ series: [(String, RequestCounts)]) {
            family(name, "histogram", help)
            for (labels, counts) in series {
                var sum: Int = 0
                for (bound, count) in zip(RequestCounts.boundsMicroseconds, counts.buckets) {
                    sum += count
                    sample(name + "_bucket", labels + ",le=\"\(Double(bound) / 1e6)\"", sum)
                }
                sample(name + "_bucket", labels + ",le=\"+Inf\"", counts.requests)
                sample(name + "_sum", labels, Double(counts.microseconds) / 1e6)
                sample(name + "_count", labels, counts.requests)
            }
        }
        let models: [(labels: String, route: Route, report: RouteReport)] = routes.map {
            let labels: String =
                "namespace=\(quoted($0.route.namespace)),deployment=\(quoted($0.route.deployment)),"
                + "model=\(quoted($0.route.model ?? "")),node=\(quoted($0.route.node))"
            return (labels, $0.route, $0.report)
        }
        var revisions: [(labels: String, share: Int, counts: RequestCounts)] = []
        for (labels, route, report) in models {
            for name in Set(route.shares.keys).union(report.revisions.keys).sorted() {
                let counts: RequestCounts = report.revisions[name] ?? RequestCounts()
                revisions.append(
                    (labels + ",revision=\(quoted(name))", route.shares[name] ?? 0, counts))
            }
        }
        family("requests_total", "counter", "Finished requests.")
        for entry in revisions { sample("requests_total", entry.labels, entry.counts.requests) }
        family("request_errors_total", "counter", "Server errors, timeouts and broken responses.")
        for entry in revisions { sample("request_errors_total", entry.labels, entry.counts.errors) }
        family(
            "responses_total", "counter", "Requests by status code; 499 if the client left first.")
        for (entry, route) in zip(models, routes) {
            for (name, codes) in route.codes.sorted(by: { $0.key < $1.key }) {
                for (code, count) in codes.sorted(by: { $0.key < $1.key }) {
                    sample(
                        "responses_total",
                        entry.labels + ",revision=\(quoted(name)),code=\"\(code)\"", count)
                }
            }
        }
        family("traffic_percent", "gauge", "Configured share of requests.")
        for entry in revisions { sample("traffic_percent", entry.labels, entry.share) }
        histogram(
            "request_duration_seconds", "Time until the response ended.",
            revisions.map { ($0.labels, $0.counts) })
        family("requests_in_flight", "gauge", "Concurrent requests, averaged over a few seconds.")
        for entry in models { sample("requests_in_flight", entry.labels, entry.report.inFlight) }
        family("requests_queued", "gauge", "Requests that wait for a replica.")
        for entry in models { sample("requests_queued", entry.labels, entry.report.queued) }
        family("requests_refused_total", "counter", "Requests that no replica could take.")
        for entry in models { sample("requests_refused_total", entry.labels, entry.report.refused) }
        var keys: [(labels: String, counts: ModelUsage.Counts)] = []
        var streams: [(labels: String, usage: ModelUsage.Revision)] = []
        for (labels, _, report) in models {
            let usage: ModelUsage = report.usage
            keys += usage.keys.sorted { $0.key < $1.key }.map {
                (labels + ",key=\(quoted($0))", $1)
            }
            streams += usage.revisions.sorted { $0.key < $1.key }
                .map { (labels + ",revision=\(quoted($0))", $1) }
        }
        family("key_requests_total", "counter", "Admitted requests by API key.")
        for entry in keys { sample("key_requests_total", entry.labels, entry.counts.requests) }
        family("key_requests_limited_total", "counter", "Requests refused for a key's limit.")
        for entry in keys {
            sample("key_requests_limited_total", entry.labels, entry.counts.limited)
        }
        family("tokens_total", "counter", "Tokens by API key.")
        for (labels, counts) in keys {
            sample("tokens_total", labels + ",type=\"prompt\"", counts.promptTokens)
            sample("tokens_total", labels + ",type=\"completion\"", counts.completionTokens)
        }
        histogram(
            "time_to_first_token_seconds", "Of streams, without the wait in the gateway's queue.",
            streams.map { ($0.labels, $0.usage.firstToken) })
        histogram(
            "time_per_output_token_seconds", "Of each stream, the mean after its first token.",
            streams.map { ($0.labels, $0.usage.perToken) })
        return lines.joined(separator: "\n") + "\n"
    }

    private static func quoted(_ text: String) -> String {
        var result: String = "\""
        for scalar in text.unicodeScalars {
            if scalar == "\"" || scalar == "\\" || scalar == "\n" { result += "\\" }
            result.unicodeScalars.append(scalar == "\n" ? "n" : scalar)
        }
        return result + "\""
    }
}
