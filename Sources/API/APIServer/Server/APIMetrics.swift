internal import Synchronization

/// Counts requests, under Kubernetes' names and labels.
package final class APIMetrics: Sendable {
    /// What a request is counted under. No value is free text of a client, so the number of series
    /// is bounded.
    struct Labels: Hashable {
        var verb: String
        /// The HTTP method, which Kubernetes' verbs LIST, WATCH, APPLY and CONNECT hide.
        var method: String
        var group: String = ""
        var version: String = ""
        var resource: String = ""
        var subresource: String = ""
        var scope: String = ""
        var dryRun: String = ""

        var text: String {
            "component=\"\(resource.isEmpty ? "" : "apiserver")\",dry_run=\"\(dryRun)\","
                + "group=\"\(group)\",method=\"\(method)\","
                + "resource=\"\(resource)\",scope=\"\(scope)\","
                + "subresource=\"\(subresource)\",verb=\"\(verb)\",version=\"\(version)\""
        }
    }

    private struct Series {
        var codes: [Int: Int] = [:]
        /// Not cumulative; the last is +Inf.
        var buckets: [Int] = Array(repeating: 0, count: APIMetrics.bounds.count + 1)
        var nanoseconds: Int64 = 0
    }

    /// kube-apiserver's buckets, in seconds: dashboards and alerts name them.
    private static let bounds: [Double] = [
        0.005, 0.025, 0.05, 0.1, 0.2, 0.4, 0.6, 0.8, 1, 1.25, 1.5, 2, 3, 4, 5, 6, 8, 10, 15, 20, 30,
        45, 60,
    ]

    private let series: Mutex<[Labels: Series]> = Mutex([:])
    private let reads: Atomic<Int> = Atomic(0)
    private let writes: Atomic<Int> = Atomic(0)
    private let handshakes: Mutex<[Bool: Int]> = Mutex([:])

    package func countHandshake(isResumed: Bool) { handshakes.withLock { $0[isResumed, default: 0] += 1 } }

    /// A request starts (1) or ends (-1).
    func addInFlight(_ request: HTTPRequest, _ change: Int) {
        if request.method == "GET" || request.method == "HEAD" {
            reads.add(change, ordering: .relaxed)
        } else {
            writes.add(change, ordering: .relaxed)
        }
    }

    func count(_ labels: Labels, _ code: Int, nanoseconds: Int64) {
        let seconds: Double = Double(nanoseconds) / 1e9
        let bucket: Int = Self.bounds.firstIndex { seconds <= $0 } ?? Self.bounds.count
        func add(to series: inout Series) {
            series.codes[code, default: 0] += 1
            series.buckets[bucket] += 1
            series.nanoseconds += nanoseconds
        }
        series.withLock { add(to: &$0[labels, default: Series()]) }
    }

    /// Drops the series of custom resources whose definitions are gone.
    func forgetResources(except served: RegistryContents) {
        series.withLock { series in
            series = series.filter { labels, _ in
                labels.resource.isEmpty
                    || served.resource(
                        group: labels.group, version: labels.version, resource: labels.resource) != nil
            }
        }
    }

    func text(watches: Int) -> String {
        let all: [(labels: String, series: Series)] = series.withLock { $0 }
            .map { ($0.key.text, $0.value) }.sorted { $0.0 < $1.0 }
        var text: String = Self.head("request_total", "counter", "Requests, by status code.")
        for (labels, series) in all {
            for (code, count) in series.codes.sorted(by: { $0.key < $1.key }) {
                text += "apiserver_request_total{code=\"\(code)\",\(labels)} \(count)\n"
            }
        }
        text += Self.head(
            "request_duration_seconds", "histogram",
            "Time to the response; for a watch or a connection, to its start.")
        for (labels, series) in all { text += Self.histogram(labels, series) }
        text += Self.head("current_inflight_requests", "gauge", "Requests being processed.")
        let name: String = "apiserver_current_inflight_requests"
        text += "\(name){request_kind=\"mutating\"} \(writes.load(ordering: .relaxed))\n"
        text += "\(name){request_kind=\"readOnly\"} \(reads.load(ordering: .relaxed))\n"
        text += Self.head("tls_handshakes_total", "counter", "Completed TLS handshakes.")
        for isResumed in [false, true] {
            text += "apiserver_tls_handshakes_total{resumed=\"\(isResumed)\"} \(handshakes.withLock { $0[isResumed] ?? 0 })\n"
        }
        text += Self.head("longrunning_requests", "gauge", "Open watches.")
        return text + "apiserver_longrunning_requests{verb=\"WATCH\"} \(watches)\n"
    }

    private static func head(_ name: String, _ type: String, _ help: String) -> String {
        "# HELP apiserver_\(name) \(help)\n# TYPE apiserver_\(name) \(type)\n"
    }

    private static func histogram(_ labels: String, _ series: Series) -> String {
        let name: String = "apiserver_request_duration_seconds"
        let limits: [String] = bounds.map { $0 == $0.rounded() ? "\(Int($0))" : "\($0)" } + ["+Inf"]
        var text: String = ""
        var count: Int = 0
        for (limit, bucket) in zip(limits, series.buckets) {
            count += bucket
            text += "\(name)_bucket{\(labels),le=\"\(limit)\"} \(count)\n"
        }
        text += "\(name)_sum{\(labels)} \(Double(series.nanoseconds) / 1e9)\n"
        return text + "\(name)_count{\(labels)} \(count)\n"
    }
}

extension APIMetrics.Labels {
    private static let methods: Set<String> = ["GET", "HEAD", "POST", "PUT", "PATCH", "DELETE"]
    private static let pages: Set<String> = ["healthz", "livez", "readyz", "metrics", "version"]
    private static let connections: Set<String> = ["log", "exec", "attach", "portforward", "proxy"]
    private static let subresources: Set<String> = connections.union([
        "status", "scale", "finalize", "token", "binding", "eviction", "approval", "resize",
        "ephemeralcontainers",
    ])

    init(_ request: HTTPRequest, served: RegistryContents) {
        let known: String = Self.methods.contains(request.method) ? request.method : "other"
        self.init(verb: known, method: known)
        guard case .resource(let address) = ResourcePath(request.segments) else {
            if let page = request.segments.first, Self.pages.contains(page) {
                subresource = "/" + page
            }
            return
        }
        guard served.serves(address) else { return }
        (group, version, resource) = (address.group, address.version, address.resource)
        if let name = address.subresource, Self.subresources.contains(name) { subresource = name }
        scope =
            address.name != nil || verb == "POST"
            ? "resource" : address.namespace != nil ? "namespace" : "cluster"
        if request.query["dryRun"] == "All" { dryRun = "All" }
        if Self.connections.contains(subresource) {
            verb = "CONNECT"
        } else if verb == "GET", address.name == nil {
            verb = (try? request.query.flag("watch")) == true ? "WATCH" : "LIST"
        } else if verb == "PATCH", request.contentType == "application/apply-patch+yaml" {
            verb = "APPLY"
        }
    }
}
