/// One controller's metrics, under the names that controller-runtime's dashboards query.
package struct QueueMetrics: Sendable {
    struct Histogram: Sendable {
        private static let bounds: [Double] = [0.000_1, 0.001, 0.01, 0.1, 1, 10, 100, 1_000]

        private var counts: [Int] = Array(repeating: 0, count: Histogram.bounds.count)
        private var count: Int = 0
        private var sum: Double = 0

        mutating func observe(_ seconds: Double) {
            count += 1
            sum += seconds
            for index in counts.indices where seconds <= Self.bounds[index] { counts[index] += 1 }
        }

        func samples(_ labels: String) -> [String] {
            zip(Self.bounds, counts).map { "_bucket{\(labels),le=\"\($0)\"} \($1)" } + [
                "_bucket{\(labels),le=\"+Inf\"} \(count)", "_sum{\(labels)} \(sum)",
                "_count{\(labels)} \(count)",
            ]
        }
    }

    var depth: Int = 0
    var adds: Int = 0
    var successes: Int = 0
    var requeues: Int = 0
    var errors: Int = 0
    /// The seconds that each reconcile in progress has taken so far.
    var running: [Double] = []
    var waits: Histogram = Histogram()
    var durations: Histogram = Histogram()

    /// Prometheus' text format.
    package static func text(of queues: [(name: String, metrics: QueueMetrics)]) -> String {
        var text: String = ""
        func family(_ name: String, _ type: String, _ samples: (String, QueueMetrics) -> [String]) {
            text += "# TYPE \(name) \(type)\n"
            for queue in queues {
                let labels: String = "controller=\"\(queue.name)\",name=\"\(queue.name)\""
                for sample in samples(labels, queue.metrics) { text += name + sample + "\n" }
            }
        }
        family("workqueue_depth", "gauge") { ["{\($0)} \($1.depth)"] }
        family("workqueue_adds_total", "counter") { ["{\($0)} \($1.adds)"] }
        family("workqueue_retries_total", "counter") { ["{\($0)} \($1.errors + $1.requeues)"] }
        family("workqueue_queue_duration_seconds", "histogram") { $1.waits.samples($0) }
        family("workqueue_work_duration_seconds", "histogram") { $1.durations.samples($0) }
        family("workqueue_unfinished_work_seconds", "gauge") { labels, metrics in
            let total: Double = metrics.running.reduce(0, +)
            return ["{\(labels)} \(total)"]
        }
        family("workqueue_longest_running_processor_seconds", "gauge") {
            ["{\($0)} \($1.running.max() ?? 0)"]
        }
        family("controller_runtime_reconcile_errors_total", "counter") { ["{\($0)} \($1.errors)"] }
        family("controller_runtime_reconcile_total", "counter") { labels, metrics in
            [
                "{\(labels),result=\"success\"} \(metrics.successes)",
                "{\(labels),result=\"requeue_after\"} \(metrics.requeues)",
                "{\(labels),result=\"error\"} \(metrics.errors)",
            ]
        }
        return text
    }
}
