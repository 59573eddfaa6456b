internal import Objects
package import ResourceModel

/// When a node is short of memory or disk, and which pod it evicts then.
package struct Eviction: Sendable, Equatable {
    package enum Signal: String, CaseIterable, Sendable {
        case memory = "memory.available"
        case disk = "nodefs.available"

        /// The Node condition that reports it.
        package var condition: String { self == .memory ? "MemoryPressure" : "DiskPressure" }
        /// As in a container's `resources`.
        package var resource: String { self == .memory ? "memory" : "ephemeral-storage" }
    }

    private struct Threshold: Sendable, Equatable {
        var bytes: Int64 = .max
        var percent: Double = 100
    }

    /// A pod that uses less than this frees nothing worth an eviction.
    private static let bytesMin: Int64 = 1 << 20
    /// That of `system-cluster-critical`.
    package static let criticalPriority: Int64 = 2_000_000_000

    private var thresholds: [Signal: Threshold] = [
        .memory: Threshold(bytes: 100 << 20), .disk: Threshold(bytes: 1 << 30, percent: 5),
    ]

    package init() {}

    /// Reads `--eviction-hard`, as in `memory.available<200Mi,nodefs.available<10%`. A signal that
    /// is left out is not watched.
    package init?(flag text: String) {
        thresholds = [:]
        for item in text.split(separator: ",") {
            let parts: [String] = item.split(separator: "<").map(String.init)
            guard parts.count == 2, let signal = Signal(rawValue: parts[0]) else { return nil }
            if parts[1].hasSuffix("%") {
                guard let percent = Double(parts[1].dropLast()), (0...100).contains(percent) else {
                    return nil
                }
                thresholds[signal] = Threshold(percent: percent)
            } else {
                guard let bytes = try? Quantity(parsing: parts[1]).roundedUp, bytes >= 0 else {
                    return nil
                }
                thresholds[signal] = Threshold(bytes: bytes)
            }
        }
    }

    /// With fewer bytes available the node is under pressure.
    package func threshold(of signal: Signal, capacity: Int64) -> Int64 {
        guard let threshold = thresholds[signal] else { return 0 }
        return min(threshold.bytes, Int64(Double(capacity >> 1) * threshold.percent / 50))
    }

    /// The index of the pod to evict, in the kubelet's order: pods above their request first, then
    /// the lowest priority, then the largest excess.
    package static func victim(
        among pods: [(pod: JSON, usedBytes: Int64)], for signal: Signal
    ) -> Int? {
        func priority(_ index: Int) -> Int64 {
            Int64(Pod(pods[index].pod).spec.priority ?? 0)
        }
        func rank(_ index: Int) -> (Int, Int64, Int64) {
            let request: Int64 = PodResources.request(signal.resource, of: pods[index].pod)
            let spare: Int64 = request - pods[index].usedBytes
            return (spare < 0 ? 0 : 1, priority(index), spare)
        }
        return pods.indices
            .filter { pods[$0].usedBytes >= bytesMin && priority($0) < criticalPriority }
            .min { rank($0) < rank($1) }
    }
}
