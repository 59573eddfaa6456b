internal import Environment
internal import FoundationEssentials
internal import NodeMetrics
internal import Planning
internal import Reconciliation
internal import ResourceModel
internal import Runtimes
internal import Synchronization

/// Measures the CPU and memory of the machine and its containers, for the next heartbeat. The API
/// server serves them as metrics.k8s.io.
struct UsageReporter {
    /// The last report, until it is sent.
    final class Outbox: Sendable {
        fileprivate let report: Mutex<JSON?> = Mutex(nil)

        func take() -> JSON? { report.withLock { $0.take() } }
    }

    private struct Sample {
        var time: MonotonicInstant
        var machine: ContainerStats
        var running: [ContainerRecord]
        var stats: [String: ContainerStats]
    }

    private static let periodMilliseconds: Int64 = 15_000

    let outbox: Outbox = Outbox()
    let meter: NodeMetricsRecorder
    let runtime: any ContainerRuntime
    let clockwork: Clockwork

    /// Runs until the task is cancelled.
    func run() async {
        var previous: Sample = await sample()
        while true {
            await clockwork.pause(milliseconds: Self.periodMilliseconds)
            guard !Task.isCancelled else { return }
            let next: Sample = await sample()
            let report: JSON = Self.report(from: previous, to: next)
            outbox.report.withLock { $0 = report }
            let interval: Duration = .nanoseconds(next.time.nanoseconds - previous.time.nanoseconds)
            meter.note { $0.observe(.relistInterval, [:], interval) }
            previous = next
        }
    }

    private func sample() async -> Sample {
        let began: ContinuousClock.Instant = .now
        let running: [ContainerRecord] = ((try? await runtime.containers()) ?? []).filter(
            \.state.isRunning)
        meter.note { $0.observe(.relist, [:], began.duration(to: .now)) }
        let stats: [String: ContainerStats] = await runtime.stats(of: running.map(\.id))
        return Sample(
            time: clockwork.monotonic(), machine: Self.machine(), running: running, stats: stats)
    }

    /// A pod is reported once all of its running containers are in both samples.
    private static func report(from old: Sample, to new: Sample) -> JSON {
        let nanoseconds: Int64 = max(1, new.time.nanoseconds - old.time.nanoseconds)
        func usage(_ before: ContainerStats, _ after: ContainerStats) -> JSON {
            let busy: Int128 = Int128(max(0, after.cpuNanoseconds - before.cpuNanoseconds))
            let cpu: Quantity = Quantity(billionths: busy * 1_000_000_000 / Int128(nanoseconds))
            return [
                "cpu": .string(cpu.description),
                "memory": .string("\(after.memoryBytes / 1_024)Ki"),
            ]
        }
        var pods: JSON = .emptyObject
        let byPod: [String?: [ContainerRecord]] = Dictionary(grouping: new.running) {
            $0.spec.labels[PodWorker.uidLabel]
        }
        for case (let uid?, let records) in byPod {
            let containers: [JSON] = records.sorted { $0.spec.name < $1.spec.name }.compactMap {
                record in
                guard let before = old.stats[record.id], let after = new.stats[record.id] else {
                    return nil
                }
                return ["name": .string(record.spec.name), "usage": usage(before, after)]
            }
            if containers.count == records.count { pods[uid] = .array(containers) }
        }
        return [
            "window": .string("\((nanoseconds + 500_000_000) / 1_000_000_000)s"),
            "usage": usage(old.machine, new.machine), "pods": pods,
        ]
    }

    static func machine() -> ContainerStats {
        func numbers(_ name: String, in file: String) -> [Int64] {
            let text: String = (try? String(contentsOfFile: file, encoding: .utf8)) ?? ""
            let line: Substring = text.split(separator: "\n").first { $0.hasPrefix(name) } ?? ""
            return line.split(separator: " ").compactMap { Int64($0) }
        }
        // In hundredths of a second: user, nice, system, idle, iowait, irq, softirq.
        let ticks: Int64 = zip(numbers("cpu ", in: "/proc/stat"), [1, 1, 1, 0, 0, 1, 1] as [Int64])
            .reduce(0) { $0 + $1.0 * $1.1 }
        let total: Int64 = numbers("MemTotal:", in: "/proc/meminfo").first ?? 0
        let available: Int64 = numbers("MemAvailable:", in: "/proc/meminfo").first ?? 0
        return ContainerStats(
            cpuNanoseconds: ticks * 10_000_000, memoryBytes: (total - available) * 1_024,
            processes: 0)
    }
}
