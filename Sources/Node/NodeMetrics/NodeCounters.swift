internal import Primitives

/// What a node agent has done since it started, under the kubelet's names. No label has text of a
/// client, and the probes of a pod leave with it, so the number of series is bounded.
package struct NodeCounters: Sendable {
    package enum Count: String, CaseIterable, Sendable {
        case runtimeOperations = "kubelet_runtime_operations_total"
        case runtimeErrors = "kubelet_runtime_operations_errors_total"
        case storageErrors = "storage_operation_errors_total"
        case evictions = "kubelet_evictions"
        case requests = "rest_client_requests_total"

        fileprivate var help: String {
            switch self {
            case .runtimeOperations: "Operations of the container runtime."
            case .runtimeErrors: "Failed operations of the container runtime."
            case .storageErrors: "Failed operations on volumes."
            case .evictions: "Pods evicted under node pressure."
            case .requests: "Requests to the API server."
            }
        }
    }

    package enum Timing: String, CaseIterable, Sendable {
        case runtimeOperation = "kubelet_runtime_operations_duration_seconds"
        case storageOperation = "storage_operation_duration_seconds"
        case podStart = "kubelet_pod_start_duration_seconds"
        case podWorker = "kubelet_pod_worker_duration_seconds"
        case cgroupManager = "kubelet_cgroup_manager_duration_seconds"
        case relist = "kubelet_pleg_relist_duration_seconds"
        case relistInterval = "kubelet_pleg_relist_interval_seconds"
        case request = "rest_client_request_duration_seconds"

        fileprivate var help: String {
            switch self {
            case .runtimeOperation: "Time of an operation of the container runtime."
            case .storageOperation: "Time of an operation on a pod's volumes."
            case .podStart: "Time from the first sight of a pod until it runs."
            case .podWorker: "Time to sync a pod."
            case .cgroupManager: "Time to update the cgroups above the pods."
            case .relist: "Time to list all containers."
            case .relistInterval: "Time between two lists of all containers."
            case .request: "Time until the API server's response begins."
            }
        }
    }

    private struct Probe: Sendable {
        var results: [String: Int64] = [:]
        var times: Histogram = Histogram(bounds: NodeCounters.bounds)
    }

    /// Prometheus' default buckets, and more for image pulls.
    private static let bounds: [Double] = [
        0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 20, 30, 60, 120, 300, 600,
    ]

    /// These two by labels.
    private var counts: [Count: [String: Int64]] = [:]
    private var timings: [Timing: [String: Histogram]] = [:]
    /// By the pod's UID, then by labels.
    private var probes: [String: [String: Probe]] = [:]

    package init() {
        // A rate needs the zero before the first event.
        for signal in ["memory.available", "nodefs.available"] {
            add(.evictions, ["eviction_signal": signal], 0)
        }
    }

    package mutating func add(
        _ count: Count, _ labels: KeyValuePairs<String, String>, _ amount: Int64 = 1
    ) {
        counts[count, default: [:]][MetricsPage.labels(labels), default: 0] += amount
    }

    package mutating func observe(
        _ timing: Timing, _ labels: KeyValuePairs<String, String> = [:], _ time: Duration
    ) {
        timings[timing, default: [:]][
            MetricsPage.labels(labels), default: Histogram(bounds: Self.bounds)
        ].observe(nanoseconds: time.wholeNanoseconds)
    }

    package mutating func runtimeOperation(_ name: String, hasFailed: Bool, _ time: Duration) {
        add(.runtimeOperations, ["operation_type": name])
        add(.runtimeErrors, ["operation_type": name], hasFailed ? 1 : 0)
        observe(.runtimeOperation, ["operation_type": name], time)
    }

    package mutating func storageOperation(_ name: String, hasFailed: Bool, _ time: Duration) {
        add(.storageErrors, ["operation_name": name], hasFailed ? 1 : 0)
        observe(
            .storageOperation,
            ["operation_name": name, "status": hasFailed ? "fail-unknown" : "success"], time)
    }

    /// - Parameters:
    ///   - type: `Liveness`, `Readiness` or `Startup`.
    ///   - result: `successful`, `failed` or `unknown`.
    package mutating func probe(
        _ type: String, of container: String,
        in pod: (namespace: String, name: String, uid: String),
        result: String, _ time: Duration
    ) {
        let labels: String = MetricsPage.labels([
            "container": container, "namespace": pod.namespace, "pod": pod.name, "pod_uid": pod.uid,
            "probe_type": type,
        ])
        var probe: Probe = probes[pod.uid]?[labels] ?? Probe()
        probe.results[result, default: 0] += 1
        probe.times.observe(nanoseconds: time.wholeNanoseconds)
        probes[pod.uid, default: [:]][labels] = probe
    }

    package mutating func forget(pod uid: String) { probes[uid] = nil }

    /// Its part of `/metrics`.
    package var text: String {
        var page: MetricsPage = MetricsPage()
        for count in Count.allCases {
            guard let series = counts[count] else { continue }
            page.head(count.rawValue, "counter", count.help)
            for (labels, number) in series.sorted(by: { $0.key < $1.key }) {
                page.value(count.rawValue, "{\(labels)}", "\(number)")
            }
        }
        for timing in Timing.allCases {
            guard let series = timings[timing] else { continue }
            page.head(timing.rawValue, "histogram", timing.help)
            for (labels, histogram) in series.sorted(by: { $0.key < $1.key }) {
                page.buckets(timing.rawValue, labels, histogram)
            }
        }
        return page.text
    }

    /// `/metrics/probes`.
    package var probesPage: String {
        let all: [(key: String, value: Probe)] = probes.values.joined().sorted { $0.key < $1.key }
        var page: MetricsPage = MetricsPage()
        page.head("prober_probe_total", "counter", "Probes, by result.")
        for (labels, probe) in all {
            for (result, count) in probe.results.sorted(by: { $0.key < $1.key }) {
                page.value("prober_probe_total", "{\(labels),result=\"\(result)\"}", "\(count)")
            }
        }
        page.head("prober_probe_duration_seconds", "histogram", "Time of a probe.")
        for (labels, probe) in all {
            page.buckets("prober_probe_duration_seconds", labels, probe.times)
        }
        return page.text
    }
}

extension Duration {
    fileprivate var wholeNanoseconds: Int64 { Int64(clamping: attoseconds / 1_000_000_000) }
}
