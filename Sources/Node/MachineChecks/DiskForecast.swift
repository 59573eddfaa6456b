internal import Primitives
internal import ResourceModel

/// Follows one file system, and warns before it is full.
package struct DiskForecast: Sendable {
    package struct Usage: Sendable {
        package let usedBytes: Int64
        package let freeBytes: Int64

        package init(usedBytes: Int64, freeBytes: Int64) {
            self.usedBytes = usedBytes
            self.freeBytes = freeBytes
        }

        /// Rounded up, as `df` has it.
        var percent: Int64 {
            let all: Int64 = max(1, usedBytes + freeBytes)
            return (100 * usedBytes + all - 1) / all
        }
    }

    private static let sampleSeconds: Int64 = 600
    private static let daySeconds: Int64 = 86_400
    private static let observedSecondsMin: Int64 = 6 * 3_600
    private static let warningDays: Int64 = 7
    private static let percentMax: Int64 = 90

    /// Those of the last day, the oldest first.
    private var samples: [(seconds: Int64, usage: Usage)] = []

    package init() {}

    package mutating func observe(_ usage: Usage, atSeconds now: Int64) {
        // After a clock was set back, the earlier samples lie in the future.
        samples.removeAll { $0.seconds > now || now - $0.seconds > Self.daySeconds }
        // Space that a person has freed ends the warning at once.
        if let last = samples.last,
            usage.percent + 5 <= last.usage.percent
                || last.usage.percent >= Self.percentMax && usage.percent < Self.percentMax
        {
            samples = []
        }
        if samples.last.map({ now - $0.seconds >= Self.sampleSeconds }) ?? true {
            samples.append((now, usage))
        }
    }

    package func problem(at path: String) -> MachineProblem? {
        guard samples.count >= 2, let last = samples.last else { return nil }
        let day: String? = secondsLeft.flatMap {
            $0 > Self.warningDays * Self.daySeconds
                ? nil : String(Timestamp.text(seconds: last.seconds + $0).prefix(10))
        }
        guard day != nil || samples.suffix(2).allSatisfy({ $0.usage.percent >= Self.percentMax })
        else { return nil }
        return MachineProblem(
            .diskFilling,
            "the disk of \(path) is \(last.usage.percent) % full"
                + (day.map { ", and at its present growth it is full on " + $0 } ?? "")
                + ". Free space there, or enlarge it")
    }

    /// By the slower half of the observed time, so that one large download predicts nothing.
    private var secondsLeft: Int64? {
        guard let first = samples.first, let last = samples.last,
            last.seconds - first.seconds >= Self.observedSecondsMin
        else { return nil }
        let middle: (seconds: Int64, usage: Usage) = samples[samples.count / 2]
        let rates: [Double] = [(first, middle), (middle, last)].map { earlier, later in
            Double(earlier.usage.freeBytes - later.usage.freeBytes)
                / Double(max(1, later.seconds - earlier.seconds))
        }
        guard let rate = rates.min(), rate > 0 else { return nil }
        return Int64(min(Double(last.usage.freeBytes) / rate, 1e12))
    }
}
